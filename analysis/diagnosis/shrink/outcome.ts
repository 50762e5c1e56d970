import type { Micros, Violation } from '../../../engine/index.js';
import { partsOf } from '../../../engine/layout/parts-of.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../../harness/index.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import { isAboutService, isLiveness } from '../../../harness/check/liveness.js';
import { SERVICE_CAUSES } from '../../../harness/warnings/liveness-report.js';
import { recoveryStart as startOfRecovery } from '../../../harness/liveness/recovery-period.js';
import { beforeFinalReads } from '../../../harness/description/final-reads.js';
import { judgeRepro } from '../repro/judge-repro.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro } from '../repro/run-repro.js';
import { beginningOf, causeOf } from './cause.js';
import type { TimedChoices } from './timed-choices.js';

/** The summary of a run that the shrinker uses. */
export interface ShrinkOutcome {
  /** See `causeOf`. Null if the run did not fail. */
  readonly cause: string | null;
  /** The time at which the run failed or ended. */
  readonly at: Micros;
  /**
   * True for a liveness failure, in which something should have happened by the end of the run but did not. The
   * shrinker must treat these failures carefully, because making a partition permanent or shortening the run would
   * cause the same symptom for a different reason.
   */
  readonly isLiveness: boolean;
  /** Set if the run violated `progress`, and its continuation has shown that service is stuck and not just late. */
  readonly isStuck?: true;
  /** For a liveness failure, the start of the period during which the system was expected to recover. */
  readonly recoveryStart: Micros;
  /** The distinct marks that the run reached. */
  readonly marks: readonly string[];
  /** The number of events in the run. */
  readonly events: number;
  /**
   * The number of events in the run's continuation, if it had one.
   *
   * @internal
   */
  readonly laterEvents?: number;
  /**
   * The random choices that the run made. This is set only if the candidate failed and did not draw its choices
   * from a seed.
   */
  readonly choices?: TimedChoices;
}

/** Like `outcomeOf`, but a failure that a campaign would excuse has no cause. */
export function judgedOutcomeOf(
  scenario: Scenario,
  repro: Repro,
  run: ScenarioRun,
  options: Partial<RunOptions>,
): ShrinkOutcome {
  const outcome = outcomeOf(run);
  if (outcome.cause === null) return outcome;
  const judged = judgeRepro(scenario, repro, run, (milder) => executeRepro(scenario, milder, options), options);
  return judged === run ? outcome : { ...outcome, cause: null };
}

/** Summarizes a run for the shrinker. */
export function outcomeOf(run: ScenarioRun): ShrinkOutcome {
  const [first] = run.violations;
  const { marks, events, virtualTime } = run.result;
  const counted = { cause: causeOf(run), marks: [...marks.keys()], events };
  if (first !== undefined && isLiveness(first)) {
    // Treat all convergence failures of a property as one cause, whatever values the replicas hold.
    const cause = counted.cause && (first.evidence === undefined ? beginningOf(counted.cause) : first.property);
    const stuck = first.cause === SERVICE_CAUSES.stuck && { isStuck: true as const };
    return { ...counted, cause, isLiveness: true, ...stuck, ...recoveryPeriod(run, first) };
  }
  // A violation found in the history depends on several operations, and some may complete later than the operations
  // named in its message, so keep the whole run.
  const isOfHistory = first?.evidence !== undefined && first.event === undefined;
  const needsWholeRun = isOfHistory || (first !== undefined && isReportedLate(run.scenario, first));
  const at = (needsWholeRun ? undefined : first?.time) ?? virtualTime;
  return { ...counted, isLiveness: false, at, recoveryStart: at };
}

function isReportedLate(scenario: Scenario, { property }: Violation): boolean {
  // A system qualifies the names of invariants that several parts have, but not the property of a thrown fault.
  const invariants = partsOf(scenario).flatMap(({ original }) => original.invariants ?? []);
  return invariants.find(({ name }) => name === property)?.isReportedLate === true;
}

/**
 * Returns the period during which the system was expected to recover before a liveness failure was reported. If the
 * scenario sets a time limit for recovery, the period has that length and ends at the violation. Otherwise, the period
 * starts after the last fault and the last request.
 */
function recoveryPeriod(
  { scenario, added, result }: ScenarioRun,
  { property, time, evidence }: Violation,
): Pick<ShrinkOutcome, 'recoveryStart' | 'at'> {
  if (isAboutService(property) && property !== 'progress') {
    const from = startOfRecovery(beforeFinalReads(result).quietSince, scenario, added);
    return { recoveryStart: Math.min(from, scenario.until), at: scenario.until };
  }
  const declared = scenario.properties?.find((one) => (one.name ?? one.property) === property);
  const recoveryStart = Math.max(result.quietSince, result.operations.at(-1)?.at ?? 0);
  // Nothing after its deadline can satisfy this property.
  if (declared?.property === 'eventually' && recoveryStart === result.quietSince)
    return { recoveryStart, at: recoveryStart + declared.within };
  const settle = evidence === undefined ? undefined : historyCheckOf(scenario)?.settle;
  const allowed = property === 'progress' ? scenario.progress : settle;
  if (allowed !== undefined && time !== undefined) return { recoveryStart: Math.max(0, time - allowed), at: time };
  return { recoveryStart, at: result.virtualTime };
}
