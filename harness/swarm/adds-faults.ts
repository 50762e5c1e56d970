import type { Scenario } from '../schema/scenario.js';

/** The strategy that runs a scenario without any addition. */
export const AS_WRITTEN = 'as-written';

/** True if a campaign adds faults to the scenario. */
export function addsFaults({ swarm }: { readonly swarm?: Scenario['swarm'] }): boolean {
  if (swarm === undefined) return false;
  const named = [swarm.strategies ?? []].flat();
  return named.length === 0 || named.some((name) => name !== AS_WRITTEN);
}
