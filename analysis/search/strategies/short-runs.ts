// The totals of a seed that makes several short runs.

import type { CheckCoverage } from '../../../harness/search-entry.js';

/** A check counts if any run gave it something to examine. No check is required of so short a run. */
export function bestCoverage(entries: readonly Pick<CheckCoverage, 'check' | 'reason'>[]): CheckCoverage[] {
  const best = new Map<string, CheckCoverage>();
  for (const { check, reason } of entries)
    if (best.get(check)?.reason !== null) best.set(check, { check, reason, isRequired: false });
  return [...best.values()];
}

export function addedMarks(runs: readonly ReadonlyMap<string, number>[]): Map<string, number> {
  const sum = new Map<string, number>();
  for (const marks of runs) for (const [name, count] of marks) sum.set(name, (sum.get(name) ?? 0) + count);
  return sum;
}
