import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as decisions from './decisions.js';
import { intro } from './intro.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  decisions.happyPath,
  decisions.coordinatorCrashes,
  decisions.cooperativeTermination,
  decisions.uncertainTogether,
  decisions.partitionDuringDecision,
  decisions.presumedAbortLateInquiry,
  decisions.lateQuestion,
  stormy.stormy,
  stormy.stormyCooperative,
  stormy.stormySmall,
  intro,
];
