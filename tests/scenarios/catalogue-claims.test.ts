import { expect, it } from 'vitest';
import { fuzzSeed } from '../../analysis/search/index.js';
import { dueClaims } from '../../analysis/search/strategies/claims/claim-searches.js';
import { refuseIdleClaims } from '../../analysis/search/strategies/claims/idle-claims.js';
import { claimsOf } from '../../harness/description/claims.js';
import type { Scenario } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import { sampled } from '../optional.js';

const claiming = catalogue.filter(
  (entry): entry is Scenario => entry.kind === 'scenario' && claimsOf(entry).length > 0,
);

it.each(
  sampled(
    claiming.map((scenario) => [scenario.name, scenario] as const),
    { every: 5, from: 1 },
  ),
)('each claim of %s takes effect in 20 seeds', (_, scenario) => {
  refuseIdleClaims(scenario);
  const seeds = Array.from({ length: 20 }, (_, i) => `${i + 1}`).filter((seed) => dueClaims(scenario, seed).length > 0);
  const outcomes = seeds.map((seed) => fuzzSeed(scenario, seed, { settings: {} }));
  expect(outcomes.flatMap(({ message }) => message ?? [])).toEqual([]);
  const tried = outcomes.flatMap(({ reach }) => reach!.done.claims ?? []);
  expect(new Set(tried)).toEqual(new Set(claimsOf(scenario).map(({ setting }) => setting)));
});
