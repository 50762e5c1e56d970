import type { MessageOfType, NodeId } from '../../engine/index.js';
import { executeUpTo } from './execution.js';
import { sendPrepareOk } from './following.js';
import { isPrimary, quorum, sendToOthers } from './group.js';
import { prepareMessage } from './leading.js';
import { grantLease, noteLease } from './lease.js';
import { append, opNumber } from './log.js';
import type { Entry, Replica, ViewstampedReplication } from './shape.js';
import { hearOfLaterView } from './state-transfer.js';

// -- The primary --

/** Section 4.1, step 3: appends the request under the next op-number and sends PREPARE to the other replicas. */
export function prepare(replica: Replica, entry: Entry): void {
  const { volatile } = replica;
  append(volatile, entry);
  sendToOthers(replica, prepareMessage(replica, entry));
  commitPrepared(replica);
}

/** Step 5: PREPAREOK for n means that the backup has all operations up to n. */
export function onPrepareOk(
  replica: Replica,
  { v, n }: MessageOfType<ViewstampedReplication, 'PrepareOk'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  if (v !== volatile.viewNumber || !isPrimary(replica)) return;
  const at = replica.bug('counts-messages-not-senders')
    ? -1
    : volatile.prepared.findIndex(({ backup }) => backup === from);
  if (at < 0) volatile.prepared.push({ backup: from, n });
  else if (n > volatile.prepared[at]!.n) volatile.prepared[at] = { backup: from, n };
  commitPrepared(replica);
}

/** Commits the requests that f backups have prepared. Including the primary, f + 1 replicas then have them. */
export function commitPrepared(replica: Replica): void {
  const { volatile } = replica;
  const f = quorum(volatile.configuration) - 1;
  const k = f === 0 ? opNumber(volatile) : preparedBy(volatile.prepared, f);
  if (k > volatile.commitNumber) executeUpTo(replica, k);
}

/** The highest op-number that f backups have prepared. */
function preparedBy(prepared: readonly { readonly n: number }[], f: number): number {
  let highest = 0;
  // Start with the latest entry, so that most others can be skipped. With a planted bug, the list grows without limit.
  for (let i = prepared.length - 1; i >= 0; i--) {
    const { n } = prepared[i]!;
    if (n <= highest) continue;
    let backups = 0;
    for (const other of prepared) if (other.n >= n) backups += 1;
    if (backups >= f) highest = n;
  }
  return highest;
}

export function onLeaseGranted(
  replica: Replica,
  { v, sentAt }: MessageOfType<ViewstampedReplication, 'LeaseGranted'>,
  from: NodeId,
): void {
  if (v === replica.volatile.viewNumber && isPrimary(replica)) noteLease(replica, from, sentAt);
}

// -- Backups --

export function onPrepare(
  replica: Replica,
  { v, m, n, k }: MessageOfType<ViewstampedReplication, 'Prepare'>,
  from: NodeId,
): void {
  const { volatile, options } = replica;
  if (!follows(replica, v, from)) return;
  const { early } = volatile;
  if (n === opNumber(volatile) + 1 && early.size === 0) append(volatile, m);
  else if (n > opNumber(volatile) && early.size < options.windowMax) early.set(n, m);
  appendEarly(replica);
  // Step 4: a backup acknowledges a request only when it has all earlier requests. If those do not arrive, the backup
  // starts a state transfer.
  if (n > opNumber(volatile)) volatile.behind = v;
  else if (early.size === 0) volatile.behind = null;
  if (n <= opNumber(volatile)) sendPrepareOk(replica, from);
  executeUpTo(replica, k);
}

function appendEarly({ volatile }: Replica): void {
  const { early } = volatile;
  while (early.size > 0) {
    const n = opNumber(volatile) + 1;
    const entry = early.get(n);
    if (entry === undefined) break;
    early.delete(n);
    append(volatile, entry);
  }
}

/** Step 6: the primary announces its commit-number. */
export function onCommit(
  replica: Replica,
  { v, k, sentAt }: MessageOfType<ViewstampedReplication, 'Commit'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  if (!follows(replica, v, from)) return;
  if (k > opNumber(volatile)) volatile.behind = v;
  executeUpTo(replica, k);
  if (replica.options.fastReads) grantLease(replica, v, sentAt, from);
}

/** @returns true if this replica is a backup in the view of the primary that sent the message. */
function follows(replica: Replica, v: number, primary: NodeId): boolean {
  const { volatile } = replica;
  if (v < volatile.viewNumber) return false;
  volatile.timerResetAt = replica.monotonic();
  if (v === volatile.viewNumber && volatile.status === 'normal') return true;
  hearOfLaterView(replica, v, primary);
  return false;
}
