import { FormatError, placeOf } from './format-error.js';
import type { Text } from './text-window.js';

/** The maximum line length, in UTF-16 code units. */
export const LINE_CHARS_MAX = 16 * 1024 * 1024;

export interface Line {
  readonly text: string;
  /** The line number, starting at 1. */
  readonly number: number;
  /** The column of the first character, starting at 1. Omitted if the text starts at the beginning of a line. */
  readonly column?: number;
}

/** Converts an offset in a record, which may span several lines, to a position in the file. */
export function placeIn({ text, number, column = 1 }: Line, at: number): { line: number; column: number } {
  const place = placeOf(text, at);
  return { line: number + place.line - 1, column: place.line === 1 ? column + place.column - 1 : place.column };
}

/**
 * Splits chunks of text into lines, buffering at most one line. Accepts `\n` and `\r\n`, and drops a byte order mark.
 */
export class LineSplitter {
  private pending: string[] = [];
  private pendingChars = 0;
  private count = 0;

  constructor(private readonly charsMax = LINE_CHARS_MAX) {}

  /** @throws FormatError (`line-too-long`) if a line exceeds the limit. */
  *push(chunk: string): Generator<Line, void> {
    let from = 0;
    for (let at = chunk.indexOf('\n'); at !== -1; at = chunk.indexOf('\n', from)) {
      this.hold(chunk, from, at);
      yield this.cut();
      from = at + 1;
    }
    this.hold(chunk, from, chunk.length);
  }

  /** Yields the last line if the input does not end with a newline. */
  *end(): Generator<Line, void> {
    if (this.pendingChars > 0) yield this.cut();
  }

  private hold(chunk: string, from: number, to: number): void {
    this.pendingChars += to - from;
    if (this.pendingChars > this.charsMax) {
      throw new FormatError({
        code: 'line-too-long',
        line: this.count + 1,
        column: 1,
        value: (this.pending[0] ?? '') + chunk.slice(from, from + 80),
        expected: `a line of at most ${this.charsMax} characters`,
        hint: 'A history has one event per line. Check that this file is a history.',
      });
    }
    if (to > from) this.pending.push(chunk.slice(from, to));
  }

  private cut(): Line {
    const joined = this.pending.length === 1 ? (this.pending[0] as string) : this.pending.join('');
    this.pending = [];
    this.pendingChars = 0;
    this.count++;
    const unmarked = this.count === 1 && joined.startsWith('\ufeff') ? joined.slice(1) : joined;
    return { text: unmarked.endsWith('\r') ? unmarked.slice(0, -1) : unmarked, number: this.count };
  }
}

/**
 * Yields the lines of a string or a sequence of chunks.
 *
 * @throws FormatError (`line-too-long`) if a line exceeds `LINE_CHARS_MAX`.
 */
export function* linesOf(text: Text): Generator<Line, void> {
  const splitter = new LineSplitter();
  for (const piece of typeof text === 'string' ? [text] : text) yield* splitter.push(piece);
  yield* splitter.end();
}
