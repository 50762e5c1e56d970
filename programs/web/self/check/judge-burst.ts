import { FieldRules } from '../outcomes/field-rules.js';
import type { Micros } from '../../../../engine/index.js';
import { formatDuration, seconds } from '../../../../engine/time.js';
import type { SelfCheck } from '../../../../harness/fields/self-check-schema.js';
import { planOf, serialRunnerOf, type OrderQuestion } from './find-serial-order.js';
import { findingOf, noVerdict, withFinding, type OutcomeVerdict } from './finding.js';
import { errorOf, isUnknown, type CheckedRequest } from './requests.js';

/** Five requests have 120 serial orders, which is more than are tried. */
const BURST_MIN = 5;
const STANDSTILL_MIN: Micros = seconds(0.5);
const REQUESTS_SHOWN = 3;

/** Returns the first requests that start at one instant and are too many to compare with serial orders. */
export function burstIn(requests: readonly CheckedRequest[]): CheckedRequest[] | undefined {
  return [...Map.groupBy(requests, ({ from }) => from).values()].find(({ length }) => length >= BURST_MIN);
}

/**
 * Looks for a deadlock, such as that of ten requests which each hold one of a pool's ten connections and wait for a
 * second. A correct server may shed load or be slow, so errors and timeouts alone are no finding.
 */
export function judgeBurst(
  burst: readonly CheckedRequest[],
  question: OrderQuestion,
  check: SelfCheck,
): OutcomeVerdict {
  const unjudged = `a burst of ${burst.length} requests has too many serial orders to compare`;
  const passed = { ...noVerdict(unjudged, true), hasBurst: true };
  const failed = burst.filter(({ reply }) => isUnknown(reply));
  if (failed.length === 0) return passed;
  const deadlock = deadlockIn(burst, question);
  if (deadlock === undefined) {
    const { reply } = failed[0]!;
    const reason = `a server may shed load, so this is no finding: ${errorOf(reply)}`;
    return { ...passed, notChecked: [{ check: `errors in a burst of ${reply.operation.request}`, reason }] };
  }
  const { waiting, duration } = deadlock;
  const finding = findingOf('deadlock', waiting.slice(0, 1), {
    shown: waiting.slice(0, REQUESTS_SHOWN),
    answer: { mismatches: [], rules: new FieldRules([]) },
    detail: `; of ${burst.length} at once, ${waiting.length} got no answer for ${formatDuration(duration)}`,
  });
  return withFinding({ ...passed, unjudged: undefined, coversErrors: true }, finding, check);
}

/**
 * Finds the first period without a reply that is longer than the whole burst would take one request at a time. It is a
 * deadlock if most of the burst is still waiting, and only a failure ends it.
 */
function deadlockIn(
  burst: readonly CheckedRequest[],
  { requests, runner, settle }: OrderQuestion,
): { readonly waiting: readonly CheckedRequest[]; readonly duration: Micros } | undefined {
  const start = burst[0]!.from;
  const byEnd = burst.toSorted((a, b) => a.reply.endedAt - b.reply.endedAt);
  const silences = byEnd.map(({ reply }, i) => reply.endedAt - (byEnd[i - 1]?.reply.endedAt ?? start));
  const index = silences.findIndex((silence) => silence >= STANDSTILL_MIN);
  const areMostWaiting = index >= 0 && index <= burst.length / 2;
  if (!areMostWaiting || !isUnknown(byEnd[index]!.reply)) return undefined;
  // The second request shows a throttle, which would not delay the first.
  const order = [...requests.filter(({ from }) => from < start), ...burst.slice(0, 2)];
  const serial = serialRunnerOf(runner)(planOf(order, settle), 0);
  if (typeof serial === 'string') return undefined;
  const replies = serial.replies.slice(-2);
  const slowest = Math.max(...replies.map(({ operation, endedAt }) => endedAt - operation.at));
  if (replies.some(isUnknown) || silences[index]! < burst.length * slowest) return undefined;
  return { waiting: byEnd.slice(index), duration: silences[index]! };
}
