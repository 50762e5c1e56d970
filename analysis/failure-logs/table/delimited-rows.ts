import type { Cells } from './cells.js';
import { csvRows } from './csv.js';
import type { InputLog } from './input-log.js';
import { isMarkdownRow, MARKDOWN } from './markdown.js';
import type { Row } from './row.js';

/** The maximum length of a row. Splitting one, and storing its cells, can take many times its size in memory. */
const ROW_CHARS_MAX = 1 << 24;
/** The maximum number of lines in one row. A row has several lines if a quoted cell contains line breaks. */
const ROW_LINES_MAX = 1_000;
/** Lines with quotes are parsed in blocks of about this size, which spreads the cost of a call. */
const BLOCK_CHARS = 1 << 13;
const HASH = 35;
/** Ticket numbers and spreadsheet errors also start with `#`. */
const COMMENT = /^#(?!\d|REF!|N\/A|VALUE!|DIV\/0!|NAME\?|NUM!|NULL!)/;

export interface RowSink {
  row(row: Row, line: number): void;
  /** Receives the lines that start with `#`, and the rules and prose around the rows of a Markdown table. */
  comment(text: string, line: number): void;
  /** If present, it is called instead of `row` for a line that is identical to the previous one. */
  readonly again?: (() => boolean) | undefined;
}

export function isComment(line: string): boolean {
  return COMMENT.test(line);
}

/** Turns chunks of text into numbered rows and comments. It retains only the line or row that is incomplete. */
export class DelimitedRows {
  private rest = '';
  /** The lines read so far of a row whose quoted cell has not been closed yet. */
  private open: string[] = [];
  private previous = '';

  /**
   * @param row the view that is reused for every row
   * @param line the number of lines before the text; afterwards, the number of the last line read
   * @param firstLine the first line to split. Earlier lines are skipped
   */
  constructor(
    private readonly row: Row,
    private readonly sink: RowSink,
    private readonly log: InputLog,
    public line: number,
    private readonly firstLine = 0,
  ) {}

  take(piece: string): void {
    const first = piece.indexOf('\n');
    // Process the line that began in the previous chunk separately. Concatenated strings are slow to scan, so avoid
    // concatenating the whole chunk.
    if (first >= 0 && this.rest !== '') {
      this.lines(withLineFeeds(`${this.rest}${piece.slice(0, first)}\n`));
      if (hasLoneReturn(piece)) this.lines(withLineFeeds(piece.slice(first + 1)));
      else this.lines(piece, first + 1);
    } else if (first >= 0 || piece.includes('\r')) this.lines(withLineFeeds(this.rest + piece));
    else this.rest += piece;
    this.checkLength(this.rest.length);
  }

  /** @throws UsageError if the text ends inside a quoted cell */
  end(): void {
    if (this.rest !== '') this.lines(withLineFeeds(`${this.rest}\n`));
    if (this.open.length > 0) this.failOpen();
  }

  /**
   * Processes the complete lines, and keeps any incomplete last line. A line without quotes needs no parser: making
   * strings of all its cells would take up to twice as long as the rest of the import.
   */
  private lines(text: string, from = 0): void {
    const { separator } = this.row;
    const isCsv = separator !== null && separator !== MARKDOWN;
    let quote = isCsv ? -1 : Infinity;
    for (let to = text.indexOf('\n', from); to >= 0; to = text.indexOf('\n', from)) {
      if (quote < from) quote = nextQuote(text, from);
      this.checkLength(to - from);
      if (this.open.length > 0) this.readCsv(text.slice(from, to), separator!);
      else if (this.line + 1 < this.firstLine || from === to) this.line++;
      else if (this.isProse(text, from, to)) this.sink.comment(text.slice(from, to), ++this.line);
      else if (quote > to) this.readPlain(text, from, to);
      else {
        to = endOfBlock(text, from, to);
        this.readCsv(text.slice(from, to), separator!);
      }
      from = to + 1;
    }
    this.rest = text.slice(from);
  }

