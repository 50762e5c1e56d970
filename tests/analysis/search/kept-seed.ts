import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/index.js';
import { planOf } from '../../../analysis/search/strategies/plan-of.js';
import type { Scenario } from '../../../harness/index.js';
import plans from './kept-plans.json' with { type: 'json' };

/** Runs a seed that once failed, with its stored plan. */
export function fuzzKeptSeed(scenario: Scenario, seed: string, options = {}): SeedOutcome {
  const added = plans[`${scenario.name} ${seed}`];
  if (added === undefined) throw new Error(`kept-plans.json lacks seed ${seed} of ${scenario.name}`);
  const strategy = {
    name: 'kept',
    *propose() {
      yield { plan: planOf(scenario, added) };
    },
  };
  return fuzzSeed(scenario, seed, { settings: {}, ...options, assignment: { strategy, turn: 0 } });
}
