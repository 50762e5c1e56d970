import type { HistoryEvent, Latencies, Micros, TraceEvent } from '../../engine/index.js';
import { isServed } from '../../engine/clients/is-served.js';
import { US_PER_SECOND } from '../../engine/time.js';
import { quantile } from '../statistics.js';

/** Latency percentiles of the successful operations, in microseconds. */
export interface Latency {
  readonly p50: Micros;
  readonly p90: Micros;
  readonly p99: Micros;
  readonly max: Micros;
}

/** An interval of the run during which the set of active faults does not change. */
export interface Phase {
  readonly from: Micros;
  readonly to: Micros;
  /** Descriptions of the active faults; empty if there are none. */
  readonly faults: readonly string[];
  /** The number of operations that started in this phase. The next three fields count their outcomes. */
  readonly operations: number;
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  /**
   * The number of `ok` operations, plus the compare-and-set operations that were correctly rejected. Those rejected
   * operations are also counted in `failed`.
   */
  readonly served: number;
  /**
   * The longest time for which some client was waiting and no client was served. This is the outage that clients
   * observed. Moments in which no client was waiting do not count, but do not end the outage either.
   */
  readonly longestSilence: Micros;
}

/** A run's client operations: their outcomes, latency, and availability in each phase. */
export interface WorkloadSummary extends Pick<Phase, 'ok' | 'failed' | 'unknown' | 'served'> {
  readonly operations: number;
  /**
   * The number of `unknown` operations that were probably just cut off by the end of the run. These operations were
   * still pending, and had been waiting for less time than it took to serve the slowest operation.
   */
  readonly inFlight: number;
  /** Successful operations per virtual second. */
  readonly throughput: number;
  /** Null if no operation succeeded. */
  readonly latency: Latency | null;
  readonly phases: readonly Phase[];
}

/** Summarizes a history from the clients' point of view: operation counts, latency, and availability in each phase. */
export function summarize(
  history: readonly HistoryEvent[],
  faults: readonly TraceEvent[],
  until: Micros,
): WorkloadSummary {
  const operations = operationsIn(history);
  const times = operations
    .filter((operation) => operation.outcome === 'ok')
    .map((operation) => operation.end - operation.start)
    .sort((a, b) => a - b);
  const counts = countOutcomes(operations);
  const slowest = operations.reduce(
    (most, { isServed, start, end }) => (isServed ? Math.max(most, end - start) : most),
    0,
  );
  return {
    ...counts,
    inFlight: operations.filter(({ answered, start }) => !answered && until - start < slowest).length,
    throughput: until === 0 ? 0 : (counts.ok * US_PER_SECOND) / until,
    latency:
      times.length === 0
        ? null
        : { p50: quantile(times, 0.5), p90: quantile(times, 0.9), p99: quantile(times, 0.99), max: times.at(-1)! },
    phases: checkPhases(phasesOf(faults, until), operations),
  };
}

/** Summarizes a run with `history: measured`. The result has no phases. */
export function measuredSummary({ all }: Latencies, until: Micros): WorkloadSummary {
  const { ok, failed, unknown, served, p50, p90, p99, max } = all;
  return {
    operations: ok + failed + unknown,
    ok,
    failed,
    unknown,
    served,
    inFlight: 0,
    throughput: until === 0 ? 0 : (ok * US_PER_SECOND) / until,
    latency: p50 === null ? null : { p50, p90: p90!, p99: p99!, max: max! },
    phases: [],
  };
}

/**
 * Computes the statistics of each phase. A long run has many phases, so this takes a single pass over the phases and
 * operations, which are both sorted by time.
 */
function checkPhases(
  phases: readonly Pick<Phase, 'from' | 'to' | 'faults'>[],
  operations: readonly Finished[],
): Phase[] {
  let next = 0;
  let stillOpen: readonly Finished[] = [];
  return phases.map((phase) => {
    const first = next;
    while (next < operations.length && operations[next]!.start < phase.to) next++;
    const begun = operations.slice(first, next);
    const concerned = [...stillOpen, ...begun];
    stillOpen = concerned.filter(({ answered, end }) => !answered || end >= phase.to);
    return { ...phase, ...countOutcomes(begun), longestSilence: longestSilence(concerned, phase.from, phase.to) };
  });
}

