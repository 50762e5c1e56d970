import { UsageError } from '../../engine/index.js';
import type { Repro } from '../../search/index.js';
import { outcomeOf } from '../../search/shrink/outcome.js';
import type { Scenario, ScenarioRun } from '../../scenarios/index.js';
import { parseWith } from '../../scenarios/schema/problems.js';
import { REPRO_FORMAT, REPRO_VERSION, reproSchema, type ReproInput } from '../../scenarios/schema/repro-schema.js';

/** One run of a scenario, written as in a repro: its seed, and where it has one its plan and the choices that chance does not make. */
export type OneRun = Omit<ReproInput, 'format' | 'version' | 'scenario' | 'file' | 'settings' | 'digest'>;

/** @throws UsageError for a run that makes no sense */
export function reproOfRun(scenario: Scenario, run: OneRun): Repro {
  const parsed = parseWith(reproSchema, {
    format: REPRO_FORMAT,
    version: REPRO_VERSION,
    scenario: scenario.name,
    ...run,
  });
  if ('data' in parsed) return parsed.data as unknown as Repro;
  const problems = parsed.problems.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new UsageError('invalid-run', problems.join('\n'));
}

/**
 * Is this run undecided, or is something broken in it? What should have happened and did not counts only if it is the property that the run names. In a run with
 * a few operations, or with faults that last for ever, clients wait in vain although the protocol is right.
 */
export function fails(run: ScenarioRun, repro: Repro): boolean {
  if (run.verdict === 'undecided') return true;
  const [first] = run.violations;
  return first !== undefined && (first.property === repro.property || !outcomeOf(run).isMissing);
}
