import { ambientWatch } from '../../base/ambient-watch.js';
import { ReplayMismatch } from '../../base/errors.js';
import { getOrInsert } from '../../base/maps.js';
import { Simulation, UsageError, type SimulationConfig } from '../../engine/index.js';
import { asLimit } from '../check/coverage.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { withOutcome } from '../verdict/decide.js';

/** This many runs with readings are repeated, and then those whose number is a power of two. */
const FIRST_RUNS = 4;

/** For each protocol, the number of passing runs with readings, and whether any of them has depended on those. */
const records = new WeakMap<object, { runs: number; hasDepended: boolean }>();

/**
 * Makes a run. If its code has read a real clock or randomness, it may repeat the run with very different readings. A
 * run that then differs proves nothing: an entry that expires by `Date.now()` never does so within a simulation.
 *
 * @param repeated returns the configuration of a repetition
 */
export function examiningReadings(make: () => ScenarioRun, repeated: () => SimulationConfig): ScenarioRun {
  const watch = ambientWatch();
  const before = watch?.readings;
  const run = make();
  if (watch === undefined || watch.readings === before || run.verdict === 'violation') return run;
  const record = getOrInsert(records, run.scenario.protocol, () => ({ runs: 0, hasDepended: false }));
  const number = ++record.runs;
  const isPowerOfTwo = (number & (number - 1)) === 0;
  if (!record.hasDepended && number > FIRST_RUNS && !isPowerOfTwo) return run;
  const calls = watch.callsThatChange(() => digestOf(repeated()));
  if (calls.length === 0) return run;
  record.hasDepended = true;
  const reason = `a run changes with the result of ${calls.join(', and of ')}`;
  const gap = asLimit({ check: 'determinism', reason, code: 'real-reading' });
  return withOutcome({ ...run, coverage: [...run.coverage, gap] });
}

function digestOf(config: SimulationConfig): string {
  try {
    return new Simulation(config).run().digest;
  } catch (error) {
    // Other readings can lead a run away from its recorded choices, or to a request that is refused.
    if (error instanceof ReplayMismatch || error instanceof UsageError) return error.message;
    throw error;
  }
}
