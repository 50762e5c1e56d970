import { isObject } from '../../base/objects.js';
import { isBytes, sameBytes } from './bytes.js';
import { OutlivedDraft } from '../../base/errors.js';

/**
 * Decides whether a draft may be used after its step, as when a handler has moved it from `durable` to a `volatile` that
 * is not drafted. Such a draft acts as a copy, which is right only as long as nobody could notice the difference.
 */
export interface DraftKeeper {
  /** The objects of which a step has made a newer version. */
  readonly superseded: WeakSet<object>;
  /** True if the object is still part of the drafted state. */
  holds(object: object): boolean;
}

/** Follows the objects that a state has in several places. */
export interface SharingWatch {
  /** Is told the first change of each object, and makes every container that has the object follow it. */
  noteChanged(original: object, version: object, step: DraftScope): void;
  /** Is told each draft or new object that the step has put into a new place, with its final value. */
  noteStored(stored: object, result: object): void;
}

/** The state shared by all drafts created during one step. */
export interface DraftScope {
  over: boolean;
  /** Without a keeper, the drafts are invalid once `over` is set. */
  readonly keeper: DraftKeeper | undefined;
  /** The one draft of each object. Without this map, an object has a draft for each of its places. */
  readonly drafts: Map<object, object> | undefined;
  /** Needs `drafts`. Without a watch, a change reaches only the place through which the handler has first seen it. */
  readonly sharing: SharingWatch | undefined;
  /** The copies of byte arrays that the handler has been given, each with its original and its container. */
  byteCopies: Map<object, { readonly original: Uint8Array; readonly parent: AnyContainerDraft }> | null;
  /** The objects that `resultOf` has visited since it started to guard against cycles, or null before then. */
  visited: Set<object> | null;
  /** If set, receives each object of the old state that the handler modifies, once for each path by which it does. */
  readonly modified: object[] | undefined;
  /** Creates a draft for an object nested in `parent`. */
  readonly draftOf: (value: object, parent: AnyContainerDraft | null, step: DraftScope) => object;
}

/** The operations that all `ContainerDraft` subclasses share, used for references between parents and children. */
export interface AnyContainerDraft {
  readonly step: DraftScope;
  /** The object for which the draft was created. */
  readonly source: object;
  latest(): object;
  copied(): object;
  follow(key: unknown, child: object): void;
  result(): object;
}

/** The key under which a draft stores its `ContainerDraft`. No other object has this key. */
export const PART = Symbol('part');

export function partOf(value: object): AnyContainerDraft | undefined {
  return (value as { readonly [PART]?: AnyContainerDraft })[PART];
}

/**
 * Returns the data that a draft currently holds, which may itself contain drafts. An object that is not a draft is
 * returned unchanged.
 */
export function behindDraft(value: object): object {
  const part = partOf(value);
  if (part === undefined) return value;
  keepModifiedBytes(part.step);
  return part.latest();
}

/** Makes the modified byte arrays part of the state. Those left in `byteCopies` revert to their originals. */
export function keepModifiedBytes(step: DraftScope): void {
  const { byteCopies, modified, sharing } = step;
  if (byteCopies === null) return;
  for (const [copy, { original, parent }] of byteCopies) {
    if (sameBytes(original, copy)) continue;
    parent.copied();
    modified?.push(original);
    byteCopies.delete(copy);
    sharing?.noteChanged(original, copy, step);
  }
}

/** A linked list of the drafts created for an object's children, newest first. */
interface ChildDraft<Key> {
  readonly key: Key;
  readonly draft: object;
  readonly before: ChildDraft<Key> | null;
  /** The length of the list. */
  readonly count: number;
}

/**
 * The maximum number of child drafts that are searched linearly. Most steps access only a few children of an object,
 * and for those a linear search is faster than building a Map.
 */
const LINEAR_SEARCH_MAX = 8;

