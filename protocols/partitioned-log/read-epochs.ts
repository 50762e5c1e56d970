import { endOf, epochBefore } from './log.js';
import type { PartitionLog, ReadEpochs } from './shape.js';

// KIP-320: a consumer's position includes leader epochs, so that a truncation below the position can be detected.
//
// Deviation: Kafka's consumer keeps only the epoch of its last record, so after several unclean elections it may not
// find the exact offset at which the logs diverge. This consumer keeps one offset for each epoch that it has read.

/** The maximum number of epochs stored in a consumer's position. */
const EPOCHS_MAX = 16;

/** Returns the position after reading the record before offset `end`. */
export function withRead(read: ReadEpochs, epoch: number, end: number): ReadEpochs {
  return [...read.filter((one) => one.epoch !== epoch), { epoch, end }].slice(-EPOCHS_MAX);
}

/**
 * Returns true if the consumer has read the record with this epoch at offset `end - 1`. Epochs that may have been
 * dropped from the position count as read.
 */
export function hasRead(read: ReadEpochs, epoch: number, end: number): boolean {
  if (read.length === EPOCHS_MAX && read.every((one) => one.epoch > epoch)) return true;
  return read.some((one) => one.epoch === epoch && one.end >= end);
}

/**
 * Returns the offset after the last record in this log that the consumer has read, or the start of the log if there is
 * no such record. By Log Matching, the consumer has also passed all earlier records.
 *
 * For example, a consumer has read offsets 0 to 2 in epoch 1. After an unclean election, the log has epochs 1 2 2 2.
 * The consumer resumes at offset 1, even though its position, offset 3, is within the log.
 */
export function resumeOffset(log: PartitionLog, read: ReadEpochs): number {
  let offset = endOf(log);
  while (offset > log.start && !hasRead(read, epochBefore(log, offset), offset)) offset -= 1;
  return offset;
}

/** Returns the optional `epoch` field, to be spread into a message or an effect. */
export function epochField(epoch: number | undefined): { readonly epoch?: number } {
  return epoch === undefined ? {} : { epoch };
}
