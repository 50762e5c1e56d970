import { ms, type NodeId } from '../../engine/index.js';
import { lookForLeader } from './looking.js';
import { quorum, type Phase, type ZabNode } from './shape.js';

// Failure detection: a follower detects the loss of its leader, and a leader the loss of its quorum. As in ZooKeeper,
// time is counted in ticks.

/**
 * True if `from` is this node's leader and the node is in one of `phases`. If so, also records that the leader is
 * alive.
 */
export function hearsLeader(node: ZabNode, from: NodeId, phases: readonly Phase[]): boolean {
  const { volatile } = node;
  if (volatile.leader !== from || !phases.includes(volatile.phase)) return false;
  volatile.heardAt = node.monotonic();
  return true;
}

export function onTick(node: ZabNode): void {
  const { state } = node.volatile;
  const reason = state === 'leading' ? leaderGivesUp(node) : followerGivesUp(node);
  if (reason !== null) {
    node.mark(reason);
    return lookForLeader(node);
  }
  node.setTimer('tick', ms(node.options.tickMs));
}

function ticksSince(node: ZabNode, at: number): number {
  return (node.monotonic() - at) / ms(node.options.tickMs);
}

function followerGivesUp(node: ZabNode): string | null {
  const { volatile, options } = node;
  const limit = volatile.phase === 'broadcast' ? options.syncLimit : options.initLimit;
  return ticksSince(node, volatile.heardAt) > limit ? 'lost-leader' : null;
}

/**
 * A leader without a quorum of followers returns to leader election. Returns the mark to emit in that case, otherwise
 * null.
 */
function leaderGivesUp(node: ZabNode): string | null {
  const { volatile, options } = node;
  if (volatile.phase !== 'broadcast') return ticksSince(node, volatile.since) > options.initLimit ? 'no-quorum' : null;
  let count = 1;
  for (const [follower, { acknowledged, heardAt }] of volatile.learners) {
    if (follower === node.id) continue;
    if (acknowledged && ticksSince(node, heardAt) <= options.syncLimit) count += 1;
    node.send(follower, { type: 'PING' });
  }
  return count < quorum(node) ? 'lost-quorum' : null;
}

export function onPing(node: ZabNode, from: NodeId): void {
  const { volatile } = node;
  const learner = volatile.learners.get(from);
  if (learner !== undefined) learner.heardAt = node.monotonic();
  else if (hearsLeader(node, from, ['synchronization', 'broadcast'])) node.send(from, { type: 'PING' });
}
