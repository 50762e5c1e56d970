import { UsageError } from '../../engine/index.js';
import { nearest } from '../nearest.js';
import { cellsOf, separatorOf, type Cells } from './cells.js';
import { headingOf, type TableParser, type RecordFormat } from './formats/format.js';
import { recordFormats, type FormatOptions } from './formats/formats.js';
import { TraceBuilder, type TimeOptions } from './trace-builder.js';
import type { FailureRecord } from './record.js';
import { Row } from './row.js';

/** The number of lines searched for the start of the table, which may follow a title, a source note or blank lines. */
const ABOVE_MAX = 20;
/** The maximum line length. A file with a longer line is assumed not to be a table. */
const LINE_CHARS_MAX = 1 << 26;
/** The maximum number of lines in a quoted cell. */
const CELL_LINES_MAX = 20;
const COMMENT = 35;
/** Spreadsheet error values, which start with `#` but are not comments. */
const CELL_ERROR = /^#(REF!|N\/A|VALUE!|DIV\/0!|NAME\?|NUM!|NULL!)/;

/** Options for reading a failure trace. */
export interface ReadOptions extends FormatOptions, TimeOptions {
  /** The name of the format. Default: detected from the contents. */
  readonly format?: string;
  /** The headings of the columns that identify a node's zone, such as `rack` or `region`. */
  readonly zone?: readonly string[];
}

/**
 * Parses a failure trace of any length, given as one string or as chunks of any size. Lines that start with `#` are
 * comments, and title lines may precede the table.
 *
 * @param name the file name to use in error messages
 * @throws UsageError with the file and line, if the input is malformed
 */
export function readRecord(text: string | Iterable<string>, name: string, options: ReadOptions = {}): FailureRecord {
  const reader = new RecordReader(name, options);
  for (const piece of typeof text === 'string' ? [text] : text) reader.take(piece);
  return reader.finish();
}

/** A streaming parser for failure traces. It retains the nodes and outages, but not the input. */
export class RecordReader {
  private readonly into: TraceBuilder;
  private readonly formats: readonly RecordFormat[];
  private readonly above: string[] = [];
  private table:
    (TableParser & { readonly name: string; readonly row: Row; readonly zones: readonly number[] }) | null = null;
  private readonly formatsRead = new Set<string>();
  private rest = '';
  /** The lines read so far for a row whose quoted cell has not been closed yet. */
  private open: string[] = [];
  private line = 0;
  private linesBefore = 0;
  /** The previous line, for formats that have a fast path for repeated lines. */
  private before = '';

  constructor(
    name: string,
    private readonly options: ReadOptions = {},
  ) {
    const { format } = options;
    this.into = new TraceBuilder(options);
    this.into.beginFile(name, 0);
    this.formats = recordFormats(options).filter((one) => format === undefined || one.name === format);
  }

  take(piece: string): void {
    const first = piece.indexOf('\n');
    // Process the line that began in the previous chunk separately. Concatenated strings are slow to scan, so avoid
    // concatenating the whole chunk.
    if (first >= 0 && this.rest !== '') {
      this.lines(withLineFeeds(`${this.rest}${piece.slice(0, first)}\n`));
      this.lines(withLineFeeds(piece), first + 1);
    } else this.lines(withLineFeeds(this.rest + piece));
    if (this.rest.length > LINE_CHARS_MAX)
      this.into.fail(this.line + 1, `the line has more than ${LINE_CHARS_MAX} characters`);
  }

  /** Processes the complete lines from offset `from`, and keeps any incomplete last line. */
  private lines(text: string, from = 0): void {
    for (let end = text.indexOf('\n', from); end >= 0; end = text.indexOf('\n', from)) {
      this.next(text, from, end);
      from = end + 1;
    }
    this.rest = text.slice(from);
  }

  /** Starts another file of the same trace, which may cover other hosts or a later period. */
  nextFile(name: string): void {
    this.endFile();
    this.above.length = 0;
    this.table = null;
    this.linesBefore = this.line;
    this.into.beginFile(name, this.line);
  }

  finish(): FailureRecord {
    this.endFile();
    return this.into.finish([...this.formatsRead].join(' and '));
  }

