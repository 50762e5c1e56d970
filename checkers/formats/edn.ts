import { canonical } from '../values.js';
import { Atoms, characterNamed, escapeIn, isDelimiter, isSpace, NAME, type EdnAtom } from './edn-atoms.js';
import { FormatError, type FormatErrorCode } from './format-error.js';
import { TextWindow, type Text } from './text-window.js';

/** A parsed EDN value (github.com/edn-format/edn). */
export type Edn =
  | EdnAtom
  | { readonly kind: 'list' | 'vector' | 'set'; readonly items: readonly Edn[] }
  | { readonly kind: 'map'; readonly entries: readonly EdnEntry[] }
  | { readonly kind: 'tagged'; readonly tag: string; readonly value: Edn };

export interface EdnEntry {
  readonly key: Edn;
  readonly value: Edn;
  /** Offset of the value in the text. */
  readonly at: number;
}

export interface EdnForm {
  readonly form: Edn;
  /** The offset in the reader's current window. It is valid until the next form is read. */
  readonly at: number;
  /** The line number, starting at 1. */
  readonly line: number;
}

/** An open top-level list or vector, whose items are yielded one at a time. */
interface Opened {
  readonly closer: string;
  readonly place: EdnPosition;
}

interface EdnPosition {
  readonly line: number;
  readonly column: number;
}

/** Limits on the input. Exceeding one is a `FormatError`. */
export interface EdnLimits {
  readonly depthMax: number;
  /** The maximum length of a string, number or name, in UTF-16 code units. */
  readonly tokenCharsMax: number;
  /** The maximum number of values in one form. This bounds memory use, at about 100 bytes per value. */
  readonly valuesMax: number;
}

export const EDN_LIMITS: EdnLimits = Object.freeze({ depthMax: 100, tokenCharsMax: 1024 * 1024, valuesMax: 1_000_000 });

/** Empty collections share one instance, which saves time and memory in files that contain millions of them. */
const NONE: readonly never[] = Object.freeze([]);
const EMPTY_MAP: Edn = Object.freeze({ kind: 'map', entries: NONE });
/** Maps with fewer keys than this are checked for duplicates by linear search. */
const FEW_KEYS = 16;
/** The maximum length of an invalid token in an error message. */
const WORD_CHARS = 80;
const METADATA: ReadonlySet<string> = new Set(['keyword', 'symbol', 'map']);
const CLOSERS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };
/**
 * Reads EDN forms one at a time. A top-level list or vector is streamed item by item. Like Clojure's own reader, it
 * also accepts namespaced maps (`#:jepsen{:a 1}`) and metadata (`^:fast [1 2]`), which it discards.
 */
export class EdnReader {
  private readonly window: TextWindow;
  /** The text of the current window. */
  private text: string;
  private at = 0;
  private values = 0;
  private readonly atoms = new Atoms();

  constructor(
    text: Text,
    private readonly limits: EdnLimits = EDN_LIMITS,
  ) {
    this.window = new TextWindow(text);
    this.text = this.window.text;
  }

  /** @throws FormatError if the text is not valid EDN. */
  *forms(): Generator<EdnForm, void> {
    for (;;) {
      const top = this.whole(() => this.top());
      if (top === undefined) return;
      if ('form' in top) {
        yield top;
        continue;
      }
      for (;;) {
        const item = this.whole(() => (this.closes(top.closer, top.place, 1) ? undefined : this.formAt(this.at, 1)));
        if (item === undefined) break;
        yield item;
      }
    }
  }

  /**
   * Returns the first form and the text after it.
   *
   * @throws FormatError if the form is not valid EDN.
   */
  first(): { readonly form: Edn; readonly rest: string } | undefined {
    return this.whole(() => {
      if (this.skip(0) >= this.text.length) return undefined;
      return { form: this.read(0), rest: this.text.slice(this.at) };
    });
  }

