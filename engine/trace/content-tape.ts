import { fromHex, toHex } from '../content/bytes.js';
import { put } from '../content/content-copier.js';
import { keyText, type KnownKey } from '../content/known-key.js';
import type { Plain } from '../protocol/shape.js';
import { GrowingList, withLastCopied } from './growing-list.js';

const CHUNK_BITS = 15;
const CHUNK_WORDS = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_WORDS - 1;

/** The low bits of each 32-bit word give the type of a value. The remaining bits hold a size or a string index. */
const KIND_BITS = 4;
const KIND_MASK = (1 << KIND_BITS) - 1;

const NULL = 1;
const UNDEFINED = 2;
const FALSE = 3;
const TRUE = 4;
/** The value is in the next word. */
const INTEGER = 5;
/** The value is in the next two words. */
const DOUBLE = 6;
const STRING = 7;
const ARRAY = 8;
const OBJECT = 9;
const MAP = 10;
const SET = 11;
/** The value is stored as a string of decimal digits. */
const BIGINT = 12;
/** The value is stored as a string of hexadecimal digits. */
const BYTES = 13;

// An object key is written as one word, which holds the key's `KnownKey.number` and a flag in the low bit. The flag
// says whether the value that follows is a raw integer or a tagged word. A key that has no number is written as
// `KEY_BY_TEXT`, followed by its string index.
const INTEGER_FOLLOWS = 1;
const KEY_BY_TEXT = -1;

/**
 * An append-only buffer (a "tape") that stores the message contents of a trace. Values are serialized into chunks of
 * 32-bit words and a list of strings, in the same pass that copies and hashes them. Keeping the copied objects instead
 * would force the garbage collector to scan every message of the run.
 */
export class ContentTape {
  /** The offset at which the next value starts. */
  length = 0;
  private chunks: Int32Array<ArrayBuffer>[] = [];
  private chunk = new Int32Array(0);
  private readonly texts = new GrowingList<string>();
  private latest = '';

  /** Writes null, undefined, a boolean, a number, a bigint or a string. */
  scalar(value: Plain): void {
    if (typeof value === 'number') this.number(value);
    else if (typeof value === 'string') this.string(value);
    else if (typeof value === 'bigint') this.word((this.textIndex(String(value)) << KIND_BITS) | BIGINT);
    else this.word(value === null ? NULL : value === undefined ? UNDEFINED : value === true ? TRUE : FALSE);
  }

  string(value: string): void {
    this.word((this.textIndex(value) << KIND_BITS) | STRING);
  }

  byteArray(value: Uint8Array): void {
    this.word((this.textIndex(toHex(value)) << KIND_BITS) | BYTES);
  }

  /** Starts an array of `size` items. */
  array(size: number): void {
    this.word((size << KIND_BITS) | ARRAY);
  }

  /** Starts a map of `size` key-value pairs. */
  map(size: number): void {
    this.word((size << KIND_BITS) | MAP);
  }

  set(size: number): void {
    this.word((size << KIND_BITS) | SET);
  }

  /** Starts an object, and returns the offset to pass to `endObject`. */
  beginObject(): number {
    this.word(OBJECT);
    return this.length - 1;
  }

  /** Writes a key. Its value must follow. */
  key(key: KnownKey): void {
    if (key.number >= 0) {
      this.word(key.number << 1);
      return;
    }
    this.word(KEY_BY_TEXT);
    this.word(this.textIndex(key.text));
  }

  /** Writes a key with a 32-bit integer value. */
  integerAt(key: KnownKey, value: number): void {
    if (key.number >= 0) {
      this.two((key.number << 1) | INTEGER_FOLLOWS, value);
      return;
    }
    this.key(key);
    this.number(value);
  }

  /** Writes a key with a string value. */
  stringAt(key: KnownKey, value: string): void {
    if (key.number >= 0) {
      this.two(key.number << 1, (this.textIndex(value) << KIND_BITS) | STRING);
      return;
    }
    this.key(key);
    this.string(value);
  }

  endObject(at: number, keys: number): void {
    this.chunks[at >> CHUNK_BITS]![at & CHUNK_MASK]! |= keys << KIND_BITS;
  }

  /** Reads the value that starts at this offset. */
  read(at: number): Plain {
    const { chunks, texts } = this;
    let position = at;
    const next = (): number => {
      const word = chunks[position >> CHUNK_BITS]![position & CHUNK_MASK]!;
      position++;
      return word;
    };
    const value = (): Plain => {
      const word = next();
      const size = word >> KIND_BITS;
      switch (word & KIND_MASK) {
        case NULL:
          return null;
        case UNDEFINED:
          return undefined;
        case FALSE:
          return false;
        case TRUE:
          return true;
        case INTEGER:
          return next();
        case DOUBLE:
          halves[0] = next();
          halves[1] = next();
          return double[0]!;
        case STRING:
          return texts.at(size);
        case BIGINT:
          return BigInt(texts.at(size));
        case BYTES:
          return fromHex(texts.at(size));
        case ARRAY:
          return Array.from({ length: size }, value);
        case MAP:
          return new Map(Array.from({ length: size }, () => [value() as string | number, value()] as const));
        case SET:
          return new Set(Array.from({ length: size }, () => value() as string | number));
        default:
          return fields(size);
      }
    };
    const fields = (size: number): Plain => {
      const object: Record<string, Plain> = {};
      for (let i = 0; i < size; i++) {
        const key = next();
        const text = key === KEY_BY_TEXT ? texts.at(next()) : keyText(key >> 1);
        const item = key !== KEY_BY_TEXT && (key & INTEGER_FOLLOWS) !== 0 ? next() : value();
        put(object, text, item);
      }
      return object;
    };
    return value();
  }

  copy(): ContentTape {
    const copy = new ContentTape();
    copy.become(this);
    copy.chunks = withLastCopied(this.chunks, (last) => last.slice());
    copy.chunk = copy.chunks.at(-1) ?? copy.chunk;
    copy.texts.become(this.texts.copy());
    return copy;
  }

  /** Takes over the contents of another `ContentTape`, which must not be used afterwards. */
  become({ length, chunks, chunk, texts, latest }: ContentTape): void {
    this.length = length;
    this.chunks = chunks;
    this.chunk = chunk;
    this.latest = latest;
    this.texts.become(texts);
  }

  private number(value: number): void {
    if ((value | 0) === value) {
      this.word(INTEGER);
      this.word(value);
      return;
    }
    double[0] = value;
    this.word(DOUBLE);
    this.word(halves[0]!);
    this.word(halves[1]!);
  }

  private textIndex(text: string): number {
    // Consecutive strings are often equal (a message type or a node name, for example), so reuse the last entry if
    // possible.
    if (text !== this.latest || this.texts.length === 0) {
      this.latest = text;
      this.texts.push(text);
    }
    return this.texts.length - 1;
  }

  private two(first: number, second: number): void {
    const at = this.length & CHUNK_MASK;
    if (at === 0 || at === CHUNK_MASK) {
      this.word(first);
      this.word(second);
      return;
    }
    const { chunk } = this;
    chunk[at] = first;
    chunk[at + 1] = second;
    this.length += 2;
  }

  private word(word: number): void {
    const at = this.length++ & CHUNK_MASK;
    if (at === 0) this.chunks.push((this.chunk = new Int32Array(CHUNK_WORDS)));
    this.chunk[at] = word;
  }
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);
