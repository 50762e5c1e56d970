import type { Micros } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import { NAMED_MAX, namedChoices, type Search } from './search.js';

const SEEDS_OF_STORM = 100;
const SEEDS_OF_SMALL_PLAN = 64;
/** Another failure is worth a new beginning if it comes in this part of the time. */
const SOONER = 0.6;

/**
 * Takes a seed with which the same storm fails sooner. A failure in the first second has a tenth of the faults and operations of one in the
 * tenth, and each run that makes it smaller costs a tenth.
 *
 * @param drawn the plan that was found, with all that it leaves to the seed
 */
export async function takeEarlierFailure(search: Search, drawn: RunPlan): Promise<void> {
  for (let first = 1; first <= SEEDS_OF_STORM;) {
    const plan = { ...drawn, until: Math.floor(SOONER * search.outcome.at) };
    const place = await search.take(rolls(first, SEEDS_OF_STORM).map((roll) => search.withSeed(roll, plan)));
    if (place < 0) return;
    first += place + 1;
  }
}

/** Takes a seed in place of hundreds of named choices. It may take a little longer to fail. */
export async function takeSeed(search: Search, untilMax: Micros): Promise<void> {
  const { best } = search;
  if (best.others !== 'dull' || best.plan === undefined || namedChoices(best) <= NAMED_MAX) return;
  const longer = { ...best.plan, until: Math.min(untilMax, 2 * best.plan.until) };
  await search.take(rolls(1, SEEDS_OF_SMALL_PLAN).map((roll) => search.withSeed(roll, longer)));
}

function rolls(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}