  /**
   * Calls `read`. If it runs into the end of the current input window, extends the window and retries from the same
   * position.
   */
  private whole<T>(read: () => T): T {
    for (;;) {
      const start = this.at;
      const { length } = this.text;
      this.values = 0;
      try {
        const result = read();
        // A token that ends at the edge of the window may continue beyond it.
        if (this.at < this.text.length || !this.more(start)) return result;
      } catch (error) {
        const isCut = this.at >= this.text.length || (error instanceof FormatError && error.code === 'truncated');
        if (isCut && this.more(start)) continue;
        // More input was loaded while the error message was being built, so the form may be valid after all. Parse it
        // again.
        if (this.text.length === length) throw error;
        this.at = start;
      }
    }
  }

  /** Rewinds to `start` and extends the window. Returns false at the end of the input. */
  private more(start: number): boolean {
    if (!this.window.moveTo(start)) return false;
    this.text = this.window.text;
    this.at = 0;
    return true;
  }

  private top(): EdnForm | Opened | undefined {
    let at = this.skip(0);
    while (this.text[at] === '^') at = this.metadata(0);
    const char = this.text[at];
    if (char === undefined) return undefined;
    if (char !== '[' && char !== '(') return this.formAt(at, 0);
    this.at = at + 1;
    return { closer: CLOSERS[char] as string, place: this.window.placeOf(at) };
  }

  private formAt(at: number, depth: number): EdnForm {
    return { form: this.read(depth), at, line: this.window.lineOf(at) };
  }

  /** Creates an error for the given offset. */
  fault(code: FormatErrorCode, at: number, expected: string, hint: string, value?: string): FormatError {
    const place = this.window.placeOf(at);
    return new FormatError({ code, ...place, value: value ?? this.word(at), expected, hint });
  }

  private word(at: number): string {
    while (at + WORD_CHARS > this.text.length && this.window.moveTo(0)) this.text = this.window.text;
    const near = this.text.slice(at, at + WORD_CHARS);
    return /^[^\s,()[\]{}]+/.exec(near)?.[0] ?? near.slice(0, 1);
  }

  /** Skips whitespace, comments and discarded forms, and returns the offset of the next form. */
  private skip(depth: number): number {
    const { text } = this;
    for (;;) {
      while (isSpace(text.charCodeAt(this.at))) this.at++;
      if (text[this.at] === ';') {
        const end = text.indexOf('\n', this.at);
        this.at = end === -1 ? text.length : end;
      } else if (text[this.at] === '#' && text[this.at + 1] === '_') {
        const start = this.at;
        this.at += 2;
        this.checkDepth(depth, start);
        if (this.skip(depth + 1) >= text.length) throw this.cutOff(start, 'a form after #_');
        this.read(depth + 1);
      } else {
        return this.at;
      }
    }
  }

  private cutOff(start: number | EdnPosition, expected: string): FormatError {
    const { line, column } = typeof start === 'number' ? this.window.placeOf(start) : start;
    return this.fault(
      'truncated',
      this.text.length,
      expected,
      `It was opened at line ${line}, column ${column}. The file may be truncated.`,
      '',
    );
  }

  private checkDepth(depth: number, at: number): void {
    if (depth <= this.limits.depthMax) return;
    throw this.fault(
      'too-deep',
      at,
      `at most ${this.limits.depthMax} levels of nesting`,
      'Check that this file is a history.',
    );
  }

  private read(depth: number): Edn {
    const at = this.skip(depth);
    this.checkDepth(depth, at);
    if (++this.values > this.limits.valuesMax) {
      throw this.fault(
        'too-many-values',
        at,
        `at most ${this.limits.valuesMax} values in one form`,
        'A history has one map per event. Check that this file is a history.',
      );
    }
    const char = this.text[at];
    if (char === undefined) throw this.cutOff(at, 'a form');
    if (char === '"') return this.string();
    if (char === '\\') return this.character();
    if (char === '#') return this.dispatch(depth);
    if (char === '{') return this.map(depth);
    if (char === '^') {
      this.metadata(depth);
      return this.read(depth + 1);
    }
    if (char === '(' || char === '[') {
      this.at++;
      return { kind: char === '(' ? 'list' : 'vector', items: this.items(CLOSERS[char] as string, at, depth) };
    }
    return this.atom();
  }

