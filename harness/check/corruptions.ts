import { HistoryError, operationsOf } from '../../checkers/index.js';
import { UsageError, type History, type HistoryEvent } from '../../engine/index.js';
import { withFields } from '../../engine/run-result.js';
import { addedBy } from './added.js';
import type { RunOptions } from './scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from './check.js';
import type { CheckCoverage, RemovalResult } from './coverage.js';
import { checkedPart, type HistoryCheck } from '../history/history-check.js';
import { constantRepliesText, whyUpdatesUnseen } from '../history/history-corruptions.js';

/** True if a run adds nothing to its scenario, and does not follow a repro's plan. */
export function isAsWritten(scenario: Scenario, options: RunOptions): boolean {
  return scenario.plan === undefined && Object.keys(addedBy(options)).length === 0;
}

/** True if the checks that pass in this run must show that they can fail. See `RunOptions.corruptions`. */
export function triesCorruptions(scenario: Scenario, options: RunOptions): boolean {
  const { corruptions, requireChecks, interventions = [] } = options;
  return corruptions ?? (interventions.length === 0 && (requireChecks ?? isAsWritten(scenario, options)));
}

/**
 * Applies each check that has passed to corrupted copies of the run. If it rejects none of them, it would have passed
 * for a broken system too, and so it was not checked.
 *
 * @param results the result of each check
 * @returns the coverage of all checks
 */
export function provenCoverage(
  checks: readonly Check[],
  results: readonly CheckResult[],
  run: FinishedRun,
  { requireChecks }: RunOptions,
): CheckCoverage[] {
  const hasSeveral = checks.filter(({ name }) => name !== undefined).length > 1;
  return checks.flatMap((check, i) => {
    const passed = results[i]!;
    const [own, ...limits] = passed.coverage;
    if (own?.reason !== null || check.corruptions === undefined) return passed.coverage;
    const { copies, unnoticed, removals = [] } = check.corruptions({ ...run, evidence: false }, passed);
    if (rejectsAny(check, copies))
      return [{ ...own, noticesCorruption: true, ...tryRemovals(check, removals) }, ...limits];
    const { reason, isIncidental = false, lesser } = unnoticed();
    // In a campaign, other runs may close the gap.
    if (lesser !== undefined && rejectsAny(check, lesser.copies))
      return requireChecks === false ? passed.coverage : [...passed.coverage, { ...lesser.gap, isRequired: false }];
    const isRequired = own.isRequired && !(isIncidental && hasSeveral);
    return [{ ...own, reason, isRequired, noticesCorruption: false }, ...limits];
  });
}

function tryRemovals(check: Check, removals: NonNullable<Corruptions['removals']>): Pick<CheckCoverage, 'removals'> {
  const results: RemovalResult[] = [];
  for (const { request, isOfRepeats, copies } of removals) {
    const isImplied = results.some((earlier) => earlier.request === request && earlier.isNoticed);
    results.push({ request, isOfRepeats, isNoticed: isImplied || rejectsAny(check, copies) });
  }
  // A check that notices no removal at all is about something else, such as repeated ids.
  return results.some(({ isNoticed }) => isNoticed) ? { removals: results } : {};
}

function rejectsAny(check: Check, copies: Iterable<FinishedRun>): boolean {
  for (const copy of copies) if (rejects(check, copy)) return true;
  return false;
}

/** A copy that merely leaves the check without input does not count as rejected. */
function rejects(check: Check, copy: FinishedRun): boolean {
  try {
    const { violations, unfinished, hasDoubt = false } = check.judge(copy);
    return violations.length > 0 || unfinished !== undefined || hasDoubt;
  } catch (error) {
    // For example, `long-fork` refuses a history in which a read returns a value that nobody wrote.
    if (error instanceof HistoryError || (error instanceof UsageError && error.code === 'unfit-check')) return true;
    throw error;
  }
}

/** A history that has passed a check, and a function that puts another one in its place. */
interface PassedHistory {
  readonly history: History;
  readonly replace: (corrupted: History) => FinishedRun;
}

/** Returns the corruptions of a history check. A part with several copies has several histories. */
export function historyCorruptions(check: HistoryCheck, passed: readonly PassedHistory[]): Corruptions {
  function* copies(corrupt: (history: History) => Iterable<History>): Iterable<FinishedRun> {
    for (const { history, replace } of passed)
      for (const corrupted of corrupt(checkedPart(check, history))) yield replace(corrupted);
  }
  return {
    copies: copies((history) => check.corruptions(history)),
    unnoticed() {
      const history = checkedPart(check, passed[0]!.history);
      const cause = whyOwnCheckIsBlind(check, history) ?? whyUpdatesUnseen(history, check.isUpdate);
      return {
        reason: `a lost update would go unnoticed, because ${cause}`,
        isIncidental: !operationsOf(history).some(check.isUpdate),
        lesser: {
          copies: copies((one) => check.lesserCorruptions?.(one) ?? []),
          gap: { check: 'lost updates', reason: cause },
        },
      };
    },
  };
}

/** A user's model or function need not have reads and writes, so their absence would be the wrong reason. */
function whyOwnCheckIsBlind({ model, isOwnFunction = false }: HistoryCheck, history: History): string | undefined {
  if (!isOwnFunction && model?.definedBy === undefined) return undefined;
  return constantRepliesText(history) ?? (isOwnFunction ? 'the function accepts altered replies too' : undefined);
}

/** Returns a copy of a run in which the clients saw another history. The fates of its requests then no longer apply. */
export function withHistory(run: FinishedRun, history: History): FinishedRun {
  const { activity } = run.result;
  const result = withFields(run.result, { history, ...(activity && { activity: { ...activity, fates: undefined } }) });
  return { ...run, result, workload: withFields(run.workload, { history }) };
}

/** Returns a copy of a run in which every operation of the workload timed out. */
export function withNothingServed(run: FinishedRun): FinishedRun {
  const timedOut = ({ reply: _, isAnswer: __, ...event }: HistoryEvent): HistoryEvent =>
    event.type === 'invoke' ? event : { ...event, type: 'info', error: 'timeout' };
  return withHistory(run, run.workload.history.map(timedOut));
}