/**
 * Returns the longest time between two served operations during which at least one operation was pending. During a long
 * outage, all clients may happen to pause between two requests at once, and that must not split the outage.
 */
function longestSilence(operations: readonly Finished[], from: Micros, to: Micros): Micros {
  const changes: { readonly time: Micros; readonly open: number; readonly served: boolean }[] = [];
  for (const { start, end, isServed, answered } of operations) {
    const until = answered ? end : to;
    if (until < from || start > to) continue;
    changes.push({ time: Math.max(start, from), open: 1, served: false });
    changes.push({ time: Math.min(until, to), open: -1, served: isServed && until <= to });
  }
  // When times are equal, sort the start of an operation before a completion. A client that sends another request
  // immediately then counts as waiting continuously.
  changes.sort((a, b) => a.time - b.time || b.open - a.open);
  let open = 0;
  let [previous, waited, longest] = [from, 0, 0];
  for (const change of changes) {
    if (open > 0) waited += change.time - previous;
    longest = Math.max(longest, waited);
    if (change.served) waited = 0;
    previous = change.time;
    open += change.open;
  }
  return longest;
}

interface Finished {
  readonly start: Micros;
  /** Equal to `start` if the operation never completed. */
  readonly end: Micros;
  readonly answered: boolean;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly isServed: boolean;
}

function operationsIn(history: readonly HistoryEvent[]): Finished[] {
  const open = new Map<HistoryEvent['process'], number>();
  const finished: Finished[] = [];
  for (const event of history) {
    const { type, process, time } = event;
    if (type === 'invoke') {
      open.set(process, finished.length);
      // The outcome is unknown until a completion event is found.
      finished.push({ start: time, end: time, answered: false, outcome: 'info', isServed: false });
    } else {
      const at = open.get(process);
      if (at === undefined) continue;
      open.delete(process);
      finished[at] = {
        start: finished[at]!.start,
        end: time,
        answered: true,
        outcome: type,
        isServed: isServed(event),
      };
    }
  }
  return finished;
}

function countOutcomes(
  operations: readonly Finished[],
): Pick<Phase, 'operations' | 'ok' | 'failed' | 'unknown' | 'served'> {
  const count = (outcome: Finished['outcome']): number => operations.filter((one) => one.outcome === outcome).length;
  const served = operations.filter((one) => one.isServed).length;
  return { operations: operations.length, ok: count('ok'), failed: count('fail'), unknown: count('info'), served };
}

function phasesOf(faults: readonly TraceEvent[], until: Micros): Pick<Phase, 'from' | 'to' | 'faults'>[] {
  const inForce = new Map<number, string>();
  const phases: Pick<Phase, 'from' | 'to' | 'faults'>[] = [];
  let from = 0;
  const close = (to: Micros): void => {
    if (to > from) phases.push({ from, to, faults: [...inForce.values()] });
    from = Math.max(from, to);
  };
  const lasting = lastingFaults(faults);
  for (const { time, name, why, body } of faults) {
    const { fault } = body as unknown as { fault: number };
    if (name === 'begin' && lasting.has(fault)) {
      close(time);
      inForce.set(fault, why ?? '');
    } else if (name === 'end' && inForce.has(fault)) {
      close(time);
      inForce.delete(fault);
    }
  }
  close(until);
  return phases;
}

/** Returns the faults that have an end event. Instantaneous faults, such as clock jumps, do not start a phase. */
function lastingFaults(faults: readonly TraceEvent[]): ReadonlySet<number> {
  const ended = faults.filter(({ name }) => name === 'end');
  return new Set(ended.map(({ body }) => (body as unknown as { fault: number }).fault));
}
