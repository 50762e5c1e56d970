import type { GenericZooRow, GenericZooSummary } from './generic-zoo-report.js';

/**
 * Returns the time per failure divided by the baseline's, or null if there is no baseline or it missed the bug. If only
 * the baseline found the bug, the other time counts as `secondsMax`.
 */
export function timeRatio({ current, baseline }: GenericZooRow, secondsMax: number): number | null {
  const before = baseline?.secondsPerFailure ?? null;
  return before === null ? null : (current.secondsPerFailure ?? secondsMax) / before;
}

export function genericZooSummary(
  rows: readonly GenericZooRow[],
  { secondsMax, hasBaseline }: { readonly secondsMax: number; readonly hasBaseline: boolean },
): GenericZooSummary {
  const found = rows.filter(({ current }) => current.first !== null).length;
  if (!hasBaseline) return { bugs: rows.length, found, baseline: null };
  const compared = rows.filter((row) => timeRatio(row, secondsMax) !== null);
  const logSum = compared.reduce((sum, row) => sum + Math.log(timeRatio(row, secondsMax)!), 0);
  const baseline = {
    found: compared.length,
    timeRatio: compared.length === 0 ? null : Math.exp(logSum / compared.length),
    countedAsLimit: compared.filter(({ current }) => current.first === null).length,
  };
  return { bugs: rows.length, found, baseline };
}
