import type { Micros } from '../../engine/index.js';
import type { RunPlan } from '../../harness/index.js';
import { OVERRIDES_MAX, overrideCount, type ShrinkSearch } from './search.js';

const SEEDS_OF_STORM = 100;
const SEEDS_OF_SMALL_PLAN = 32;
/**
 * The shrinker switches to another seed only if the new run fails within this fraction of the time that the current run
 * takes to fail.
 */
const EARLIER_FRACTION = 0.6;

/**
 * Looks for a seed with which the same scenario fails earlier. A run that fails after one second has about a tenth as
 * many faults and operations as a run that fails after ten seconds, and is ten times cheaper to re-run while shrinking.
 *
 * @param drawn the original plan, in which the seed still determines operations and fault targets
 * @param patience the search ends after this many seeds in a row have passed
 */
export async function takeEarlierFailure(search: ShrinkSearch, drawn: RunPlan, patience: number): Promise<void> {
  if (search.best.others === 'dull' || search.outcome.isMissing) return;
  for (let first = 1; first <= SEEDS_OF_STORM;) {
    const plan = { ...drawn, until: Math.floor(EARLIER_FRACTION * search.outcome.at) };
    const place = await search.take(
      range(first, Math.min(first + patience - 1, SEEDS_OF_STORM)).map((roll) => search.withSeed(roll, plan)),
    );
    if (place < 0) return;
    first += place + 1;
  }
}

/**
 * If the repro overrides too many random choices to be readable, looks for a seed that reproduces the failure without
 * any overrides. The new run is allowed to take longer to fail.
 */
export async function takeSeed(search: ShrinkSearch, untilMax: Micros): Promise<void> {
  const { best } = search;
  if (best.others !== 'dull' || best.plan === undefined || overrideCount(best) <= OVERRIDES_MAX) return;
  const longer = { ...best.plan, until: Math.min(untilMax, 2 * best.plan.until) };
  await search.take(range(0, SEEDS_OF_SMALL_PLAN).map((roll) => search.withSeed(roll, longer)));
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}
