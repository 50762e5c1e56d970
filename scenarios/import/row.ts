import { cellsOf, numberIn } from './cells.js';

const QUOTE = 34;
const BLANK = 32;
/** So many digits are a whole number that a double holds exactly. */
const DIGITS_MAX = 15;
const POWERS_OF_TEN = Array.from({ length: DIGITS_MAX + 1 }, (_, power) => Number(`1e${power}`));

/**
 * One line of a table after the other. Its cells stay where they are in the text and are cut out when they are asked for: most of a large
 * record is never looked at. The slow path, for cells in quotes and unusual numbers, is in `cells.ts`.
 */
export class Row {
  length = 0;
  /** Does its last cell go on in the next line? */
  isOpen = false;
  private text = '';
  private readonly begins: number[] = [];
  private readonly ends: number[] = [];
  private readonly code: number;

  /** @param separator null for blanks */
  constructor(private readonly separator: string | null) {
    this.code = separator === null ? -1 : separator.charCodeAt(0);
  }

  /** Takes the line that lies there in the text. */
  take(text: string, from: number, to: number): void {
    this.text = text;
    this.length = 0;
    this.isOpen = false;
    if (this.separator === null) return this.takeWords(text, from, to);
    const { begins, ends, code: separator } = this;
    let count = 0;
    let begin = from;
    let hasBlanks = false;
    for (let at = from; at < to; at++) {
      const code = text.charCodeAt(at);
      if (code > QUOTE && code !== separator) continue;
      if (code === separator) {
        begins[count] = begin;
        ends[count++] = at;
        begin = at + 1;
      } else if (code === QUOTE) return this.takeCells(text.slice(from, to));
      else hasBlanks ||= code <= BLANK;
    }
    begins[count] = begin;
    ends[count++] = to;
    this.length = count;
    if (!hasBlanks) return;
    for (let place = 0; place < count; place++)
      if (text.charCodeAt(begins[place]!) <= BLANK || text.charCodeAt(ends[place]! - 1) <= BLANK) this.trim(place);
  }

  private takeWords(text: string, from: number, to: number): void {
    let begin = -1;
    for (let at = from; at <= to; at++) {
      const isBlank = at === to || text.charCodeAt(at) <= BLANK;
      if (!isBlank && begin < 0) begin = at;
      if (!isBlank || begin < 0) continue;
      this.add(begin, at);
      begin = -1;
    }
  }

  private takeCells(line: string): void {
    const cells = cellsOf(line, this.separator);
    // Of marks in pairs, the last one ends a cell; a single one within a cell stands for inches.
    const last = line.lastIndexOf('"');
    this.isOpen = line.split('"').length % 2 === 0 && (last === 0 || line[last - 1] === this.separator);
    this.text = cells.join('');
    this.length = 0;
    let begin = 0;
    for (const cell of cells) this.add(begin, (begin += cell.length));
  }

  private add(begin: number, end: number): void {
    this.begins[this.length] = begin;
    this.ends[this.length++] = end;
  }

  private trim(place: number): void {
    let [begin, end] = [this.begins[place]!, this.ends[place]!];
    while (begin < end && this.text.charCodeAt(begin) <= BLANK) begin++;
    while (end > begin && this.text.charCodeAt(end - 1) <= BLANK) end--;
    this.begins[place] = begin;
    this.ends[place] = end;
  }

  /** Spreadsheets fill up the last rows with empty cells. */
  isEmpty(): boolean {
    for (let place = 0; place < this.length; place++) if (this.begins[place]! < this.ends[place]!) return false;
    return true;
  }

  /** Empty where the line has no such cell. */
  cell(place: number): string {
    return place < this.length ? this.text.slice(this.begins[place], this.ends[place]) : '';
  }

  /** The code of the cell's only letter; NaN where it has none, or several. */
  letter(place: number): number {
    return this.ends[place]! - this.begins[place]! === 1 ? this.text.charCodeAt(this.begins[place]!) : NaN;
  }

  cells(): string[] {
    return Array.from({ length: this.length }, (_, place) => this.cell(place));
  }

  /** A number with a point or a comma; null for anything else. */
  number(place: number): number | null {
    if (place >= this.length) return null;
    const [text, end] = [this.text, this.ends[place]!];
    let value = 0;
    let digits = 0;
    let point = -1;
    for (let at = this.begins[place]!; at < end; at++) {
      const code = text.charCodeAt(at);
      if (code >= 48 && code <= 57) {
        value = value * 10 + code - 48;
        digits++;
      } else if ((code === 46 || code === 44) && point < 0 && digits > 0) point = digits;
      else return numberIn(this.cell(place));
    }
    if (digits === 0 || digits === point || digits > DIGITS_MAX) return numberIn(this.cell(place));
    return point < 0 ? value : value / POWERS_OF_TEN[digits - point]!;
  }
}
