import { counted } from '../../../checkers/values.js';
import { getOrInsert } from '../../../base/maps.js';
import { median, sumOf } from '../../../harness/statistics.js';
import { periodClustersOf, unitedPeriods } from '../../../harness/timeline/periods.js';
import { Cadence, commonInterval } from '../observation/cadence.js';
import { copyOf } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import type { SharedState, TraceBuilder } from '../trace-builder.js';
import { alignedCuts } from './inference/infer-cuts.js';
import { inferLinks, type ObservedLink } from './inference/infer-links.js';
import { fillPacketCounts } from './inference/packet-counts.js';
import { ProbeTiming, type TimedProbes } from './inference/probe-timing.js';
import { probedLinks, type ProbedLink } from './inference/probed-links.js';
import type { CollectedLinks, LinkRows } from './link-rows.js';
import { addMissingProbes } from './missing-probes.js';
import type { ProbeResult } from './probe-cells.js';
import { ProbeSeries } from './probe-series.js';
import type { Probes } from './probes.js';
import type { LinkLevel, LinkPeriod } from './recorded-link.js';

/** Fewer intervals of one link are never taken for the windows of a prober. */
const WINDOWS_MIN = 20;
/** A window's length may differ from the usual one by this fraction, because its times are rounded. */
const WINDOW_TOLERANCE = 0.1;
/** A list of trouble would hardly have many intervals with less loss than this. */
const WORKING_LOSS_MAX = 0.01;

/** The limit for the lost probes that have no row, so that a small file cannot fill the memory. */
const ADDED_PROBES_MAX = 20_000_000;

/** Collects the probes and intervals in all files of a log of links, and turns them into the links of its record. */
export class LinkLog implements SharedState, CollectedLinks {
  /** True if each prober's probes describe its own uplink, whatever their target. */
  isUplink = false;
  /** True unless the rows have only a state. They may otherwise be changes of that state rather than probes. */
  hasProbes = false;
  /** True if the rows that are being read say that they measure round trips. */
  readsRoundTrips = false;
  private readonly bySource = new Map<string, Map<string, LinkRows>>();
  private addedProbes = 0;

  constructor(private readonly into: TraceBuilder) {}

  /** Returns null for a site that probes itself. */
  rowsOf(source: string, target: string, line: number): LinkRows | null {
    const known = this.bySource.get(source)?.get(target);
    if (known !== undefined) {
      known.isRoundTrip ||= this.readsRoundTrips;
      return known;
    }
    const { into } = this;
    if (source === target && !this.isUplink) {
      into.log.remark('the source is also the target; omitted', line, ROWS);
      return null;
    }
    into.node(source);
    if (!this.isUplink) into.node(target);
    const ends = { source: copyOf(source), target: copyOf(target) };
    const rows = { ...ends, line, isRoundTrip: this.readsRoundTrips, probes: new ProbeSeries(), intervals: [] };
    getOrInsert(this.bySource, rows.source, () => new Map()).set(rows.target, rows);
    return rows;
  }

  /**
   * Announces lost probes that have no row.
   *
   * @throws UsageError with this hint, if the log would have too many
   */
  countAddedProbes(count: number, hint: string): void {
    this.addedProbes += count;
    if (this.addedProbes > ADDED_PROBES_MAX)
      this.into.log.fail(null, `the log implies over ${ADDED_PROBES_MAX} lost probes that have no row`, hint);
  }

  all(): LinkRows[] {
    return [...this.bySource.values()].flatMap((targets) => [...targets.values()]);
  }

  finish(): void {
    const { into } = this;
    for (const rows of this.all()) if (areWindows(rows.intervals)) this.convertWindows(rows);
    const probed = this.withProbes().length === 0 ? [] : this.observeProbes();
    const all = this.all();
    const listed = all.filter(({ intervals }) => intervals.length > 0).map((rows) => listedLink(rows, into.to));
    into.links = inferLinks([...probed, ...listed], this.isUplink, into);
  }

