import { median } from '../../../../harness/statistics.js';
import { periodsWithout } from '../../../../harness/timeline/periods.js';
import { firstIndex } from '../../first-index.js';
import { GAP_INTERVALS, SILENCE_INTERVALS, type Cadence } from '../../observation/cadence.js';
import type { Probes } from '../probes.js';
import type { LinkPeriod } from '../recorded-link.js';

/** Consecutive probes of a link. `end` is the index after the last one. */
export interface Segment {
  readonly begin: number;
  readonly end: number;
}

/** A cut between two probes. It may be taken to begin after `fromMin`, and to end after `toMin`. */
export interface ProbedCut extends LinkPeriod {
  readonly fromMin: number;
  readonly toMin: number;
  /** The longer of the two distances between the probes at its edges. */
  readonly resolution: number;
}

/** The probes from one site to another. */
export interface TimedProbes extends Probes {
  readonly source: string;
  readonly target: string;
  readonly timing: ProbeTiming;
}

/** Fewer lost probes do not show whether waiting for them slows the prober. */
const LOST_PROBES_MIN = 5;
/** A probe this soon after another is of the same round, so a change between the two is unlikely. */
export const ROUND_INTERVALS = 0.1;

/** The periods for which the probes of a link stand. A result holds until the next probe, or for one interval before a gap. */
export class ProbeTiming {
  /** The periods about which the probes say nothing, including those before the first and after the last. */
  readonly gaps: readonly LinkPeriod[];
  /** The gaps, and the periods of single missing probes. */
  readonly silences: readonly LinkPeriod[];
  private readonly times: Float64Array;
  private readonly losses: Float64Array;
  /** The usual distance after a lost probe. A prober that waits for its timeouts is slower while the link is down. */
  private readonly afterLoss: number;

  /**
   * @param cadence its interval is Infinity in a log of state changes
   * @param log the period of the whole log
   */
  constructor(
    { times, losses }: Probes,
    private readonly cadence: Cadence,
    private readonly log: LinkPeriod,
  ) {
    this.times = times;
    this.losses = losses;
    const distances = times.subarray(1).map((time, index) => time - times[index]!);
    const afterLoss = distances.filter((_, index) => losses[index] === 1);
    this.afterLoss = afterLoss.length < LOST_PROBES_MIN ? 0 : median(afterLoss);
    this.gaps = this.unprobed(GAP_INTERVALS);
    this.silences = this.unprobed(SILENCE_INTERVALS);
  }

  private unprobed(intervalsMin: number): LinkPeriod[] {
    const { times, cadence, log } = this;
    const isLate = times[0]! - log.from > intervalsMin * cadence.intervalAt(-1);
    const periods = isLate ? [{ from: log.from, to: times[0]! }] : [];
    for (let index = 0; index < times.length; index++)
      if (this.isLast(index, intervalsMin))
        periods.push({ from: times[index]! + cadence.holdOf(index), to: times[index + 1] ?? log.to });
    return periods;
  }

  /** Returns the usual time between the probes around this time. */
  intervalAt(time: number): number {
    return this.cadence.intervalAt(Math.max(0, firstIndex(this.times, (other) => other > time) - 1));
  }

  /** Like `intervalAt`, for a time at which the probes are lost. */
  intervalWhileLost(time: number): number {
    return Math.max(this.intervalAt(time), this.afterLoss);
  }

  /** True if some probe in this period was answered. */
  hasReplyIn({ from, to }: LinkPeriod): boolean {
    const { times, losses } = this;
    for (let index = firstIndex(times, (time) => time >= from); times[index]! < to; index++)
      if (losses[index]! < 1) return true;
    return false;
  }

  isSilentAt(time: number): boolean {
    const silence = this.silences[firstIndex(this.silences, ({ to }) => to > time)];
    return silence !== undefined && silence.from <= time;
  }

  /** True for the last probe before a gap. */
  isLast(index: number, intervalsMin: number = GAP_INTERVALS): boolean {
    const { times, cadence, log } = this;
    const next = times[index + 1] ?? log.to;
    const hasWaited = this.losses[index] === 1 && next - times[index]! <= intervalsMin * this.afterLoss;
    return !hasWaited && cadence.exceeds(index, next, intervalsMin);
  }

  periodOf({ begin, end }: Segment): LinkPeriod {
    const { times, cadence, log } = this;
    const last = end - 1;
    return {
      from: times[begin]!,
      to: this.isLast(last) ? times[last]! + cadence.holdOf(last) : (times[end] ?? log.to),
    };
  }

  /** Like `periodOf`, without the gaps. */
  probedPeriodsOf(segment: Segment): LinkPeriod[] {
    return periodsWithout([this.periodOf(segment)], this.gaps);
  }

  cutOf({ begin, end }: Segment): ProbedCut {
    const { times, cadence } = this;
    const { from, to } = this.periodOf({ begin, end });
    const interval = cadence.intervalAt(begin - 1);
    if (interval === Infinity) return { from, to, fromMin: from, toMin: to, resolution: 0 };
    const earliest = Math.max(times[begin - 1] ?? -Infinity, from - interval);
    // A missing probe delays the start by another interval.
    const delay = begin > 0 && !this.isLast(begin - 1) ? from - times[begin - 1]! : from - earliest;
    return {
      from,
      to,
      fromMin: earliest + ROUND_INTERVALS * interval,
      toMin: times[end - 1]! + ROUND_INTERVALS * cadence.holdOf(end - 1),
      resolution: Math.max(delay, to - times[end - 1]!),
    };
  }
}
