import { UsageError } from '../../../engine/index.js';
import { nearest } from '../../../harness/nearest.js';
import { quoted, type Cells } from './cells.js';
import type { RowSink } from './delimited-rows.js';
import { BadRow, ROWS, type InputLog } from './input-log.js';
import { describeColumns, type Reading } from './reading.js';
import { rowFilter, type RowFilter } from './row-filter.js';
import type { Row } from './row.js';
import { isSummaryLabel } from './summary-labels.js';
import {
  columnNamed,
  REMAINING,
  type Layout,
  type Roles,
  type RowParser,
  type Table,
  type TableFormat,
} from './table.js';

/** Options that apply to each row of a table. */
export interface RowOptions {
  /**
   * Conditions that a row must meet, such as `region=eu|us`, `cause!=maintenance`, `host~db` (contains) or
   * `start>=2024-01-01`.
   */
  readonly where?: readonly string[];
  /** If true, malformed rows are skipped and counted in the remarks. By default they are an error. */
  readonly skipBadRows?: boolean;
  /** The headings of the columns that identify a node's zone, such as `rack` or `region`. */
  readonly zone?: readonly string[];
}

/** The object that collects the contents of a table. */
export interface TableTarget {
  readonly log: InputLog;
  /** True if dates such as 01/02/2024 start with the day. */
  readonly isDayFirst?: boolean;
  /** The zone that the user has named. */
  readonly timeZone?: string | undefined;
  /** Assigns the node of the row just read to a zone. */
  zone?(zone: string, line: number): void;
}

interface DetectedTable<Into> extends Table {
  readonly format: TableFormat<Into>;
  readonly layout: Layout<Into>;
  readonly syntaxText: string;
}

/** The maximum number of different reasons that are reported for skipped rows. */
const REASONS_MAX = 10;
/** Failures are the rows most likely to look different, for example because they add an error message. */
const BAD_ROW_HINT = 'correct the row; --skip-bad-rows would omit such rows, with any failures that they record';

/** A table that is being read. It filters the rows, passes them to the format's parser, and counts the outcomes. */
export class OpenTable<Into extends TableTarget> implements RowSink {
  readonly again: (() => boolean) | undefined;
  private readonly parser: RowParser;
  private readonly filters: readonly (RowFilter & { readonly index: number })[];
  private readonly zones: readonly number[];
  private readonly roles: Roles;
  private readonly counts = { rows: 0, filtered: 0, skipped: 0, otherLines: 0 };
  /** The reasons for which rows were skipped. */
  private readonly reasons = new Set<string>();
  private lastWasRead = false;

  constructor(
    private readonly table: DetectedTable<Into>,
    private readonly into: Into,
    private readonly options: RowOptions,
    titleRows: number,
  ) {
    this.counts.otherLines = titleRows;
    this.filters = (options.where ?? [])
      .map((condition) => rowFilter(condition, () => into.isDayFirst === true, into.timeZone))
      .map((filter) => ({ ...filter, index: this.column(filter.column) }));
    this.zones = (options.zone ?? []).map((name) => this.column(name));
    this.roles = { ...table.layout.roles, zone: this.zones, filter: this.filters.map(({ index }) => index) };
    const passes = (cells: Cells): boolean => this.filters.every((filter) => filter.accepts(cells[filter.index] ?? ''));
    const sample = table.sample.filter(passes);
    this.parser = table.layout.open({ ...table, sample: sample.length > 0 ? sample : table.sample }, into);
    this.again = this.parser.readAgain && ((): boolean => this.repeat());
  }

  private column(name: string): number {
    const { headings, sample } = this.table;
    const column = columnNamed(headings.length > 0 ? headings : (sample[0] ?? []).map(() => ''), name);
    if (column >= 0) return column;
    const hint = headings.length > 0 ? nearest(name, headings) : 'the table has no header; give the column’s number';
    return this.into.log.fail(null, `unknown column ${quoted(name)}`, hint);
  }

  get hasRows(): boolean {
    return this.counts.rows > 0;
  }

