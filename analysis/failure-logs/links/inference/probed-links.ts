import type { LinkLevel, RecordedLink } from '../recorded-link.js';
import { explainLosses } from './explain-losses.js';
import { LatencyLevels } from './latency-levels.js';
import { rateOf } from './loss-bursts.js';
import type { ProbedCut, Segment, TimedProbes } from './probe-timing.js';
import { unlikelyEvents } from './unlikely-events.js';

/** The conclusions from the probes of one link. */
export interface ProbedLink extends Pick<RecordedLink, 'losses' | 'latencies' | 'usualLoss' | 'usualLatencyMs'> {
  readonly cuts: readonly ProbedCut[];
  /** The number of lost probes that count towards `usualLoss`. */
  readonly strayLosses: number;
  /** The number of intervals by which random loss and the phase of the probes may extend a cut. */
  readonly fringeIntervals: number;
}

/**
 * Turns the probes of all links into cuts, and into periods of unusual loss and latency.
 *
 * @param cutAfter if given, the number of lost probes in a row that make a cut
 */
export function probedLinks(links: readonly TimedProbes[], cutAfter: number | undefined): ProbedLink[] {
  const explained = explainLosses(links, cutAfter);
  const latencies = links.map((link) => {
    const { unusual, spikes, usualMs } = new LatencyLevels(link);
    return { unusual, spikes, usualMs };
  });
  const allSpikes = latencies.flatMap(({ spikes }) => spikes);
  const sharedSpikes = Map.groupBy(unlikelyEvents(allSpikes, links), ({ link }) => link);
  return links.map((link, index) => {
    const { cuts, bursts, usualRate, strayLosses, noiseRun } = explained[index]!;
    const { unusual, usualMs } = latencies[index]!;
    const levels = [...unusual, ...(sharedSpikes.get(link) ?? [])].sort((a, b) => a.begin - b.begin);
    const periodsOf = (segment: Segment, value: number): LinkLevel[] =>
      link.timing.probedPeriodsOf(segment).map((period) => ({ ...period, value }));
    return {
      cuts: cuts.map((cut) => link.timing.cutOf(cut)),
      losses: bursts.flatMap((burst) => periodsOf(burst, rateOf(burst))),
      latencies: levels.flatMap((level) => periodsOf(level, level.latencyMs)),
      usualLoss: usualRate,
      usualLatencyMs: usualMs,
      strayLosses,
      fringeIntervals: cutAfter === 1 ? 0 : Math.max(1, noiseRun) + 0.5,
    };
  });
}
