import { OutlivedDraft } from '../errors.js';

/** Its drafts work until it is over. */
export interface Step {
  over: boolean;
  /** A draft of a member of `parent`. */
  readonly draftOf: (value: object, parent: AnyPart | null, step: Step) => object;
}

/** One object of a state, as far as another part needs to know it. */
export interface AnyPart {
  readonly step: Step;
  latest(): object;
  changing(): object;
  result(): object;
}

/** Under this key a draft has its part. Nothing else has anything there. */
export const PART = Symbol('part');

export function partOf(value: object): AnyPart | undefined {
  return (value as { readonly [PART]?: AnyPart })[PART];
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** The data behind a draft, as the step has left it so far; its members may be drafts. What is no draft comes back as it is. */
export function behindDraft(value: object): object {
  return partOf(value)?.latest() ?? value;
}

/** A draft of a member, and those that were made before it. */
interface Drafted<Key> {
  readonly key: Key;
  readonly draft: object;
  readonly before: Drafted<Key> | null;
  /** How many these are. */
  readonly count: number;
}

/** Most steps look at a few members of an object. To go through these takes less time than to make a Map. */
const FEW = 8;

/** A list, record, Map or Set of the state: the original and, once something in it has changed, a copy. */
export abstract class Part<Whole extends object, Key> implements AnyPart {
  private copy: Whole | null = null;
  /** Drafts of members, as long as there is no copy to put them into. */
  private drafts: Drafted<Key> | null = null;
  /** The same by key, where they are more than a few. */
  private manyDrafts: Map<Key, object> | null = null;
  /** Where the copy may have drafts, or new objects with drafts in them. */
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

  /** The copy, to be changed. */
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

  /** For the handler: a draft of what `latest` has at a key, or what the step has put there. */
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

  /** Would it change nothing to put `value` there? */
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

/** @param met new objects that were looked at: they may contain one another. */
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

/** What Node calls to print an object: `console.log(node.durable)` shows the data, and not how a draft is made. */
export const PRINTED = Symbol.for('nodejs.util.inspect.custom');

export function printed(this: object): object {
  return behindDraft(this);
}
