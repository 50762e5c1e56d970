import type { DeepReadonly, MessageOfType, NodeId } from '../../engine/index.js';
import { forgetStale, isStale, mergeCrashVector, STALE } from './crash-vector.js';
import { enterView, settle } from './following.js';
import { isPrimary, primaryOf, quorum } from './group.js';
import { adoptLog, opNumber, wholeLog } from './log.js';
import type { Replica, Response, ViewstampedReplication } from './shape.js';

/** Section 4.3, step 2: a replica responds only if its status is normal. The primary includes its state. */
export function onRecovery(
  replica: Replica,
  { x, crashVector }: MessageOfType<ViewstampedReplication, 'Recovery'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  mergeCrashVector(replica, crashVector);
  forgetStale(replica, volatile.doViewChanges);
  if (volatile.status !== 'normal' && !replica.bug('answers-recovery-in-view-change')) return;
  replica.send(from, { type: 'RecoveryResponse', e: volatile.epochNumber, x, ...response(replica) });
}

function response(replica: Replica): Response {
  const { volatile } = replica;
  const { lastNormalView: v, commitNumber: k, viewStart, crashVector } = volatile;
  const state = isPrimary(replica) ? { log: wholeLog(volatile), n: opNumber(volatile), k, viewStart } : null;
  return { v, state, crashVector };
}

export function onRecoveryResponse(
  replica: Replica,
  message: MessageOfType<ViewstampedReplication, 'RecoveryResponse'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  const { x, v, state, crashVector } = message;
  if (volatile.status !== 'recovering' || volatile.numbering !== null) return;
  if (x !== volatile.nonce && !replica.bug('ignores-nonce'))
    return replica.mark('refused-nonce', undefined, 'the response belongs to an earlier recovery attempt');
  if (isStale(replica, from, crashVector)) return replica.mark('refused-stale-message', { from }, STALE);
  mergeCrashVector(replica, crashVector);
  const known = volatile.recoveryResponses.get(from);
  const newer = known === undefined || v > known.v || (v === known.v && (state?.n ?? 0) >= (known.state?.n ?? 0));
  if (newer) volatile.recoveryResponses.set(from, { v, state, crashVector });
  forgetStale(replica, volatile.recoveryResponses);
  considerRecovered(replica);
}

/**
 * Step 3: recovery needs f + 1 responses. One of them must come from the primary of the latest view that any response
 * reports.
 */
function considerRecovered(replica: Replica): void {
  const { volatile } = replica;
  const { configuration, recoveryResponses } = volatile;
  if (recoveryResponses.size < quorum(configuration)) return;
  let latest = -1;
  for (const [from, { v, state }] of recoveryResponses) {
    if (replica.bug('recovers-without-primary') && (state === null || primaryOf(volatile, v) !== from)) continue;
    latest = Math.max(latest, v);
  }
  if (latest < 0) return;
  const primary = primaryOf(volatile, latest);
  const answer = recoveryResponses.get(primary);
  if (answer === undefined || answer.v !== latest || answer.state === null) return;
  const { log, k } = answer.state;
  volatile.recoveryResponses = new Map();
  volatile.recoverAfter = possiblyCommittedReconfiguration(replica, answer.state);
  if (!configuration.includes(replica.id)) {
    // The replica is not a member of this group, so it has made no promises that it needs to recover.
    volatile.status = 'waiting';
    return;
  }
  adoptLog(replica, log);
  enterView(replica, latest);
  replica.mark('recovered', { v: latest, n: opNumber(volatile) });
  settle(replica, k);
}

/**
 * Checks whether this replica may have taken part in the next epoch before it crashed. That is possible only if the
 * recovered log contains a reconfiguration that was committed. A reconfiguration proposed in the current view is not
 * committed, or the primary would have left this epoch. A reconfiguration from an earlier view may have been committed
 * by an earlier primary, so the replica must also recover in the next epoch (epochs.ts).
 *
 * @returns the op-number of a possibly committed reconfiguration, or null if there is none.
 */
function possiblyCommittedReconfiguration(
  replica: Replica,
  state: DeepReadonly<NonNullable<Response['state']>>,
): number | null {
  const { epochStart } = replica.volatile;
  const { log, viewStart } = state;
  const end = log.entries.find(({ command, opNumber }) => command.op === 'reconfigure' && opNumber > epochStart);
  if (end === undefined || end.opNumber > viewStart || replica.bug('forgets-next-epoch')) return null;
  return end.opNumber;
}
