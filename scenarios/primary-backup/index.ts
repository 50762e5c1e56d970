import type { Experiment } from '../../harness/experiment/experiment.js';
import { lostWrites } from './experiments/lost-writes.js';
import { stalenessOfReplicas } from './experiments/staleness.js';
import { switchOverGap } from './experiments/switch-over-gap.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  bugEarlyAnswer,
  bugLateConfirmation,
  bugOvertakenCopy,
  bugStaleRead,
  lostAcknowledgedWrites,
  semiSynchronous,
  staleReplicas,
} from './copies-and-reads.js';
import { unsyncedDisk, wipedDisk } from './disks.js';
import {
  bugEarlyJoin,
  bugForgottenVote,
  bugLaggingBackup,
  happyPath,
  lastCopy,
  manualFailover,
  manualFailoverOutOfSync,
  manualFailoverWitness,
  primaryCrash,
  twoSites,
  wrongOperator,
} from './failover.js';
import {
  bugEarlyDrop,
  bugStalePrimary,
  falseSuspicion,
  pairFailStop,
  splitBrain,
  splitBrainEpochs,
  splitBrainWitness,
} from './split-brain.js';
import { fleet } from './fleet.js';
import { stormy, stormyLocal, stormyReplica, stormySmall } from './stormy.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  primaryCrash,
  semiSynchronous,
  pairFailStop,
  falseSuspicion,
  splitBrain,
  splitBrainEpochs,
  splitBrainWitness,
  manualFailover,
  manualFailoverOutOfSync,
  manualFailoverWitness,
  wrongOperator,
  twoSites,
  lastCopy,
  fleet,
  lostAcknowledgedWrites,
  staleReplicas,
  wipedDisk,
  unsyncedDisk,
  stormy,
  stormyLocal,
  stormyReplica,
  stormySmall,
  switchOverGap,
  lostWrites,
  stalenessOfReplicas,
  bugEarlyAnswer,
  bugOvertakenCopy,
  bugStalePrimary,
  bugLaggingBackup,
  bugForgottenVote,
  bugEarlyDrop,
  bugEarlyJoin,
  bugStaleRead,
  bugLateConfirmation,
];
