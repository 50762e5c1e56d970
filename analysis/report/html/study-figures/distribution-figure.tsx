import type { JSX } from 'preact';
import { parseDuration, type Micros } from '../../../../engine/index.js';
import { sumOf } from '../../../../harness/statistics.js';
import { axisScale, type PlotAxis } from '../plots/axes.js';
import { LineFigure } from '../plots/line-figure.js';
import { pagesOf } from '../plots/pens.js';
import type { PlotPoint } from '../plots/plot.js';

/** Weighted durations. */
export interface Distribution {
  readonly label: string;
  /** An unfinished duration is longer than its value. It counts in the total, so its curve stays below 100 %. */
  readonly samples: readonly { readonly value: Micros; readonly weight: number; readonly isUnfinished?: boolean }[];
}

/** Round durations, each about three times the one before. */
const TICKS =
  '1 µs,10 µs,100 µs,300 µs,1 ms,3 ms,10 ms,30 ms,100 ms,300 ms,1 s,3 s,10 s,30 s,100 s,5 min,15 min,1 h,3 h,10 h,1 d,3 d,10 d,30 d,100 d,365 d,1000 d,3650 d,36500 d'
    .split(',')
    .map((says) => ({ says, at: parseDuration(says)! }));
/** Steps that are closer than one part in this many of the axis are merged. */
const RESOLUTION = 600;

/**
 * Plots empirical distribution functions on a common logarithmic axis, in as many figures as the curves need.
 *
 * @param noun the things that were measured, such as `Outages`
 */
export function distributionFigures(
  all: readonly Distribution[],
  noun: string,
  quantity: string,
  note: string,
): JSX.Element[] {
  const x = durationAxis(
    all.flatMap(({ samples }) => samples),
    quantity,
  );
  const y = {
    from: 0,
    to: 100,
    says: `${noun} up to this value (%)`,
    ticks: [0, 25, 50, 75, 100].map((at) => ({ at, says: String(at) })),
  };
  const series = all.map(({ label, samples }) => ({
    name: label + remarkOn(samples),
    points: stepsOf(samples, x),
    markers: 'none' as const,
  }));
  const pages = pagesOf(series).filter((page) => page.some(({ points }) => points.length > 0));
  return pages.map((page) => (
    <LineFigure says={`${quantity}: distribution function`} x={{ ...x, grid: true }} y={y} series={page} note={note} />
  ));
}

function remarkOn(samples: Distribution['samples']): string {
  if (samples.length === 0) return ' (none)';
  const unfinished = sumOf(samples, ({ weight, isUnfinished }) => (isUnfinished === true ? weight : 0));
  const percent = (100 * unfinished) / sumOf(samples, ({ weight }) => weight);
  return percent === 0 ? '' : ` (${Number(percent.toPrecision(percent > 99 ? 4 : 2))} % unfinished)`;
}

function durationAxis(samples: Distribution['samples'], quantity: string): PlotAxis {
  const most = samples.reduce((max, { value }) => Math.max(max, value), 0) || 1_000_000;
  const least = samples.reduce((min, { value }) => Math.min(min, value), most);
  const ticks = TICKS.filter((_, i) => (TICKS[i + 1]?.at ?? Infinity) >= least && (TICKS[i - 1]?.at ?? 0) <= most);
  return { from: ticks[0]!.at, to: ticks.at(-1)!.at, log: true, ticks, says: `${quantity} (log scale)` };
}

function stepsOf(samples: Distribution['samples'], axis: PlotAxis): PlotPoint[] {
  const total = samples.reduce((sum, { weight }) => sum + weight, 0);
  const position = axisScale(axis, 0, RESOLUTION);
  const points: PlotPoint[] = [];
  let percent = 0;
  for (const { value, weight, isUnfinished } of samples.toSorted((a, b) => a.value - b.value)) {
    const last = points.at(-1);
    const isMerged = last !== undefined && position(value) - position(last.x) < 1;
    if (isMerged) points.pop();
    else points.push({ x: value, y: percent });
    if (isUnfinished !== true) percent += (100 * weight) / total;
    points.push({ x: isMerged ? last.x : value, y: percent });
  }
  return points;
}
