import { abd } from '../../protocols/abd/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { roundTrips } from './experiments/round-trips.js';
import * as crashesAndDisks from './crashes-and-disks.js';
import * as stormy from './stormy.js';
import * as tagsAndReplies from './tags-and-replies.js';

/** Ordered from introductory to advanced. */
export const scenarios = scenariosOf(abd, [
  ...crashesAndDisks.scenarios,
  stormy.stormy,
  stormy.stormySingleWriter,
  stormy.stormySmall,
  roundTrips,
  tagsAndReplies.bugNewOldInversion,
  tagsAndReplies.bugForgottenQuery,
  tagsAndReplies.bugTiedTags,
  tagsAndReplies.bugDuplicatedReply,
  tagsAndReplies.bugLateReply,
  ...crashesAndDisks.bugScenarios,
  tagsAndReplies.bugReusedTag,
]);
