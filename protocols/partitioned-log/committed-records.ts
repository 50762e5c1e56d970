import { plainEquals, type DeepReadonly, type Micros } from '../../engine/index.js';
import { endOf, epochBefore } from './log.js';
import type { LogRecord, PartitionLog, PolledRecord, Replica } from './shape.js';

/**
 * The number of offsets to remember. It must exceed the consumers' lag, or the records that they process cannot be
 * checked.
 */
const OFFSETS_MAX = 20_000;

export interface CommittedRecord extends Pick<LogRecord, 'epoch' | 'value'> {
  readonly offset: number;
  /** The epoch of the preceding record. */
  readonly before: number;
  readonly committedAt: Micros;
}

/**
 * Tracks every record that any leader of one partition has committed, for use by the invariants. After an unclean
 * election, several records can have the same offset. The records therefore form a tree, in which a record is
 * identified by its offset and epoch.
 */
export class CommittedRecords {
  /** The last record committed by the most recent leader. */
  latest: CommittedRecord | undefined = undefined;
  private leaderEpoch = 0;
  private highWatermark = 0;
  private forgottenBelow = 0;
  private readonly byOffset = new Map<number, CommittedRecord[]>();

  /** Adds the records that a leader committed in its last step. Even a deposed leader can still commit records. */
  follow({ leaderEpoch, highWatermark }: DeepReadonly<Replica>, log: DeepReadonly<PartitionLog>, now: Micros): void {
    if (leaderEpoch === this.leaderEpoch && highWatermark === this.highWatermark) return;
    const end = Math.min(highWatermark, endOf(log));
    let from = end;
    while (from > Math.max(log.start, this.forgottenBelow) && !this.find(from - 1, epochBefore(log, from))) from -= 1;
    for (let offset = from; offset < end; offset++) {
      const { epoch, value } = log.records[offset - log.start]!;
      const record = { offset, epoch, value, before: epochBefore(log, offset), committedAt: now };
      this.byOffset.set(offset, [...(this.byOffset.get(offset) ?? []), record]);
      if (this.byOffset.size > OFFSETS_MAX) this.byOffset.delete(this.forgottenBelow++);
    }
    if (leaderEpoch < this.leaderEpoch) return;
    this.leaderEpoch = leaderEpoch;
    this.highWatermark = highWatermark;
    this.latest = end < log.start ? undefined : this.find(end - 1, epochBefore(log, end));
  }

  /**
   * Returns the committed record with this offset and epoch. If `epoch` is undefined, returns the record most recently
   * committed at this offset.
   */
  find(offset: number, epoch: number | undefined): CommittedRecord | undefined {
    return this.byOffset.get(offset)?.findLast((record) => epoch === undefined || record.epoch === epoch);
  }

  /**
   * Returns false if no leader has committed this value at this offset. Offsets that are no longer remembered return
   * true.
   */
  mayInclude({ offset, epoch, value }: DeepReadonly<PolledRecord>): boolean {
    if (offset < this.forgottenBelow) return true;
    const records = this.byOffset.get(offset) ?? [];
    return records.some((record) => (epoch ?? record.epoch) === record.epoch && plainEquals(record.value, value));
  }

  /** Yields `last` and then its predecessors, newest first. */
  *back(last: CommittedRecord | undefined): Generator<CommittedRecord> {
    for (let record = last; record !== undefined; record = this.find(record.offset - 1, record.before)) yield record;
  }
}
