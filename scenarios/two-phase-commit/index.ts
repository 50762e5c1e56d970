import { twoPhaseCommit } from '../../protocols/two-phase-commit/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as decisions from './decisions.js';
import { intro } from './intro.js';
import * as replies from './replies.js';
import * as stormy from './stormy.js';

export const scenarios = scenariosOf(twoPhaseCommit, [
  ...decisions.scenarios,
  replies.outcomes,
  stormy.stormy,
  replies.stormyReplies,
  stormy.stormyCooperative,
  stormy.stormySmall,
  intro,
]);
