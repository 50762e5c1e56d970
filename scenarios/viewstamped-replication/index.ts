import { viewstampedReplication } from '../../protocols/viewstamped-replication/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as earlierViews from './earlier-views.js';
import * as normalOperation from './normal-operation.js';
import * as publishedMistakes from './published-mistakes.js';
import * as reads from './reads.js';
import * as reconfiguration from './reconfiguration.js';
import * as recovery from './recovery.js';
import * as stormy from './stormy.js';
import * as viewChanges from './view-changes.js';

/** Ordered from introductory to advanced. */
export const scenarios = scenariosOf(viewstampedReplication, [
  viewChanges.happyPath,
  viewChanges.primaryCrash,
  recovery.recovery,
  viewChanges.laggingReplica,
  viewChanges.partitions,
  recovery.tooManyCrashes,
  ...normalOperation.scenarios,
  earlierViews.latePrepareOk,
  earlierViews.lateDoViewChange,
  earlierViews.startViewWithGap,
  stormy.stormy,
  reconfiguration.changingGroups,
  stormy.stormyReconfiguration,
  stormy.stormyFastReads,
  stormy.stormySmall,
  ...publishedMistakes.scenarios,
  reconfiguration.reconfiguration,
  reconfiguration.handover,
  reconfiguration.secondHandover,
  reconfiguration.orphanedEpoch,
  reconfiguration.viewChangeInNewEpoch,
  reads.fastReads,
  reads.fastReadsBroken,
  earlierViews.inheritedOperation,
  viewChanges.bugLongestLog,
  viewChanges.bugDuplicatedPrepareOk,
  recovery.bugOldPrimary,
  recovery.bugOldResponse,
  recovery.bugAnswersInViewChange,
  viewChanges.bugDoneTwice,
  reads.bugStaleRead,
  reads.bugForgottenLease,
  reconfiguration.bugLateRequest,
  reconfiguration.bugForgottenEpoch,
]);
