// The totals of a seed that makes several short runs.

import { asLimit, type CheckCoverage, type CoverageEntry } from '../../../harness/search-entry.js';

/** A check counts if any run gave it something to examine. No check is required of so short a run. */
export function bestCoverage(entries: readonly CoverageEntry[]): CheckCoverage[] {
  const best = new Map<string, CheckCoverage>();
  for (const entry of entries) if (best.get(entry.check)?.reason !== null) best.set(entry.check, asLimit(entry));
  return [...best.values()];
}

export function addedMarks(runs: readonly ReadonlyMap<string, number>[]): Map<string, number> {
  const sum = new Map<string, number>();
  for (const marks of runs) for (const [name, count] of marks) sum.set(name, (sum.get(name) ?? 0) + count);
  return sum;
}
