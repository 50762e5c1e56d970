import { definedFields } from '../../../base/maps.js';
import { NO_RUNS, TallySum } from './campaign-tally.js';
import { NO_FAULTS } from './fault-tally.js';
import type { SeedOutcome } from './seed-outcome.js';

/**
 * Moves the totals of a batch's passing seeds to the last of them. A campaign's tally comes out the same, but a worker
 * sends the totals once. The batch must end with its first seed that fails, so that no campaign counts only a part.
 */
export function foldTotals(outcomes: readonly SeedOutcome[]): SeedOutcome[] {
  const sum = new TallySum();
  const firstOther = outcomes.findIndex(({ verdict }) => verdict !== 'ok');
  const passed = firstOther < 0 ? outcomes : outcomes.slice(0, firstOther);
  const folded = passed.map(({ marks, faults, missed = null, checks, reach, ...own }, index): SeedOutcome => {
    sum.add({ ...NO_RUNS, marks, faults, missed, ...definedFields({ checks, reach }) });
    if (index < passed.length - 1) return { ...own, marks: {}, faults: NO_FAULTS };
    const totals = sum.tally();
    const optional = definedFields({ missed: totals.missed ?? undefined, checks: totals.checks, reach: totals.reach });
    return { ...own, marks: totals.marks, faults: totals.faults, ...optional };
  });
  return [...folded, ...outcomes.slice(passed.length)];
}
