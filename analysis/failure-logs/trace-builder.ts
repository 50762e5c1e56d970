import { countEach } from '../../base/maps.js';
import type { Period } from '../../harness/load/service-sample.js';
import { median } from '../../harness/statistics.js';
import { FIRST_CAPACITY, grown } from './growing.js';
import { noteSimilarNames, noteUnusedOptions } from './input-notes.js';
import type { RecordedLinks } from './links/recorded-link.js';
import { Gaps } from './observation/gaps.js';
import { ObservedTime } from './observation/observed-time.js';
import type { NodeState } from './observation/sampled-states.js';
import { StateLog } from './observation/state-log.js';
import { OutageColumns, Outages, type OutageDetails } from './outages.js';
import type { ReadOptions } from './read-options.js';
import type { FailureRecord, ListedOutages } from './record.js';
import { copyOf, quoted } from './table/cells.js';
import { InputLog } from './table/input-log.js';
import { checkHasRows, type TableTarget } from './table/open-table.js';
import { combineReadings, type Reading } from './table/reading.js';
import { RepeatedHour } from './time/repeated-hour.js';
import { Calendar } from './time/time-columns.js';

/** When daylight saving time ends, clocks go back by this many seconds. */
const CLOCK_CHANGE = 3_600;
/** The number of outage lengths that are stored for the median before merging. */
const LENGTHS_MAX = 1_000_000;
const FLEET_SIZE_MAX = 1_000_000;
const MERGED = 'merged with an overlapping outage of the same node';
const LAST_SEEN_DOWN =
  'the node was last seen down before a gap, so the end is unknown; if the monitor drops nodes that are down, pass --missing lost';

/** An outage that has not ended when the input does. */
interface OpenOutage {
  readonly node: number;
  readonly from: number;
  readonly line: number;
  readonly details: OutageDetails | null;
  readonly latestEnd: number;
  /** True for a row with an empty end, which may also mean that nobody recorded the end. */
  readonly mayHaveEnded?: true;
}

/** State that a format keeps across the files of one trace. */
export interface SharedState {
  /** Called after the last file. */
  finish(): void;
}

/** Collects the nodes and outages that a format's parser reports, and builds the `FailureRecord`. */
export class TraceBuilder implements TableTarget {
  readonly log: InputLog = new InputLog();
  readonly calendar: Calendar;
  readonly repeatedHour: RepeatedHour;
  readonly observed: ObservedTime = new ObservedTime();
  readonly states: StateLog = new StateLog(this);
  /** The time range of the trace so far. */
  from = Infinity;
  to = -Infinity;
  /** Set when a log of the network has been read. */
  links: RecordedLinks | undefined;
  private readonly names: string[] = [];
  private readonly indices = new Map<string, number>();
  private readonly identities = new Map<string, number>();
  private current = 0;
  private readonly zones = new Map<string, string>();
  private readonly outages = new OutageColumns();
  /** The index of each node's most recent entry in `outages`, or -1. */
  private readonly lastOutage: number[] = [];
  /** The latest start of an outage of each node. */
  private readonly lastStart: number[] = [];
  private readonly open: OpenOutage[] = [];
  private readonly sharedStates = new Map<unknown, SharedState>();
  /** The time until which an outage without an end is counted, by its node. */
  private readonly openUntil = new Map<number, number>();
  /** True if the lengths of outages are assumed, so that their ends say nothing about a repair. */
  private assumesLengths = false;
  private listed = 0;
  private listedSeconds = 0;
  private lengths = new Float64Array(FIRST_CAPACITY);

  constructor(readonly options: ReadOptions) {
    this.calendar = new Calendar(options, this.log);
    this.repeatedHour = new RepeatedHour(this.calendar);
  }

  get timeZone(): string | undefined {
    return this.calendar.options.timeZone;
  }

  get isDayFirst(): boolean {
    return this.calendar.order.isDayFirst;
  }

  /** Returns this trace's instance of a class, creating it on first use. */
  shared<State extends SharedState>(kind: new (into: TraceBuilder) => State): State {
    if (!this.sharedStates.has(kind)) this.sharedStates.set(kind, new kind(this));
    return this.sharedStates.get(kind) as State;
  }

  /** Returns the index of the node with this name, adding the node if it is new. */
  node(name: string): number {
    // Consecutive lines usually refer to the same node.
    if (name === this.names[this.current]) return this.current;
    const known = this.indices.get(name);
    if (known !== undefined) return (this.current = known);
    const copy = copyOf(name);
    this.current = this.names.push(copy) - 1;
    this.indices.set(copy, this.current);
    this.lastOutage.push(-1);
    this.lastStart.push(-Infinity);
    return this.current;
  }

  /** Like `node`, for formats in which `identity` is unique but `name` is not. A repeated name gets the suffix. */
  distinctNode(identity: string, name: string, suffix: string): number {
    const known = this.identities.get(identity);
    if (known !== undefined) return (this.current = known);
    const free = [name, `${name} (${suffix})`].find((one) => !this.indices.has(one)) ?? `${name} (${identity})`;
    this.identities.set(copyOf(identity), this.node(free));
    return this.current;
  }

