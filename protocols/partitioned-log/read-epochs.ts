import { endOf, epochBefore } from './log.js';
import type { PartitionLog, ReadEpochs } from './shape.js';

// KIP-320: a consumer's position includes leader epochs, so that a truncation below the position can be detected.
//
// Deviation: Kafka's consumer keeps only the epoch of its last record, and can miss the exact offset of the divergence
// after several unclean elections. Here it keeps one offset for each epoch that it has read.

/** The number of epochs that a position keeps. */
const EPOCHS_MAX = 16;

/** Returns the position after reading the record before offset `end`. */
export function withRead(read: ReadEpochs, epoch: number, end: number): ReadEpochs {
  return [...read.filter((one) => one.epoch !== epoch), { epoch, end }].slice(-EPOCHS_MAX);
}

/**
 * True if the record before offset `end`, which has this epoch, was read. Epochs that may have been forgotten count as
 * read.
 */
export function hasRead(read: ReadEpochs, epoch: number, end: number): boolean {
  if (read.length === EPOCHS_MAX && read.every((one) => one.epoch > epoch)) return true;
  return read.some((one) => one.epoch === epoch && one.end >= end);
}

/**
 * Returns the offset after the last record of this log that was read, or the start of the log. By Log Matching, the
 * consumer has also passed all records before that one.
 *
 * For example, a consumer has read offsets 0 to 2 in epoch 1. After an unclean election the log has epochs 1 2 2 2. The
 * consumer resumes at offset 1, although its offset 3 is within the log.
 */
export function resumeOffset(log: PartitionLog, read: ReadEpochs): number {
  let offset = endOf(log);
  while (offset > log.start && !hasRead(read, epochBefore(log, offset), offset)) offset -= 1;
  return offset;
}

/** The optional field `epoch` of a message or an effect. */
export function epochField(epoch: number | undefined): { readonly epoch?: number } {
  return epoch === undefined ? {} : { epoch };
}