  private endFile(): void {
    if (this.rest !== '') this.next(this.rest, 0, this.rest.length);
    this.rest = '';
    // Format detection waits for `ABOVE_MAX` lines, so it has not run yet if the file is shorter than that.
    if (this.table === null) this.begin();
    if (this.open.length > 0) this.into.fail(this.line - this.open.length + 1, 'unterminated quoted cell');
    const { name, end } = this.table!;
    end?.();
    this.formatsRead.add(name);
  }

  private next(text: string, from: number, to: number): void {
    this.line += 1;
    if (this.table !== null) return this.read(text, from, to, this.line);
    this.above.push(text.slice(from, to));
    if (this.above.length === ABOVE_MAX) this.begin();
  }

  private read(text: string, from: number, to: number, line: number): void {
    if (this.open.length > 0) return this.readOpen(text.slice(from, to), line);
    if (from === to || (text.charCodeAt(from) === COMMENT && !CELL_ERROR.test(text.slice(from, to)))) return;
    const { row, zones, readAgain } = this.table!;
    if (readAgain !== undefined) {
      const whole = text.slice(from, to);
      if (whole === this.before) return readAgain();
      this.before = whole;
    }
    row.take(text, from, to);
    if (row.isOpen) return void this.open.push(text.slice(from, to));
    if (row.length === 0 || (row.cell(0) === '' && row.isEmpty())) return;
    this.table!.read(row, line);
    if (zones.length > 0) this.into.zone(zones.map((column) => row.cell(column)).join('-'), line);
  }

  /** Continues a quoted cell that spans several lines. */
  private readOpen(text: string, line: number): void {
    const lines = [...this.open, text];
    const first = line - this.open.length;
    if (lines.length > CELL_LINES_MAX) this.into.fail(first, 'unterminated quoted cell');
    this.open = [];
    const whole = lines.join('\n');
    this.read(whole, 0, whole.length, first);
    if (this.open.length > 0) this.open = lines;
  }

  /** Detects the format and the first line of the table, then processes the buffered lines after it. */
  private begin(): void {
    const above = this.above.map((text) => text.replace(/^\ufeff|\r$/g, ''));
    const separator = separatorOf(above.filter(isTable));
    const cellsAt = (index: number): Cells => cellsOf(above[index] ?? '', separator);
    for (const { name, begin } of this.formats) {
      for (const [index, text] of above.entries()) {
        if (!isTable(text)) continue;
        const begun = begin(cellsAt(index), this.into, cellsAt(index + 1));
        if (begun === null) continue;
        const line = this.linesBefore + index + 1;
        const zones = this.zoneColumns(begun.isHeading ? cellsAt(index) : [], line);
        this.table = { ...begun, name, row: new Row(separator), zones };
        const first = begun.isHeading ? 1 : 0;
        for (const [after, next] of above.slice(index + first).entries())
          this.read(next, 0, next.length, line + first + after);
        return;
      }
    }
    const known = recordFormats({}).map(({ name, says }) => `${name} (${says})`);
    const message = `${this.into.file}: unrecognized failure trace format`;
    throw new UsageError('record', message, `supported formats: ${known.join(', ')}`);
  }

  private zoneColumns(headings: Cells, line: number): readonly number[] {
    const { zone = [] } = this.options;
    const known = headings.map(headingOf);
    const named = known.filter((heading) => heading !== '');
    return zone.map((name) => {
      const wanted = headingOf(name);
      const column = known.indexOf(wanted);
      if (column >= 0) return column;
      const part = known.findIndex((heading) => heading.startsWith(`${wanted} `));
      return part >= 0 ? part : this.into.fail(line, `unknown column ${JSON.stringify(name)}`, nearest(wanted, named));
    });
  }
}

/**
 * True if the line is neither empty nor a comment. The Failure Trace Archive's header starts with `#` but is not a
 * comment.
 */
function isTable(line: string): boolean {
  return line.trim() !== '' && (!line.startsWith('#') || /^#\s*event/i.test(line));
}

/**
 * Converts lone carriage returns, which old programs use as line endings, to line feeds. The carriage return in a CRLF
 * is later trimmed as whitespace.
 */
function withLineFeeds(text: string): string {
  return text.includes('\r') && /\r[^\n]/.test(text) ? text.replaceAll(/\r\n|\r(?=[^\n])/g, '\n') : text;
}
