import { UsageError } from '../../../engine/index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { outcomeOf } from '../../../analysis/diagnosis/shrink/outcome.js';
import { followsRecovery } from '../../../harness/check/liveness.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { upgradedRepro } from '../../../harness/stored/readers.js';
import { parseWith } from '../../../harness/fields/problems.js';
import { REPRO_FORMAT, REPRO_VERSION, reproSchema, type ReproInput } from '../../../harness/schema/repro-schema.js';
import { warningKindOf } from '../../../harness/wording/warning.js';

/** One run of a scenario, in the format of a repro: a seed and, optionally, an explicit plan and overridden choices. */
export type OneRun = Omit<ReproInput, 'format' | 'version' | 'scenario' | 'file' | 'base' | 'settings' | 'digest'>;

/** A run that violated `property`, with the `--set` values that its scenario had. */
export type SavedRun = OneRun & Pick<ReproInput, 'settings'> & { readonly property: string };

/** @throws UsageError if the run does not match the repro schema */
export function reproOfRun(scenario: Scenario, run: OneRun): Repro {
  const content = { format: REPRO_FORMAT, version: REPRO_VERSION, scenario: scenario.name, ...run };
  const parsed = parseWith(reproSchema, upgradedRepro(content));
  if ('data' in parsed) return parsed.data as unknown as Repro;
  const problems = parsed.problems.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new UsageError('invalid-run', problems.join('\n'));
}

/**
 * True if the run is undecided or has a violation. Unless the fuzzer drew the plan, a liveness violation counts only if
 * the repro names that property, because a run with few operations or with permanent faults can fail to make progress
 * even if the protocol is correct.
 * A violation that final reads or a recovery period have confirmed always counts, because all faults had healed.
 */
export function fails(run: ScenarioRun, repro: Repro): boolean {
  if (run.verdict === 'undecided') return true;
  if (repro.fuzzed === true) return run.verdict === 'violation';
  const [first] = run.violations;
  if (first !== undefined && followsRecovery(run, first)) return true;
  if (warningKindOf(first?.property) !== undefined) return true;
  return first !== undefined && (first.property === repro.property || !outcomeOf(run).isLiveness);
}
