import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { damagedDisk, lyingDisk, unsyncedDisk } from './disks.js';
import {
  bugEpochAgain,
  bugEpochBeforeHistory,
  bugForgottenEpoch,
  bugKeptUncommitted,
  bugMissedProposal,
  bugRepeatedAck,
  bugUnsyncedHistory,
  bugWholeHistory,
} from './epochs-and-histories.js';
import { connectionReset, idleLeader, noQuorum, silentLeader } from './failure-detection.js';
import { intro } from './intro.js';
import { happyPath, lateFollowers, leaderCrash, minority, overloaded, twoLeaders } from './leaders.js';
import { broadcastDeposed, bugLateSync, localReads, readModes, syncDeposed, syncReads } from './reads.js';
import { stormy, stormyLocal, stormySmall, stormySync, zookeeperStormy } from './stormy.js';
import { adoptedHistory, catchUp, notMostRecent, refusedEpoch } from './synchronization.js';

/** Ordered from basic to advanced. `intro` is last, because tools take the first scenario as a typical workload. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  leaderCrash,
  lateFollowers,
  twoLeaders,
  minority,
  idleLeader,
  silentLeader,
  connectionReset,
  noQuorum,
  refusedEpoch,
  overloaded,
  adoptedHistory,
  notMostRecent,
  catchUp,
  unsyncedDisk,
  damagedDisk,
  lyingDisk,
  localReads,
  syncReads,
  syncDeposed,
  broadcastDeposed,
  readModes,
  stormy,
  zookeeperStormy,
  stormySync,
  stormyLocal,
  stormySmall,
  bugMissedProposal,
  bugWholeHistory,
  bugKeptUncommitted,
  bugUnsyncedHistory,
  bugEpochBeforeHistory,
  bugForgottenEpoch,
  bugEpochAgain,
  bugRepeatedAck,
  bugLateSync,
  intro,
];
