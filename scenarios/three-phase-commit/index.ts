import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { againstTwoPhaseCommit } from './experiments/against-two-phase-commit.js';
import * as defined from './scenarios.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  defined.happyPath,
  defined.coordinatorCrash,
  defined.uncertainTogether,
  defined.cascadingCrash,
  defined.returningCoordinator,
  defined.totalFailure,
  defined.partition,
  defined.slowNetwork,
  againstTwoPhaseCommit,
  defined.stormy,
  defined.stormyReplies,
];
