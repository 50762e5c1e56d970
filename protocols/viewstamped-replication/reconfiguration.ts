import type { MessageOfType, NodeId } from '../../engine/index.js';
import { becomeUpToDate, enterEpoch, type Beginning } from './epochs.js';
import { executeUpTo } from './execution.js';
import { quorum } from './group.js';
import { beginRecovery } from './recovery-requests.js';
import type { Replica, ViewstampedReplication } from './shape.js';
import { askForState } from './state-transfer.js';

// Section 7.1: the messages that announce a new epoch. See epochs.ts for the epoch transition itself.

export function onStartEpoch(
  replica: Replica,
  message: MessageOfType<ViewstampedReplication, 'StartEpoch'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  const { e } = message;
  commitOldEpoch(replica, message);
  if (e > volatile.epochNumber) {
    enterEpoch(replica, message);
    volatile.waiting.clear();
    // A replica that is still recovering must restart recovery in the new epoch, because it may have made promises
    // there too.
    if (volatile.status === 'recovering' || volatile.recoverAfter !== null) return beginRecovery(replica);
    volatile.status = 'transitioning';
    if (!becomeUpToDate(replica) && volatile.behind !== null) askForState(replica);
  }
  if (e === volatile.epochNumber && volatile.status === 'normal') replica.send(from, { type: 'EpochStarted', e });
}

/**
 * Executes the remaining operations of the old epoch, up to its reconfiguration. This is possible only if the replica's
 * log is from the view that committed the reconfiguration, or from a later view.
 */
function commitOldEpoch(replica: Replica, { e, v, n }: Beginning): void {
  const { epochNumber, lastNormalView, status } = replica.volatile;
  const hasLog = status === 'normal' || status === 'view-change';
  if (e === epochNumber + 1 && hasLog && lastNormalView >= v) executeUpTo(replica, n);
}

/**
 * Section 7.1.2: a replaced replica keeps serving state transfers until f' + 1 replicas in the new group are up to
 * date.
 */
export function onEpochStarted(
  replica: Replica,
  _: MessageOfType<ViewstampedReplication, 'EpochStarted'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  const { configuration, epochStarted } = volatile;
  if (!epochStarted.includes(from)) epochStarted.push(from);
  if (volatile.status !== 'transitioning' || configuration.includes(replica.id)) return;
  if (epochStarted.length < quorum(configuration)) return;
  replica.mark('shut-down', { e: volatile.epochNumber });
  volatile.status = 'shut-down';
  volatile.behind = null;
}
