import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { againstTwoPhaseCommit } from './experiments/against-two-phase-commit.js';
import {
  cascadingCrash,
  coordinatorCrash,
  happyPath,
  partition,
  returningCoordinator,
  slowNetwork,
  stormy,
  totalFailure,
  uncertainTogether,
} from './scenarios.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  coordinatorCrash,
  uncertainTogether,
  cascadingCrash,
  returningCoordinator,
  totalFailure,
  partition,
  slowNetwork,
  againstTwoPhaseCommit,
  stormy,
];
