import { formatSeconds } from '../../base/format-time.js';
import { linearizable, operationsOf, type Judgement, type Operation } from '../../checkers/index.js';
import { canonical, showValue } from '../../checkers/values.js';
import type { Retry } from '../../engine/clients/operation-ledger.js';
import type { History, RunResult } from '../../engine/index.js';
import { checkedPart, type HistoryCheck } from './history-check.js';
import { withAssumptions } from './history-prefixes.js';
import { timeOfViolation } from './run-history.js';

/** The budget of each further check. If it runs out, the evidence says nothing about retries. */
const STEPS_MAX = 200_000;
/** The number of retries that are tried alone. */
const SUSPECTS_MAX = 8;

interface RetriedUpdate extends Retry {
  readonly operation: Operation;
}

/**
 * Adds to the evidence of a non-linearizable history that the clients' retries explain it, if they do.
 *
 * A history has one operation for all attempts of a request. Suppose that `write x=1` takes effect but its reply is lost,
 * another client writes 2, and the retry writes 1 again. Reads then return 1, 2 and 1, which no single write of 1 allows.
 * So the history is checked again, with a further operation of unknown outcome for each retry.
 */
export function withRetryEvidence(judgement: Judgement, check: HistoryCheck, result: RunResult): Judgement {
  const [breach, ...others] = judgement.breaches;
  const retries = result.activity?.retries ?? [];
  const { model } = check;
  const mayBeDueToRetries = check.hasSessions && retries.length > 0;
  if (judgement.kind !== 'linearizability' || breach === undefined || model === undefined || !mayBeDueToRetries)
    return judgement;
  const end = timeOfViolation(breach, result.history) ?? Infinity;
  const { key, explanation } = breach.evidence;
  const history = checkedPart(check, result.history).filter(
    (event) => event.time <= end && (key === undefined || canonical(event.key ?? null) === canonical(key)),
  );
  const verdictWith = (repeated: readonly RetriedUpdate[]): Judgement['verdict'] =>
    linearizable(renumbered(withRepetitions(history, repeated)), model, {
      evidence: false,
      budget: { steps: STEPS_MAX },
    }).verdict;
  const updates = retriedUpdates(operationsOf(history).filter(check.isUpdate), retries, end);
  if (updates.length === 0 || verdictWith([]) !== 'violation') return judgement;
  const single = updates.slice(-SUSPECTS_MAX).findLast((update) => verdictWith([update]) === 'ok');
  if (single === undefined && verdictWith(updates) !== 'ok') return judgement;
  const says = retryLines(single);
  const evidence = { ...breach.evidence, explanation: [explanation ?? [], says].flat().join('; ') };
  return withAssumptions({ ...judgement, breaches: [{ ...breach, evidence }, ...others] }, [
    { says: says.map((line) => `  ${line}`) },
  ]);
}

/**
 * Checks a run's history with a further operation for each resent update, as a system without sessions sees it. The evidence of
 * a violation refers to the events of the run.
 */
export function judgeWithResends(
  check: HistoryCheck,
  { history, activity }: RunResult,
  judge: (history: History) => Judgement | null,
): Judgement | null {
  const updates = operationsOf(checkedPart(check, history)).filter(check.isUpdate);
  const events = withRepetitions(history, retriedUpdates(updates, activity?.retries ?? [], Infinity));
  const judgement = judge(renumbered(events));
  if (judgement === null) return null;
  const recorded = (index: number): number => events[index]!.index;
  const breaches = judgement.breaches.map(({ at, evidence, ...breach }) => ({
    ...breach,
    at: at === undefined ? at : recorded(at),
    evidence: {
      ...evidence,
      operations: [...new Set(evidence.operations.map(recorded))],
      ...(evidence.others && { others: evidence.others.map(recorded) }),
    },
  }));
  return { ...judgement, breaches };
}

/** Pairs the retries up to `end` with their updates. */
function retriedUpdates(updates: readonly Operation[], retries: readonly Retry[], end: number): RetriedUpdate[] {
  const byStart = new Map(updates.map((update) => [`${update.process} ${update.invokedAt}`, update]));
  return retries.flatMap((retry) => {
    const operation = byStart.get(`${retry.process} ${retry.startedAt}`);
    return operation === undefined || retry.retriedAt > end ? [] : { ...retry, operation };
  });
}

/** Invokes each update once more, in a process of its own that never completes. Either attempt may be the further one. */
function withRepetitions(history: History, repeated: readonly RetriedUpdate[]): History {
  let lastProcess = history.reduce((most, { process }) => Math.max(most, Number(process)), 0);
  const byStart = Map.groupBy(repeated, ({ process, startedAt }) => `${process} ${startedAt}`);
  return history.flatMap((event) => {
    const retries = (event.type === 'invoke' && byStart.get(`${event.process} ${event.time}`)) || [];
    return [event, ...retries.map(() => ({ ...event, process: ++lastProcess }))];
  });
}

function renumbered(history: History): History {
  return history.map((event, index) => ({ ...event, index }));
}

/** @param single the retry that explains the violation alone, if one does */
function retryLines(single: RetriedUpdate | undefined): string[] {
  const remedy = 'a store must recognize a retry by its session, unless clients.retry is false';
  if (single === undefined)
    return [
      'clients retried updates, and the violation disappears if some of those took effect more than once',
      remedy,
    ];
  const { client, operation, retriedAt } = single;
  const request = operation.input === null ? operation.f : `${operation.f} ${showValue(operation.input)}`;
  return [
    `${client} retried ${request} at ${formatSeconds(retriedAt)}, and the violation disappears if both attempts took effect`,
    remedy,
  ];
}
