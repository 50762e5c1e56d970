import type { JSX } from 'preact';
import { groupBy } from '../../../collections/maps.js';
import { parseDuration } from '../../../engine/index.js';
import { US_PER_MS } from '../../../engine/time.js';
import { median } from '../../../harness/statistics.js';
import type { StudyMetric } from '../../json/study-report.js';
import { uptimeBounds, type Estimates } from '../estimate.js';
import type { PlotAxis } from '../plots/axes.js';
import { DotPlot, extentOf, type Mean } from '../plots/dot-plot.js';
import { LineFigure } from '../plots/line-figure.js';
import { PEN_COUNT } from '../plots/pens.js';
import { shownUnit, valueAxis, withUnit } from '../plots/value-axis.js';

export interface Configured {
  readonly scenario: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** Axis titles for the built-in metrics. Other metrics are titled with their names. */
const QUANTITIES: ReadonlyMap<string, string> = new Map([
  ['availability', 'Requests served'],
  ['throughput', 'Throughput'],
  ['p50', 'Median latency'],
  ['p99', 'Latency, p99'],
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

export const UNMEASURED_NOTE = ' * Part of the time is unmeasured.';

/** More rows would not fit on a page. */
export const ROWS_MAX = 36;

/** Says so if a figure has room for only some of the rows. */
export function omissionNote(shown: number, all: number, noun: string): string {
  return all > shown ? ` The first ${shown} of ${all} ${noun} are shown.` : '';
}

/**
 * Names each configuration by what distinguishes it from the others.
 *
 * @param leftOut a setting that the figure shows in another way
 */
export function labelsOf(rows: readonly Configured[], leftOut?: string): string[] {
  const varies = (valueOf: (row: Configured) => unknown): boolean => new Set(rows.map(valueOf)).size > 1;
  const names = Object.keys(rows[0]?.settings ?? {}).filter(
    (name) => name !== leftOut && varies((row) => row.settings[name]),
  );
  const showsScenario = names.length === 0 || varies((row) => row.scenario);
  const scenarios = shortened(
    rows.map(({ scenario }) => scenario),
    /^(?:.*[/\\])?(.+)\.(?:ya?ml|m?[jt]s)$/,
  );
  const titles = shortened(names, /([^.]+)$/);
  // The name of a placement, such as `random`, explains itself.
  const prefixes = titles.map((title) => (title === 'placement' ? '' : `${title}=`));
  return rows.map(({ settings }, row) =>
    [...(showsScenario ? [scenarios[row]] : []), ...names.map((name, i) => `${prefixes[i]}${settings[name]}`)].join(
      ' ',
    ),
  );
}

/** Keeps the part of each name that the pattern captures, such as `timeout` of `clients.timeout`, if they stay distinct. */
function shortened(names: readonly string[], pattern: RegExp): readonly string[] {
  const short = names.map((name) => pattern.exec(name)?.[1] ?? name);
  return new Set(short).size === new Set(names).size ? short : names;
}

/** A setting that takes several numbers or durations, with its value in each configuration. */
interface Sweep {
  readonly name: string;
  readonly unit: string;
  readonly values: readonly number[];
}

function sweepOf(rows: readonly Configured[]): Sweep | undefined {
  const sweeps = Object.keys(rows[0]?.settings ?? {}).map((name) => {
    const texts = rows.map(({ settings }) => settings[name]!);
    if (texts.every((text) => text !== '' && Number.isFinite(Number(text))))
      return { name, unit: '', values: texts.map(Number) };
    // As in a scenario, a plain number among durations is in microseconds.
    const valuesMs = texts.map((text) => (parseDuration(text) ?? Number(text)) / US_PER_MS);
    const unit = shownUnit('ms', valuesMs);
    return { name, unit: unit.name, values: valuesMs.map((value) => value / unit.size) };
  });
  return sweeps.find(({ values }) => values.every(Number.isFinite) && new Set(values).size > 1);
}

/** Settings that span at least this factor get a logarithmic axis. */
const LOG_RATIO = 30;
const LABELLED_VALUES_MAX = 8;
/** Means that span more than this factor are shown in the unit of their median. */
const WIDE_RATIO = 1_000;

function sweepAxis({ name, unit, values }: Sweep): PlotAxis {
  const distinct = [...new Set(values)].sort((a, b) => a - b);
  const [from, to] = [distinct[0]!, distinct.at(-1)!];
  const log = from > 0 && to >= LOG_RATIO * from;
  const ticks = distinct.map((at) => ({ at, says: String(Number(at.toPrecision(6))) }));
  const says = withUnit(name, [unit, log ? 'log scale' : ''].filter((part) => part !== '').join(', '));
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
  const { name: unit, size } = shownUnit(metric.unit ?? '', isVeryWide ? [median(means)] : means);
  const quantity = QUANTITIES.get(metric.name) ?? metric.name;
  const values = rows.map((row) => meanOf(row, metric, size));
  const isPartial = rows.map((row) => metric.table !== 'count' && uptimeBounds(row) !== null);
  const hasLowerBound = values.some((value) => value?.isLowerBound === true);
  const sweep = sweepOf(rows);
  const seriesLabels = labelsOf(rows, sweep?.name);
  if (sweep !== undefined && new Set(seriesLabels).size <= PEN_COUNT && !isPartial.includes(true) && !hasLowerBound) {
    const all = values.map((value, i) => ({
      ...value,
      x: sweep.values[i]!,
      y: value?.mean ?? null,
      label: seriesLabels[i]!,
    }));
    const series = Array.from(
      groupBy(all, ({ label }) => label),
      ([name, own]) => {
        const points = own.toSorted((a, b) => a.x - b.x);
        return { name, points, line: points, markers: 'hollow' as const };
      },
    );
    const y = valueAxis(quantity, unit, values.flatMap(extentOf));
    return <LineFigure says={`${quantity} by ${sweep.name}`} x={sweepAxis(sweep)} {...{ y, series, note }} />;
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
      note={
        note +
        bound +
        partial +
        (hasLowerBound ? ' An arrow marks a lower bound, where nothing was lost.' : '') +
        omissionNote(ROWS_MAX, rows.length, 'configurations')
      }
    />
  );
}

/** @param size the size of the unit that is shown */
function meanOf(row: Estimates, { name }: StudyMetric, size: number): Mean | null {
  const bounds = name === 'uptime' ? uptimeBounds(row) : null;
  if (bounds !== null) return { mean: bounds.least, range: [bounds.least, bounds.most], isBound: true };
  const estimate = row.estimates[name] ?? null;
  if (estimate === null) return null;
  if (estimate.mean === Infinity) return { mean: estimate.low / size, isLowerBound: true };
  const hasInterval = row.measuredRuns[name]! > 1;
  return { mean: estimate.mean / size, ...(hasInterval && { range: [estimate.low / size, estimate.high / size] }) };
}
