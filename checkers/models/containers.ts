import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import type { ItemEffect, RoleOf } from '../monitors/items.js';
import { modelFrom, type Monitor, type Model, type OperationRule } from './model.js';
import { priorityQueueMonitor } from '../monitors/priority-queue.js';
import { queueMonitor } from '../monitors/queue.js';
import { stackMonitor } from '../monitors/stack.js';
import { ValueMap } from '../value-map.js';
import { compareText, canonical, sameValue } from '../values.js';
import { failedWith } from './refusal.js';
import { READ, UPDATE } from '../history/signature.js';

type Contents = readonly Value[];

/**
 * A container with one insert operation and one remove operation. Removing from an empty container returns null or
 * fails with the error `empty`.
 */
interface Container {
  readonly name: string;
  readonly summary: string;
  readonly put: { readonly name: string; readonly also: readonly string[] };
  readonly take: { readonly name: string; readonly also: readonly string[] };
  insert(contents: Contents, value: Value): Contents;
  /** Returns the index of the value that is removed next. */
  next(contents: Contents): number;
  /** True if values are removed from the front of the contents, false if from the back. */
  readonly firstGoesFirst: boolean;
  readonly monitor: (role: RoleOf) => Monitor;
}

const failedAsEmpty = failedWith(['empty']);

function foundNothing(operation: Operation): boolean {
  return operation.outcome === 'ok' ? operation.output === null : failedAsEmpty(operation);
}

function container({ name, summary, put, take, insert, next, firstGoesFirst, monitor }: Container): Model<Contents> {
  const puts = new Set([put.name, ...put.also]);
  const without = (contents: Contents, at: number): Contents => contents.filter((_, i) => i !== at);
  const putRule: OperationRule<Contents> = {
    also: put.also,
    signature: UPDATE,
    blind: true,
    moves: ({ input }) => [input, 1],
    step: (contents, { input }) => [insert(contents, input)],
    badInput: (input) => (input === null ? 'a value other than null, which stands for an empty container' : undefined),
    about: ({ input }) => input,
  };
  const takeRule: OperationRule<Contents> = {
    also: take.also,
    signature: READ,
    step(contents, operation) {
      if (foundNothing(operation)) return contents.length === 0 ? [contents] : [];
      // An indeterminate removal has no result, so it is legal in any state.
      if (contents.length === 0) return operation.output === undefined ? [contents] : [];
      const at = next(contents);
      const fits = operation.output === undefined || sameValue(contents[at], operation.output);
      return fits ? [without(contents, at)] : [];
    },
    pure: foundNothing,
    observed: foundNothing,
    moves: ({ output }) => [output ?? null, -1],
    about: ({ output }) => output ?? undefined,
  };
  const role = (operation: Operation): ItemEffect | undefined => {
    if (puts.has(operation.f)) return { put: operation.input };
    if (foundNothing(operation)) return 'found-nothing';
    return operation.output === undefined ? undefined : { took: operation.output };
  };
  return modelFrom<Contents>({
    name,
    summary,
    init: () => [],
    operations: { [put.name]: putRule, [take.name]: takeRule },
    foresee: (required, optional) => takenInOrder([...required, ...optional], role, firstGoesFirst),
    monitors: [monitor(role)],
  });
}

/** The interval, in history positions, during which a value was removed. */
interface Taken {
  from: number;
  to: number;
}

/**
 * Returns a predicate for pruning the search. Completed removals show when each value left the container. A state is
 * therefore impossible if it would return value A before value B, although B was definitely removed before A. This rule
 * is not applied to values that were inserted or removed twice.
 */
function takenInOrder(
  operations: readonly Operation[],
  role: RoleOf,
  firstGoesFirst: boolean,
): (contents: Contents) => boolean {
  const taken = new ValueMap<Taken>();
  const puts = new ValueMap<true>();
  // The invocation position of the first indeterminate removal, which may have removed any value.
  let anyFrom = Infinity;
  for (const operation of operations) {
    const what = role(operation);
    if (what === undefined) anyFrom = Math.min(anyFrom, operation.call);
    else if (what !== 'found-nothing' && 'took' in what) {
      const twice = taken.get(what.took) !== undefined;
      taken.set(what.took, twice ? UNCONSTRAINED : { from: operation.call, to: operation.return });
    }
  }
  for (const operation of operations) {
    const what = role(operation);
    if (what === undefined || what === 'found-nothing' || !('put' in what)) continue;
    if (puts.get(what.put) === true) taken.set(what.put, UNCONSTRAINED);
    puts.set(what.put, true);
  }
  return (contents) => {
    let earliest = Infinity;
    for (let i = 0; i < contents.length; i++) {
      const { from, to } = taken.get(contents[firstGoesFirst ? contents.length - 1 - i : i]) ?? {
        from: anyFrom,
        to: Infinity,
      };
      if (earliest < from) return false;
      earliest = Math.min(earliest, to);
    }
    return true;
  };
}

const UNCONSTRAINED: Taken = { from: -1, to: Infinity };

const QUEUE_NAMES = {
  put: { name: 'enqueue', also: ['enq', 'offer'] },
  take: { name: 'dequeue', also: ['deq', 'poll'] },
} as const;

/** A FIFO queue with `enqueue` and `dequeue`. Dequeuing from an empty queue returns null. */
export const queue = container({
  name: 'queue',
  summary: 'a FIFO queue with enqueue and dequeue (null when empty)',
  ...QUEUE_NAMES,
  insert: (contents, value) => [...contents, value],
  next: () => 0,
  firstGoesFirst: true,
  monitor: queueMonitor,
});

/** A LIFO stack with `push` and `pop`. Popping an empty stack returns null. */
export const stack = container({
  name: 'stack',
  summary: 'a LIFO stack with push and pop (null when empty)',
  put: { name: 'push', also: [] },
  take: { name: 'pop', also: [] },
  insert: (contents, value) => [...contents, value],
  next: (contents) => contents.length - 1,
  firstGoesFirst: false,
  monitor: stackMonitor,
});

/**
 * A min-priority queue with `insert` and `extract-min`. Numbers are compared numerically, and other values by their
 * canonical string. Extracting from an empty queue returns null.
 */
export const priorityQueue = container({
  name: 'priority-queue',
  summary: 'a priority queue with insert and extract-min (null when empty)',
  put: { name: 'insert', also: ['enqueue', 'enq', 'offer', 'add'] },
  take: { name: 'extract-min', also: ['delete-min', 'dequeue', 'deq', 'poll'] },
  insert: (contents, value) => {
    const at = contents.findIndex((other) => isLess(value, other));
    return at === -1 ? [...contents, value] : [...contents.slice(0, at), value, ...contents.slice(at)];
  },
  next: () => 0,
  firstGoesFirst: true,
  monitor: (role) => priorityQueueMonitor(role, isLess),
});

function isLess(a: Value, b: Value): boolean {
  const numbers = (typeof a === 'number' || typeof a === 'bigint') && (typeof b === 'number' || typeof b === 'bigint');
  return numbers ? a < b : compareText(canonical(a), canonical(b)) < 0;
}
