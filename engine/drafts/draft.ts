import { copyBytes, isBytes } from '../content/bytes.js';
import { DraftMap, DraftSet, MapDraft, SetDraft } from './collections.js';
import { FieldsDraft } from './fields.js';
import { ListDraft } from './list.js';
import {
  asTarget,
  keepModifiedBytes,
  partOf,
  type AnyContainerDraft,
  type DraftScope,
} from '../content/container-draft.js';
import { isObjectPrototype } from '../content/object-prototype.js';

/*
 * Copy-on-write drafts: a handler mutates its state in place, while the state from before the step stays intact. They
 * do the same job as immer's drafts, only faster; `bench/drafts.ts` measures the difference.
 *
 * A draft reads from the original. The first write copies the modified object and its ancestors, and the old and new
 * states share everything else. A step that only reads copies nothing and returns the same state object. For example,
 * if the state is `{ log: [a, b], votes: {} }` and a handler calls `log.push(c)`, the new state has a new array but
 * shares `a`, `b` and `votes` with the old one.
 *
 * Arrays and objects are proxies. JavaScript defines array methods in terms of element reads and writes, so they work
 * through a proxy unchanged. `list.ts` reimplements the most common ones, because a proxy costs about 0.3 µs per
 * element.
 *
 * A byte array cannot be a proxy, because functions such as `hash.update` accept only the real thing. The handler gets
 * a copy when it first reads the array, and the copy is compared with the original when the step ends.
 *
 * An object that a handler adds to its state belongs to no earlier state, so it is mutated in place until the step
 * ends.
 */

/** Creates the draft of `state` for one step. */
export function createDraft<T extends object>(
  state: T,
  { modified, keeper, drafts, sharing }: Partial<Pick<DraftScope, 'modified' | 'keeper' | 'drafts' | 'sharing'>> = {},
): T {
  const scope = { over: false, keeper, drafts, sharing, byteCopies: null, visited: null, modified, draftOf };
  return draftOf(state, null, scope) as T;
}

/** Ends the step and returns the new state, or the original if nothing changed. */
export function finishDraft<T extends object>(draft: T): T {
  const part = partOf(draft)!;
  try {
    keepModifiedBytes(part.step);
    return part.result() as T;
  } finally {
    part.step.over = true;
  }
}

function draftOf(value: object, parent: AnyContainerDraft | null, step: DraftScope): object {
  const { drafts } = step;
  const known = drafts?.get(value);
  if (known !== undefined) return known;
  const draft = newDraft(value, parent, step);
  drafts?.set(value, draft);
  return draft;
}

function newDraft(value: object, parent: AnyContainerDraft | null, step: DraftScope): object {
  if (Array.isArray(value)) return new ListDraft(value, parent, step).draft;
  if (value instanceof Map) return new DraftMap(new MapDraft(value, parent, step));
  if (value instanceof Set) return new DraftSet(new SetDraft(value, parent, step));
  const prototype: unknown = Object.getPrototypeOf(value);
  if (isObjectPrototype(prototype)) return new Proxy(asTarget({}), new FieldsDraft(value, parent, step));
  // `Object.prototype` also has a null prototype, and is reachable as `record.__proto__`, but must not be drafted.
  if (prototype === null && !isObjectPrototype(value))
    return new Proxy(asTarget(Object.create(null) as object), new FieldsDraft(value, parent, step));
  if (isBytes(value) && parent !== null) {
    const copy = copyBytes(value);
    (step.byteCopies ??= new Map()).set(copy, { original: value, parent });
    return copy;
  }
  // The value is not plain data. Return it unchanged; the check at the end of the run reports it.
  return value;
}