  private isProse(text: string, from: number, to: number): boolean {
    if (text.charCodeAt(from) === HASH && isComment(text.slice(from, to))) return true;
    return this.row.separator === MARKDOWN && !isMarkdownRow(text.slice(from, to));
  }

  private readPlain(text: string, from: number, to: number): void {
    const { row, sink } = this;
    this.line++;
    if (sink.again !== undefined) {
      const whole = text.slice(from, to);
      if (whole === this.previous && sink.again()) return;
      this.previous = whole;
    }
    row.take(text, from, to);
    if (!row.isEmpty()) sink.row(row, this.line);
  }

  private readCsv(lines: string, separator: string): void {
    this.previous = '';
    const linesBefore = this.line;
    const held = this.open.length;
    if (held > 0 && !lines.includes('"')) return this.keepOpen([...this.open, ...lines.split('\n')]);
    const text = held === 0 ? lines : [...this.open.splice(0), lines].join('\n');
    const { rows, problem } = csvRows(text, separator);
    for (const cells of rows) this.readRow(cells);
    if (problem === null) return;
    const [first = '', ...later] = text.split('\n').slice(this.line - linesBefore);
    if (problem === 'open') return this.keepOpen([first, ...later]);
    // A stray opening quote would swallow every row up to the next quoted cell.
    const hasOddQuotes = first.split('"').length % 2 === 0;
    if (hasOddQuotes || this.line - linesBefore < held) this.failOpen();
    // In a cell such as `"Big" outage`, the quotes are ordinary characters.
    this.readPlain(first, 0, first.length);
    for (const line of later) this.readCsv(line, separator);
  }

  private keepOpen(lines: string[]): void {
    this.open = lines;
    if (lines.length > ROW_LINES_MAX) this.failOpen();
  }

  private readRow(cells: Cells): void {
    const lineCount = lineCountOf(cells);
    if (lineCount > ROW_LINES_MAX) this.failOpen();
    this.row.takeCells(cells);
    this.row.trimCells();
    if (!this.row.isEmpty()) this.sink.row(this.row, this.line + 1);
    this.line += lineCount;
  }

  /** @throws UsageError if this many more characters make the next row too long */
  private checkLength(chars: number): void {
    let total = chars;
    for (const { length } of this.open) total += length;
    if (total <= ROW_CHARS_MAX) return;
    const hint = 'shorten or remove its longest cell, and check that its quotes are closed';
    this.log.fail(this.line + 1, `the row has more than ${ROW_CHARS_MAX} characters`, hint);
  }

  private failOpen(): never {
    const hint = `close the quote; a row may span at most ${ROW_LINES_MAX} lines`;
    return this.log.fail(this.line + 1, 'unterminated quoted cell', hint);
  }
}

function nextQuote(text: string, from: number): number {
  const at = text.indexOf('"', from);
  return at < 0 ? Infinity : at;
}

/** Extends the line from `from` to `to` by the short lines after it that have quotes too, and are no comments. */
function endOfBlock(text: string, from: number, to: number): number {
  let end = to;
  for (;;) {
    const next = text.indexOf('\n', end + 1);
    if (next < 0 || next - from > BLOCK_CHARS || text.charCodeAt(end + 1) === HASH) return end;
    if (nextQuote(text, end) > next) return end;
    end = next;
  }
}

function lineCountOf(cells: Cells): number {
  let count = 1;
  for (const cell of cells) if (cell.includes('\n')) count += cell.split('\n').length - 1;
  return count;
}

function hasLoneReturn(text: string): boolean {
  return text.includes('\r') && /\r[^\n]/.test(text);
}

/** Converts CRLF and lone carriage returns to line feeds. A final carriage return waits for the next chunk. */
function withLineFeeds(text: string): string {
  // In a file with CRLF only, the carriage returns are trimmed later as whitespace, which is faster.
  return hasLoneReturn(text) ? text.replaceAll(/\r\n|\r(?=[^\n])/g, '\n') : text;
}
