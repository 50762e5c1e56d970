import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { consumersOf } from './layout.js';
import { epochField, hasRead, withRead } from './read-epochs.js';
import type { Assignment, Group, PartitionedLog, PartitionedLogNode } from './shape.js';

// The group coordinator assigns partitions to consumers and stores their committed offsets.

/** Starts a rebalance, because the coordinator forgets its members on restart. Consumers have `rebalanceMs` to join. */
export function startCoordinator(node: PartitionedLogNode): void {
  if (consumersOf(node).length > 0) rebalance(node);
}

function rebalance(node: PartitionedLogNode): void {
  node.volatile.group.joined = new Set();
  node.setTimer('rebalance', ms(node.options.rebalanceMs));
}

/**
 * Handles a consumer's request to join the group. A member that restarts within its session timeout keeps its
 * partitions (static membership, KIP-345). A new member triggers a rebalance. More new members may follow, so the
 * rebalance does not end until the new member sends `Join` again.
 */
export function onJoin(node: PartitionedLogNode, _: object, from: NodeId): void {
  const { group } = node.volatile;
  const isMember = group.members.has(from);
  group.members.set(from, node.monotonic());
  if (group.joined === null && isMember) return sendAssignment(node, from);
  if (group.joined === null) rebalance(node);
  group.joined!.add(from);
  if (isMember && group.joined!.size === group.members.size) assign(node);
}

/**
 * Ends a rebalance, after all members have rejoined or the timeout has expired. The partitions are reassigned in a new
 * generation, and commits from earlier generations are rejected from now on.
 */
export function assign(node: PartitionedLogNode): void {
  const { durable, volatile, options } = node;
  const { group } = volatile;
  node.cancelTimer('rebalance');
  // Remove the members that have not rejoined. They learn of their removal from the reply to their next message.
  for (const member of group.members.keys()) if (!group.joined!.has(member)) group.members.delete(member);
  group.joined = null;
  const members = consumersOf(node).filter((consumer) => group.members.has(consumer));
  const { generation } = durable.group;
  durable.group = { ...durable.group, generation: generation + 1 };
  group.owners = Array.from(
    { length: options.partitions },
    (_, partition) => members[partition % members.length] ?? null,
  );
  node.mark('rebalanced', { generation: generation + 1, owners: group.owners });
  for (const member of members) sendAssignment(node, member);
}

/** Sends a member its partitions, with the committed offset and current leader of each. */
function sendAssignment(node: PartitionedLogNode, member: NodeId): void {
  const { durable, volatile } = node;
  const { generation, offsets, read } = durable.group;
  const partitions = volatile.group.owners.flatMap((owner, partition): Assignment[] => {
    if (owner !== member) return [];
    const { leader } = durable.cluster!.partitions[partition]!;
    const epochs = node.options.uncleanElection ? { read: read?.[partition] ?? [] } : {};
    return [{ partition, offset: offsets[partition] ?? 0, leader, ...epochs }];
  });
  node.send(member, { type: 'Assign', generation, partitions });
}

export function onStillHere(
  node: PartitionedLogNode,
  { generation }: MessageOfType<PartitionedLog, 'StillHere'>,
  from: NodeId,
): void {
  const { group } = node.volatile;
  const isMember = group.joined === null && group.members.has(from) && generation === node.durable.group.generation;
  if (!isMember) return node.send(from, { type: 'Rejoin', generation });
  group.members.set(from, node.monotonic());
  sendAssignment(node, from);
}

/** Removes consumers whose session has timed out, and starts a rebalance to reassign their partitions. */
export function checkMembers(node: PartitionedLogNode): void {
  const { group } = node.volatile;
  if (group.joined !== null) return;
  const since = node.monotonic() - ms(node.options.sessionMs);
  const silent = [...group.members].filter(([, heardAt]) => heardAt < since);
  for (const [member] of silent) group.members.delete(member);
  if (silent.length > 0) rebalance(node);
}

/**
 * Stores a committed offset. With effectively-once delivery, the commit also carries the last record's effect, and both
 * are written atomically.
 */
export function onCommit(
  node: PartitionedLogNode,
  { generation, partition, offset, epoch, effect, deadLetter }: MessageOfType<PartitionedLog, 'Commit'>,
  from: NodeId,
): void {
  const { durable, options } = node;
  const { group } = durable;
  if (generation !== group.generation && !node.bug('ignores-generations')) {
    node.mark('refused-commit', { partition, offset, consumer: from }, 'the commit is from an earlier generation');
    return node.send(from, { type: 'Rejoin', generation });
  }
  if (!isRepeated(group, partition, offset, epoch)) {
    const offsets = Array.from({ length: options.partitions }, (_, i) => group.offsets[i] ?? 0);
    offsets[partition] = offset;
    const deadLetters = deadLetter === null ? group.deadLetters : [...group.deadLetters, { ...deadLetter }];
    const effects = effect === null ? group.effects : { ...effect, count: group.effects.count + 1 };
    durable.group = { ...group, offsets, effects, deadLetters: deadLetters.slice(-options.deadLettersMax) };
    if (epoch !== undefined) {
      const read = offsets.map((_, i) => group.read?.[i] ?? []);
      read[partition] = withRead(read[partition]!, epoch, offset);
      durable.group = { ...durable.group, read };
    }
    if (effect !== null) node.mark('effect', { ...effect });
    if (deadLetter !== null) node.mark('set-aside', { ...deadLetter });
  }
  node.send(from, { type: 'Committed', generation, partition, offset, ...epochField(epoch) });
}

/**
 * True if this commit is a retry after a lost reply. After a truncation, a commit of the same offset with a different
 * epoch is not a retry.
 */
function isRepeated(group: Group, partition: number, offset: number, epoch: number | undefined): boolean {
  if (epoch === undefined) return offset === (group.offsets[partition] ?? 0);
  return hasRead(group.read?.[partition] ?? [], epoch, offset);
}
