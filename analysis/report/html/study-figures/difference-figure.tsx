import type { JSX } from 'preact';
import type { StudyMetric } from '../../json/study-report.js';
import { counted } from '../../text/layout.js';
import { baselineOf, differenceIn } from '../difference-table.js';
import type { Estimates } from '../estimate.js';
import { DotPlot, type Mean } from '../plots/dot-plot.js';
import { shownUnit } from '../plots/value-axis.js';
import { labelsOf, settingInWords, type Configured } from './labels.js';
import { omissionNote, quantityOf, ROWS_MAX, unitOf } from './metric-figure.js';

type Row = Configured & Estimates;

/**
 * Plots each variant's difference from its baseline.
 *
 * @param remarks the sentences that every figure of this metric needs
 * @returns null if no variant has a difference with an interval
 */
export function differenceFigure(metric: StudyMetric, rows: readonly Row[], remarks: string): JSX.Element | null {
  const labels = labelsOf(rows);
  const all = rows.flatMap((row, index) => {
    const difference = differenceIn(row, metric);
    const hasInterval = difference !== undefined && [difference.low, difference.high].some(Number.isFinite);
    return hasInterval ? { ...difference, label: labels[index]!, row } : [];
  });
  if (all.length === 0) return null;
  const largest = all.reduce((most, { mean }) => Math.max(most, Math.abs(mean)), 0);
  const { name: unit, size } = shownUnit(unitOf(metric), [largest]);
  const dots = all.slice(0, ROWS_MAX).map(({ label, mean, low, high, bound }): { label: string; value: Mean } => ({
    label,
    value: {
      mean: mean / size,
      ...(bound && { bound }),
      ...(Number.isFinite(high - low) && { range: [low / size, high / size] }),
    },
  }));
  const method = all.every(({ pairs }) => pairs > 0) ? 'Paired differences' : 'Differences';
  const arrows = all.some(({ bound }) => bound !== undefined)
    ? ' An arrow marks a bound, because some runs never got there.'
    : '';
  const unknown = rows.filter(({ difference }) => difference !== undefined).length - all.length;
  const omitted = unknown === 0 ? '' : ` The difference of ${counted(unknown, 'variant')} is unknown.`;
  const note = `${method} from ${baselineInWords(all[0]!.row, rows)}, with 95% confidence intervals.${arrows}${omitted}`;
  return (
    <DotPlot
      quantity={`${quantityOf(metric)}: difference`}
      unit={unit === '%' ? 'points' : unit}
      rows={dots}
      origin={0}
      note={note + remarks + omissionNote(ROWS_MAX, all.length, 'variants')}
    />
  );
}

function baselineInWords(variant: Row, rows: readonly Row[]): string {
  const baseline = baselineOf(variant);
  if ('key' in baseline) return settingInWords(baseline.key, baseline.value);
  return rows.find(({ scenario }) => scenario === baseline.scenario)?.title ?? baseline.scenario;
}
