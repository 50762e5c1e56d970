import { placeOf } from './format-error.js';

/** A string, or an iterable of chunks. With chunks, the reader buffers only as much as it needs. */
export type Text = string | Iterable<string>;

/** A sliding window over the input. All offsets are relative to the current `text`. */
export class TextWindow {
  text = '';
  private readonly pieces: Iterator<string>;
  /** The position of the window's start in the whole input. */
  private begins = { line: 1, column: 1 };
  /** The line number from the last `lineOf` call, and the offset at which that line ends. */
  private line = 1;
  private lineEnd = -1;

  constructor(text: Text) {
    this.pieces = (typeof text === 'string' ? [text] : text)[Symbol.iterator]();
    this.moveTo(0);
  }

  /**
   * Discards the text before `start`, which becomes offset 0, and reads more input.
   *
   * @returns false, without moving the window, at the end of the input.
   */
  moveTo(start: number): boolean {
    const more: string[] = [];
    // Read enough input to at least double the window, so that a very large form is re-parsed only a few times.
    for (let length = -1; length < this.text.length - start;) {
      const next = this.pieces.next();
      if (next.done === true) break;
      more.push(next.value);
      length = Math.max(0, length) + next.value.length;
    }
    if (more.length === 0) return false;
    this.begins = this.placeOf(start);
    this.text = this.text.slice(start) + more.join('');
    this.line = this.begins.line;
    this.lineEnd = this.text.indexOf('\n');
    return true;
  }

  /** Returns the line and column in the whole input, both starting at 1. */
  placeOf(at: number): { readonly line: number; readonly column: number } {
    const { line, column } = placeOf(this.text, at);
    return { line: this.begins.line + line - 1, column: line === 1 ? this.begins.column + column - 1 : column };
  }

  /** Returns the line number of an offset. It is faster than `placeOf`, but offsets must not decrease between calls. */
  lineOf(at: number): number {
    // Remember where the current line ends. Otherwise, a file that consists of one long line would be rescanned for
    // every form.
    for (; this.lineEnd !== -1 && this.lineEnd < at; this.lineEnd = this.text.indexOf('\n', this.lineEnd + 1))
      this.line++;
    return this.line;
  }
}