  /** Assigns the most recently named node to a zone. */
  zone(zone: string, line: number): void {
    const node = this.names[this.current];
    if (node === undefined) return;
    const known = this.zones.get(node);
    if (known === undefined) this.zones.set(node, copyOf(zone));
    else if (known !== zone)
      this.log.remark('the node appeared earlier with a different zone; the first zone is used', line);
  }

  /** Extends the time range of the trace to include this time. */
  seen(time: number): void {
    if (time < this.from) this.from = time;
    if (time > this.to) this.to = time;
  }

  /**
   * Returns the end of an interval, corrected if it appears to precede the start because the clocks went back.
   *
   * @throws BadRow if it precedes the start by more than that
   */
  checkedEnd(from: number, shownTo: number, line: number): number {
    if (shownTo >= from) return shownTo;
    const to = this.calendar.zone?.again(shownTo) ?? shownTo;
    if (to >= from) return to;
    if (to < from - CLOCK_CHANGE) this.log.badRow(line, 'an end after the start', `one that is ${from - to} s earlier`);
    this.log.remark(
      'end time up to an hour before the start time (daylight saving time?); treated as zero length',
      line,
    );
    return from;
  }

  outage(node: number, from: number, to: number, line: number, details: OutageDetails | null = null): void {
    const { outages } = this;
    this.seen(from);
    this.seen(to);
    this.countListed(to - from);
    if (from > this.lastStart[node]!) this.lastStart[node] = from;
    // Merging at once keeps memory proportional to the merged outages, if the input is sorted.
    const last = this.lastOutage[node]!;
    if (
      last >= 0 &&
      from <= outages.to[last]! &&
      from >= outages.from[last]! &&
      outages.shareAt(last) === (details?.share ?? 1)
    ) {
      outages.to[last] = Math.max(outages.to[last]!, to);
      return this.log.remark(MERGED, line);
    }
    this.lastOutage[node] = outages.length;
    outages.add(node, from, to, line, details);
  }

  private countListed(seconds: number): void {
    this.listedSeconds += seconds;
    if (this.listed < LENGTHS_MAX) {
      if (this.listed === this.lengths.length) this.lengths = grown(this.lengths);
      this.lengths[this.listed] = seconds;
    }
    this.listed++;
  }

  /** Adds a failure from a format that records no repairs. */
  failure(node: number, from: number, defaultSeconds: number, line: number, details: OutageDetails | null): void {
    const seconds = this.options.lastsSeconds ?? defaultSeconds;
    this.assumesLengths = true;
    this.log.applicable.add('lastsSeconds');
    this.log.remark(`no end time; assumed to last ${seconds} s (see --lasts)`, line);
    this.outage(node, from, from + seconds, line, details);
  }

  /** Adds an outage that lasts until the end of the trace, or until `latestEnd` if that is earlier. */
  openOutage(node: number, from: number, line: number, details: OutageDetails | null, latestEnd = Infinity): void {
    const { lastsSeconds } = this.options;
    if (lastsSeconds !== undefined && latestEnd === Infinity)
      return this.failure(node, from, lastsSeconds, line, details);
    this.seen(from);
    this.open.push({ node, from, line, details, latestEnd });
  }

  /** Adds the outage of a row whose end is empty. */
  outageWithoutEnd(node: number, from: number, line: number, details: OutageDetails | null): void {
    if (this.options.lastsSeconds !== undefined) return this.openOutage(node, from, line, details);
    this.seen(from);
    if (from > this.lastStart[node]!) this.lastStart[node] = from;
    this.open.push({ node, from, line, details, latestEnd: Infinity, mayHaveEnded: true });
  }

  /** A node that fails again has usually been repaired. Left open, the earlier outage would swallow all later ones. */
  private staysOpen({ node, from, line, details, latestEnd, mayHaveEnded }: OpenOutage): boolean {
    if (this.lastStart[node]! <= from || latestEnd < Infinity) return true;
    if (mayHaveEnded !== true || (details?.share ?? 1) < 1) {
      this.log.remark('never ends, although its node fails again; if the end is missing, pass --lasts', line);
      return true;
    }
    if (this.options.skipBadRows !== true)
      this.log.fail(
        line,
        `this outage has no end, but ${quoted(this.names[node]!)} fails again later`,
        'pass --lasts 1h to give such outages a length; if it is not over, enter the last time of the trace as its end',
      );
    this.log.remark('no end time, although its node fails again; omitted', line);
    return false;
  }

  /**
   * Records the state of a node at this time.
   *
   * @param isLocal true if the time was a date without an offset
   */
  state(node: number, shownTime: number, state: NodeState, line: number, isLocal = false): void {
    const time = isLocal ? this.repeatedHour.timeOf(node, shownTime, line) : shownTime;
    this.seen(time);
    this.states.add(node, time, state, line);
  }

