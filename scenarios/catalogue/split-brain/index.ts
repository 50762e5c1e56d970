import type { Experiment } from '../../experiments/experiment.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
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
import { sideBySide } from '../../experiments/split-brain/side-by-side.js';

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
