import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as defined from './scenarios.js';
import { sideBySide } from './experiments/side-by-side.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  defined.noQuorum,
  defined.quorum,
  defined.quorumAndFencing,
  sideBySide,
  defined.evenSplit,
  defined.idleSuccessor,
  defined.rivalCandidates,
  defined.stormy,
  defined.stormySmall,
];
