import { splitBrain } from '../../protocols/split-brain/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as defined from './scenarios.js';
import { sideBySide } from './experiments/side-by-side.js';

export const scenarios = scenariosOf(splitBrain, [
  defined.noQuorum,
  defined.quorum,
  defined.quorumAndFencing,
  sideBySide,
  defined.evenSplit,
  defined.idleSuccessor,
  defined.rivalCandidates,
  defined.stormy,
  defined.stormySmall,
]);
