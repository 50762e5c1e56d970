import { copyBytes, isBytes } from './bytes.js';
import { bigintSize, cloned, put } from './content-copier.js';
import { behindDraft } from './container-draft.js';
import type { Immutable } from '../nodes/memento.js';
import type { Digest } from './digest.js';
import { isOutlived, OUTLIVED, ProtocolFault, RUNTIME_ADVICE } from '../../base/errors.js';
import { keyCacheAt } from './known-key.js';
import type { Plain } from '../protocol/shape.js';
import type { ContentTape } from '../trace/content-tape.js';
import { isObjectPrototype } from './object-prototype.js';

/**
 * Copying and hashing of plain data. Every message must be both copied and hashed, so one
 * traversal does both. The digest covers types, lengths, keys in their order, and values.
 */

const DEPTH_MAX = 100;

const TAG_NULL = 1;
const TAG_UNDEFINED = 2;
const TAG_FALSE = 3;
const TAG_TRUE = 4;
const TAG_INTEGER = 5;
const TAG_DOUBLE = 6;
const TAG_STRING = 7;
const TAG_ARRAY = 8;
const TAG_OBJECT = 9;
const TAG_MAP = 10;
const TAG_SET = 11;

/** The tag for an object field whose value is neither an integer nor a string. */
const TAG_KEY = 12;
const TAG_BIGINT = 13;
const TAG_BYTES = 14;

/** Passed as the message type for values that are not messages. */
const NO_TYPE = -1;

/**
 * Copies values, hashes them into the digest and measures their size. If the run is traced, it also serializes them to
 * the trace's content buffer (`ContentTape`).
 */
export class ContentWalker {
  /** Snapshots need not copy the content buffer, because the trace saves and restores it. */
  static readonly immutable: Immutable = { tape: 'itself' };
  /**
   * The total size of the values traversed since this counter was last reset: 8 bytes per number, 1 per character or
   * byte, and 1 per key or item.
   */
  bytes = 0;
  /** True once any value has contained a `Uint8Array`. Until then, the engine skips the work that those need. */
  hasByteArrays = false;

  /**
   * @param drafts true if values may contain copy-on-write drafts of node state
   * @param tape the buffer to which every copied value is serialized, if the run is traced
   * @param strict true to reject every object with a custom prototype, even if its constructor is `Object`
   */
  constructor(
    private readonly digest: Digest,
    private readonly drafts = true,
    readonly tape: ContentTape | null = null,
    private readonly strict = true,
  ) {}

  /**
   * Hashes `value` and returns a deep copy that shares nothing mutable with it. A draft is copied as the data that it
   * currently holds.
   * @param type the index of the message's type. The send event already adds the type to the digest, so the `type`
   *   field is not hashed again.
   * @throws an error that `locateProblem` turns into a `plain-data` violation, if part of the value is not plain data
   */
  copy(value: unknown, type = NO_TYPE): Plain {
    if (type >= 0 && !this.drafts && typeof value === 'object' && value !== null && this.isObject(value)) {
      return this.object(value, 0, this.tape, true, type);
    }
    return this.walk(value, 0, this.tape, true, type);
  }

  /** Hashes without copying. */
  hash(value: unknown): void {
    this.walk(value, 0, null, false, NO_TYPE);
  }

  /**
   * @param site an optimization hint that groups values with a similar structure. At the top level, it is the index of
   *   the message's type, or negative if the value is not a message.
   */
  private walk(value: unknown, depth: number, tape: ContentTape | null, copying: boolean, site: number): Plain {
    const digest = this.digest;
    switch (typeof value) {
      case 'number':
        this.number(value);
        break;
      case 'string':
        this.bytes += value.length;
        digest.word(TAG_STRING);
        digest.text(value);
        break;
      case 'boolean':
        this.bytes += 1;
        digest.word(value ? TAG_TRUE : TAG_FALSE);
        break;
      case 'undefined':
        digest.word(TAG_UNDEFINED);
        break;
      case 'bigint':
        this.bytes += bigintSize(value);
        digest.word(TAG_BIGINT);
        digest.text(value.toString(16));
        break;
      case 'object':
        if (value !== null) return this.parts(value, depth, tape, copying, site);
        digest.word(TAG_NULL);
        break;
      default:
        throw notPlain(value);
    }
    if (tape !== null) tape.scalar(value);
    return value;
  }

