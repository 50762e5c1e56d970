import { AS_WRITTEN, NO_ADDITIONS } from '../../../../harness/search-entry.js';
import type { Strategy } from '../strategy.js';

/** Adds nothing to the scenario, so seeds differ only in their random choices. */
export const asWritten: Strategy = {
  name: AS_WRITTEN,
  plan: () => NO_ADDITIONS,
  weight: () => 0,
  *propose() {
    yield { plan: NO_ADDITIONS };
  },
};