  /** Returns the periods without observations of each node, unless the user has said which state they have. */
  private unexplainedGaps(): ReadonlyMap<number, readonly Period[]> {
    const { missing = 'unknown' } = this.options;
    const gaps = this.observed.gapsIn(this);
    if (gaps.size > 0) this.log.applicable.add('missing');
    if (missing === 'unknown') return gaps;
    if (this.links !== undefined || gaps.size === 0) return new Map();
    this.log.note(`the time in which a node was unobserved is taken to be ${missing === 'up' ? 'up' : 'down'}`);
    if (missing === 'lost')
      for (const [node, periods] of gaps) for (const { from, to } of periods) this.outage(node, from, to, 0);
    return new Map();
  }

  private endOpenOutages(): void {
    const down = this.states
      .finish()
      .map(({ node, since, line }) => ({ node, from: since, line, details: null, latestEnd: Infinity }));
    for (const { node, from, line, details, latestEnd } of [
      ...down,
      ...this.open.filter((one) => this.staysOpen(one)),
    ]) {
      const to = Math.min(this.to, latestEnd);
      this.log.remark('not over when the data ends; counted until then', line);
      this.openUntil.set(node, to);
      this.outage(node, from, to, line, details);
    }
  }

  /** Returns the indices of the outages whose end the log does not show. */
  private unfinishedAmong(outages: Outages, gaps: Gaps): Set<number> {
    const unfinished = new Set<number>();
    for (let index = 0; index < outages.length; index++) {
      const node = outages.node(index);
      const to = outages.to(index);
      if (this.openUntil.get(node) === to) unfinished.add(index);
      else if (!this.assumesLengths && gaps.hasEdge(node, to)) {
        unfinished.add(index);
        this.log.remark(LAST_SEEN_DOWN, outages.at(index).line);
      }
    }
    return unfinished;
  }

  finish(readings: readonly Reading[]): FailureRecord {
    const { log, names } = this;
    checkHasRows(readings, log);
    for (const state of this.sharedStates.values()) state.finish();
    if (names.length === 0 || this.from > this.to)
      log.fail(null, `the file contains no usable data: ${log.remarks()[0] ?? 'it has no times'}`);
    this.endOpenOutages();
    this.calendar.order.finish();
    if (readings.some(({ columns }) => 'severity' in columns)) log.applicable.add('severities');
    const gaps = new Gaps(this.unexplainedGaps(), this.outages);
    gaps.continueOutages(this.outages);
    noteUnusedOptions(this.options, log);
    noteSimilarNames(names, 'nodes', log);
    noteSimilarNames(new Set(this.zones.values()), 'zones', log);
    this.completeFleet();
    const outages = Outages.inOrder(this.outages, names, (line, node, from) => {
      if (!gaps.hasEdge(node, from)) log.remark(MERGED, line);
    });
    const unfinished = this.unfinishedAmong(outages, gaps);
    if (this.links === undefined) gaps.note(log);
    return {
      format: [...new Set(readings.map(({ format }) => format))].join(' and '),
      nodes: names,
      outages,
      unfinished,
      unobserved: gaps.periodsByName(names),
      resolutionSeconds: this.observed.resolutions.longestSeconds,
      resolutions: this.observed.resolutions.periodsIn(this, names),
      ...(this.links && { links: this.links }),
      from: this.from,
      to: this.to,
      remarks: log.remarks(),
      zones: this.zones,
      readings: combineReadings(readings),
      ...(this.listed > outages.length + gaps.spanned && { beforeMerging: this.listedOutages() }),
    };
  }

  /** Adds the machines that a log omits because they never failed. Their zones are unknown, so they fill the smallest. */
  private completeFleet(): void {
    const { names, log } = this;
    const { fleetSize = names.length } = this.options;
    const missing = fleetSize - names.length;
    if (missing === 0) return;
    if (missing < 0 || fleetSize > FLEET_SIZE_MAX)
      log.fail(
        null,
        `expected a fleet size from ${names.length}, the number of nodes in the log, to ${FLEET_SIZE_MAX}, got ${fleetSize}`,
      );
    const zones = smallestFirst(countEach(this.zones.values()));
    for (let number = 1; names.length < fleetSize; number++) {
      this.node(`unlisted ${number}`);
      const zone = zones.next();
      if (zone.done !== true) this.zone(zone.value, 0);
    }
    log.note(`${missing} of the ${fleetSize} machines are not in the log, and are taken never to have failed`);
    if (this.zones.size > 0) log.note('the machines that are not in the log were added to the smallest zones');
  }

  private listedOutages(): ListedOutages {
    const { listed } = this;
    const medianSeconds = listed > LENGTHS_MAX ? null : median(this.lengths.subarray(0, listed));
    return { outages: listed, meanSeconds: this.listedSeconds / listed, medianSeconds };
  }
}

/** Yields a zone with the fewest machines, given that each zone yielded so far has gained one. */
function* smallestFirst(sizes: ReadonlyMap<string, number>): Generator<string, void> {
  if (sizes.size === 0) return;
  for (let level = 1; ; level++) for (const [zone, size] of sizes) if (size <= level) yield zone;
}
