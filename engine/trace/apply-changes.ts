import { enableMapSet, Immer, isDraft, isDraftable } from 'immer';
import type { Plain } from '../protocol/shape.js';
import type { Change } from './record.js';

type Key = string | number;
type Container = Map<Key, Plain> | Record<Key, Plain>;

enableMapSet();
// Automatic freezing would also freeze the caller's `state` and `changes`, because the result shares objects with them.
const { produce } = new Immer({ autoFreeze: false });

/**
 * Applies the changes recorded in a trace to a node's state and returns the new state. The arguments are not modified
 * or frozen. The two states share every unchanged part, so all states of a run fit in memory.
 *
 * To skip intermediate states, pass the changes of several events in one call, which copies less.
 *
 * @param state `{ durable, volatile }`, or undefined before the node's first change
 * @example
 * ```ts
 * import { applyChanges } from 'splitbrain';
 *
 * const before = { durable: { term: 1, log: ['a'] } };
 * applyChanges(before, [{ path: ['durable', 'term'], to: 2 }]); // => { durable: { term: 2, log: ['a'] } }
 * ```
 */
export function applyChanges(state: Plain, changes: readonly Change[]): Plain;
/** @deprecated The third argument is ignored. Pass the changes of several events in one call instead. */
export function applyChanges(state: Plain, changes: readonly Change[], made: Set<unknown> | undefined): Plain;
export function applyChanges(state: Plain, changes: readonly Change[]): Plain {
  // The wrapper lets a change with an empty path replace the whole state.
  return produce<{ state?: unknown }>({ state }, (root) => {
    for (const change of changes) applyAt(root as Container, 'state', change, 0);
  }).state as Plain;
}

/** Applies `change` below `draft[key]`, which is the value at the first `depth` elements of the change's path. */
function applyAt(draft: Container, key: Key, change: Change, depth: number): void {
  const next = change.path[depth];
  if (next === undefined) {
    if ('to' in change) set(draft, key, change.to);
    else remove(draft, key);
    return;
  }
  const child: unknown = draft instanceof Map ? draft.get(key) : draft[key];
  const descend = (inner: unknown): void => applyAt(inner as Container, next, change, depth + 1);
  if (isDraft(child)) return descend(child);
  // The child is not a draft if an earlier change assigned it. In that case the child still belongs to the trace and
  // must not be mutated, so use a nested `produce`. The child may also be missing if another tool wrote the trace.
  const base = isDraftable(child) ? child : typeof child === 'object' ? { ...child } : {};
  set(draft, key, produce(base, descend) as Plain);
}

function set(draft: Container, key: Key, value: Plain): void {
  if (draft instanceof Map) draft.set(key, value);
  // Assigning to `__proto__` would replace the prototype, which immer rejects.
  else if (key !== '__proto__') draft[key] = value;
}

function remove(draft: Container, key: Key): void {
  if (draft instanceof Map) draft.delete(key);
  // Array elements are only ever removed from the end.
  else if (Array.isArray(draft)) draft.length = Math.min(draft.length, Number(key));
  else delete draft[key];
}
