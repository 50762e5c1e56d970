import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  evenSplit,
  idleSuccessor,
  noQuorum,
  quorum,
  quorumAndFencing,
  rivalCandidates,
  stormy,
  stormySmall,
} from './scenarios.js';
import { sideBySide } from './experiments/side-by-side.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  noQuorum,
  quorum,
  quorumAndFencing,
  sideBySide,
  evenSplit,
  idleSuccessor,
  rivalCandidates,
  stormy,
  stormySmall,
];
