import type { JSX } from 'preact';
import { median } from '../../../../harness/statistics.js';
import type { StudyMetric } from '../../json/study-report.js';
import { uptimeBounds, type Estimates } from '../estimate.js';
import type { PlotAxis } from '../plots/axes.js';
import { DotPlot, extentOf, type Mean } from '../plots/dot-plot.js';
import { LineFigure } from '../plots/line-figure.js';
import { PEN_COUNT } from '../plots/pens.js';
import { shownUnit, valueAxis, withUnit } from '../plots/value-axis.js';
import { capitalized, keyInWords, labelsOf, type Configured } from './labels.js';
import { sweepsOf, type Sweep } from './sweeps.js';

/** Axis titles for the built-in metrics. */
const QUANTITIES: ReadonlyMap<string, string> = new Map([
  ['availability', 'Requests served'],
  ['unanswered', 'Requests still waiting at the end'],
  ['throughput', 'Throughput'],
  ['p50', 'Median latency'],
  ['p99', '99th-percentile latency'],
  ['messages per operation', 'Messages per operation'],
  ['network messages per operation', 'Network messages per operation'],
  ['silence', 'Longest silence'],
  ['uptime', 'Time in service'],
  ['quorum', 'Time with a quorum'],
  ['downtime', 'Time without service'],
  ['outages', 'Number of outages'],
  ['recovery', 'Time to recover'],
  ['added', 'Downtime added by the protocol'],
  ['data loss', 'Probability of data loss'],
  ['mean time to data loss', 'Mean time to data loss'],
  ['counted affected', 'Placements that lose their quorum'],
  ['counted replacements', 'Members replaced'],
]);

/** Returns a figure's heading. The description of a built-in metric says "in ms", which may not be the axis's unit. */
export function captionOf({ name, says }: StudyMetric): string {
  return QUANTITIES.get(name) ?? `${name}: ${says}`;
}

/** Returns the title of a metric's axis. Only a metric of a part has no unit, and its name is a key such as `db/p99`. */
export function quantityOf({ name, says, unit }: StudyMetric): string {
  return QUANTITIES.get(name) ?? capitalized(unit === undefined ? says : name);
}

export function unitOf({ name, unit = '' }: StudyMetric): string {
  return name === 'throughput' ? 'requests/s' : unit;
}

export const UNMEASURED_NOTE = ' * Part of the time is unmeasured.';

/** More rows would not fit on a page. */
export const ROWS_MAX = 36;

/** Says so if a figure has room for only some of the rows. */
export function omissionNote(shown: number, all: number, noun: string): string {
  return all > shown ? ` The first ${shown} of ${all} ${noun} are shown.` : '';
}

/** Settings that span at least this factor get a logarithmic axis. */
const LOG_RATIO = 30;
const LABELLED_VALUES_MAX = 8;
/** Means that span more than this factor are shown in the unit of their median. */
const WIDE_RATIO = 1_000;
/** The axis extends by this factor beyond a lower bound, which leaves room for its arrow. */
const ARROW_ROOM = 1.1;

function sweepAxis({ name, unit, values }: Sweep): PlotAxis {
  const distinct = [...new Set(values)].sort((a, b) => a - b);
  const [from, to] = [distinct[0]!, distinct.at(-1)!];
  const log = from > 0 && to >= LOG_RATIO * from;
  const ticks = distinct.map((at) => ({ at, says: String(Number(at.toPrecision(6))) }));
  const says = withUnit(
    capitalized(keyInWords(name)),
    [unit, log ? 'log scale' : ''].filter((part) => part !== '').join(', '),
  );
  // A margin keeps the first and the last markers inside the plot.
  const ends = log ? { from: from / 1.3, to: to * 1.3 } : { from: from - (to - from) / 12, to: to + (to - from) / 12 };
  return { ...ends, log, says, ...(distinct.length <= LABELLED_VALUES_MAX && { ticks }) };
}

/**
 * Plots a metric against the first swept setting, or else by configuration.
 *
 * @returns null if no configuration has a value
 */
