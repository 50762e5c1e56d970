import type { Experiment } from '../../harness/experiment/experiment.js';
import { lossAgainstConfidence } from './experiments/loss-against-confidence.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { intro } from './intro.js';
import { lastMessenger, lossyMessengers } from './messengers.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  lossyMessengers,
  lastMessenger,
  lossAgainstConfidence,
  intro,
];