  /** If the next token closes the collection that was opened at `opened`, consumes the token and returns true. */
  private closes(closer: string, opened: number | EdnPosition, depth: number): boolean {
    const char = this.text[this.skip(depth)];
    if (char === undefined) throw this.cutOff(opened, closer);
    if (char === closer) {
      this.at++;
      return true;
    }
    if (char !== ')' && char !== ']' && char !== '}') return false;
    const { line, column } = typeof opened === 'number' ? this.window.placeOf(opened) : opened;
    throw this.fault(
      'syntax',
      this.at,
      closer,
      `The matching bracket was opened at line ${line}, column ${column}.`,
      char,
    );
  }

  private items(closer: string, opened: number, depth: number): readonly Edn[] {
    if (this.closes(closer, opened, depth + 1)) return NONE;
    const items: Edn[] = [this.read(depth + 1)];
    while (!this.closes(closer, opened, depth + 1)) items.push(this.read(depth + 1));
    return items;
  }

  /**
   * Reads a map literal.
   *
   * @param namespace the namespace to add to keyword and symbol keys that do not have one.
   */
  private map(depth: number, namespace?: string): Edn {
    const opened = this.at++;
    if (this.closes('}', opened, depth + 1)) return EMPTY_MAP;
    const entries: EdnEntry[] = [];
    const names: string[] = [];
    let many: Set<string> | undefined;
    do {
      const keyAt = this.at;
      const written = this.read(depth + 1);
      const key = namespace === undefined ? written : qualified(written, namespace);
      const name = typeof key === 'object' && key?.kind === 'keyword' ? `:${key.name}` : canonical(key);
      if (many === undefined ? names.includes(name) : many.has(name))
        throw this.fault(
          'syntax',
          keyAt,
          'unique map keys',
          'This key appears twice in the map. Remove one of the entries.',
        );
      if (names.length < FEW_KEYS) names.push(name);
      else (many ??= new Set(names)).add(name);
      if (this.closes('}', opened, depth + 1)) {
        throw this.fault(
          'syntax',
          this.at - 1,
          'a value for the last key',
          'A map must contain an even number of forms.',
          '}',
        );
      }
      const at = this.at;
      entries.push({ key, value: this.read(depth + 1), at });
    } while (!this.closes('}', opened, depth + 1));
    return { kind: 'map', entries };
  }

  /** Skips a metadata annotation and returns the offset of the form that it annotates. */
  private metadata(depth: number): number {
    const start = this.at++;
    this.checkDepth(depth, start);
    const at = this.skip(depth + 1);
    const about = this.read(depth + 1);
    const isMetadata =
      typeof about === 'string' || (about !== null && typeof about === 'object' && METADATA.has(about.kind));
    if (!isMetadata)
      throw this.fault('syntax', at, 'metadata (a keyword, map, symbol or string)', 'In EDN, ^ introduces metadata.');
    const next = this.skip(depth + 1);
    if (next >= this.text.length) throw this.cutOff(start, 'a form after its metadata');
    return next;
  }

  /**
   * Reads a namespaced map, `#:name{…}`. The auto-resolved form `#::{…}` is rejected, because it only has a meaning in
   * Clojure source code.
   */
  private namespacedMap(depth: number): Edn {
    const start = this.at;
    this.at += 2;
    const namespace = this.token(start);
    if (!NAME.test(namespace) || namespace.includes('/'))
      throw this.fault('syntax', start, 'a namespace, as in #:name{…}', 'For example, #:db{:id 1} means {:db/id 1}.');
    const at = this.skip(depth + 1);
    if (at >= this.text.length) throw this.cutOff(start, `a map after #:${namespace}`);
    if (this.text[at] !== '{')
      throw this.fault('syntax', at, `a map after #:${namespace}`, 'A namespace prefix can only be applied to a map.');
    return this.map(depth, namespace);
  }

