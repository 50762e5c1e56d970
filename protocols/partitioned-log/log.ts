import type { DeepReadonly } from '../../engine/index.js';
import type { Deleted, LogRecord, NewRecord, PartitionLog } from './shape.js';

type ReadLog = DeepReadonly<PartitionLog>;

export function emptyLog(
  start = 0,
  deleted: DeepReadonly<Deleted> = { epoch: -1, producers: new Map() },
): PartitionLog {
  return { start, records: [], deleted: copyOf(deleted), highWatermark: start };
}

export function copyOf({ epoch, producers }: DeepReadonly<Deleted>): Deleted {
  return { epoch, producers: new Map([...producers].map(([producer, last]) => [producer, { ...last }])) };
}

/** Returns the log end offset, which is the offset of the next record to be appended. */
export function endOf({ start, records }: ReadLog): number {
  return start + records.length;
}

/** Returns the epoch of the record before this offset, or -1 at offset 0. */
export function epochBefore({ start, records, deleted }: ReadLog, offset: number): number {
  return offset === start ? deleted.epoch : records[offset - start - 1]!.epoch;
}

/**
 * Returns the latest epoch in the log that is not greater than `epoch`, and its end offset. Returns null if the
 * relevant records have been deleted by retention. For example, in a log with epochs 1 1 4, a query for epoch 2 returns
 * epoch 1 and end offset 2.
 */
export function endOfEpoch(log: ReadLog, epoch: number): { readonly epoch: number; readonly end: number } | null {
  let end = endOf(log);
  while (end > log.start && epochBefore(log, end) > epoch) end -= 1;
  const found = epochBefore(log, end);
  return found > epoch ? null : { epoch: found, end };
}

/** Removes all records at or after offset `end`, which must not be below the start of the log. */
export function truncate(log: PartitionLog, end: number): void {
  log.records.splice(end - log.start);
  log.highWatermark = Math.min(log.highWatermark, end);
}

/** Appends records and stores the high watermark in one write, and then applies retention. */
export function append(
  log: PartitionLog,
  records: readonly LogRecord[],
  highWatermark: number,
  { retainedMax, producersMax }: { readonly retainedMax: number; readonly producersMax: number },
): void {
  for (const record of records) log.records.push({ ...record });
  log.highWatermark = highWatermark;
  // Only committed records are deleted. Uncommitted records may still have to be replicated or truncated.
  const surplus = Math.min(log.records.length - retainedMax, highWatermark - log.start);
  if (surplus <= 0) return;
  const { producers } = log.deleted;
  for (const { epoch, producer, sequence } of log.records.splice(0, surplus)) {
    log.deleted.epoch = epoch;
    // Reinsert the producer to keep the map ordered by most recent record.
    if (producer !== null) {
      producers.delete(producer);
      producers.set(producer, { sequence, offset: log.start });
    }
    log.start += 1;
  }
  for (const producer of producers.keys()) {
    if (producers.size <= producersMax) break;
    producers.delete(producer);
  }
}

/**
 * Returns the offset of a retried record (or of a later record from the same producer), or null if the record is new.
 * The result is derived from the log, so deduplication survives a change of leader.
 */
export function offsetOfRepeated(
  { start, records, deleted }: ReadLog,
  { producer, sequence }: NewRecord,
): number | null {
  if (producer === null) return null;
  for (let i = records.length - 1; i >= 0; i--) {
    const record = records[i]!;
    if (record.producer === producer) return record.sequence >= sequence ? start + i : null;
  }
  const last = deleted.producers.get(producer);
  return last !== undefined && last.sequence >= sequence ? last.offset : null;
}
