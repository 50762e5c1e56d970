import { roundTrips } from './experiments/round-trips.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as crashesAndDisks from './crashes-and-disks.js';
import * as stormy from './stormy.js';
import * as tagsAndReplies from './tags-and-replies.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  crashesAndDisks.happyPath,
  crashesAndDisks.minorityCrash,
  crashesAndDisks.singleWriter,
  crashesAndDisks.majorityLost,
  crashesAndDisks.repeatedWrite,
  crashesAndDisks.wipedDisk,
  crashesAndDisks.unsyncedDisk,
  stormy.stormy,
  stormy.stormySingleWriter,
  stormy.stormySmall,
  roundTrips,
  tagsAndReplies.bugNewOldInversion,
  tagsAndReplies.bugForgottenQuery,
  tagsAndReplies.bugTiedTags,
  tagsAndReplies.bugDuplicatedReply,
  tagsAndReplies.bugLateReply,
  crashesAndDisks.bugForgottenRegister,
  tagsAndReplies.bugReusedTag,
];
