import type { History, HistoryEvent } from '../../engine/index.js';
import { checkedPart, type HistoryCheck } from '../history/history-check.js';

const BATCH_EVENTS = 10_000;

/** The levels at which a read can never return a value that was overwritten before the read began. */
export const ROLLING_LEVELS: readonly string[] = ['linearizable', 'regular'];

interface Call {
  readonly invocation: HistoryEvent;
  completion?: HistoryEvent;
  /** True if another operation on its key was open at the same time. */
  overlaps: boolean;
}

/**
 * A history of reads and unique writes that is checked in batches, and keeps only what later checks need. The remainder
 * has the same verdict as the whole history.
 *
 * For example, `write x 7` succeeds while no other operation on x is open. No later read may return an older value, so
 * the earlier operations on x are discarded. A read of one of their values then fails as a value that nobody wrote. The
 * exception is a write with an unknown outcome, which may still take effect.
 */
export class RollingHistory {
  private events: HistoryEvent[] = [];
  private nextCheck: number;
  /** True once a batch has not passed. It is kept as the evidence, and later events are ignored. */
  private isClosed = false;

  /** @param check without one, only the latest events are kept */
  constructor(
    private readonly check: HistoryCheck | undefined,
    private readonly batchEvents = BATCH_EVENTS,
  ) {
    this.nextCheck = batchEvents;
  }

  get history(): History {
    return this.events.map((event, index) => ({ ...event, index }));
  }

  note(event: HistoryEvent): void {
    if (this.isClosed || this.events.push(event) < this.nextCheck) return;
    const { check } = this;
    const judgement = check?.judge(checkedPart(check, this.history), { evidence: false });
    this.isClosed = (judgement?.verdict ?? 'ok') !== 'ok';
    if (this.isClosed) return;
    const byKey = [...Map.groupBy(this.events, ({ key }) => key).values()];
    const kept = byKey.flatMap((events) => this.stillNeeded(callsOf(events)));
    this.events = kept.flatMap(({ invocation, completion }) => (completion ? [invocation, completion] : [invocation]));
    this.events.sort((a, b) => a.index - b.index);
    this.nextCheck = this.events.length + Math.max(this.batchEvents, this.events.length);
  }

  /** @param calls the operations on one key */
  private stillNeeded(calls: readonly Call[]): readonly Call[] {
    if (this.check === undefined) return calls.filter(({ completion }) => completion === undefined);
    // Only the write of a register replaces the whole state.
    if (this.check.signature.of('write')?.replies !== 'unclear') return calls;
    // A write that was also read leaves the final check something to examine.
    const read = valuesRead(calls);
    const anchor = calls.findLastIndex(
      (call) => isWrite(call, 'ok') && !call.overlaps && read.has(call.invocation.value),
    );
    if (anchor < 0) return calls;
    const earlier = calls.slice(0, anchor);
    // A linearizable write takes effect only once. A regular register may return an unfinished write at any time.
    const spent = valuesRead(this.check.name === 'linearizable' ? earlier : []);
    const unknown = earlier.filter((call) => isWrite(call, 'info') && !spent.has(call.invocation.value));
    return [...unknown, ...calls.slice(anchor)];
  }
}

function callsOf(events: History): Call[] {
  const calls: Call[] = [];
  const open = new Map<HistoryEvent['process'], Call>();
  for (const event of events) {
    const call = open.get(event.process);
    if (call !== undefined) {
      call.completion = event;
      call.overlaps ||= calls.at(-1) !== call;
      open.delete(event.process);
    } else {
      const begun = { invocation: event, overlaps: open.size > 0 };
      calls.push(begun);
      open.set(event.process, begun);
    }
  }
  return calls;
}

function isWrite({ completion }: Call, outcome: HistoryEvent['type']): boolean {
  return completion?.f === 'write' && completion.type === outcome;
}

function valuesRead(calls: readonly Call[]): Set<unknown> {
  return new Set(
    calls.flatMap(({ completion }) => (completion?.f === 'read' && completion.type === 'ok' ? [completion.value] : [])),
  );
}
