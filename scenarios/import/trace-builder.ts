import { UsageError } from '../../engine/index.js';
import { dateIn } from './cells.js';
import { OutageColumns, Outages, type OutageDetails } from './outages.js';
import type { FailureRecord } from './record.js';
import type { Row } from './row.js';
import { TimeZone } from './time-zone.js';
import { inSeconds, type Unit } from './units.js';

/**
 * When daylight saving time ends, clocks go back by this many seconds, so an outage can appear to end before it starts.
 */
const CLOCK_CHANGE = 3_600;
/**
 * A timestamp of this many seconds since 1970 falls in the year 5138, so larger timestamps probably use a different
 * unit.
 */
const LATEST_SECONDS = 1e11;

/** Options for parsing the times in a failure trace. */
export interface TimeOptions {
  /** The unit of numeric times. Default: seconds, or spreadsheet days for the Los Alamos format. */
  readonly unit?: Unit;
  /** If true, dates with slashes start with the day. By default they start with the month. */
  readonly dayFirst?: boolean;
  /** The time zone of the dates, such as `Europe/Berlin`. Default: a fixed offset without daylight saving time. */
  readonly timeZone?: string;
}

/** Matches a date that ends with its UTC offset. */
const WITH_OFFSET = /\d(Z|[+-]\d\d:?\d\d)$/i;

interface Remark {
  count: number;
  line: number;
  /** The singular and plural of the thing being counted. */
  readonly of: readonly [string, string];
}

/** Collects the nodes, outages and remarks that a format's parser reports, and builds the `FailureRecord`. */
export class TraceBuilder {
  private readonly names: string[] = [];
  private readonly indices = new Map<string, number>();
  private readonly outages = new OutageColumns();
  /** For formats with state changes, the time at which each node went down; NaN while it is up. */
  private readonly downSince: number[] = [];
  private readonly downLine: number[] = [];
  private readonly remarks = new Map<string, Remark>();
  private readonly zones = new Map<string, string>();
  private current = 0;
  private from = Infinity;
  private to = -Infinity;

  /**
   * The line number of the first ambiguous date, in which the day and month could be swapped, or 0 if there has been
   * none. It is set to null once an unambiguous date shows which of the two comes first.
   */
  private eitherWay: number | null = 0;

  private readonly timeZone: TimeZone | null;

  /** Line numbers run continuously across all input files. `before` is the number of lines in the earlier files. */
  private readonly files: { readonly name: string; readonly before: number }[] = [];

  constructor(private readonly options: TimeOptions = {}) {
    this.timeZone = options.timeZone === undefined ? null : new TimeZone(options.timeZone);
  }

  beginFile(name: string, linesBefore: number): void {
    this.files.push({ name, before: linesBefore });
  }

  /** The name of the file that is being read. */
  get file(): string {
    return this.files.at(-1)!.name;
  }

  /** @throws UsageError with the file and line */
  fail(line: number, message: string, hint?: string): never {
    throw new UsageError('record', `${this.placeOf(line)}: ${message}`, hint);
  }

  private placeOf(line: number): string {
    const { name, before } = this.files.findLast((file) => file.before < line) ?? this.files[0]!;
    return `${name}:${line - before}`;
  }

  /** Records an irregularity in the input. Identical remarks are reported once, with a count. */
  remark(says: string, line: number, of: Remark['of'] = ['outage', 'outages']): void {
    const known = this.remarks.get(says);
    if (known === undefined) this.remarks.set(says, { count: 1, line, of });
    else {
      known.count += 1;
      known.line = Math.min(known.line, line);
    }
  }

  /** Parses a cell as a date, or as a number in the configured unit. Returns seconds. */
  time(row: Row, column: number, line: number, usual: Unit = 's'): number {
    const number = row.number(column);
    if (number !== null) return inSeconds(number, this.options.unit ?? usual);
    const cell = row.cell(column);
    const time = dateIn(cell, this.options.dayFirst);
    if (time === null) {
      const hint =
        dateIn(cell, !this.options.dayFirst) === null ? undefined : 'if the day comes first, pass --day-first';
      this.fail(line, `expected a time in column ${column + 1}, got ${JSON.stringify(cell)}`, hint);
    }
    if (this.eitherWay !== null && cell.includes('/')) this.noteOrder(cell, time, line);
    return this.timeZone === null || WITH_OFFSET.test(cell) ? time : this.timeZone.instant(time);
  }