  private parts(whole: object, depth: number, tape: ContentTape | null, copying: boolean, site: number): Plain {
    const value = this.drafts ? behindDraft(whole) : whole;
    if (depth > DEPTH_MAX) throw new ContentProblem('a cycle, or nesting deeper than 100');
    if (Array.isArray(value)) return this.array(value, depth, tape, copying, site);
    if (this.isObject(value)) return this.object(value, depth, tape, copying, site);
    if (value instanceof Map) return this.map(value, depth, tape, copying, site);
    if (value instanceof Set) return this.set(value, tape, copying);
    if (isBytes(value)) return this.byteArray(value, tape, copying);
    throw notPlain(value);
  }

  private byteArray(value: Uint8Array, tape: ContentTape | null, copying: boolean): Plain {
    this.hasByteArrays = true;
    this.bytes += value.length;
    this.digest.word(TAG_BYTES);
    this.digest.bytes(value);
    if (tape !== null) tape.byteArray(value);
    return copying ? copyBytes(value) : value;
  }

  /** `Object.getPrototypeOf` is slow, so check `constructor` first; it usually gives the same answer. */
  private isObject(value: object): value is Record<string, unknown> {
    return (!this.strict && value.constructor === Object) || hasPlainPrototype(value);
  }

  private number(value: number): void {
    this.bytes += 8;
    if ((value | 0) === value) {
      this.digest.pair(TAG_INTEGER, value);
      return;
    }
    if (value !== value || value === Infinity || value === -Infinity) throw notPlain(value);
    this.digest.word(TAG_DOUBLE);
    this.digest.double(value);
  }

  private array(
    value: readonly unknown[],
    depth: number,
    tape: ContentTape | null,
    copying: boolean,
    site: number,
  ): Plain {
    const length = value.length;
    this.bytes += 1;
    this.digest.pair(TAG_ARRAY, length);
    if (tape !== null) tape.array(length);
    if (!copying) {
      for (let i = 0; i < length; i++) this.walk(value[i], depth + 1, tape, false, site);
      return value as Plain;
    }
    const copy: Plain[] = [];
    for (let i = 0; i < length; i++) copy.push(this.walk(value[i], depth + 1, tape, true, site));
    return copy;
  }

  private object(
    value: Record<string, unknown>,
    depth: number,
    tape: ContentTape | null,
    copying: boolean,
    site: number,
  ): Plain {
    const digest = this.digest;
    // Cloning is faster than copying field by field only for objects of a few fixed shapes, such as messages. Nested
    // objects are often dictionaries or copies of copies, whose many hidden classes would slow down every clone.
    const isCloned = copying && depth === 0;
    const fields = isCloned ? cloned(value, site) : value;
    const built: Record<string, Plain> | null = copying && !isCloned ? {} : null;
    const shape = keyCacheAt(site);
    const begin = tape === null ? 0 : tape.beginObject();
    // With `for…in` and `fields[key]`, V8 can deoptimize this recursive method hundreds of times in a campaign.
    const keys = Object.keys(fields);
    const items = Object.values(fields);
    let bytes = 0;
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i]!;
      const known = shape.key(i, key);
      const item = items[i];
      if (typeof item === 'number' && (item | 0) === item) {
        bytes += 9;
        digest.pair(known.hash, item);
        if (tape !== null) tape.integerAt(known, item);
        if (built !== null) put(built, key, item);
        continue;
      }
      bytes += 1;
      if (typeof item === 'string') {
        bytes += item.length;
        if (tape !== null) tape.stringAt(known, item);
        if (built !== null) put(built, key, item);
        if (isMessageType(key, depth, site)) continue;
        // Invert the key's hash. Otherwise a string field would hash the same as an integer field whose value happens
        // to equal `TAG_STRING`.
        digest.pair(~known.hash, TAG_STRING);
        digest.text(item);
        continue;
      }
      if (tape !== null) tape.key(known);
      digest.pair(known.hash, TAG_KEY);
      const walked = this.walk(item, depth + 1, tape, copying, (site + known.hash) | 0);
      if (built !== null) put(built, key, walked);
      else if (walked !== item) put(fields as Record<string, Plain>, key, walked);
    }
    this.bytes += bytes;
    digest.pair(TAG_OBJECT, keys.length);
    if (tape !== null) tape.endObject(begin, keys.length);
    return built ?? (fields as Plain);
  }

  private map(
    value: ReadonlyMap<unknown, unknown>,
    depth: number,
    tape: ContentTape | null,
    copying: boolean,
    site: number,
  ): Plain {
    this.digest.pair(TAG_MAP, value.size);
    if (tape !== null) tape.map(value.size);
    const copy = new Map<string | number, Plain>();
    for (const [key, item] of value) {
      this.member(key, tape, 'a Map key');
      const walked = this.walk(item, depth + 1, tape, copying, site);
      if (copying) copy.set(key as string | number, walked);
    }
    return copying ? copy : (value as Plain);
  }

  private set(value: ReadonlySet<unknown>, tape: ContentTape | null, copying: boolean): Plain {
    this.digest.pair(TAG_SET, value.size);
    if (tape !== null) tape.set(value.size);
    for (const item of value) this.member(item, tape, 'a Set member');
    return copying ? new Set(value as ReadonlySet<string | number>) : (value as Plain);
  }

  private member(key: unknown, tape: ContentTape | null, what: string): void {
    if (!isKey(key)) {
      throw new ContentProblem(`${what} that is ${describe(key)} (expected a string or a number)`);
    }
    this.walk(key, 0, tape, false, NO_TYPE);
  }
}

