import { UsageError } from '../../engine/index.js';
import { nearest } from '../schema/nearest.js';
import { cellsOf, separatorOf, type Cells } from './cells.js';
import { headingOf, type Begun, type RecordFormat } from './formats/format.js';
import { recordFormats, type FormatOptions } from './formats/formats.js';
import { Gathering, type TimeOptions } from './gathering.js';
import type { FailureRecord } from './record.js';
import { Row } from './row.js';

/** So many lines may stand above a table: a title, a source, an empty line. */
const ABOVE_MAX = 20;
/** What has no end of a line for so long is no table. */
const LINE_CHARS_MAX = 1 << 26;
/** So many lines may a cell in quotes have. */
const CELL_LINES_MAX = 20;
const COMMENT = 35;
/** What spreadsheets write where they cannot calculate: it begins like a comment, and is none. */
const CELL_ERROR = /^#(REF!|N\/A|VALUE!|DIV\/0!|NAME\?|NUM!|NULL!)/;

export interface ReadOptions extends FormatOptions, TimeOptions {
  /** The name of a format; default: the one that fits. */
  readonly format?: string;
  /** The columns that tell to which part of the system a node belongs: `rack`, `region`. */
  readonly zone?: readonly string[];
}

/**
 * Reads a record of failures, of any length, whose text comes as a whole or in pieces of any size. Comments begin with `#`, and titles may
 * stand above the table.
 *
 * @param name of the file, for messages
 * @throws UsageError with file and line for what cannot be read
 */
export function readRecord(text: string | Iterable<string>, name: string, options: ReadOptions = {}): FailureRecord {
  const reader = new RecordReader(name, options);
  for (const piece of typeof text === 'string' ? [text] : text) reader.take(piece);
  return reader.finish();
}

/** Reads a record whose text is handed to it piece by piece. Keeps its nodes and outages, and no lines. */
export class RecordReader {
  private readonly into: Gathering;
  private readonly formats: readonly RecordFormat[];
  private readonly above: string[] = [];
  private table: (Begun & { readonly name: string; readonly row: Row; readonly zones: readonly number[] }) | null =
    null;
  private readonly formatsRead = new Set<string>();
  private rest = '';
  /** Lines of which the last cell goes on in the next line. */
  private open: string[] = [];
  private line = 0;
  private linesBefore = 0;
  /** The text of the line before, where a format can do without reading it again. */
  private before = '';

  constructor(
    name: string,
    private readonly options: ReadOptions = {},
  ) {
    const { format } = options;
    this.into = new Gathering(options);
    this.into.beginFile(name, 0);
    this.formats = recordFormats(options).filter((one) => format === undefined || one.name === format);
  }

  take(piece: string): void {
    const first = piece.indexOf('\n');
    // The line that began in the piece before. Two texts that are put together are slow to read, so this is done for no more than a line.
    if (first >= 0 && this.rest !== '') {
      this.lines(withLineFeeds(`${this.rest}${piece.slice(0, first)}\n`));
      this.lines(withLineFeeds(piece), first + 1);
    } else this.lines(withLineFeeds(this.rest + piece));
    if (this.rest.length > LINE_CHARS_MAX)
      this.into.fail(this.line + 1, `the line has more than ${LINE_CHARS_MAX} characters`);
  }

  /** Takes the lines of a text from there on, and keeps what has no end. */
  private lines(text: string, from = 0): void {
    for (let end = text.indexOf('\n', from); end >= 0; end = text.indexOf('\n', from)) {
      this.next(text, from, end);
      from = end + 1;
    }
    this.rest = text.slice(from);
  }

  /** What is taken from here on is another file of the same record: of other hosts, or of a later time. */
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
    // A short one ends before so many lines are there.
    if (this.table === null) this.begin();
    if (this.open.length > 0) this.into.fail(this.line - this.open.length + 1, 'a quotation mark has no second one');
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

  /** A cell in quotes may go on for several lines. */
  private readOpen(text: string, line: number): void {
    const lines = [...this.open, text];
    const first = line - this.open.length;
    if (lines.length > CELL_LINES_MAX) this.into.fail(first, 'a quotation mark has no second one');
    this.open = [];
    const whole = lines.join('\n');
    this.read(whole, 0, whole.length, first);
    if (this.open.length > 0) this.open = lines;
  }

  /** Finds the line with which the table begins, and reads those that follow it. */
  private begin(): void {
    const above = this.above.map((text) => text.replace(/^\ufeff|\r$/g, ''));
    const separator = separatorOf(above.filter(isTable));
    const cellsAt = (place: number): Cells => cellsOf(above[place] ?? '', separator);
    for (const { name, begin } of this.formats) {
      for (const [place, text] of above.entries()) {
        if (!isTable(text)) continue;
        const begun = begin(cellsAt(place), this.into, cellsAt(place + 1));
        if (begun === null) continue;
        const line = this.linesBefore + place + 1;
        const zones = this.zoneColumns(begun.isHeading ? cellsAt(place) : [], line);
        this.table = { ...begun, name, row: new Row(separator), zones };
        const first = begun.isHeading ? 1 : 0;
        for (const [after, next] of above.slice(place + first).entries())
          this.read(next, 0, next.length, line + first + after);
        return;
      }
    }
    const known = recordFormats({}).map(({ name, says }) => `${name} (${says})`);
    const message = `${this.into.file}: this is no record of failures that splitbrain knows`;
    throw new UsageError('record', message, `known are ${known.join(', ')}`);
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
      return part >= 0
        ? part
        : this.into.fail(line, `there is no column ${JSON.stringify(name)}`, nearest(wanted, named));
    });
  }
}

/** Neither empty nor a comment. The headings of the Failure Trace Archive begin like one. */
function isTable(line: string): boolean {
  return line.trim() !== '' && (!line.startsWith('#') || /^#\s*event/i.test(line));
}

/** Old programs end a line with a carriage return alone. One before a line feed is a blank at the end of its line. */
function withLineFeeds(text: string): string {
  return text.includes('\r') && /\r[^\n]/.test(text) ? text.replaceAll(/\r\n|\r(?=[^\n])/g, '\n') : text;
}
