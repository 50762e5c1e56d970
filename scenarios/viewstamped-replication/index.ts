import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { inheritedOperation, lateDoViewChange, latePrepareOk, startViewWithGap } from './earlier-views.js';
import { catchUp, lostMessages, lostReply, refusals } from './normal-operation.js';
import {
  promptDoViewChange,
  publishedRecovery,
  publishedStateTransfer,
  repairedRecovery,
  repairedStateTransfer,
  secondCrash,
} from './published-mistakes.js';
import { bugForgottenLease, bugStaleRead, fastReads, fastReadsBroken } from './reads.js';
import {
  orphanedEpoch,
  bugForgottenEpoch,
  bugLateRequest,
  changingGroups,
  handover,
  reconfiguration,
  secondHandover,
  viewChangeInNewEpoch,
} from './reconfiguration.js';
import { bugAnswersInViewChange, bugOldPrimary, bugOldResponse, recovery, tooManyCrashes } from './recovery.js';
import { stormy, stormyFastReads, stormyReconfiguration, stormySmall } from './stormy.js';
import {
  bugDoneTwice,
  bugDuplicatedPrepareOk,
  bugLongestLog,
  happyPath,
  laggingReplica,
  partitions,
  primaryCrash,
} from './view-changes.js';

/** Ordered from introductory to advanced. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  primaryCrash,
  recovery,
  laggingReplica,
  partitions,
  tooManyCrashes,
  lostMessages,
  lostReply,
  refusals,
  catchUp,
  latePrepareOk,
  lateDoViewChange,
  startViewWithGap,
  stormy,
  changingGroups,
  stormyReconfiguration,
  stormyFastReads,
  stormySmall,
  publishedStateTransfer,
  repairedStateTransfer,
  publishedRecovery,
  repairedRecovery,
  promptDoViewChange,
  secondCrash,
  reconfiguration,
  handover,
  secondHandover,
  orphanedEpoch,
  viewChangeInNewEpoch,
  fastReads,
  fastReadsBroken,
  inheritedOperation,
  bugLongestLog,
  bugDuplicatedPrepareOk,
  bugOldPrimary,
  bugOldResponse,
  bugAnswersInViewChange,
  bugDoneTwice,
  bugStaleRead,
  bugForgottenLease,
  bugLateRequest,
  bugForgottenEpoch,
];
