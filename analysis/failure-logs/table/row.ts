import { numberIn, splitWords, type Cells } from './cells.js';
import { withoutGroups } from './digit-groups.js';
import { MARKDOWN, markdownCells } from './markdown.js';

const QUOTE = 34;
const BLANK = 32;
const COLON = 58;
/** Any integer with up to this many digits can be represented exactly as a double. */
const DIGITS_MAX = 15;
const POWERS_OF_TEN = Array.from({ length: DIGITS_MAX + 1 }, (_, power) => Number(`1e${power}`));

/**
 * A reusable view of one table row. It stores cell offsets and extracts a cell only on demand, because most cells of a
 * large trace are never read. Lines of CSV that have quotes are parsed in `csv.ts`.
 */
export class Row {
  length = 0;
  /** The JSON value that the row was made from, if any. */
  record: unknown;
  private text = '';
  private readonly begins: number[] = [];
  private readonly ends: number[] = [];
  private readonly code: number;

  /**
   * @param separator a character, `MARKDOWN`, or null for whitespace
   * @param thousands the thousands separator in numbers such as 1,200, if they have one
   */
  constructor(
    readonly separator: string | null,
    private readonly thousands: string | null = null,
  ) {
    this.code = separator === null ? -1 : separator.charCodeAt(0);
  }

  /** Points the row at the line between offsets `from` and `to`. In CSV, a quote is an ordinary character here. */
  take(text: string, from: number, to: number): void {
    this.text = text;
    this.length = 0;
    if (this.separator === null) return this.takeWords(text, from, to);
    if (this.separator === MARKDOWN) return this.takeCells(markdownCells(text.slice(from, to)));
    const { begins, ends, code: separator } = this;
    let count = 0;
    let begin = from;
    let hasBlanks = false;
    for (let at = from; at < to; at++) {
      const code = text.charCodeAt(at);
      if (code > BLANK && code !== separator) continue;
      if (code === separator) {
        begins[count] = begin;
        ends[count++] = at;
        begin = at + 1;
      } else hasBlanks = true;
    }
    begins[count] = begin;
    ends[count++] = to;
    this.length = count;
    if (hasBlanks) this.trimCells();
  }

  trimCells(): void {
    const { text, begins, ends } = this;
    for (let index = 0; index < this.length; index++)
      if (text.charCodeAt(begins[index]!) <= BLANK || text.charCodeAt(ends[index]! - 1) <= BLANK) this.trim(index);
  }

  private takeWords(text: string, from: number, to: number): void {
    let begin = -1;
    for (let at = from; at <= to; at++) {
      const code = at === to ? BLANK : text.charCodeAt(at);
      if (code > BLANK) {
        if (code === QUOTE || code === COLON) return this.takeCells(splitWords(text.slice(from, to)));
        if (begin < 0) begin = at;
      } else if (begin >= 0) {
        this.add(begin, at);
        begin = -1;
      }
    }
  }

  /** Points the row at cells that have already been split. */
  takeCells(cells: Cells): void {
    let text = '';
    this.length = 0;
    for (const cell of cells) this.add(text.length, (text += cell).length);
    this.text = text;
  }

  private add(begin: number, end: number): void {
    this.begins[this.length] = begin;
    this.ends[this.length++] = end;
  }

  private trim(index: number): void {
    let [begin, end] = [this.begins[index]!, this.ends[index]!];
    while (begin < end && this.text.charCodeAt(begin) <= BLANK) begin++;
    while (end > begin && this.text.charCodeAt(end - 1) <= BLANK) end--;
    this.begins[index] = begin;
    this.ends[index] = end;
  }

  /** True if all cells are empty. Spreadsheets often export such rows at the end of a table. */
  isEmpty(): boolean {
    for (let index = 0; index < this.length; index++) if (this.begins[index]! < this.ends[index]!) return false;
    return true;
  }

  /** Returns an empty string if the row has no such cell. */
  cell(index: number): string {
    return index >= 0 && index < this.length ? this.text.slice(this.begins[index], this.ends[index]) : '';
  }

  /** Joins the non-empty cells of several columns. */
  joined(columns: readonly number[], separator: string): string {
    if (columns.length === 1) return this.cell(columns[0]!);
    let joined = '';
    for (const column of columns) {
      const cell = this.cell(column);
      if (cell !== '') joined = joined === '' ? cell : joined + separator + cell;
    }
    return joined;
  }

  /** Returns the character code of a one-character cell, or NaN for any other cell. */
  letter(index: number): number {
    return this.ends[index]! - this.begins[index]! === 1 ? this.text.charCodeAt(this.begins[index]!) : NaN;
  }

  startsWithDigit(index: number): boolean {
    const code = this.begins[index]! < this.ends[index]! ? this.text.charCodeAt(this.begins[index]!) : 0;
    return code >= 48 && code <= 57;
  }

  cells(): string[] {
    return Array.from({ length: this.length }, (_, index) => this.cell(index));
  }

  /** Parses a number with a decimal point or comma. Returns null for anything else. */
  number(index: number): number | null {
    if (index < 0 || index >= this.length) return null;
    const { text } = this;
    const end = this.ends[index]!;
    let value = 0;
    let digits = 0;
    let point = -1;
    for (let at = this.begins[index]!; at < end; at++) {
      const code = text.charCodeAt(at);
      if (code >= 48 && code <= 57) {
        value = value * 10 + code - 48;
        digits++;
      } else if ((code === 46 || code === 44) && point < 0 && digits > 0) point = digits;
      else return numberIn(this.cell(index));
    }
    if (digits === 0 || digits === point || digits > DIGITS_MAX) return numberIn(this.cell(index));
    if (point < 0) return value;
    const isGrouped = digits - point === 3 && text[end - 4] === this.thousands;
    return isGrouped
      ? numberIn(withoutGroups(this.cell(index), this.thousands))
      : value / POWERS_OF_TEN[digits - point]!;
  }
}
