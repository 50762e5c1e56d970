import type { History, HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import type { Plain } from '../../engine/protocol/shape.js';
import type { Micros } from '../../engine/time.js';
import { paired, UNENDED, type EndVisitor, type Pairing } from './pairing.js';
import { assertWellFormed } from './well-formed.js';

/** One client operation: an invocation paired with its completion, if there is one. */
export interface Operation {
  /** The `index` of the invocation event, which identifies the operation in verdicts and evidence. */
  readonly id: number;
  readonly process: ProcessId;
  /** The name of the operation, such as `read`. */
  readonly f: string;
  readonly key: Value | undefined;
  /** The value of the invocation. */
  readonly input: Value;
  /** All arguments of the request, as the node got them. Absent in a history from another tool. */
  readonly args?: Plain;
  /** The value of the completion. Undefined unless `outcome` is `ok`. */
  readonly output: Value | undefined;
  /**
   * `failed` means that the operation definitely had no effect. `unknown` means that it never completed, or completed
   * with `info`, and may take effect at any later time.
   */
  readonly outcome: 'ok' | 'failed' | 'unknown';
  readonly error: string | undefined;
  /** The node that responded or, if that node is not known, the node that received the request. */
  readonly node: string | undefined;
  /** The position of the invocation in the history, starting at 0. */
  readonly call: number;
  /** The position of the completion, or Infinity if the outcome is unknown. */
  readonly return: number;
  /** The time of the invocation, in microseconds. */
  readonly invokedAt: Micros;
  /** The time of the completion in microseconds, or undefined if the outcome is unknown. */
  readonly returnedAt: Micros | undefined;
}

/**
 * Pairs invocations with their completions, in invocation order. Nemesis events are ignored.
 *
 * @throws HistoryError if the history is not well-formed.
 */
export function operationsOf(history: History): Operation[] {
  const operations = new Array<Operation>(history.length);
  const { size, calls, ends } = pairingOf(history, {
    ended: (i, call, invocation, at, end) => (operations[i] = operationAt(invocation, call, end, at)),
  });
  for (let i = 0; i < size; i++) {
    const call = calls[i] as number;
    if (ends[i] === UNENDED) operations[i] = invoked(history[call] as HistoryEvent, call);
  }
  operations.length = size;
  return operations;
}

/** @throws HistoryError if the history is not well-formed. */
export function pairingOf(history: History, visitor?: EndVisitor): Pairing {
  const pairing = paired(history, visitor);
  if (pairing !== undefined) return pairing;
  assertWellFormed(history);
  throw new Error('could not pair the events of a well-formed history');
}

export function operationsFrom(history: History, { size, calls, ends }: Pairing): Operation[] {
  const operations: Operation[] = [];
  for (let i = 0; i < size; i++) {
    const call = calls[i] as number;
    const at = ends[i] as number;
    operations.push(operationAt(history[call] as HistoryEvent, call, at === UNENDED ? undefined : history[at], at));
  }
  return operations;
}

/** Creates a pending operation from the invocation at history position `call`. */
export function invoked(event: HistoryEvent, call: number): Operation {
  return operationAt(event, call, undefined, UNENDED);
}

/** Returns a copy of the operation, completed by the event at history position `at`. */
export function completed(operation: Operation, end: HistoryEvent, at: number): Operation {
  return {
    ...operation,
    output: end.type === 'ok' ? end.value : undefined,
    outcome: outcomeOf(end),
    error: end.error,
    node: end.node ?? operation.node,
    return: end.type === 'info' ? Infinity : at,
    returnedAt: end.type === 'info' ? undefined : end.time,
  };
}

// Sets all fields in one literal, which is faster than modifying the object later.
function operationAt(event: HistoryEvent, call: number, end: HistoryEvent | undefined, at: number): Operation {
  const returned = end !== undefined && end.type !== 'info';
  return {
    id: event.index,
    process: event.process,
    f: event.f,
    key: event.key,
    input: event.value,
    args: event.args,
    output: end?.type === 'ok' ? end.value : undefined,
    outcome: outcomeOf(end),
    error: end?.error,
    node: end?.node ?? event.node,
    call,
    return: returned ? at : Infinity,
    invokedAt: event.time,
    returnedAt: returned ? end.time : undefined,
  };
}

function outcomeOf(end: HistoryEvent | undefined): Operation['outcome'] {
  return end?.type === 'ok' ? 'ok' : end?.type === 'fail' ? 'failed' : 'unknown';
}
