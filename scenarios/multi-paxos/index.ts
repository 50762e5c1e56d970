import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as disks from './disks.js';
import * as leadersAndSlots from './leaders-and-slots.js';
import * as promisesAndVotes from './promises-and-votes.js';
import * as reconfiguration from './reconfiguration.js';
import * as stormy from './stormy.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  leadersAndSlots.happyPath,
  leadersAndSlots.leaderCrash,
  leadersAndSlots.gap,
  leadersAndSlots.noPrimaryOrder,
  leadersAndSlots.laggingLearner,
  promisesAndVotes.flexibleQuorums,
  promisesAndVotes.flexibleQuorumsStuck,
  leadersAndSlots.minority,
  reconfiguration.grow,
  reconfiguration.shrink,
  reconfiguration.replaceOneByOne,
  reconfiguration.reconfigurationLeaderCrash,
  reconfiguration.laggingReconfiguration,
  disks.unsyncedDisk,
  disks.unsyncedDiskCareless,
  stormy.stormy,
  stormy.stormyDisks,
  stormy.stormyReconfiguration,
  stormy.stormySmall,
  stormy.stormyFlexibleQuorums,
  promisesAndVotes.bugUnsafeQuorums,
  promisesAndVotes.bugLastPromise,
  promisesAndVotes.bugForgottenPromise,
  promisesAndVotes.bugIgnoredVotes,
  promisesAndVotes.bugOwnVote,
  promisesAndVotes.bugOldPromise,
  promisesAndVotes.bugDuplicatedVote,
  leadersAndSlots.bugOmittedSnapshot,
  reconfiguration.bugWindow,
  reconfiguration.bugUnpromised,
  leadersAndSlots.bugStaleRead,
];
