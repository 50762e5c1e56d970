import type { MessageOfType } from '../../engine/index.js';
import { append, emptyLog, endOf, endOfEpoch, epochBefore, truncate } from './log.js';
import type { PartitionedLog, PartitionedLogNode, PartitionLog, Replica } from './shape.js';

// A follower first truncates any records that its leader does not have, and then fetches the records that it is
// missing.

export function follow(node: PartitionedLogNode, partition: number): void {
  const replica = node.volatile.replicas[partition]!;
  const log = node.durable.logs[partition]!;
  if (node.bug('truncates-to-high-watermark')) truncateTo(node, partition, replica.highWatermark);
  replica.matches = endOf(log) === 0 || node.bug('truncates-to-high-watermark');
  ask(node, partition, false);
}

/**
 * Resends the pending request to the leader of each partition, because the previous request may have been lost when a
 * connection broke.
 */
export function askLeaders(node: PartitionedLogNode): void {
  node.volatile.replicas.forEach(({ role }, partition) => {
    if (role === 'follower') ask(node, partition, true);
  });
}

function ask(node: PartitionedLogNode, partition: number, waited: boolean): void {
  const { leader, leaderEpoch, matches } = node.volatile.replicas[partition]!;
  const log = node.durable.logs[partition]!;
  if (matches) node.send(leader!, { type: 'Fetch', partition, leaderEpoch, offset: endOf(log), waited });
  else node.send(leader!, { type: 'EpochEnd', partition, leaderEpoch, epoch: epochBefore(log, endOf(log)) });
}

/** Returns the replica if it is a follower in this leader epoch, and null otherwise. */
function following(node: PartitionedLogNode, partition: number, epoch: number): Replica | null {
  const replica = node.volatile.replicas[partition]!;
  return replica.role === 'follower' && replica.leaderEpoch === epoch ? replica : null;
}

/**
 * Truncates the log to the end of the last epoch shared with the leader (KIP-101). If the leader does not have the
 * requested epoch, it replies with an earlier one, which may end earlier in the follower's log. The follower then
 * truncates to that point and asks again (KIP-279).
 *
 * For example, the leader's records have epochs 1 1 3 and the follower's have 1 2. Asked for the end of epoch 2, the
 * leader replies that epoch 1 ends at offset 2. In the follower's log it ends at offset 1. A follower that trusted the
 * first reply would keep its epoch 2 record, and the logs would diverge permanently.
 */
export function onEpochEnds(
  node: PartitionedLogNode,
  { partition, leaderEpoch, epoch, end }: MessageOfType<PartitionedLog, 'EpochEnds'>,
): void {
  const replica = following(node, partition, leaderEpoch);
  if (replica === null || replica.matches) return;
  const log = node.durable.logs[partition]!;
  const own = endOfEpoch(log, epoch);
  if (own === null) replaceLog(node, partition, emptyLog());
  else truncateTo(node, partition, node.bug('trusts-first-epoch-end') ? end : Math.min(end, own.end));
  replica.matches = own === null || own.epoch === epoch || node.bug('trusts-first-epoch-end');
  ask(node, partition, false);
}

/**
 * Truncates the log to `end`. After an unclean election, `end` can be below the start of the log. The summary of the
 * deleted records (their last epoch and their producers) then describes records that the leader does not have, so the
 * follower discards the whole log.
 */
function truncateTo(node: PartitionedLogNode, partition: number, end: number): void {
  const log = node.durable.logs[partition]!;
  const replica = node.volatile.replicas[partition]!;
  const surplus = endOf(log) - end;
  if (surplus <= 0) return;
  if (end < log.start) replaceLog(node, partition, emptyLog());
  else truncate(log, end);
  replica.highWatermark = Math.min(replica.highWatermark, end);
  node.mark('truncated', { partition, end, surplus });
}

/**
 * Replaces the log together with its high watermark. If a replica kept a high watermark of 5 with an empty log and then
 * became leader, it would acknowledge and serve its next five records before any follower had them.
 */
function replaceLog(node: PartitionedLogNode, partition: number, log: PartitionLog): void {
  node.durable.logs[partition] = log;
  node.volatile.replicas[partition]!.highWatermark = log.highWatermark;
}

export function onRecords(
  node: PartitionedLogNode,
  { partition, leaderEpoch, offset, records, highWatermark }: MessageOfType<PartitionedLog, 'Records'>,
): void {
  const replica = following(node, partition, leaderEpoch);
  const log = node.durable.logs[partition]!;
  if (replica === null || !replica.matches || offset !== endOf(log)) return;
  replica.highWatermark = Math.max(replica.highWatermark, Math.min(highWatermark, offset + records.length));
  if (records.length > 0) append(log, records, replica.highWatermark, node.options);
  ask(node, partition, false);
}

/**
 * Discards the log and restarts it at the leader's first offset. This is safe only if the reply matches the current
 * request. For example, a follower fetches offset 41 twice. The first reply contains records 41 and 42, and the leader
 * now relies on this follower to have them. The leader then deletes record 41 and replies to the second fetch with
 * "begin at 42". Acting on that stale reply would lose record 42.
 */
export function onBeginAt(
  node: PartitionedLogNode,
  { partition, leaderEpoch, asked, start, deleted }: MessageOfType<PartitionedLog, 'BeginAt'>,
): void {
  const replica = following(node, partition, leaderEpoch);
  if (replica === null || asked !== (replica.matches ? endOf(node.durable.logs[partition]!) : null)) return;
  replaceLog(node, partition, emptyLog(start, deleted));
  replica.matches = true;
  node.mark('began-anew', { partition, start }, 'the leader has already deleted the records that this follower needs');
  ask(node, partition, false);
}