/** The draft state of one array, object, Map or Set: the original and, after the first write, a copy. */
export abstract class ContainerDraft<Container extends object, Key> implements AnyContainerDraft {
  private original: Container;
  private copy: Container | null = null;
  /** The drafts of child objects. They are kept here until the first write, and are then moved into the new copy. */
  private drafts: ChildDraft<Key> | null = null;
  /** An index of `drafts` by key, built once there are more than `LINEAR_SEARCH_MAX`. */
  private manyDrafts: Map<Key, object> | null = null;
  /** The keys of the copy whose values may be drafts, or may be new objects that contain drafts. */
  private places: Key[] | null = null;

  constructor(
    readonly source: Container,
    private readonly parent: AnyContainerDraft | null,
    readonly step: DraftScope,
  ) {
    this.original = source;
  }

  protected abstract copyOf(original: Container): Container;
  protected abstract read(whole: Container, key: Key): unknown;
  protected abstract write(whole: Container, key: Key, value: unknown): void;

  protected get isCopied(): boolean {
    return this.copy !== null;
  }

  latest(): Container {
    if (this.step.over && this.isStale()) throw new OutlivedDraft();
    return this.copy ?? this.original;
  }

  private isStale(): boolean {
    const { keeper } = this.step;
    return keeper === undefined || (this.copy === null && keeper.superseded.has(this.original));
  }

  /** Returns the writable copy, creating it if necessary. */
  changing(): Container {
    if (this.copy !== null) return this.copy;
    if (this.step.over && (this.step.keeper?.holds(this.original) ?? true)) throw new OutlivedDraft();
    return this.copied();
  }

  /** Like `changing`, for an object that changes only because one of its parts does. */
  copied(): Container {
    if (this.copy !== null) return this.copy;
    this.parent?.copied();
    if (!this.step.over) this.step.keeper?.superseded.add(this.original);
    this.step.modified?.push(this.original);
    const copy = (this.copy = this.copyOf(this.original));
    if (this.drafts !== null) {
      this.places = [];
      for (let one: ChildDraft<Key> | null = this.drafts; one !== null; one = one.before) {
        this.places.push(one.key);
        this.write(copy, one.key, one.draft);
      }
      this.drafts = this.manyDrafts = null;
    }
    this.step.sharing?.noteChanged(this.original, copy, this.step);
    return copy;
  }

  /** Takes the draft of a child that has changed, unless the step has put something else in its place. */
  follow(key: Key, child: object): void {
    if (this.read(this.copied(), key) === child) this.member(key, child);
  }

  /**
   * Returns the child object at `key` in a form that the handler may mutate. A child of the original is wrapped in a
   * draft; an object that this step stored is returned as it is.
   */
  protected member(key: Key, value: object): object {
    const { copy, original, step } = this;
    if (copy !== null) {
      if (value !== this.read(original, key)) return value;
      const draft = step.draftOf(value, this, step);
      this.put(key, draft);
      return draft;
    }
    return this.draftAt(key) ?? this.keepDraft(key, step.draftOf(value, this, step));
  }

  private draftAt(key: Key): object | undefined {
    if (this.manyDrafts !== null) return this.manyDrafts.get(key);
    for (let one = this.drafts; one !== null; one = one.before) if (one.key === key) return one.draft;
    return undefined;
  }

  private keepDraft(key: Key, draft: object): object {
    const before = this.drafts;
    const count = (before?.count ?? 0) + 1;
    this.drafts = { key, draft, before, count };
    if (count > LINEAR_SEARCH_MAX) this.index(key, draft);
    return draft;
  }

  private index(key: Key, draft: object): void {
    if (this.manyDrafts === null) {
      this.manyDrafts = new Map();
      for (let one = this.drafts; one !== null; one = one.before) this.manyDrafts.set(one.key, one.draft);
    }
    this.manyDrafts.set(key, draft);
  }

