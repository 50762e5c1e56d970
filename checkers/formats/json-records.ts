import { FormatError } from './format-error.js';
import { LINE_CHARS_MAX, type Line } from './line-splitter.js';
import type { Text } from './text-window.js';

const [QUOTE, BACKSLASH, NEW_LINE, COMMA, HASH, SLASH] = [34, 92, 10, 44, 35, 47];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [91, 93, 123, 125];
const EXPECTED = 'an object {…} or the end of the array';
const HINT = 'A history is an array of events, or a sequence of events without brackets.';

/**
 * Yields the source text of each JSON object in an array or a plain sequence. An object may span several lines. Commas
 * and comment lines (`//`, `#`) between objects are skipped. The caller validates the contents of each object.
 *
 * @throws FormatError if there is other text between the objects, the array is not closed, or an object is too long.
 */
export function* jsonRecords(text: Text): Generator<Line, void> {
  const records = new JsonRecords();
  for (const piece of typeof text === 'string' ? [text] : text) yield* records.push(piece);
  yield* records.end();
}

class JsonRecords {
  /** The buffered text, starting at the object that is currently being read. */
  private held = '';
  private at = 0;
  /** The offset of the object that is currently being read, or -1 between objects. */
  private start = -1;
  private startColumn = 1;
  private startLine = 1;
  private depth = 0;
  private inText = false;
  private inComment = false;
  private line = 1;
  /** The offset of the current line. It is negative if the line starts before the buffer. */
  private lineStart = 0;
  private list: { readonly line: number; readonly column: number } | undefined;

  *push(piece: string): Generator<Line, void> {
    const kept = this.start === -1 ? this.at : this.start;
    this.held = this.held.slice(kept) + piece;
    this.at -= kept;
    this.lineStart -= kept;
    if (this.start !== -1) this.start = 0;
    while (this.at < this.held.length) {
      if (this.start === -1) this.between();
      else if (this.inside()) yield this.cut();
    }
    if (this.start !== -1 && this.held.length > LINE_CHARS_MAX) throw this.tooLong();
  }

  /**
   * Finishes reading. If the last object is truncated, it is still yielded, so that the caller can report the error.
   */
  *end(): Generator<Line, void> {
    if (this.start !== -1) {
      this.at = this.held.length;
      yield this.cut();
    } else if (this.list !== undefined) {
      const { line, column } = this.list;
      throw this.fault(
        'truncated',
        ']',
        `It was opened at line ${line}, column ${column}. The file may be truncated.`,
        '',
      );
    }
  }

  /** Advances towards the next object, or to the end of the buffer. */
  private between(): void {
    const { held } = this;
    const code = held.charCodeAt(this.at);
    if (this.inComment || code === HASH || (code === SLASH && /^\/(\/|$)/.test(held.slice(this.at, this.at + 2)))) {
      const end = held.indexOf('\n', this.at);
      this.inComment = end === -1;
      this.at = end === -1 ? held.length : end;
    } else if (code === OPEN_OBJECT) {
      this.start = this.at;
      this.startLine = this.line;
      this.startColumn = this.column();
    } else if (code === OPEN_LIST && this.list === undefined) {
      this.list = { line: this.line, column: this.column() };
      this.at++;
    } else if (code === CLOSE_LIST && this.list !== undefined) {
      this.list = undefined;
      this.at++;
    } else if (code === NEW_LINE) {
      this.lineStart = ++this.at;
      this.line++;
    } else if (code === COMMA || code === 0xfeff || /\s/.test(held[this.at] as string)) {
      this.at++;
    } else {
      throw this.fault('syntax', EXPECTED, HINT);
    }
  }

  /** Scans for the end of the current object. Returns true if it was found. */
  private inside(): boolean {
    const { held } = this;
    let { at, inText, depth } = this;
    for (; at < held.length; at++) {
      const code = held.charCodeAt(at);
      if (inText) {
        if (code === BACKSLASH) at++;
        else if (code === QUOTE) inText = false;
      } else if (code === QUOTE) inText = true;
      else if (code === OPEN_OBJECT || code === OPEN_LIST) depth++;
      else if (code === CLOSE_OBJECT || code === CLOSE_LIST) {
        if (--depth === 0) break;
      } else if (code === NEW_LINE) {
        this.line++;
        this.lineStart = at + 1;
      }
    }
    this.inText = inText;
    this.depth = depth;
    this.at = depth === 0 ? at + 1 : at;
    return depth === 0;
  }

  private cut(): Line {
    const text = this.held.slice(this.start, this.at);
    this.start = -1;
    this.depth = 0;
    return { text, number: this.startLine, column: this.startColumn };
  }

  private column(): number {
    return this.at - this.lineStart + 1;
  }

  private tooLong(): FormatError {
    return new FormatError({
      code: 'line-too-long',
      line: this.startLine,
      column: this.startColumn,
      value: this.held.slice(0, 80),
      expected: `an event of at most ${LINE_CHARS_MAX} characters`,
      hint: 'Check that this file is a history.',
    });
  }

  private fault(code: 'syntax' | 'truncated', expected: string, hint: string, value?: string): FormatError {
    return new FormatError({
      code,
      line: this.line,
      column: this.column(),
      value: value ?? this.held.slice(this.at, this.at + 80),
      expected,
      hint,
    });
  }
}
