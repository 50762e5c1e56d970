import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  cooperativeTermination,
  coordinatorCrashes,
  happyPath,
  lateQuestion,
  partitionDuringDecision,
  presumedAbortLateInquiry,
  uncertainTogether,
} from './decisions.js';
import { intro } from './intro.js';
import { stormy, stormyCooperative, stormySmall } from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  coordinatorCrashes,
  cooperativeTermination,
  uncertainTogether,
  partitionDuringDecision,
  presumedAbortLateInquiry,
  lateQuestion,
  stormy,
  stormyCooperative,
  stormySmall,
  intro,
];
