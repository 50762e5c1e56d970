import { NO_ADDITIONS } from '../../../../harness/swarm/swarm-plan.js';
import type { Strategy } from '../strategy.js';
import { AS_WRITTEN } from '../../../../harness/swarm/adds-faults.js';

/** Adds nothing to the scenario, so seeds differ only in their random choices. */
export const asWritten: Strategy = {
  name: AS_WRITTEN,
  plan: () => NO_ADDITIONS,
  weight: () => 0,
  *propose() {
    yield { plan: NO_ADDITIONS };
  },
};
