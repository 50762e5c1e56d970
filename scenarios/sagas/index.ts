import type { Experiment } from '../../harness/experiment/experiment.js';
import { sideBySide } from './experiments/side-by-side.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as compensation from './compensation.js';
import * as publishing from './publishing.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  ...compensation.scenarios,
  ...publishing.scenarios,
  stormy.stormy,
  stormy.stormyChoreographed,
  stormy.recovery,
  sideBySide,
];
