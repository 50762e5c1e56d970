import type { Fault, Micros } from '../../engine/index.js';
import { compileDistribution, type Distribution } from '../../engine/random/distribution.js';
import { singleDraw } from '../../engine/random/single-draw.js';
import type { Scenario } from '../schema/scenario.js';

/** One run asks for its times in several places. */
const latest = new WeakMap<Scenario, { readonly seed: string; readonly drawn: Scenario }>();

/**
 * Returns the scenario with the times that a seed gives to its faults. A draw depends only on the seed, the fault's
 * number and the field, so all variants of a study face the same faults, and a repro's plan has plain times.
 */
export function withDrawnTimes(scenario: Scenario, seed: string): Scenario {
  const { faults = [] } = scenario;
  if (faults.every(({ distributions }) => distributions === undefined)) return scenario;
  const known = latest.get(scenario);
  if (known?.seed === seed) return known.drawn;
  const timed = faults.map(({ distributions = {}, ...fault }, index): Fault => {
    const draw = ([field, distribution]: [string, Distribution]): [string, Micros] => [
      field,
      compileDistribution(distribution).sample(singleDraw(seed, 'fault.time', `${index + 1} ${field}`)),
    ];
    return { ...fault, ...Object.fromEntries(Object.entries(distributions).map(draw)) };
  });
  const drawn = { ...scenario, faults: timed };
  latest.set(scenario, { seed, drawn });
  return drawn;
}
