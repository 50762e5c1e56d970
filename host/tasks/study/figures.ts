import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { FigureRow, FigureTable } from '../../../analysis/report/html/figure-table.js';
import { csvLine } from '../../../analysis/report/csv.js';
import type { ExperimentRunReport } from '../../../analysis/report/json/reports.js';
import { mean } from '../../../harness/statistics.js';
import { estimateOf } from './estimator/intervals.js';
import { groupsOf, type ExperimentFigures, type Measured } from './measured.js';
import type { Study } from './plan.js';
import { rounded } from './results.js';

export function figuresOf({ source, notes, comparisons }: ExperimentRunReport): ExperimentFigures {
  const figures = comparisons.map(({ holds: _, measured, ...rest }) => ({
    ...rest,
    measured: Number.isFinite(measured) ? measured : null,
  }));
  return { source, notes, figures };
}

/** Averages each experiment's metrics over its seeds. */
export function sumUpFigures(study: Study, measured: readonly Measured[]): readonly FigureTable[] {
  return groupsOf(study, measured, 'experiment').map(({ configuration, group }) => {
    const runs = group.flatMap(({ experiment }) => (experiment === undefined ? [] : [experiment]));
    const [first] = runs;
    const ofAllRuns = runs.flatMap(({ figures }) => figures);
    const byName = Map.groupBy(ofAllRuns, (figure) => figure.name);
    return {
      name: configurationText(configuration),
      source: first?.source ?? '',
      notes: first?.notes ?? [],
      rows: [...byName.values()].map(rowOf),
    };
  });
}

/**
 * Averages one metric over all seeds. The expected value and the tolerance can also vary with the seed, because they
 * may be computed from a random model or from the measured sample. They are averaged in the same way as the
 * measurement, so that if the measurement equals the expected value for every seed, the two averages are equal too.
 */
function rowOf(figures: ExperimentFigures['figures']): FigureRow {
  const { name, unit } = figures[0]!;
  const values = figures.flatMap(({ measured }) => (measured === null ? [] : [measured]));
  const expected = mean(figures.map((one) => one.expected));
  const max = upperBound(unit, [expected, ...values]);
  const estimate = values.length < figures.length ? null : estimateOf(values, max);
  const from = Math.max(0, mean(figures.map((one) => one.from)));
  const to = Math.min(max, mean(figures.map((one) => one.to)));
  const holds = estimate !== null && estimate.mean >= from && estimate.mean <= to;
  return { name, unit, expected, estimate, from, to, holds };
}

/**
 * Returns the largest possible value of a metric. A metric without a unit is either a fraction or a ratio. It is
 * treated as a fraction unless its expected value or a measurement exceeds 1, and likewise for percentages and 100.
 */
function upperBound(unit: string, values: readonly number[]): number {
  const whole = unit === '' ? 1 : unit === '%' ? 100 : Infinity;
  return values.every((value) => value <= whole) ? whole : Infinity;
}

/** Formats one CSV row per metric. */
export function* figuresCsv(tables: readonly FigureTable[]): Generator<string> {
  const columns = ['published', 'measured', 'measured low', 'measured high', 'tolerated from', 'tolerated to'];
  yield `\ufeff${csvLine(['experiment', 'figure', 'unit', ...columns, 'verdict'])}`;
  for (const { name: experiment, rows } of tables)
    for (const { name, unit, expected, estimate, from, to, holds } of rows) {
      const { mean, low, high } = estimate ?? { mean: null, low: null, high: null };
      const numbers = [expected, mean, low, high, from, to].map(rounded);
      yield csvLine([experiment, name, unit, ...numbers, holds ? 'within' : 'outside']);
    }
}
