import type { History, HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import { sameValue } from '../values.js';

/**
 * The positions of each operation's invocation and completion, in invocation order. At 8 bytes per operation, this is a
 * compact alternative to creating `Operation` objects.
 */
export interface Pairing {
  readonly size: number;
  /** The position of each invocation. */
  readonly calls: Int32Array;
  /** The position of each completion (including `info`), or UNENDED if there is none. */
  readonly ends: Int32Array;
}

export const UNENDED = -1;

// Process numbers are usually small, so a number below this limit is used directly as an array index.
const NUMBERED_MAX = 1_024;

// The `open` array holds the index of each process's pending operation. If the process has none, the entry is `NOTHING`
// when the process is idle, or `GONE` when its last operation ended with `info`.
const NOTHING = -1;
const GONE = -2;

/**
 * Receives each operation as soon as it completes. This is faster than a second pass, because the operation's events
 * are still in the CPU cache.
 */
export interface EndVisitor {
  ended(operation: number, call: number, invocation: HistoryEvent, at: number, end: HistoryEvent): void;
}

/**
 * Pairs invocations with completions in one pass, ignoring nemesis events. Returns undefined if the history is
 * malformed; call `problemsOf` to find out why.
 */
export function paired(history: History, visitor?: EndVisitor): Pairing | undefined {
  const calls = new Int32Array(history.length);
  const ends = new Int32Array(history.length).fill(UNENDED);
  const open = new Array<number>(NUMBERED_MAX).fill(NOTHING);
  const slots = new Map<ProcessId, number>();
  let size = 0;
  let last = -1;
  for (let at = 0; at < history.length; at++) {
    const event = history[at] as HistoryEvent;
    if (!Number.isSafeInteger(event.index) || event.index <= last) return undefined;
    last = event.index;
    if (event.process === 'nemesis') continue;
    const numbered = event.process >>> 0 === event.process && event.process < NUMBERED_MAX;
    let slot = numbered ? event.process : slots.get(event.process);
    if (slot === undefined) slots.set(event.process, (slot = open.push(NOTHING) - 1));
    const opened = open[slot] as number;
    if (opened === GONE || (event.type === 'invoke') !== (opened === NOTHING)) return undefined;
    if (opened === NOTHING) {
      calls[size] = at;
      open[slot] = size++;
      continue;
    }
    const call = calls[opened] as number;
    const invocation = history[call] as HistoryEvent;
    if (invocation.f !== event.f || !sameKey(invocation.key, event.key)) return undefined;
    ends[opened] = at;
    open[slot] = event.type === 'info' ? GONE : NOTHING;
    visitor?.ended(opened, call, invocation, at, event);
  }
  return { size, calls: calls.subarray(0, size), ends: ends.subarray(0, size) };
}

/** True if a completion has the same key as its invocation, or omits the key. */
export function sameKey(key: Value | undefined, end: Value | undefined): boolean {
  return end === undefined || sameValue(key, end);
}
