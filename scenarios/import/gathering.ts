import { UsageError } from '../../engine/index.js';
import { dateIn } from './cells.js';
import { OutageColumns, Outages, type OutageDetails } from './outages.js';
import type { FailureRecord } from './record.js';
import type { Row } from './row.js';
import { TimeZone } from './time-zone.js';
import { inSeconds, type Unit } from './units.js';

/** Clocks go back by so much in autumn: an outage that seems to end before it began. */
const CLOCK_CHANGE = 3_600;
/** In the year 5138: what is beyond it was not counted in seconds. */
const LATEST_SECONDS = 1e11;

/** How times are written. */
export interface TimeOptions {
  /** What the times count that are numbers; default: seconds, and the days of spreadsheets in records of Los Alamos. */
  readonly unit?: Unit;
  /** Dates with slashes begin with the day; default: with the month. */
  readonly dayFirst?: boolean;
  /** Where the clocks were that showed the dates, such as `Europe/Berlin`. Default: clocks that are never changed. */
  readonly timeZone?: string;
}

/** A date may tell how far its clock is ahead of UTC. */
const WITH_OFFSET = /\d(Z|[+-]\d\d:?\d\d)$/i;

interface Remark {
  count: number;
  line: number;
  /** What is counted: one, and several. */
  readonly of: readonly [string, string];
}

/** Takes in what the lines of a record say, and puts it in order. */
export class Gathering {
  private readonly names: string[] = [];
  private readonly places = new Map<string, number>();
  private readonly outages = new OutageColumns();
  /** Since when a node is down, where the record tells of changes; NaN while it is up. */
  private readonly downSince: number[] = [];
  private readonly downLine: number[] = [];
  private readonly remarks = new Map<string, Remark>();
  private readonly zones = new Map<string, string>();
  private current = 0;
  private from = Infinity;
  private to = -Infinity;

  /** Where a date stands whose day and month may be either; null where another date has shown which is which. */
  private eitherWay: number | null = 0;

  private readonly timeZone: TimeZone | null;

  /** The files of the record, each with the number of lines before it: lines are counted through all of them. */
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

  /** @throws UsageError that names the place */
  fail(line: number, message: string, hint?: string): never {
    throw new UsageError('record', `${this.placeOf(line)}: ${message}`, hint);
  }

  private placeOf(line: number): string {
    const { name, before } = this.files.findLast((file) => file.before < line) ?? this.files[0]!;
    return `${name}:${line - before}`;
  }

  /** Says once, with a count, what was done with lines that are not as they should be. */
  remark(says: string, line: number, of: Remark['of'] = ['outage', 'outages']): void {
    const known = this.remarks.get(says);
    if (known === undefined) this.remarks.set(says, { count: 1, line, of });
    else {
      known.count += 1;
      known.line = Math.min(known.line, line);
    }
  }

  /** A date, or a number in the unit that was named. */
  time(row: Row, column: number, line: number, usual: Unit = 's'): number {
    const number = row.number(column);
    if (number !== null) return inSeconds(number, this.options.unit ?? usual);
    const cell = row.cell(column);
    const time = dateIn(cell, this.options.dayFirst);
    if (time === null) {
      const hint = dateIn(cell, !this.options.dayFirst) === null ? undefined : 'does the day come first? --day-first';
      this.fail(line, `a time was expected in column ${column + 1}, found ${JSON.stringify(cell)}`, hint);
    }
    if (this.eitherWay !== null && cell.includes('/')) this.noteOrder(cell, time, line);
    return this.timeZone === null || WITH_OFFSET.test(cell) ? time : this.timeZone.instant(time);
  }

  private noteOrder(cell: string, time: number, line: number): void {
    const turned = dateIn(cell, !this.options.dayFirst);
    if (turned === null) this.eitherWay = null;
    else if (turned !== time) this.eitherWay ||= line;
  }

  /** The place of the node with this name. */
  node(name: string): number {
    // Most records speak of one node for many lines.
    if (name === this.names[this.current]) return this.current;
    const known = this.places.get(name);
    if (known !== undefined) return (this.current = known);
    // A part of a text keeps the whole text in memory: only a copy may stay.
    const copy = name.split('').join('');
    this.current = this.names.push(copy) - 1;
    this.places.set(copy, this.current);
    this.downSince.push(NaN);
    this.downLine.push(0);
    return this.current;
  }

  /** The node that this column names. */
  nodeIn(row: Row, column: number, line: number): number {
    const name = row.cell(column);
    return name === '' ? this.fail(line, `a name was expected in column ${column + 1}`) : this.node(name);
  }

  /** The node that was named last belongs there. */
  zone(zone: string, line: number): void {
    const node = this.names[this.current]!;
    const known = this.zones.get(node);
    if (known === undefined) this.zones.set(node, zone.split('').join(''));
    else if (known !== zone) this.remark('names another zone for its node than before; the first one counts', line);
  }

  /** The record speaks of this time. */
  seen(time: number): void {
    if (time < this.from) this.from = time;
    if (time > this.to) this.to = time;
  }

  outage(node: number, from: number, shownTo: number, line: number, details: OutageDetails | null = null): void {
    const to = shownTo < from ? (this.timeZone?.again(shownTo) ?? shownTo) : shownTo;
    if (to < from) {
      if (to < from - CLOCK_CHANGE)
        this.fail(line, `the outage of ${this.names[node]} ends ${from - to} s before it begins`);
      this.remark('ends up to an hour before it begins (were clocks put back?), and counts as a moment', line);
    }
    const end = Math.max(from, to);
    this.seen(from);
    this.seen(end);
    this.outages.add(node, from, end, line, details);
  }

  /** A node is up or down from this time on. */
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
    if (this.names.length === 0) throw new UsageError('record', `${this.file}: nothing is recorded here`);
    for (const [node, since] of this.downSince.entries())
      if (!Number.isNaN(since)) this.outage(node, since, this.to, this.downLine[node]!);
    const outages = Outages.inOrder(this.outages, this.names, (line) =>
      this.remark('overlaps another one of the same node, and is one with it', line),
    );
    const remarks = [...this.remarks].map(
      ([says, { count, line, of }]) =>
        `${count === 1 ? `one ${of[0]}` : `${count} ${of[1]}`}, first in ${this.files.length === 1 ? `line ${line}` : this.placeOf(line)}: ${says}`,
    );
    if (this.eitherWay && this.options.dayFirst === undefined)
      remarks.push(
        `the month comes first in dates, as far as one can tell (${this.placeOf(this.eitherWay)}); else: --day-first`,
      );
    if (this.from > LATEST_SECONDS && this.options.unit === undefined)
      remarks.push('the times are so large that they may be milliseconds: --unit ms');
    return { format, nodes: this.names, outages, from: this.from, to: this.to, remarks, zones: this.zones };
  }
}