export function metricFigure(
  metric: StudyMetric,
  rows: readonly (Configured & Estimates)[],
  note: string,
): JSX.Element | null {
  const means = rows.flatMap((row) => meanOf(row, metric, 1)?.mean ?? []);
  if (means.length === 0) return null;
  // In the unit of an election, hours of downtime would need seven digits.
  const isVeryWide = Math.max(...means) > WIDE_RATIO * Math.min(...means) && Math.min(...means) > 0;
  const { name: unit, size } = shownUnit(unitOf(metric), isVeryWide ? [median(means)] : means);
  const quantity = quantityOf(metric);
  const values = rows.map((row) => meanOf(row, metric, size));
  const isPartial = rows.map((row) => metric.table !== 'count' && uptimeBounds(row) !== null);
  const hasNoLoss = rows.some(({ estimates }) => estimates[metric.name]?.mean === Infinity);
  const cause = hasNoLoss ? 'where nothing was lost' : 'where some runs never got there';
  const arrows = values.some((value) => value?.bound !== undefined) ? ` An arrow marks a lower bound, ${cause}.` : '';
  const [sweep] = sweepsOf(rows);
  const seriesLabels = labelsOf(rows, sweep?.name);
  if (sweep !== undefined && new Set(seriesLabels).size <= PEN_COUNT && !isPartial.includes(true) && !hasNoLoss) {
    const all = values.map((value, i) => ({
      ...value,
      x: sweep.values[i]!,
      y: value?.mean ?? null,
      isLowerBound: value?.bound === 'lower',
      label: seriesLabels[i]!,
    }));
    const series = Array.from(
      Map.groupBy(all, ({ label }) => label),
      ([name, own]) => {
        const points = own.toSorted((a, b) => a.x - b.x);
        const line = points.map((point) => (point.isLowerBound ? { ...point, y: null } : point));
        return { name, points, line, markers: 'hollow' as const };
      },
    );
    const tips = all.flatMap((point) => (point.isLowerBound ? point.y! * ARROW_ROOM : []));
    const y = valueAxis(quantity, unit, [...values.flatMap(extentOf), ...tips]);
    return (
      <LineFigure
        says={`${quantity} by ${keyInWords(sweep.name)}`}
        x={sweepAxis(sweep)}
        {...{ y, series }}
        note={note + arrows}
      />
    );
  }
  const boundOf = (i: number): number | undefined =>
    metric.name === 'uptime' && !isPartial[i] ? rows[i]!.estimates['quorum']?.mean : undefined;
  const dots = labelsOf(rows)
    .slice(0, ROWS_MAX)
    .map((label, i) => ({ label: isPartial[i] ? `${label} *` : label, value: values[i]!, reference: boundOf(i) }));
  if (dots.every(({ value }) => value === null)) return null;
  const bound = dots.some(({ reference }) => reference !== undefined) ? ' Triangles mark the time with a quorum.' : '';
  const bars = dots.some(({ value }) => value?.isBound === true) ? ' A pale bar spans the possible values.' : '';
  const partial = isPartial.includes(true) ? UNMEASURED_NOTE + bars : '';
  return (
    <DotPlot
      {...{ quantity, unit }}
      rows={dots}
      note={note + bound + partial + arrows + omissionNote(ROWS_MAX, rows.length, 'configurations')}
    />
  );
}

/** @param size the size of the unit that is shown */
export function meanOf(row: Estimates, { name }: StudyMetric, size: number): Mean | null {
  const bounds = name === 'uptime' ? uptimeBounds(row) : null;
  if (bounds !== null) return { mean: bounds.least, range: [bounds.least, bounds.most], isBound: true };
  const estimate = row.estimates[name] ?? null;
  if (estimate === null) return null;
  if (estimate.mean === Infinity) return { mean: estimate.low / size, bound: 'lower' };
  if (estimate.bound !== undefined) return { mean: estimate.mean / size, bound: estimate.bound };
  const hasInterval = row.measuredRuns[name]! > 1;
  return { mean: estimate.mean / size, ...(hasInterval && { range: [estimate.low / size, estimate.high / size] }) };
}
