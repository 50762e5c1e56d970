import type { History, HistoryEvent } from '../../engine/index.js';
import { optional } from '../check/coverage.js';
import { applyChecks } from '../check/apply-checks.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { JudgedRun } from '../check/scenario-run.js';
import type { EndedRun } from './follow-up.js';
import { isExempt } from '../liveness/exemptions.js';
import type { Liveness } from '../liveness/liveness-judge.js';
import { checkProgress, expectsStall, violationsOf } from '../liveness/progress.js';
import { recoveryStart } from '../liveness/recovery-period.js';
import { concerns } from '../liveness/subjects.js';

const BLOCKED = 'the clients spent its time limit on requests that need not be served';

/**
 * Checks a run without `progress` if service was late only because nobody asked for anything that could be served.
 * For example, three clients with a timeout of 700 ms may each call `take` on an empty queue twice, and so send their
 * first `size` after a limit of 1 s. The same applies if all their requests depend on a scripted one that was lost.
 */
export function excuseBlockedClients(ended: EndedRun, liveness: Liveness): JudgedRun {
  const { run, options, aftermath, events } = ended;
  if (!wereClientsBlocked(ended, liveness)) return run;
  // The violation may have hidden that another check is undecided.
  const { progress: _, ...withoutProgress } = run.scenario;
  const watch = { events: [...events], findings: () => run.online };
  const rechecked = applyChecks(withoutProgress, options, aftermath.result, watch);
  const coverage = [...rechecked.coverage, optional('progress', BLOCKED)];
  return { ...rechecked, scenario: run.scenario, progress: { unjudged: BLOCKED }, coverage };
}

function wereClientsBlocked({ run, aftermath }: EndedRun, { service, subjects }: Liveness): boolean {
  const { scenario, added } = run;
  if (service === undefined || run.violations.length > 1) return false;
  if (expectsStall(scenario) || added.explored !== undefined) return false;
  if (service.answer === 'excused') return true;
  if (service.answer !== 'late' || subjects.some(({ answer }) => answer === 'stuck')) return false;
  const excused = subjects.filter(({ answer }) => answer === 'blocking' || answer === 'excused');
  const isExcused = (event: HistoryEvent): boolean =>
    isExempt(scenario, event.f, event.error) || excused.some(({ stall }) => concerns(event, stall));
  const workload = beforeFinalReads(aftermath.result);
  const history = withoutOperations(workload.history, isExcused);
  if (history.length === workload.history.length) return false;
  const from = recoveryStart(workload.quietSince, scenario, added);
  const progress = checkProgress(scenario, added.faults ?? [], { ...workload, history }, from, true);
  return progress !== null && violationsOf(progress).length === 0;
}

/** @param isRemoved receives the end of each operation, or its invocation if it is still open */
function withoutOperations(history: History, isRemoved: (last: HistoryEvent) => boolean): History {
  const ends = new Map<HistoryEvent['process'], HistoryEvent>();
  const kept: HistoryEvent[] = [];
  for (const event of history.toReversed()) {
    if (event.type !== 'invoke') ends.set(event.process, event);
    if (!isRemoved(ends.get(event.process) ?? event)) kept.push(event);
  }
  return kept.reverse();
}
