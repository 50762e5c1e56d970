import type { DeepReadonly, MessageOfType, NodeId } from '../../engine/index.js';
import { armElectionTimer, electionTimedOut } from '../parts/election-timer.js';
import { forgetStale, isStale, mergeCrashVector, STALE } from './crash-vector.js';
import { executeUpTo } from './execution.js';
import { enterView, settle } from './following.js';
import { isPrimary, leads, primaryOf, quorum, sendToOthers } from './group.js';
import { startLeading } from './leading.js';
import { leaseLeft } from './lease.js';
import { adoptLog, canUse, logAfter, opNumber, wholeLog } from './log.js';
import { commitPrepared } from './normal.js';
import type { Replica, Report, ViewstampedReplication } from './shape.js';
import { hearOfLaterView } from './state-transfer.js';

/**
 * Starts a view change if a backup has not heard from its primary, or a view change has not completed, within the
 * timeout.
 */
export function onElectionTimer(replica: Replica): void {
  const { volatile } = replica;
  const { status } = volatile;
  if (leads(replica) || !(status === 'normal' || status === 'view-change')) return armElectionTimer(replica);
  if (electionTimedOut(replica)) startViewChange(replica, Math.max(volatile.viewNumber, volatile.behind ?? 0) + 1);
}

// -- Section 4.2, step 1: a replica starts or joins a view change --

function startViewChange(replica: Replica, v: number): void {
  const { volatile } = replica;
  replica.mark('started-view-change', { v });
  volatile.viewNumber = v;
  volatile.status = 'view-change';
  volatile.startViewChanges = [];
  volatile.doViewChanges = new Map();
  volatile.didViewChange = false;
  volatile.behind = null;
  volatile.early.clear();
  volatile.waiting.clear();
  sendToOthers(replica, { type: 'StartViewChange', e: volatile.epochNumber, v });
  armElectionTimer(replica);
  considerDoViewChange(replica);
}

export function onStartViewChange(
  replica: Replica,
  { v }: MessageOfType<ViewstampedReplication, 'StartViewChange'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  if (v > volatile.viewNumber) startViewChange(replica, v);
  if (v === volatile.viewNumber && volatile.status === 'view-change') noteStartViewChange(replica, from);
}

function noteStartViewChange(replica: Replica, from: NodeId): void {
  const { startViewChanges } = replica.volatile;
  if (!startViewChanges.includes(from)) startViewChanges.push(from);
  considerDoViewChange(replica);
}

// -- Step 2: upon STARTVIEWCHANGE from f others, a replica sends its log to the new primary --

function considerDoViewChange(replica: Replica): void {
  const { volatile } = replica;
  const { configuration, epochNumber: e, viewNumber: v } = volatile;
  if (volatile.didViewChange || volatile.startViewChanges.length < quorum(configuration) - 1) return;
  const left = leaseLeft(replica);
  if (left > 0) {
    replica.mark('waits-for-lease', undefined, 'the old primary may still be serving reads under a lease');
    return replica.setTimer('lease', left);
  }
  volatile.didViewChange = true;
  const primary = primaryOf(volatile, v);
  if (primary === replica.id) considerStartView(replica);
  else replica.send(primary, { type: 'DoViewChange', e, v, ...report(replica) });
}

export function onLeaseTimer(replica: Replica): void {
  if (replica.volatile.status === 'view-change') considerDoViewChange(replica);
}

/** Section 5.3: the report contains the checkpoint, which the new primary may lack, and the log after it. */
function report({ volatile }: Replica): Report {
  const { lastNormalView, commitNumber, crashVector } = volatile;
  return { vNormal: lastNormalView, n: opNumber(volatile), k: commitNumber, log: wholeLog(volatile), crashVector };
}

/** Retransmits the messages of this view change, in case they were lost. */
export function repeatViewChange(replica: Replica): void {
  const { volatile } = replica;
  const { epochNumber: e, viewNumber: v, didViewChange } = volatile;
  sendToOthers(replica, { type: 'StartViewChange', e, v });
  const primary = primaryOf(volatile, v);
  if (didViewChange && primary !== replica.id) {
    replica.send(primary, { type: 'DoViewChange', e, v, ...report(replica) });
  }
}

// -- Step 3: the new primary --

export function onDoViewChange(
  replica: Replica,
  message: MessageOfType<ViewstampedReplication, 'DoViewChange'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  const { v, vNormal, n, k, log, crashVector } = message;
  if (isStale(replica, from, crashVector)) return replica.mark('refused-stale-message', { from }, STALE);
  if (v > volatile.viewNumber) startViewChange(replica, v);
  if (v !== volatile.viewNumber || volatile.status !== 'view-change') return;
  if (primaryOf(volatile, v) !== replica.id) return;
  mergeCrashVector(replica, crashVector);
  volatile.doViewChanges.set(from, { vNormal, n, k, log, crashVector });
  forgetStale(replica, volatile.doViewChanges);
  // DOVIEWCHANGE implies that its sender has started the view change.
  noteStartViewChange(replica, from);
  considerStartView(replica);
}

/**
 * Once the new primary has f + 1 DOVIEWCHANGE messages, including its own, it adopts the log with the largest v' (the
 * last view in which the sender's status was normal). If several logs have that v', it adopts the longest. A committed
 * request was prepared on f + 1 replicas, so at least one of these logs contains it.
 */
function considerStartView(replica: Replica): void {
  const { volatile } = replica;
  const { status, configuration, doViewChanges, viewNumber: v } = volatile;
  if (status !== 'view-change' || !volatile.didViewChange || doViewChanges.size + 1 < quorum(configuration)) return;
  let best: DeepReadonly<Report> = report(replica);
  let k = best.k;
  for (const other of doViewChanges.values()) {
    if (isBetter(replica, other, best)) best = other;
    k = Math.max(k, other.k);
  }
  adoptLog(replica, best.log);
  enterView(replica, v);
  startLeading(replica);
  replica.mark('started-view', { v, n: opNumber(volatile) });
  if (replica.bug('forgets-client-table')) volatile.underWay.clear();
  const { epochNumber: e, logStart } = volatile;
  sendToOthers(replica, { type: 'StartView', e, v, log: logAfter(replica, logStart), n: opNumber(volatile), k });
  volatile.doViewChanges.clear();
  // Step 4: the primary executes the requests known to be committed and resumes normal operation.
  executeUpTo(replica, k);
  if (isPrimary(replica)) commitPrepared(replica);
}

function isBetter(replica: Replica, a: DeepReadonly<Report>, b: DeepReadonly<Report>): boolean {
  if (a.vNormal !== b.vNormal && !replica.bug('picks-log-by-op-number')) return a.vNormal > b.vNormal;
  return a.n > b.n;
}

// -- Step 5: the backups --

export function onStartView(
  replica: Replica,
  { v, log, k }: MessageOfType<ViewstampedReplication, 'StartView'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  if (v < volatile.viewNumber || (v === volatile.viewNumber && volatile.status === 'normal')) return;
  if (!canUse(replica, log)) return hearOfLaterView(replica, v, from);
  adoptLog(replica, log);
  enterView(replica, v);
  settle(replica, k);
}
