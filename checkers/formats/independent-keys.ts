import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { isList } from '../values.js';

/**
 * True if the values look like the `[key value]` pairs that Jepsen's `independent` tests use for multiple keys. The
 * history must contain a read, because only reads are unambiguous: an ordinary read is invoked with nil, whereas a read
 * in an `independent` test is invoked with `[key nil]`.
 */
export function looksIndependent(history: History): boolean {
  return allOperations(history, (event) => event.key === undefined && !notAPair(event));
}

export function notAPair({ process, value }: HistoryEvent): boolean {
  return process !== 'nemesis' && !(isList(value) && value.length === 2);
}

/**
 * True if `writeJepsen` should write this history's keys as `[key value]` pairs by default. That is the case if
 * `looksIndependent` would detect the pairs when the file is read back.
 */
export function writesKeysAsPairs(history: History): boolean {
  return allOperations(history, ({ key }) => key !== undefined);
}

/** True if the history has at least one read and no transactions, and every client event satisfies the predicate. */
function allOperations(history: History, isSo: (event: HistoryEvent) => boolean): boolean {
  let read = false;
  for (const event of history) {
    if (event.process === 'nemesis') continue;
    if (event.f === 'txn' || !isSo(event)) return false;
    if (event.f === 'read' || event.f === 'r' || event.f === 'get') read = true;
  }
  return read;
}

/** Splits each `[key value]` pair into the event's `key` and `value`. */
export function withKeys(history: History): HistoryEvent[] {
  return history.map((event) => {
    if (event.process === 'nemesis') return event;
    const [key, value] = event.value as unknown as readonly [Value, Value];
    const { index, time, type, process, f, error, node, args, reply } = event;
    // Most events have no other fields, and listing the fields is twice as fast as a spread.
    if ((error ?? node) === undefined && args === undefined && reply === undefined)
      return { index, time, type, process, f, key, value };
    return { ...event, key, value };
  });
}