  private noteOrder(cell: string, time: number, line: number): void {
    const swapped = dateIn(cell, !this.options.dayFirst);
    if (swapped === null) this.eitherWay = null;
    else if (swapped !== time) this.eitherWay ||= line;
  }

  /** Returns the index of the node with this name, adding the node if it is new. */
  node(name: string): number {
    // Consecutive lines usually refer to the same node.
    if (name === this.names[this.current]) return this.current;
    const known = this.indices.get(name);
    if (known !== undefined) return (this.current = known);
    // In V8 a substring keeps its parent string alive, so store a copy.
    const copy = name.split('').join('');
    this.current = this.names.push(copy) - 1;
    this.indices.set(copy, this.current);
    this.downSince.push(NaN);
    this.downLine.push(0);
    return this.current;
  }

  /** Returns the index of the node named in this column. */
  nodeIn(row: Row, column: number, line: number): number {
    const name = row.cell(column);
    return name === '' ? this.fail(line, `expected a name in column ${column + 1}`) : this.node(name);
  }

  /** Assigns the most recently named node to a zone. */
  zone(zone: string, line: number): void {
    const node = this.names[this.current]!;
    const known = this.zones.get(node);
    if (known === undefined) this.zones.set(node, zone.split('').join(''));
    else if (known !== zone)
      this.remark('the node appeared earlier with a different zone; the first zone is used', line);
  }

  /** Extends the time range of the trace to include this time. */
  seen(time: number): void {
    if (time < this.from) this.from = time;
    if (time > this.to) this.to = time;
  }

  outage(node: number, from: number, shownTo: number, line: number, details: OutageDetails | null = null): void {
    const to = shownTo < from ? (this.timeZone?.again(shownTo) ?? shownTo) : shownTo;
    if (to < from) {
      if (to < from - CLOCK_CHANGE)
        this.fail(line, `the outage of ${this.names[node]} ends ${from - to} s before it starts`);
      this.remark('end time up to an hour before the start time (daylight saving time?); treated as zero length', line);
    }
    const end = Math.max(from, to);
    this.seen(from);
    this.seen(end);
    this.outages.add(node, from, end, line, details);
  }

  /** Records that a node is up or down from this time on. */
  state(node: number, time: number, isUp: boolean, line: number): void {
    this.seen(time);
    const since = this.downSince[node]!;
    const wasUp = Number.isNaN(since);
    if (isUp === wasUp) return;
    this.downSince[node] = isUp ? NaN : time;
    if (isUp) this.outage(node, since, time, this.downLine[node]!);
    else this.downLine[node] = line;
  }

  finish(format: string): FailureRecord {
    if (this.names.length === 0) throw new UsageError('record', `${this.file}: the file contains no data`);
    for (const [node, since] of this.downSince.entries())
      if (!Number.isNaN(since)) this.outage(node, since, this.to, this.downLine[node]!);
    const outages = Outages.inOrder(this.outages, this.names, (line) =>
      this.remark('merged with an overlapping outage of the same node', line),
    );
    const remarks = [...this.remarks].map(
      ([says, { count, line, of }]) =>
        `${count} ${count === 1 ? `${of[0]} (` : `${of[1]} (first `}at ${this.files.length === 1 ? `line ${line}` : this.placeOf(line)}): ${says}`,
    );
    if (this.eitherWay && this.options.dayFirst === undefined)
      remarks.push(
        `dates are ambiguous and were read with the month first (${this.placeOf(this.eitherWay)}); if the day comes first, pass --day-first`,
      );
    if (this.from > LATEST_SECONDS && this.options.unit === undefined)
      remarks.push('the timestamps are very large; if they are milliseconds, pass --unit ms');
    return { format, nodes: this.names, outages, from: this.from, to: this.to, remarks, zones: this.zones };
  }
}
