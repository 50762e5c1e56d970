/** An object key with its precomputed hash. */
export class KnownKey {
  constructor(
    readonly text: string,
    readonly hash: number,
    /**
     * The key's index in the process-wide key cache, or -1 if the cache was full. The index is never part of a digest.
     */
    readonly number: number,
  ) {}
}

const known = new Map<string, KnownKey>();
const texts: string[] = [];
const KNOWN_MAX = 100_000;

/** Returns the cached hash of a key. The cache is bounded because a protocol may keep generating new keys. */
function keyNamed(text: string): KnownKey {
  let key = known.get(text);
  if (key === undefined) {
    let hash = text.length;
    for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 0x01000193) ^ text.charCodeAt(i)) | 0;
    if (known.size >= KNOWN_MAX) return new KnownKey(text, hash, -1);
    key = new KnownKey(text, hash, texts.push(text) - 1);
    known.set(text, key);
  }
  return key;
}

const NO_KEY = new KnownKey('', 0, -1);
const KEYS = 16;
const SITES = 128;

/**
 * Caches the keys of the most recently traversed object of one kind, such as one message type. The next object of that
 * kind probably has the same keys, so the cache saves a map lookup per key.
 */
class KeyCache {
  private readonly keys: KnownKey[] = new Array<KnownKey>(KEYS).fill(NO_KEY);

  /** Returns the `KnownKey` for the property name `text`, which is at position `index` among its object's keys. */
  key(index: number, text: string): KnownKey {
    const key = this.keys[index & (KEYS - 1)]!;
    return key.text === text && key !== NO_KEY ? key : this.learn(index, text);
  }

  private learn(index: number, text: string): KnownKey {
    return (this.keys[index & (KEYS - 1)] = keyNamed(text));
  }
}

const keyCaches = Array.from({ length: SITES }, () => new KeyCache());

/**
 * Returns the key cache for one kind of object.
 * @param site an optimization hint: objects with a similar structure should use the same number
 */
export function keyCacheAt(site: number): KeyCache {
  return keyCaches[site & (SITES - 1)]!;
}

export type { KeyCache };

/** Returns the key with the given `KnownKey.number`. */
export function keyText(number: number): string {
  return texts[number]!;
}
