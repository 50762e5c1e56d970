import { definedFields } from '../../../base/maps.js';
import type { Scenario } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { fuzzSeed } from '../fuzz/fuzz-seed.js';
import { doubtInvariants } from '../invariants/doubt-invariants.js';
import type { FixHost } from './confirm-fix.js';
import { fixPlanOf } from './fix-plan.js';
import { tryVariation } from './try-variation.js';

/**
 * Returns a host that searches in the calling thread.
 *
 * @param simulate calls a function that runs simulations. Programs need a macrotask for that.
 */
export async function localFixHost(
  scenario: Scenario,
  repro: Repro,
  simulate: <Result>(run: () => Result) => Promise<Result>,
): Promise<FixHost> {
  const plan = await simulate(() => fixPlanOf(scenario, repro, {}));
  const options = { settings: repro.settings ?? {}, ...plan.seedOptions, ...definedFields(repro, ['bug']) };
  return {
    plan,
    workers: 1,
    tryVariation: (variation) => simulate(() => tryVariation(scenario, variation, {})),
    fuzzSeed: (seed) => simulate(() => fuzzSeed(scenario, seed, options)),
    doubtInvariants: (passed) => simulate(() => doubtInvariants(scenario, passed)),
  };
}