function isKey(value: unknown): boolean {
  return typeof value === 'string' || typeof value === 'number';
}

/** True for the field `type` of a message. The digest has the type already, so the field is not hashed again. */
function isMessageType(key: string, depth: number, site: number): boolean {
  return depth === 0 && site >= 0 && key === 'type';
}

function hasPlainPrototype(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || isObjectPrototype(prototype);
}

/**
 * Thrown when a traversal finds a value that is not plain data. `locateProblem` finds the value's path afterwards, so
 * the traversal does not need to track paths.
 */
class ContentProblem extends Error {}

function notPlain(value: unknown): ContentProblem {
  return new ContentProblem(describe(value));
}

function describe(value: unknown): string {
  switch (typeof value) {
    case 'function':
      return value.name === '' ? 'a function' : `the function ${value.name}`;
    case 'number':
      return String(value);
    case 'object': {
      if (value === null) return 'null';
      const constructor: unknown = (value as { constructor?: unknown }).constructor;
      if (constructor === Object && !hasPlainPrototype(value)) return 'an object with a custom prototype';
      return typeof constructor === 'function' && constructor.name !== ''
        ? `an instance of ${constructor.name}`
        : 'an exotic object';
    }
    default:
      return `a ${typeof value}`;
  }
}

/**
 * Converts an error from traversing `root` into a violation that includes the path to the offending value.
 * @param what describes `root`, such as `n1's message Vote`
 */
export function locateProblem(problem: unknown, root: unknown, what: string): unknown {
  if (isOutlived(problem))
    return new ProtocolFault(
      'plain-data',
      `${what}, at ${pathOfProblem(root) ?? 'the top level'}, contains ${OUTLIVED}`,
    );
  if (!(problem instanceof ContentProblem)) return problem;
  const advice = what.endsWith(' state') && problem.message.startsWith('an instance of') ? `; ${RUNTIME_ADVICE}` : '';
  return new ProtocolFault(
    'plain-data',
    `${what} must be plain data, but contains ${problem.message} at ${pathOfProblem(root) ?? 'the top level'}${advice}`,
  );
}

/**
 * True if the value is a copy-on-write draft left over from an earlier step. Reading any field of such a draft throws.
 */
function isOutlivedDraft(value: object): boolean {
  try {
    void (value as { readonly size?: unknown }).size;
    return false;
  } catch {
    return true;
  }
}

/** Returns the path of the first value that is not plain data. */
function pathOfProblem(root: unknown): string | undefined {
  const open = new Set<object>();
  const visit = (value: unknown, path: string): string | undefined => {
    if (value === null || value === undefined || typeof value === 'string' || typeof value === 'boolean')
      return undefined;
    if (typeof value === 'bigint' || isBytes(value)) return undefined;
    if (typeof value === 'number') return Number.isFinite(value) ? undefined : path;
    if (typeof value !== 'object' || open.has(value)) return path;
    open.add(value);
    try {
      if (isOutlivedDraft(value)) return path;
      if (Array.isArray(value)) return first(value.entries(), (i) => `${path}[${String(i)}]`);
      const hasKeys = value instanceof Set || value instanceof Map;
      if (hasKeys && ![...value.keys()].every(isKey)) return path;
      if (value instanceof Set) return first(value.entries(), () => path);
      if (value instanceof Map) return first(value.entries(), (key) => `${path}.get(${String(key)})`);
      if (!hasPlainPrototype(value)) return path;
      return first(Object.entries(value), (key) => (path === '' ? String(key) : `${path}.${String(key)}`));
    } finally {
      open.delete(value);
    }
  };
  const first = (items: Iterable<[unknown, unknown]>, name: (key: unknown) => string): string | undefined => {
    for (const [key, item] of items) {
      const found = visit(item, name(key));
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const path = visit(root, '');
  return path === '' ? undefined : path;
}