  /** True if storing `value` at `key` would change nothing. */
  protected isThere(key: Key, value: unknown): boolean {
    return Object.is(this.read(this.latest(), key), value) || (isObject(value) && this.draftAt(key) === value);
  }

  protected put(key: Key, value: unknown): void {
    const copy = this.changing();
    if (isObject(value) && !this.hasPlace(copy, key)) (this.places ??= []).push(key);
    this.write(copy, key, value);
  }

  /** A key that is in `places` twice would make its value look shared, as after `queue = queue.slice(1)`. */
  private hasPlace(copy: Container, key: Key): boolean {
    const value = this.read(copy, key);
    return isObject(value) && value !== this.read(this.original, key);
  }

  /** Returns the final value. The draft then starts afresh from that value, so it never modifies a finished state. */
  result(): Container {
    const { copy, places, original, step } = this;
    if (copy === null) return original;
    this.original = copy;
    this.copy = this.places = null;
    for (const key of places ?? []) {
      const value = this.read(copy, key);
      if (!isObject(value)) continue;
      const part = partOf(value);
      const hasStayed = part?.step === step && part.source === this.read(original, key);
      const result = hasStayed ? part.result() : resultOf(value, step, 0);
      if (result !== value) this.write(copy, key, result);
    }
    return copy;
  }
}

/**
 * The nesting depth from which `resultOf` guards against cycles. Ordinary values are shallower, and the guard would
 * take most of their time.
 */
const UNGUARDED_DEPTH_MAX = 8;

/** Replaces the drafts nested in a newly stored object with their final values. */
function resultOf(value: object, step: DraftScope, depth: number): object {
  const result = withoutDrafts(value, step, depth);
  step.sharing?.noteStored(value, result);
  return result;
}

function withoutDrafts(value: object, step: DraftScope, depth: number): object {
  const part = partOf(value);
  if (part !== undefined) {
    if (part.step !== step) keepModifiedBytes(part.step);
    return part.result();
  }
  if (depth > UNGUARDED_DEPTH_MAX) step.visited ??= new Set();
  if (step.visited?.has(value) === true) return value;
  if (isBytes(value)) return step.byteCopies?.get(value)?.original ?? value;
  step.visited?.add(value);
  if (Array.isArray(value)) return resultOfList(value, step, depth);
  if (!(value instanceof Map)) return resultOfFields(value as Record<string, unknown>, step, depth);
  replaceDraftsInMap(value, step, depth);
  return value;
}

// A frozen list or object that holds a draft is replaced by a copy.

function resultOfList(list: unknown[], step: DraftScope, depth: number): object {
  let items = list;
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (!isObject(item)) continue;
    const result = resultOf(item, step, depth + 1);
    if (result === item) continue;
    if (!Object.isExtensible(items)) items = items.slice();
    items[i] = result;
  }
  return items;
}

function resultOfFields(record: Record<string, unknown>, step: DraftScope, depth: number): object {
  let fields = record;
  for (const key in record) {
    const member = record[key];
    if (!isObject(member)) continue;
    const result = resultOf(member, step, depth + 1);
    if (result === member) continue;
    if (!Object.isExtensible(fields)) fields = { ...fields };
    fields[key] = result;
  }
  return fields;
}

function replaceDraftsInMap(map: Map<unknown, unknown>, step: DraftScope, depth: number): void {
  for (const [key, member] of map) {
    if (!isObject(member)) continue;
    const result = resultOf(member, step, depth + 1);
    if (result !== member) map.set(key, result);
  }
}

/**
 * Node's hook for printing an object. With it, `console.log(node.durable)` shows the data instead of the draft's
 * internals.
 */
export const PRINTED = Symbol.for('nodejs.util.inspect.custom');

export function printed(this: object): object {
  return behindDraft(this);
}

/** Prepares the target of a draft's proxy. The target supplies only the prototype and the output of `console.log`. */
export function asTarget(empty: object): object {
  (empty as Record<symbol, unknown>)[PRINTED] = printed;
  return empty;
}