  uses(column: number): boolean {
    if (this.parser.watchedColumns?.includes(column) === true) return true;
    return Object.values(this.roles).some((columns) => columns.includes(column) || columns.includes(REMAINING));
  }

  comment(): void {
    this.counts.otherLines++;
  }

  row(row: Row, line: number): void {
    this.lastWasRead = false;
    for (const { index, accepts } of this.filters) if (!accepts(row.cell(index))) return void this.counts.filtered++;
    try {
      if (row.length > this.table.headings.length && this.table.layout.hasHeader) this.checkWidth(row, line);
      this.parser.read(row, line);
    } catch (error) {
      if (error instanceof BadRow && this.isNotData(row)) return void this.counts.otherLines++;
      if (error instanceof BadRow && this.isSummary(row)) return this.omitSummary(line);
      return this.skip(error, line);
    }
    if (this.zones.length > 0) this.into.zone?.(row.joined(this.zones, '-'), line);
    this.counts.rows++;
    this.lastWasRead = true;
  }

  private repeat(): boolean {
    if (!this.lastWasRead) return false;
    this.parser.readAgain!();
    this.counts.rows++;
    return true;
  }

  /** Runs a step that may find a row to be malformed before the row can be split into cells. */
  attempt(step: () => void, line: number): void {
    try {
      step();
    } catch (error) {
      this.skip(error, line);
    }
  }

  /**
   * Rejects a row with more cells than the header. The usual cause is an unquoted separator, such as a decimal comma.
   */
  private checkWidth(row: Row, line: number): void {
    const width = this.table.headings.length;
    for (let index = width; index < row.length; index++)
      if (row.cell(index) !== '') this.into.log.badRow(line, `${width} columns`, row.length);
  }

  /**
   * True for a row that is commented out, a repeated header (as in concatenated files) or Markdown’s rules and fences.
   */
  private isNotData(row: Row): boolean {
    if (this.table.syntax === 'json') return false;
    const cells = row.cells();
    const { headings } = this.table;
    return (
      /^#\d/.test(cells[0]!) ||
      /^[-=+:|` ]{3,}$/.test(cells.join('')) ||
      (headings.length > 0 && headings.every((heading, column) => heading === cells[column]))
    );
  }

  /** True for a row such as `Total,,,2h`, whose label is its first value or takes the place of a node. */
  private isSummary(row: Row): boolean {
    const first = row.cells().find((cell) => cell !== '') ?? '';
    return [first, ...(this.roles['node'] ?? []).map((column) => row.cell(column))].some(isSummaryLabel);
  }

  private omitSummary(line: number): void {
    this.counts.otherLines++;
    this.into.log.remark('a summary of the other rows; omitted', line, ROWS);
  }

  private skip(error: unknown, line: number): void {
    if (!(error instanceof BadRow)) throw error;
    if (this.options.skipBadRows !== true) throw new UsageError(error.code, error.message, error.hint ?? BAD_ROW_HINT);
    this.counts.skipped++;
    if (this.reasons.size < REASONS_MAX) this.reasons.add(error.reason);
    this.into.log.remark(`skipped: ${this.reasons.has(error.reason) ? error.reason : 'other errors'}`, line, ROWS);
  }

  end(): Reading {
    const { format, syntaxText } = this.table;
    const { otherLines = 0 } = this.parser;
    return {
      files: [this.into.log.file],
      format: format.name,
      description: format.description,
      syntax: syntaxText,
      ...describeColumns(this.table, this.roles),
      ...this.parser.end(),
      ...this.counts,
      rows: this.counts.rows - otherLines,
      otherLines: this.counts.otherLines + otherLines,
    };
  }
}

/** @throws UsageError if no row of any file was used */
export function checkHasRows(readings: readonly Reading[], log: InputLog): void {
  if (readings.some(({ rows }) => rows > 0)) return;
  if (readings.some(({ skipped }) => skipped > 0)) log.fail(null, `every row is malformed: ${log.remarks()[0]!}`);
  log.fail(
    null,
    readings.some(({ filtered }) => filtered > 0) ? 'no row matches --where' : 'the file contains no data',
  );
}
