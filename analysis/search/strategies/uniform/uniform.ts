import { uniformPlan } from './uniform-plan.js';
import type { Strategy } from '../strategy.js';

/** A few independent faults in a run of full length. */
export const uniform: Strategy = {
  name: 'uniform',
  plan: uniformPlan,
  weight: () => 0,
  *propose({ scenario, seed }) {
    yield { plan: uniformPlan(scenario, seed) };
  },
};