  private convertWindows({ probes, intervals }: LinkRows): void {
    for (const window of intervals.splice(0)) probes.add(window.from, window);
    this.hasProbes = true;
  }

  private withProbes(): LinkRows[] {
    return this.all().filter(({ probes }) => probes.length > 0);
  }

  /** Decides whether the rows are periodic probes or changes of state, and completes them accordingly. */
  private prepareProbes(): boolean {
    const { options, log } = this.into;
    const isStated = this.hasProbes || options.everySeconds !== undefined || options.missing === 'lost';
    const isPeriodic = isStated || repeatsStates(this.withProbes().map(({ probes }) => probes.sorted()));
    if (isPeriodic) log.applicable.add('everySeconds').add('cutAfter').add('missing');
    else
      log.note('the rows were read as changes of state, each of which holds until the next; for probes, pass --every');
    if (options.missing === 'lost') addMissingProbes(this, this.into);
    if (!isPeriodic && options.direction === 'both') this.joinDirections();
    return isPeriodic;
  }

  /** Either end may report a change of a link, so `b,a,up` ends `a,b,down`. */
  private joinDirections(): void {
    for (const { source, target, probes } of this.withProbes())
      if (probes.length > 0) this.bySource.get(target)?.get(source)?.probes.moveTo(probes);
  }

  private observeProbes(): ObservedLink[] {
    const { options, log, from, to } = this.into;
    const isPeriodic = this.prepareProbes();
    const all = this.withProbes();
    const series = all.map(({ probes }) => probes.sorted());
    const usualInterval = commonInterval(series.map(({ times }) => times));
    if (usualInterval === 0 && options.everySeconds === undefined)
      log.note('no link is probed twice, so each result holds until the log ends (see --every)');
    const packets = fillPacketCounts(series);
    if (packets !== undefined && series.some(({ losses }) => losses.some((loss) => loss > 0)))
      log.note(`no number of sent packets was read, so a probe is taken to have ${packets} (see --cut-after)`);
    const timed = all.map(({ source, target }, index): TimedProbes => {
      const probes = series[index]!;
      const cadence = new Cadence(
        probes.times,
        usualInterval || to - from,
        isPeriodic ? options.everySeconds : Infinity,
      );
      return { ...probes, source, target, timing: new ProbeTiming(probes, cadence, { from, to }) };
    });
    const links = probedLinks(timed, isPeriodic ? options.cutAfter : 1);
    this.noteInferences(timed, links);
    this.noteResolutions(timed, links);
    const { cuts, moveMax } = alignedCuts(links.map((link) => link.cuts));
    if (moveMax > 0)
      log.note(
        `cuts that one round of probes noticed got a common start or end, which moved by up to ${Math.ceil(moveMax)} s`,
      );
    return all.map(({ source, target, line, isRoundTrip }, index) => {
      const { timing } = timed[index]!;
      const { gaps, silences } = timing;
      const link = { ...links[index]!, cuts: cuts[index]!, gaps, silences, ...(isPeriodic && { timing }) };
      return { ...link, source, target, line, isRoundTrip, isProbed: isPeriodic, isListed: false };
    });
  }

  /** Each site gets the resolutions of all its links. The edge of a cut may move as far back as the previous probe. */
  private noteResolutions(series: readonly TimedProbes[], links: readonly ProbedLink[]): void {
    const { into } = this;
    const edges = series.flatMap(({ source, target }, index) => {
      const sites = this.isUplink ? [source] : [source, target];
      const cuts = links[index]!.cuts.filter(({ resolution }) => resolution > 0);
      return cuts.flatMap(({ fromMin, toMin, resolution }) =>
        [fromMin, toMin].flatMap((from) => sites.map((site) => ({ site, from, to: from + resolution }))),
      );
    });
    for (const [site, own] of Map.groupBy(edges, (edge) => edge.site)) {
      // The edges of one round get a common time, which is only as exact as the slowest of their probes.
      for (const { from, parts } of periodClustersOf(own)) {
        const seconds = parts.reduce((most, part) => Math.max(most, part.to - part.from), 0);
        into.observed.resolutions.add(into.node(site), from, seconds);
      }
    }
  }

