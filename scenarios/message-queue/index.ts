import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as deliveries from './deliveries.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  ...deliveries.scenarios,
  stormy.stormy,
  stormy.stormyAtMostOnce,
];
