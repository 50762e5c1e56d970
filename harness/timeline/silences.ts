import { seconds, type Micros } from '../../engine/index.js';
import type { Period } from '../check/service-sample.js';
import { weightedQuantiles } from '../statistics.js';
import { latencyQuantiles, type TimedRequest } from './requests.js';

/**
 * A period without a served request. It begins when a client is first waiting, and ends with the next served request or,
 * if there is none, when the last client gives up.
 */
export interface Silence extends Period {
  /**
   * The time for which at least one request was pending. All clients may happen to pause between two failed requests at
   * once, which does not end the silence.
   */
  readonly waited: Micros;
  /** False if no request was served afterwards. */
  readonly hasEnded: boolean;
  /** Present if only this kind of request went unserved. */
  readonly request?: string;
}

/**
 * Returns the silences within a period, in order.
 *
 * @param requests in the order in which they began
 */
export function silencesOf(requests: readonly TimedRequest[], period: Period): Silence[] {
  const isWithin = (time: Micros): boolean => time >= period.from && time <= period.to;
  const served = requests.filter(({ isServed, to }) => isServed && isWithin(to));
  const replies = Float64Array.from(served, ({ to }) => to).sort((a, b) => a - b);
  const silences: Silence[] = [];
  let current: Silence | undefined;
  const extended = (from: Micros, to: Micros, hasEnded: boolean): Silence => ({
    from: current?.from ?? from,
    to,
    waited: (current?.waited ?? 0) + to - from,
    hasEnded,
  });
  let next = 0;
  for (const busy of busyPeriods(requests, period)) {
    let since = busy.from;
    for (; next < replies.length && replies[next]! <= busy.to; next++) {
      silences.push(extended(since, replies[next]!, true));
      current = undefined;
      since = replies[next]!;
    }
    const endsWithReply = replies[next - 1] === busy.to;
    if (!endsWithReply) current = extended(since, busy.to, false);
  }
  return current === undefined ? silences : [...silences, current];
}

/** Concatenates the silences of two adjacent periods. A silence that spans their border becomes one. */
export function joinSilences(earlier: readonly Silence[], later: readonly Silence[]): Silence[] {
  const last = earlier.at(-1);
  const [first, ...rest] = later;
  if (last === undefined || last.hasEnded || first === undefined) return [...earlier, ...later];
  return [...earlier.slice(0, -1), { ...first, from: last.from, waited: last.waited + first.waited }, ...rest];
}

/** Returns the periods in which at least one request was pending. */
function busyPeriods(requests: readonly TimedRequest[], period: Period): Period[] {
  const periods: { readonly from: Micros; to: Micros }[] = [];
  for (const request of requests) {
    const [from, to] = [Math.max(request.from, period.from), Math.min(request.to, period.to)];
    if (from > to) continue;
    const last = periods.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else periods.push({ from, to });
  }
  return periods;
}

const LATENCIES_PER_OUTAGE = 5;
/** With Poisson arrivals, one interval in 2¹⁵ is this much longer than the median. */
const INTERVALS_PER_OUTAGE = 15;
/** Under a light load, a client that has waited this long is better evidence than the number of missing replies. */
const INTERVALS_MAX = seconds(1);

/**
 * Returns the length above which a silence is an outage, unless the user sets one. Such a silence must be much longer
 * than a request takes, and than the usual interval between replies: otherwise one lost request would turn every pause
 * of the other clients into an outage. It is 0 if nothing was served.
 */
export function defaultOutageAfter(requests: readonly TimedRequest[]): Micros {
  const served = requests.filter(({ isServed }) => isServed).sort((a, b) => a.to - b.to);
  if (served.length === 0) return 0;
  const intervals = served.slice(1).map(({ to, weight }, i) => ({ value: to - served[i]!.to, weight }));
  const interval = intervals.length === 0 ? Infinity : weightedQuantiles(intervals)(0.5);
  const latency = latencyQuantiles(served)(0.5);
  return Math.max(LATENCIES_PER_OUTAGE * latency, Math.min(INTERVALS_PER_OUTAGE * interval, INTERVALS_MAX));
}