  private noteInferences(series: readonly TimedProbes[], links: readonly ProbedLink[]): void {
    const { log, options } = this.into;
    const averaged = sumOf(series, (probes) => probes.averaged);
    if (averaged > 0)
      log.note(`${counted(averaged, 'time')}, rows with one time and link had different results, which were averaged`);
    const zeros = sumOf(series, (probes) => probes.zeros);
    if (zeros > 0) log.note(`${counted(zeros, 'probe')} with a latency of 0: treated as lost`);
    const strays = sumOf(links, ({ strayLosses }) => strayLosses);
    if (strays > 0)
      log.note(
        `${counted(strays, 'lost probe')}: too few at a time for a cut, so treated as random loss; to make each a cut, pass --cut-after 1`,
      );
    const gaps = sumOf(series, ({ timing }) => timing.gaps.length);
    if (gaps > 0 && options.missing !== 'up')
      log.note(
        `${counted(gaps, 'gap')} in the probes of a link: that time is unobserved (see --every); if lost probes have no row, pass --missing lost; if the link worked, pass --missing up`,
      );
    if (links.some(({ usualLatencyMs }) => usualLatencyMs !== null))
      log.note(
        "a link's usual latency is the median of its replies; jitter and changes of under 25 % are not replayed",
      );
  }
}

/** A log of changes alternates between up and down, whereas probes mostly repeat their last result. */
function repeatsStates(series: readonly Probes[]): boolean {
  const repeatsIn = ({ losses }: Probes): number => losses.filter((loss, index) => loss === losses[index - 1]).length;
  return 2 * sumOf(series, repeatsIn) > sumOf(series, ({ losses }) => losses.length - 1);
}

/** A prober's windows have one length. They follow each other without a break, or show that the link works. */
function areWindows(intervals: LinkRows['intervals']): boolean {
  if (intervals.length < WINDOWS_MIN) return false;
  const sorted = intervals.toSorted((a, b) => a.from - b.from);
  const lengthOf = ({ from, to }: LinkPeriod): number => to - from;
  const adjacent = sorted.filter(
    (interval, index) => interval.from === sorted[index - 1]?.to && lengthOf(interval) === lengthOf(sorted[index - 1]!),
  );
  const usualLength = median(intervals.map(lengthOf));
  const usual = intervals.filter((interval) => Math.abs(lengthOf(interval) / usualLength - 1) <= WINDOW_TOLERANCE);
  const answered = usual.filter(({ loss, latencyMs }) => loss < WORKING_LOSS_MAX && latencyMs > 0);
  return (
    adjacent.length >= Math.max(WINDOWS_MIN, intervals.length / 2) ||
    answered.length >= Math.max(WINDOWS_MIN, intervals.length / 4)
  );
}

function listedLink({ source, target, line, isRoundTrip, intervals }: LinkRows, end: number): ObservedLink {
  const sorted = intervals
    .map((interval) => ({ ...interval, to: Math.min(interval.to, end) }))
    .filter(({ from, to }) => to > from)
    .sort((a, b) => a.from - b.from);
  const levels = (valueOf: (result: ProbeResult) => number): LinkLevel[] =>
    sorted.flatMap(({ from, to, ...result }) =>
      result.loss !== 1 && valueOf(result) > 0 ? { from, to, value: valueOf(result) } : [],
    );
  return {
    source,
    target,
    line,
    isRoundTrip,
    cuts: unitedPeriods(sorted.filter(({ loss }) => loss === 1)),
    losses: levels(({ loss }) => loss),
    latencies: levels(({ latencyMs }) => latencyMs),
    usualLoss: 0,
    usualLatencyMs: null,
    gaps: [],
    silences: [],
    fringeIntervals: 0,
    isProbed: false,
    isListed: true,
  };
}
