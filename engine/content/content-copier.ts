import type { Plain } from '../protocol/shape.js';
import { copyBytes, isBytes } from './bytes.js';

/** Copies and measures values like `ContentWalker`, but without hashing them. Used with `digest: 'header'`. */
export class ContentCopier {
  bytes = 0;
  hasByteArrays = false;
  /** Always null, because this class does not serialize values for the trace. */
  readonly tape = null;

  /**
   * @param site an optimization hint: values with a similar structure, such as messages of one type, should use the
   *   same number
   */
  copy(value: unknown, site = -1): Plain {
    if (typeof value !== 'object' || value === null) {
      this.count(value);
      return value as Plain;
    }
    // Most values are plain objects, which one comparison recognizes.
    return value.constructor === Object ? this.copyFields(value, site) : this.copyOther(value, site);
  }

  private copyOther(value: object, site: number): Plain {
    if (Array.isArray(value)) {
      this.bytes += 1;
      return value.map((item) => this.copy(item, site));
    }
    if (value instanceof Map) {
      const copy = new Map<string | number, Plain>();
      for (const [key, item] of value as ReadonlyMap<string | number, unknown>) {
        this.count(key);
        copy.set(key, this.copy(item, site));
      }
      return copy;
    }
    if (value instanceof Set) {
      for (const item of value) this.count(item);
      return new Set(value as ReadonlySet<string>);
    }
    if (isBytes(value)) {
      this.hasByteArrays = true;
      this.bytes += value.length;
      return copyBytes(value);
    }
    return this.copyFields(value, site);
  }

  private copyFields(value: object, site: number): Plain {
    const copy = cloned(value, site);
    let bytes = 0;
    for (const key in copy) {
      const item = copy[key];
      if (typeof item === 'number') bytes += 9;
      else if (typeof item === 'string') bytes += 1 + item.length;
      else {
        bytes += 1;
        if (typeof item !== 'object' || item === null) this.count(item);
        else put(copy, key, this.copy(item, site + key.length));
      }
    }
    this.bytes += bytes;
    return copy;
  }

  private count(value: unknown): void {
    if (typeof value === 'number') this.bytes += 8;
    else if (typeof value === 'string') this.bytes += value.length;
    else if (typeof value === 'boolean') this.bytes += 1;
    else if (typeof value === 'bigint') this.bytes += bigintSize(value);
  }

  hash(): void {
    // Nothing to hash.
  }
}

/** Returns the size that a bigint adds to a message: 8 bytes, like a number, or more if its digits need them. */
export function bigintSize(value: bigint): number {
  return Math.max(8, Math.ceil(value.toString(16).length / 2));
}

type Fields = Record<string, Plain>;

/**
 * V8 copies an object with spread syntax several times faster than key by key, but only while the call site has seen at
 * most four hidden classes. These identical functions provide separate call sites, and objects with a similar structure
 * are routed to the same function.
 */
const CLONERS: readonly ((value: object) => object)[] = [
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
  (value) => ({ ...value }),
];
const SITES_MASK = 15;

/** The site of the clients' requests, which have the same fields in every protocol, and share no function. */
export const REQUEST_SITE = -1000;

/** Returns a shallow copy of an object. */
export function cloned(value: object, site: number): Fields {
  if (site === REQUEST_SITE) return { ...value };
  return CLONERS[site & SITES_MASK]!(value) as Fields;
}

const OWN = { enumerable: true, configurable: true, writable: true };

/** Sets an own property. A plain assignment to `__proto__` would change the prototype instead. */
export function put(target: Record<string, Plain>, key: string, value: Plain): void {
  if (key === '__proto__') Object.defineProperty(target, key, { ...OWN, value });
  else target[key] = value;
}
