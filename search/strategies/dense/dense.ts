import { densePlan } from '../../../harness/swarm/dense-plan.js';
import type { Strategy } from '../strategy.js';
import { weightFor } from '../weight-for.js';

/** The plans of planners 2 and 3: many random faults in a short window. */
export const dense = {
  name: 'dense',
  plan: densePlan,
  weight: (scenario) => weightFor(scenario, { handlers: 6, programs: 3, peers: 6 }),
  search: ({ scenario, seed, run }) => run(densePlan(scenario, seed)),
} satisfies Strategy;
