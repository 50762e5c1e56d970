import type { Judgement } from '../../checkers/index.js';
import type { History, Micros, ProcessId, RunResult } from '../../engine/index.js';
import { US_PER_SECOND } from '../../engine/time.js';
import { busyFraction } from '../load/cpu-load.js';
import { refuseIfDoubtful, viewFor } from './check-view.js';
import { checkedPart, type HistoryCheck, type JudgeOptions, type SettlingFacts } from './history-check.js';
import { quietSince } from './quiet-since.js';

/**
 * The search budget for a composed system while fuzzing or shrinking. Each layer adds timeouts, and a history with dozens
 * of unknown outcomes can take minutes with the default budget. Such a run is undecided instead, after a few seconds.
 */
const SEARCH_STEPS = { base: 2_000_000, perEvent: 1_000 };

/** Shorter than the pause before the last round of final reads, so that the cost of earlier rounds does not count. */
const BACKLOG_PERIOD: Micros = 10 * US_PER_SECOND;

/** Without final reads or `settle`, a read shows divergence only this long after the last update and the last fault. */
const QUIET_PERIOD: Micros = US_PER_SECOND;

/**
 * Applies a check to one of a run's histories. This is done even if an invariant violation ended the run, because the
 * history may show how the bug affected its callers.
 *
 * @param needsQuietPeriod see `FinishedRun`
 * @returns null if a check with a model has no operation to examine
 * @throws HistoryError if the history does not fit the check
 */
export function checkRunHistory(
  check: HistoryCheck,
  whole: History,
  result: RunResult,
  evidence: boolean,
  needsQuietPeriod = false,
): Judgement | null {
  const { history, doubts } = viewFor(check, whole);
  const fates = check.usesFates === true && whole === result.history ? result.activity?.fates : undefined;
  const served: JudgeOptions['served'] =
    fates &&
    ((form) => {
      const { history: events, indices } = form(whole, fates);
      return { history: checkedPart(check, events), indices };
    });
  const { judgement } = judgeWhenSettled(check, { whole, history, result, needsQuietPeriod }, { evidence, served });
  refuseIfDoubtful(doubts, judgement);
  return judgement;
}

/** One of a run's histories, before and after `checkedPart`. */
interface HistoryOfRun {
  readonly whole: History;
  readonly history: History;
  readonly result: RunResult;
  readonly needsQuietPeriod: boolean;
}

/** Decides from when the replicas of a run must agree, and applies the check accordingly. */
export function judgeWhenSettled(
  check: HistoryCheck,
  { whole, history, result, needsQuietPeriod }: HistoryOfRun,
  options: JudgeOptions,
): { readonly judgement: Judgement | null; readonly settling: SettlingFacts } {
  const judged = (settling: SettlingFacts, stepsMax?: number): ReturnType<typeof judgeWhenSettled> => ({
    judgement: check.judge(history, { ...options, stepsMax, ...settling }),
    settling,
  });
  if (backloggedPart(check, whole, result) !== undefined) return judged({ settledAt: Infinity });
  const { readsFrom = null, answered = 0, isOver = true } = result.finalPhase ?? {};
  // Without a time limit from the scenario, only the last round of final reads must agree. If the run was cut
  // short, that round never came.
  if ((answered > 0 || !isOver) && waitsForConvergence(check))
    return judged({ settledAt: isOver ? readsFrom! : Infinity });
  const isLimited = !options.evidence && result.parts !== undefined;
  const stepsMax = isLimited ? SEARCH_STEPS.base + SEARCH_STEPS.perEvent * history.length : undefined;
  const first = judged(check.settle === undefined ? {} : { quietSince: check.quietSince?.(history, result) }, stepsMax);
  const hasDiverged = first.judgement?.breaches.some(({ property }) => property === check.divergence) === true;
  if (!hasDiverged || !needsQuietPeriod || !waitsForConvergence(check)) return first;
  // The checker has taken the last reads as final, although an update may still have been on its way.
  return judged({ settledAt: quietSince(history, result, check.reads.names) + QUIET_PERIOD }, stepsMax);
}

/**
 * Returns the name of a part whose CPU was still busy when the final reads stopped waiting for convergence. An update
 * that they missed may then be in its backlog, and need not be lost.
 */
export function backloggedPart(
  check: HistoryCheck,
  history: History,
  { finalPhase, parts, virtualTime }: RunResult,
): string | undefined {
  if (finalPhase?.isOver !== true || !waitsForConvergence(check)) return undefined;
  const isAnswered = finalPhase.answered === finalPhase.reads;
  const to = isAnswered ? finalPhase.readsFrom! : virtualTime;
  const busy = parts?.find((part) => busyFraction(part, { from: to - BACKLOG_PERIOD, to }) >= 0.5);
  return busy === undefined || (isAnswered && hasConverged(check, history, to)) ? undefined : busy.name;
}

/** True if reads may be stale for any length of time, so that final reads are repeated until they agree. */
export function waitsForConvergence({ divergence, settle }: HistoryCheck): boolean {
  return divergence !== undefined && settle === undefined;
}

/** True if a check needs convergence, but the workload itself never read after a quiet period. */
export function lacksQuietReads(check: HistoryCheck | undefined, result: RunResult): boolean {
  if (check === undefined || !waitsForConvergence(check)) return false;
  const history = checkedPart(check, result.history);
  const settledAt = quietSince(history, result, check.reads.names) + QUIET_PERIOD;
  return !history.some(({ type, time }) => type === 'invoke' && time >= settledAt);
}

/** True if a check of convergence finds nothing wrong when it takes the reads from `since` on as final. */
export function hasConverged(check: HistoryCheck, history: History, since: Micros): boolean {
  return check.judge(checkedPart(check, history), { evidence: false, settledAt: since })?.verdict !== 'violation';
}

/** Returns the time at which a violation became certain: the completion of the last operation in its evidence. */
export function timeOfViolation({ at, evidence }: Judgement['breaches'][number], history: History): number | undefined {
  const wanted = new Set(evidence.operations);
  const asked = new Map<ProcessId, number>();
  let last: number | undefined;
  for (const { index, type, process, time } of history) {
    if (type === 'invoke') asked.set(process, index);
    else if (wanted.has(asked.get(process)!)) last = time;
  }
  return last ?? history.find(({ index }) => index === at)?.time;
}
