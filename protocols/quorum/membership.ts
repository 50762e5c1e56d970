import type { MessageOfType, NodeId, RequestRef } from '../../engine/index.js';
import { ringOf } from './placement.js';
import { transferKeys } from './replica.js';
import type { Membership, Quorum, QuorumNode } from './shape.js';

// Membership (Dynamo, section 4.8.1). An administrator sends a `join` or `leave` request to any node. Nodes then
// exchange and merge their membership changes.

type Changes = Membership['changes'];

interface Ringed {
  readonly members: readonly NodeId[];
  readonly durable: { readonly membership: Pick<Membership, 'changes'> | null };
}

type Nodes = Pick<QuorumNode, 'members' | 'options'>;

/**
 * Returns true if a node is in the ring. A node alternates between joining and leaving, so the answer depends only on
 * whether it was an initial member and whether its number of changes is odd or even.
 */
function isInside({ options: { ring } }: Nodes, changes: Changes, id: NodeId): boolean {
  const first = ring.length === 0 || ring.includes(id);
  return first === ((changes[id] ?? 0) % 2 === 0);
}

/** Returns the minimum number of ring members: N, or the initial number of members if that is smaller. */
function membersMin({ members, options: { n, ring } }: Nodes): number {
  return Math.min(n, ring.length === 0 ? members.length : ring.length);
}

/**
 * Computes the membership that results from a set of changes. Concurrent `leave` requests at different nodes could
 * leave too few members to hold the keys. In that case, some departing nodes (the first in member order) stay in the
 * ring until other nodes have joined.
 */
export function membershipAfter(node: Nodes, changes: Changes): Membership {
  const inside = node.members.filter((id) => isInside(node, changes, id));
  const staying = node.members
    .filter((id) => !inside.includes(id))
    .slice(0, Math.max(0, membersMin(node) - inside.length));
  const number = Object.values(changes).reduce((sum, count) => sum + count, 1);
  return { number, members: node.members.filter((id) => inside.includes(id) || staying.includes(id)), changes };
}

/**
 * Returns a string that identifies a ring by the number of joins and leaves of each node, such as `n5:1 n6:2`. It does
 * not depend on which nodes received those requests.
 */
export function ringName({ durable, members }: Ringed): string {
  const changes = durable.membership?.changes ?? {};
  const changed = members.filter((id) => changes[id] !== undefined);
  return changed.map((id) => `${id}:${changes[id]}`).join(' ');
}

/** Handles an administrator's `join` or `leave` request. Both are idempotent. */
export function onChange(
  node: QuorumNode,
  ref: RequestRef<Quorum, 'join' | 'leave'>,
  id: string,
  joins: boolean,
): void {
  const { changes } = node.durable.membership!;
  const changing = node.members.find((member) => member === id);
  if (changing === undefined) return node.fail(ref, `there is no node ${id}`);
  if (isInside(node, changes, changing) !== joins) {
    const inside = node.members.filter((member) => isInside(node, changes, member)).length;
    if (!joins && inside <= membersMin(node)) return node.fail(ref, 'too few nodes would be left for all replicas');
    adopt(node, { ...changes, [changing]: (changes[changing] ?? 0) + 1 });
    node.broadcast({ type: 'Members', membership: node.durable.membership! });
  }
  node.reply(ref, null);
}

function adopt(node: QuorumNode, changes: Changes): void {
  const membership = membershipAfter(node, changes);
  node.durable.membership = membership;
  node.volatile.ring = ringOf(membership, node.options.virtualNodes);
  node.mark('ring-changed', { members: membership.members.length });
  transferKeys(node);
}

export function sendMembership(node: QuorumNode, to: NodeId): void {
  node.send(to, { type: 'Members', membership: node.durable.membership! });
}

/**
 * Merges memberships by taking each node's higher change count, so that changes made at different nodes all take
 * effect.
 */
export function onMembers(node: QuorumNode, { membership }: MessageOfType<Quorum, 'Members'>, from: NodeId): void {
  const mine = node.durable.membership!.changes;
  const theirs = membership.changes;
  const ids = node.members.filter((id) => mine[id] !== undefined || theirs[id] !== undefined);
  const merged = Object.fromEntries(ids.map((id) => [id, Math.max(mine[id] ?? 0, theirs[id] ?? 0)]));
  const isNewTo = (known: Changes): boolean => ids.some((id) => merged[id] !== (known[id] ?? 0));
  if (isNewTo(mine)) adopt(node, merged);
  if (isNewTo(theirs)) sendMembership(node, from);
}
