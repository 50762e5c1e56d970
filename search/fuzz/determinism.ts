import type { ScenarioRun } from '../../scenarios/index.js';

/**
 * The name of the property that is violated when a protocol behaves differently in the two execution modes, direct and
 * recorded.
 */
export const DETERMINISM = 'determinism';

const MESSAGE =
  'the run differs between direct and recorded mode: the protocol keeps data outside its node state, or its nodes share memory';

/**
 * Compares two runs that made the same random choices but used different execution modes, and returns the first run. If
 * the digests differ, a determinism violation is added to the front of that run's list of violations.
 */
export function comparedSpeeds(run: ScenarioRun, again: ScenarioRun): ScenarioRun {
  const { result } = run;
  if (result.digest === again.result.digest) return run;
  const { trace } = result;
  const event = trace === null || again.result.trace === null ? null : trace.firstDifference(again.result.trace);
  const shown = event === null || event > trace!.length ? {} : { event, time: trace!.event(event).time };
  const difference = { property: DETERMINISM, message: MESSAGE, ...shown };
  return {
    ...run,
    verdict: 'violation',
    expected: false,
    undecided: null,
    violations: [difference, ...run.violations],
  };
}
