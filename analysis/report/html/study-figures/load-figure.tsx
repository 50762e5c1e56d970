import type { JSX } from 'preact';
import type { StudyMetric } from '../../json/study-report.js';
import { uptimeBounds, type Estimates } from '../estimate.js';
import { ticksOf } from '../plots/axes.js';
import { extentOf } from '../plots/dot-plot.js';
import { LineFigure } from '../plots/line-figure.js';
import { pagesOf } from '../plots/pens.js';
import { shownUnit, valueAxis } from '../plots/value-axis.js';
import { capitalized, keyInWords, labelsOf, type Configured } from './labels.js';
import { meanOf, omissionNote, quantityOf, ROWS_MAX, UNMEASURED_NOTE } from './metric-figure.js';
import { loadSweepOf } from './sweeps.js';

/** Below this percentage of served requests, the latency of the successful ones flatters a system. */
const SERVED_PERCENT_MIN = 99;
const X_TICKS = 8;
/** Keeps the last marker inside the plot. */
const HEADROOM = 1.05;

/**
 * Plots a latency against the throughput, if the study sweeps the load. A curve joins its points in the order of the offered
 * load, so it bends back where overload lowers the throughput.
 */
export function loadFigures(
  latency: StudyMetric,
  rows: readonly (Configured & Estimates)[],
  source: string,
): JSX.Element[] {
  const sweep = loadSweepOf(rows);
  if (sweep === undefined) return [];
  const unit = shownUnit(
    'ms',
    rows.flatMap((row) => meanOf(row, latency, 1)?.mean ?? []),
  );
  const byLoad = labelsOf(rows, sweep.name)
    .map((label, i) => ({ label, row: rows[i]!, load: sweep.values[i]! }))
    .sort((a, b) => a.load - b.load);
  const all = byLoad.flatMap(({ label, row }) => {
    const value = meanOf(row, latency, unit.size);
    const throughput = row.estimates['throughput'];
    if (value === null || !throughput) return [];
    return { ...value, x: throughput.mean, y: value.mean, label, isPartial: uptimeBounds(row) !== null };
  });
  if (all.length === 0) return [];
  const series = Array.from(
    Map.groupBy(all, ({ label }) => label),
    ([label, points]) => ({
      name: points.some(({ isPartial }) => isPartial) ? `${label} *` : label,
      points,
      line: points,
      markers: 'hollow' as const,
    }),
  );
  const axis = { from: 0, to: HEADROOM * Math.max(...all.map((point) => point.x)), says: 'Throughput (requests/s)' };
  const x = { ...axis, ticks: ticksOf(axis, X_TICKS) };
  const y = valueAxis(quantityOf(latency), unit.name, all.flatMap(extentOf));
  const loads = new Set(byLoad.map(({ row }) => row.settings[sweep.name]));
  const note = [
    `${capitalized(keyInWords(sweep.name))} along each curve: ${[...loads].join(', ')}. ${source}`,
    unservedNote(rows),
    all.length < rows.length ? ' A load without a successful request has no point.' : '',
    all.some(({ isPartial }) => isPartial) ? UNMEASURED_NOTE : '',
    omissionNote(ROWS_MAX, series.length, 'curves'),
  ].join('');
  return pagesOf(series.slice(0, ROWS_MAX)).map((page) => (
    <LineFigure says={`${quantityOf(latency)} against throughput`} series={page} {...{ x, y, note }} />
  ));
}

function unservedNote(rows: readonly Estimates[]): string {
  const served = rows.reduce((least, { estimates }) => Math.min(least, estimates['availability']?.mean ?? 100), 100);
  if (served >= SERVED_PERCENT_MIN) return '';
  return ` Latencies omit the requests that were not served, up to ${Math.ceil(100 - served)}%.`;
}
