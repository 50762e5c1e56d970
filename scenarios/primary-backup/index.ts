import { primaryBackup } from '../../protocols/primary-backup/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { lostWrites } from './experiments/lost-writes.js';
import { stalenessOfReplicas } from './experiments/staleness.js';
import { switchOverGap } from './experiments/switch-over-gap.js';
import * as copiesAndReads from './copies-and-reads.js';
import * as disks from './disks.js';
import * as failover from './failover.js';
import * as splitBrain from './split-brain.js';
import { fleet } from './fleet.js';
import * as stormy from './stormy.js';

/** Ordered from introductory to advanced. */
export const scenarios = scenariosOf(primaryBackup, [
  failover.happyPath,
  failover.primaryCrash,
  copiesAndReads.semiSynchronous,
  splitBrain.pairFailStop,
  splitBrain.falseSuspicion,
  splitBrain.splitBrain,
  splitBrain.splitBrainEpochs,
  splitBrain.splitBrainWitness,
  failover.manualFailover,
  failover.manualFailoverOutOfSync,
  failover.manualFailoverWitness,
  failover.wrongOperator,
  failover.twoSites,
  failover.lastCopy,
  fleet,
  copiesAndReads.lostAcknowledgedWrites,
  copiesAndReads.staleReplicas,
  disks.wipedDisk,
  disks.unsyncedDisk,
  stormy.stormy,
  stormy.stormyLocal,
  stormy.stormyReplica,
  stormy.stormySmall,
  switchOverGap,
  lostWrites,
  stalenessOfReplicas,
  copiesAndReads.bugEarlyAnswer,
  copiesAndReads.bugOvertakenCopy,
  splitBrain.bugStalePrimary,
  failover.bugLaggingBackup,
  failover.bugForgottenVote,
  splitBrain.bugEarlyDrop,
  failover.bugEarlyJoin,
  copiesAndReads.bugStaleRead,
  copiesAndReads.bugLateConfirmation,
]);
