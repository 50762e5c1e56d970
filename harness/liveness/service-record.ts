import { isServed } from '../../engine/clients/is-served.js';
import { formatDuration, type History, type HistoryEvent, type Micros } from '../../engine/index.js';

/** One operation. `end` is undefined if it was still open when the run ended. */
interface RecordedOperation {
  readonly startedAt: Micros;
  end?: HistoryEvent;
}

/** The times by which a record is judged. */
export interface RecoveryPeriod {
  /** The start of the first fault; Infinity if there was none. */
  readonly faultsFrom: Micros;
  /** The end of the last fault. */
  readonly from: Micros;
  readonly end: Micros;
  /** The time for which a working system may serve nothing. */
  readonly patience: Micros;
}

const FAILURES_MIN = 5;
/** A series of failures is blamed on a stall only if the earlier failure rate makes it less likely than this. */
const COINCIDENCE_MAX = 0.001;
/** Goodput has collapsed if the fraction that is served falls below this part of its value before the faults. */
const COLLAPSE = 2 / 3;
const SAMPLE_MIN = 30;

/** The operations of one kind at one boundary, in the order in which they began. */
export class ServiceRecord {
  private readonly attempts: RecordedOperation[] = [];

  /** Splits a history by request. */
  static byRequest(history: History): Map<string, ServiceRecord> {
    const records = new Map<string, ServiceRecord>();
    const open = new Map<HistoryEvent['process'], RecordedOperation>();
    for (const event of history) {
      if (event.type === 'invoke') {
        if (!records.has(event.f)) records.set(event.f, new ServiceRecord());
        const attempt = { startedAt: event.time };
        records.get(event.f)!.attempts.push(attempt);
        open.set(event.process, attempt);
      } else if (open.has(event.process)) open.get(event.process)!.end = event;
    }
    return records;
  }

  /** Explains why the request counts as no longer served, or returns null. */
  whyStopped({ faultsFrom, from, end, patience }: RecoveryPeriod): string | null {
    const lastServed = this.lastServed();
    const since = Math.max(from, lastServed);
    const last = lastServed < 0 ? 'not served during the run' : `not served after ${formatDuration(lastServed)}`;
    const failures = this.attempts.filter((one) => one.end !== undefined && one.startedAt >= since);
    // Without a fault, a service may have its own reason to start refusing, such as an item that is sold out.
    const mayBeIntended = faultsFrom === Infinity && lastServed >= 0 && failures.every(isRefused);
    if (failures.length >= FAILURES_MIN && !mayBeIntended) {
      const { time, error = 'no answer' } = failures.at(-1)!.end!;
      const earlier = this.attempts.filter((one) => one.end !== undefined && one.end.time <= lastServed);
      const failureRate = earlier.length === 0 ? 0 : 1 - servedFraction(earlier);
      const likelihood = failures.reduce((product) => product * failureRate, 1);
      if (time - failures[0]!.startedAt >= patience && likelihood < COINCIDENCE_MAX)
        return `${last}; the last ${failures.length} attempts failed (${error})`;
    }
    const waiting = this.attempts.find((one) => one.end === undefined);
    return waiting !== undefined && end - Math.max(since, waiting.startedAt) >= 2 * patience
      ? `${last}; one has been waiting since ${formatDuration(waiting.startedAt)}`
      : null;
  }

  /** Compares the last third of the recovery period with the time before the faults. */
  whyCollapsed({ faultsFrom, from, patience }: RecoveryPeriod): string | null {
    const ended = this.attempts.filter((one) => one.end !== undefined);
    const lastStart = ended.at(-1)?.startedAt ?? 0;
    const lateFrom = Math.max(from + patience, lastStart - (lastStart - from) / 3);
    const before = ended.filter((one) => one.end!.time < faultsFrom);
    const late = ended.filter((one) => one.startedAt >= lateFrom);
    if (faultsFrom === Infinity || before.length < SAMPLE_MIN || late.length < SAMPLE_MIN) return null;
    const [usual, now] = [servedFraction(before), servedFraction(late)];
    // A service that already refused much of its load, such as a rate limiter, has no usual level to return to.
    if (usual < 0.9 || now >= COLLAPSE * usual) return null;
    return `served in only ${Math.round(100 * now)} % of the attempts at the end, against ${Math.round(100 * usual)} % before the faults`;
  }

  /** True if the operations since `from` do not yet show that the request is served again. */
  isInDoubt(from: Micros): boolean {
    const lastServed = this.lastServed();
    if (lastServed <= from) return this.attempts.some(({ end }) => end === undefined || end.time > lastServed);
    const recent = this.attempts.filter((one) => one.startedAt >= from && one.end !== undefined);
    return recent.length >= FAILURES_MIN && servedFraction(recent) < COLLAPSE;
  }

  /** Returns the time of the last success, or -1. */
  private lastServed(): Micros {
    return this.attempts.reduce((last, { end }) => (end && isServed(end) ? Math.max(last, end.time) : last), -1);
  }
}

function isRefused({ end }: RecordedOperation): boolean {
  return end!.type === 'fail';
}

function servedFraction(ended: readonly RecordedOperation[]): number {
  return ended.filter(({ end }) => isServed(end!)).length / ended.length;
}
