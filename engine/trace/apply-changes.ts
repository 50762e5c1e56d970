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
export function applyChanges(state: Plain, changes: readonly Change[]): Plain {
  const last = changes.findLastIndex(({ path }) => path.length === 0);
  const base = last < 0 ? state : changes[last]!.to;
  return last === changes.length - 1 ? base : changedCopy(base, changes.slice(last + 1), 0);
}

/** Applies changes to the contents of `value`, which may be missing if another tool wrote the trace. */
function changedCopy(value: unknown, changes: readonly Change[], depth: number): Plain {
  const base = isDraftable(value) ? value : typeof value === 'object' ? { ...value } : {};
  return produce(base as object, (draft) => applyIn(draft as Container, changes, depth)) as Plain;
}

/**
 * Applies changes whose paths lead to `draft` in their first `depth` elements. Every access to a draft is slow, so
 * consecutive changes below the same child descend into it together.
 */
function applyIn(draft: Container, changes: readonly Change[], depth: number): void {
  for (let next = 0; next < changes.length;) {
    const first = next++;
    const change = changes[first]!;
    const key = change.path[depth]!;
    if (!isBelow(change, depth, key)) {
      if ('to' in change) set(draft, key, change.to);
      else remove(draft, key);
      continue;
    }
    while (next < changes.length && isBelow(changes[next]!, depth, key)) next++;
    const child: unknown = draft instanceof Map ? draft.get(key) : draft[key];
    if (isDraft(child)) applyIn(child as Container, changes.slice(first, next), depth + 1);
    // A child that an earlier change has assigned still belongs to the trace, and must not be mutated.
    else set(draft, key, changedCopy(child, changes.slice(first, next), depth + 1));
  }
}

function isBelow({ path }: Change, depth: number, key: Key): boolean {
  return path.length > depth + 1 && path[depth] === key;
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
