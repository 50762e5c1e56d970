import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as deliveries from './deliveries.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  deliveries.happyPath,
  deliveries.consumerCrash,
  deliveries.lostAcknowledgement,
  deliveries.carelessConsumer,
  deliveries.atLeastOnce,
  deliveries.atMostOnce,
  deliveries.atMostOnceLoses,
  deliveries.slowConsumer,
  deliveries.slowWork,
  deliveries.twoMemories,
  deliveries.queueCrash,
  deliveries.lostReplies,
  stormy.stormy,
  stormy.stormyAtMostOnce,
];
