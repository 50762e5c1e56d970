import { OutlivedDraft } from '../errors.js';

/** The lifetime of a set of drafts. They are valid until `over` is set. */
export interface Step {
  over: boolean;
  /** Creates a draft for a member of `parent`. */
  readonly draftOf: (value: object, parent: AnyPart | null, step: Step) => object;
}

/** The interface through which parts of any type refer to each other. */
export interface AnyPart {
  readonly step: Step;
  latest(): object;
  changing(): object;
  result(): object;
}

/** The key under which a draft stores its `Part`. No other object has this key. */
export const PART = Symbol('part');

export function partOf(value: object): AnyPart | undefined {
  return (value as { readonly [PART]?: AnyPart })[PART];
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/**
 * Returns the current data behind a draft, whose members may themselves be drafts. Other objects are returned
 * unchanged.
 */
export function behindDraft(value: object): object {
  return partOf(value)?.latest() ?? value;
}

/** A linked list of member drafts, newest first. */
interface Drafted<Key> {
  readonly key: Key;
  readonly draft: object;
  readonly before: Drafted<Key> | null;
  /** The length of the list. */
  readonly count: number;
}

/**
 * Most steps access only a few members of an object. Up to this many, a linear search is faster than building a Map.
 */
const FEW = 8;

/** The draft state of one array, object, Map or Set: the original and, after the first write, a copy. */
export abstract class Part<Whole extends object, Key> implements AnyPart {
  private copy: Whole | null = null;
  /** Drafts of members, kept here until there is a copy to store them in. */
  private drafts: Drafted<Key> | null = null;
  /** An index of `drafts` by key, built once there are more than `FEW`. */
  private manyDrafts: Map<Key, object> | null = null;
  /** The keys at which the copy may contain drafts, either directly or inside new objects. */
  private places: Key[] | null = null;

  constructor(
    private readonly original: Whole,
    private readonly parent: AnyPart | null,
    readonly step: Step,
  ) {}

  protected abstract copyOf(original: Whole): Whole;
  protected abstract read(whole: Whole, key: Key): unknown;
  protected abstract write(whole: Whole, key: Key, value: unknown): void;

  protected get isCopied(): boolean {
    return this.copy !== null;
  }

  latest(): Whole {
    if (this.step.over) throw new OutlivedDraft();
    return this.copy ?? this.original;
  }

  /** Returns the writable copy, creating it if necessary. */
  changing(): Whole {
    if (this.copy !== null) return this.copy;
    this.parent?.changing();
    const copy = (this.copy = this.copyOf(this.original));
    if (this.drafts !== null) {
      this.places = [];
      for (let one: Drafted<Key> | null = this.drafts; one !== null; one = one.before) {
        this.places.push(one.key);
        this.write(copy, one.key, one.draft);
      }
      this.drafts = this.manyDrafts = null;
    }
    return copy;
  }

  /**
   * Returns a member for the handler to use: a draft if the value comes from the original, or the value itself if this
   * step stored it.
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
    if (count > FEW) this.index(key, draft);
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
    this.write(this.changing(), key, value);
    if (isObject(value)) (this.places ??= []).push(key);
  }

  result(): Whole {
    const { copy, places } = this;
    if (copy === null) return this.original;
    this.places = null;
    for (const key of places ?? []) {
      const value = this.read(copy, key);
      if (!isObject(value)) continue;
      const part = partOf(value);
      const result = part === undefined ? resultOf(value, new Set()) : part.result();
      if (result !== value) this.write(copy, key, result);
    }
    return copy;
  }
}

/** @param met the new objects already visited, because they may form cycles */
function resultOf(value: object, met: Set<object>): object {
  const part = partOf(value);
  if (part !== undefined) return part.result();
  if (met.has(value)) return value;
  met.add(value);
  if (value instanceof Map) {
    for (const [key, member] of value as Map<unknown, unknown>) {
      const result = isObject(member) ? resultOf(member, met) : member;
      if (result !== member) value.set(key, result);
    }
  } else {
    const fields = value as Record<string, unknown>;
    for (const key in fields) {
      const member = fields[key];
      const result = isObject(member) ? resultOf(member, met) : member;
      if (result !== member) fields[key] = result;
    }
  }
  return value;
}

/**
 * Node's hook for printing an object. With it, `console.log(node.durable)` shows the data instead of the draft's
 * internals.
 */
export const PRINTED = Symbol.for('nodejs.util.inspect.custom');

export function printed(this: object): object {
  return behindDraft(this);
}
