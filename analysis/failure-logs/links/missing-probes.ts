import { counted } from '../../../checkers/values.js';
import { median, quantile, sumOf } from '../../../harness/statistics.js';
import { SILENCE_INTERVALS } from '../observation/cadence.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { CollectedLinks, LinkRows } from './link-rows.js';
import { directionKey } from './recorded-link.js';

/** Fewer probes do not show a link's own interval, because most may be missing. */
const PROBES_MIN = 6;

/** Adds the probes that a prober has left out because they were lost, also on the links that never answered. */
export function addMissingProbes(links: CollectedLinks, { options, log, from, to }: TraceBuilder): void {
  const heard = links.all().filter(({ probes }) => probes.length > 0);
  const series = heard.map((rows) => ({ rows, times: rows.probes.sorted().times }));
  const intervals = series.map(({ times }) => shortIntervalOf(times));
  const known = intervals.filter((interval) => interval > 0);
  const usualInterval = options.everySeconds ?? (known.length === 0 ? 0 : median(known));
  if (usualInterval === 0)
    log.fail(null, 'no link is probed twice, so the missing probes have no times', 'state their interval with --every');
  const intervalAt = (index: number): number =>
    options.everySeconds ?? (series[index]!.times.length < PROBES_MIN ? usualInterval : intervals[index]!);
  const unheard = links.isUplink ? [] : unheardPairs(heard);
  const expected =
    (to - from) * (unheard.length / usualInterval + sumOf([...series.keys()], (index) => 1 / intervalAt(index)));
  const present = sumOf(series, ({ times }) => times.length);
  links.countAddedProbes(expected - present, 'check --every, or select fewer rows with --where');
  let added = 0;
  const fill = ({ probes }: LinkRows, times: Iterable<number>): void => {
    for (const time of times) {
      probes.add(time, { loss: 1, latencyMs: NaN, packets: 1 });
      added++;
    }
  };
  for (const [index, { rows, times }] of series.entries()) fill(rows, missingTimes(times, intervalAt(index), from, to));
  for (const [source, target] of unheard)
    fill(links.rowsOf(source, target, heard[0]!.line)!, [from, ...missingTimes([from], usualInterval, from, to)]);
  const pairs = unheard.length === 0 ? '' : `, including all of ${counted(unheard.length, 'direction')} without a row`;
  log.note(`${counted(added, 'missing probe')}: treated as lost${pairs}`);
}

/** The lower quartile is the prober's interval even if most probes are missing. It is 0 for a single probe. */
function shortIntervalOf(times: Float64Array): number {
  const distances = times.subarray(1).map((time, index) => time - times[index]!);
  return distances.length === 0 ? 0 : quantile(distances.sort(), 0.25);
}

function* missingTimes(times: ArrayLike<number>, interval: number, from: number, to: number): Generator<number, void> {
  for (let rounds = 1; times[0]! - rounds * interval >= from; rounds++) yield times[0]! - rounds * interval;
  for (let index = 0; index + 1 < times.length; index++) {
    const distance = times[index + 1]! - times[index]!;
    const rounds = distance > SILENCE_INTERVALS * interval ? Math.round(distance / interval) : 1;
    for (let round = 1; round < rounds; round++) yield times[index]! + (round * distance) / rounds;
  }
  const last = times[times.length - 1]!;
  for (let rounds = 1; last + rounds * interval <= to; rounds++) yield last + rounds * interval;
}

/**
 * Returns the directions from a prober to a target that have no row. Where each pair is probed from one end only, the
 * opposite direction stands for both.
 */
function unheardPairs(heard: readonly LinkRows[]): (readonly [source: string, target: string])[] {
  const keys = new Set(heard.map(({ source, target }) => directionKey(source, target)));
  const has = (source: string, target: string): boolean => keys.has(directionKey(source, target));
  const isMesh = 2 * heard.filter(({ source, target }) => has(target, source)).length > heard.length;
  const sources = heard.map(({ source }) => source);
  const targets = heard.map(({ target }) => target);
  const receivers = [...new Set(isMesh ? [...sources, ...targets] : targets)];
  return [...(isMesh ? receivers : new Set(sources))].flatMap((source) =>
    receivers
      .filter((target) => target !== source && !has(source, target) && (isMesh || !has(target, source)))
      .map((target) => [source, target] as const),
  );
}