  private dispatch(depth: number): Edn {
    const start = this.at;
    if (this.text[start + 1] === ':') return this.namespacedMap(depth);
    if (this.text[start + 1] === '{') {
      this.at += 2;
      return { kind: 'set', items: this.items('}', start, depth) };
    }
    this.at++;
    const tag = this.token(start);
    if (tag === '#Inf' || tag === '#-Inf' || tag === '#NaN') {
      return tag === '#NaN' ? NaN : tag === '#Inf' ? Infinity : -Infinity;
    }
    if (!NAME.test(tag))
      throw this.fault('syntax', start, 'a tag, #{ or #_', "Clojure's other reader macros are not valid EDN.");
    if (this.skip(depth + 1) >= this.text.length) throw this.cutOff(start, `a form after #${tag}`);
    return { kind: 'tagged', tag, value: this.read(depth + 1) };
  }

  private token(start: number): string {
    const { text } = this;
    let end = this.at;
    while (end < text.length && !isDelimiter(text.charCodeAt(end))) {
      end++;
      if (end - start > this.limits.tokenCharsMax) throw this.tooLong(start);
    }
    const token = text.slice(this.at, end);
    this.at = end;
    return token;
  }

  private tooLong(start: number): FormatError {
    return this.fault(
      'token-too-long',
      start,
      `at most ${this.limits.tokenCharsMax} characters in one token`,
      'Check that this file is a history.',
    );
  }

  private atom(): Edn {
    const start = this.at;
    const token = this.token(start);
    const atom = this.atoms.of(token);
    if (atom !== undefined) return atom;
    throw this.fault('syntax', start, 'an EDN form', 'Check that the file is EDN, encoded in UTF-8.');
  }

  private string(): string {
    const { text } = this;
    const start = this.at;
    const parts: string[] = [];
    let from = start + 1;
    for (let at = from; ; at++) {
      if (at - start > this.limits.tokenCharsMax) throw this.tooLong(start);
      const char = text[at];
      if (char === undefined) throw this.cutOff(start, 'the closing "');
      if (char !== '"' && char !== '\\') continue;
      parts.push(text.slice(from, at));
      if (char === '"') {
        this.at = at + 1;
        return parts.join('');
      }
      const { value, length } = this.escape(at);
      parts.push(value);
      at += length - 1;
      from = at + 1;
    }
  }

  private escape(at: number): { value: string; length: number } {
    const found = escapeIn(this.text.slice(at + 1, at + 6));
    if (found !== undefined) return found;
    const char = this.text[at + 1] ?? '';
    if (char === '' || (char === 'u' && at + 6 > this.text.length))
      throw this.cutOff(at, 'the rest of an escape sequence');
    throw this.fault(
      'syntax',
      at,
      'an escape sequence (\\n \\t \\r \\b \\f \\\\ \\" or \\u with four hex digits)',
      'EDN supports no other escape sequences.',
      `\\${char}`,
    );
  }

  private character(): Edn {
    const start = this.at;
    this.at += 2;
    if (start + 1 >= this.text.length) throw this.cutOff(start, 'a character');
    const value = characterNamed((this.text[start + 1] as string) + this.token(start));
    if (value.length > 1)
      throw this.fault(
        'syntax',
        start,
        'a character such as \\a, \\newline or \\u00e4',
        'To write a string, put it in double quotes.',
      );
    return { kind: 'character', name: value };
  }
}

/**
 * Adds the namespace to a key of a namespaced map (`#:namespace{…}`). A key that already has a namespace is left
 * unchanged, and `:_/a` becomes `:a`.
 */
function qualified(key: Edn, namespace: string): Edn {
  if (key === null || typeof key !== 'object' || (key.kind !== 'keyword' && key.kind !== 'symbol')) return key;
  const { kind, name } = key;
  if (name.startsWith('_/') && name.length > 2) return { kind, name: name.slice(2) };
  // The division symbol contains a slash but has no namespace.
  return name.includes('/') && name !== '/' ? key : { kind, name: `${namespace}/${name}` };
}
