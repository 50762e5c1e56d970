import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  atLeastOnce,
  atMostOnce,
  atMostOnceLoses,
  carelessConsumer,
  consumerCrash,
  happyPath,
  lostAcknowledgement,
  lostReplies,
  queueCrash,
  slowConsumer,
  slowWork,
  twoMemories,
} from './deliveries.js';
import { stormy, stormyAtMostOnce } from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  consumerCrash,
  lostAcknowledgement,
  carelessConsumer,
  atLeastOnce,
  atMostOnce,
  atMostOnceLoses,
  slowConsumer,
  slowWork,
  twoMemories,
  queueCrash,
  lostReplies,
  stormy,
  stormyAtMostOnce,
];
