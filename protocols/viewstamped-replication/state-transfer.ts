import type { MessageOfType, NodeId } from '../../engine/index.js';
import { becomeUpToDate } from './epochs.js';
import { executeUpTo } from './execution.js';
import { enterView, settle } from './following.js';
import { isPrimary, primaryOf } from './group.js';
import { adoptLog, canUse, extendLog, logAfter, opNumber, truncate } from './log.js';
import type { Replica, ViewstampedReplication } from './shape.js';

/*
 * Section 5.2, state transfer. A replica that lags within its own view is missing only a suffix of the log. If there is
 * a later view, its uncommitted requests may also have been replaced.
 *
 * As published, a replica that learns of a later view first truncates its log to the commit-number and then requests
 * the rest. This discards prepared requests that other replicas rely on, and the response may never arrive. Three view
 * changes can then lose a committed operation (Vanlightly, analysis of VR Revisited, part 3, 2022).
 *
 * Deviation: the replica keeps its log until the response arrives, and replaces it atomically. The `truncatesEarly`
 * option selects the published behaviour.
 */

/** Starts a state transfer after learning that view `v` began without this replica. */
export function hearOfLaterView(replica: Replica, v: number, from: NodeId): void {
  const { volatile, options } = replica;
  if (volatile.behind !== null && volatile.behind >= v) return;
  replica.mark('heard-of-later-view', { v });
  volatile.behind = v;
  if (options.truncatesEarly) truncateEarly(replica, v);
  sendGetState(replica, from);
}

/**
 * Truncates the log as in the original paper. The replica does not have the new view's log yet, so its status cannot be
 * normal.
 */
function truncateEarly(replica: Replica, v: number): void {
  const { volatile } = replica;
  if (opNumber(volatile) > volatile.commitNumber) replica.mark('truncated-early');
  truncate(replica);
  volatile.viewNumber = v;
  volatile.status = 'view-change';
  volatile.startViewChanges = [];
  volatile.doViewChanges.clear();
  volatile.didViewChange = false;
  volatile.waiting.clear();
}

/** Requests state from one replica: the primary first, and a different replica on each retry. */
export function askForState(replica: Replica): void {
  const { volatile } = replica;
  const { configuration, oldConfiguration, viewNumber, status } = volatile;
  const first = primaryOf(volatile, volatile.behind ?? viewNumber);
  const group = status === 'transitioning' ? [...configuration, ...oldConfiguration] : configuration;
  const others = group.filter((other) => other !== replica.id && other !== first);
  const candidates = first === replica.id ? others : [first, ...others];
  const asked = candidates[volatile.asked % candidates.length];
  volatile.asked += 1;
  if (asked !== undefined) sendGetState(replica, asked);
}

function sendGetState(replica: Replica, to: NodeId): void {
  const { volatile } = replica;
  const v = volatile.behind ?? volatile.viewNumber;
  const sameView = v === volatile.viewNumber && volatile.status === 'normal';
  const n = sameView ? opNumber(volatile) : volatile.commitNumber;
  replica.send(to, { type: 'GetState', e: volatile.epochNumber, v, n });
}

/** A replica responds if its status is normal in the requested view or a later one. */
export function onGetState(
  replica: Replica,
  { v, n }: MessageOfType<ViewstampedReplication, 'GetState'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  const { status, viewNumber, epochNumber: e, commitNumber: k } = volatile;
  if (status === 'normal' && viewNumber >= v) {
    replica.send(from, { type: 'NewState', e, v: viewNumber, log: logAfter(replica, n), n: opNumber(volatile), k });
  } else if (e > 0 && v === 0) sendOldEpoch(replica, n, from);
}

/**
 * Section 7.1.2: any replica that has the log up to the start of the epoch, typically a replaced one, can send it.
 * Later requests are left out, because the receiver is still in view 0 and cannot know in which view they were
 * committed.
 */
function sendOldEpoch(replica: Replica, after: number, to: NodeId): void {
  const { epochNumber: e, epochStart, commitNumber } = replica.volatile;
  const log = logAfter(replica, after);
  if (commitNumber < epochStart || log.after > epochStart) return;
  const entries = log.entries.filter(({ opNumber }) => opNumber <= epochStart);
  replica.send(to, { type: 'NewState', e, v: 0, log: { ...log, entries }, n: epochStart, k: epochStart });
}

export function onNewState(
  replica: Replica,
  { v, log, n, k }: MessageOfType<ViewstampedReplication, 'NewState'>,
): void {
  const { volatile } = replica;
  if (v < volatile.viewNumber) return;
  if (v === volatile.viewNumber && volatile.status === 'normal') {
    if (n <= opNumber(volatile) || isPrimary(replica)) return;
    if (log.after <= opNumber(volatile)) extendLog(replica, log);
    else if (canUse(replica, log)) adoptLog(replica, log);
    else return;
  } else {
    if (!canUse(replica, log)) return;
    adoptLog(replica, log);
    if (volatile.status === 'transitioning') executeUpTo(replica, k);
    if (!becomeUpToDate(replica)) return;
    enterView(replica, v);
  }
  replica.mark('caught-up', { n });
  settle(replica, k);
}
