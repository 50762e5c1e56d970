import type { ScenarioDefinition } from '../../schema/scenario.js';
import { failovers } from './failovers.js';
import { partialCuts } from './partial-cuts.js';
import { staleBeliefs } from './stale-beliefs.js';

/** Failures that were published, each followed by the same run with the repair. */
export const scenarios: readonly ScenarioDefinition[] = [...partialCuts, ...failovers, ...staleBeliefs];
