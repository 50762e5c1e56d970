import { roundTrips } from './experiments/round-trips.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  bugForgottenRegister,
  happyPath,
  majorityLost,
  minorityCrash,
  repeatedWrite,
  singleWriter,
  unsyncedDisk,
  wipedDisk,
} from './crashes-and-disks.js';
import { stormy, stormySingleWriter, stormySmall } from './stormy.js';
import {
  bugDuplicatedReply,
  bugForgottenQuery,
  bugLateReply,
  bugNewOldInversion,
  bugReusedTag,
  bugTiedTags,
} from './tags-and-replies.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  minorityCrash,
  singleWriter,
  majorityLost,
  repeatedWrite,
  wipedDisk,
  unsyncedDisk,
  stormy,
  stormySingleWriter,
  stormySmall,
  roundTrips,
  bugNewOldInversion,
  bugForgottenQuery,
  bugTiedTags,
  bugDuplicatedReply,
  bugLateReply,
  bugForgottenRegister,
  bugReusedTag,
];
