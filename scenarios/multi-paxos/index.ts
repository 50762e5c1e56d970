import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { unsyncedDisk, unsyncedDiskCareless } from './disks.js';
import {
  bugOmittedSnapshot,
  bugStaleRead,
  gap,
  happyPath,
  laggingLearner,
  leaderCrash,
  minority,
  noPrimaryOrder,
} from './leaders-and-slots.js';
import {
  bugDuplicatedVote,
  bugForgottenPromise,
  bugIgnoredVotes,
  bugLastPromise,
  bugOldPromise,
  bugOwnVote,
  bugUnsafeQuorums,
  flexibleQuorums,
  flexibleQuorumsStuck,
} from './promises-and-votes.js';
import {
  bugUnpromised,
  bugWindow,
  grow,
  laggingReconfiguration,
  reconfigurationLeaderCrash,
  replaceOneByOne,
  shrink,
} from './reconfiguration.js';
import { stormy, stormyDisks, stormyFlexibleQuorums, stormyReconfiguration, stormySmall } from './stormy.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  leaderCrash,
  gap,
  noPrimaryOrder,
  laggingLearner,
  flexibleQuorums,
  flexibleQuorumsStuck,
  minority,
  grow,
  shrink,
  replaceOneByOne,
  reconfigurationLeaderCrash,
  laggingReconfiguration,
  unsyncedDisk,
  unsyncedDiskCareless,
  stormy,
  stormyDisks,
  stormyReconfiguration,
  stormySmall,
  stormyFlexibleQuorums,
  bugUnsafeQuorums,
  bugLastPromise,
  bugForgottenPromise,
  bugIgnoredVotes,
  bugOwnVote,
  bugOldPromise,
  bugDuplicatedVote,
  bugOmittedSnapshot,
  bugWindow,
  bugUnpromised,
  bugStaleRead,
];
