import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { showDot } from '../parts/causal-context.js';
import { hash32 } from '../parts/hash.js';
import { positionOf } from '../parts/hash-ring.js';
import { childrenOf, differing, hashOf, leafAt, merkleTree, type MerkleTree } from '../parts/merkle-tree.js';
import { ringName, sendMembership } from './membership.js';
import { ownersOf } from './placement.js';
import { keep } from './replica.js';
import type { Quorum, QuorumNode } from './shape.js';

// Anti-entropy (Dynamo, section 4.7). Two nodes compare Merkle trees over the keys that they both replicate, from the
// root down to the leaves that differ. The exchange is stateless, so a lost message never leaves a node waiting.

/** The depth of the Merkle tree. With a fan-out of 8, the tree has 512 leaves. */
const DEPTH = 3;
/**
 * The maximum number of differing tree nodes that one comparison descends into per level. Later comparisons find the
 * remaining differences.
 */
const FOLLOWED_MAX = 64;

export function onAntiEntropyTimer(node: QuorumNode): void {
  const { durable, options } = node;
  node.setTimer('antiEntropy', ms(options.antiEntropyMs));
  const others = durable.membership!.members.filter((member) => member !== node.id);
  if (others.length === 0) return;
  const other = node.random.pick('anti-entropy', others);
  const nodes = [[0, hashOf(treeWith(node, other), 0, 0)]] as const;
  node.send(other, { type: 'Compare', ring: ringName(node), level: 0, nodes });
}

/** Returns the stored keys that both this node and `other` replicate. */
function sharedKeys(node: QuorumNode, other: NodeId): string[] {
  const keys: string[] = [];
  for (const key of node.durable.store.keys()) {
    const owners = ownersOf(node, key);
    if (owners.includes(other) && owners.includes(node.id)) keys.push(key);
  }
  return keys;
}

function treeWith(node: QuorumNode, other: NodeId): MerkleTree {
  const items = sharedKeys(node, other).map((key) => [positionOf(key), hashOfKey(node, key)] as const);
  return merkleTree(items, DEPTH);
}

/** Hashes a key and the dots of its versions, as in `x n1:4 n3:2`. A dot identifies its version's value. */
function hashOfKey(node: QuorumNode, key: string): number {
  if (node.bug('hashes-keys-only')) return hash32(key);
  let content = key;
  node.durable.store.get(key)!.forEach(({ dot }) => (content += ` ${showDot(dot)}`));
  return hash32(content);
}

export function onCompare(node: QuorumNode, message: MessageOfType<Quorum, 'Compare'>, from: NodeId): void {
  const ring = ringName(node);
  // Nodes with different rings would compare different sets of keys.
  if (message.ring !== ring) return sendMembership(node, from);
  const { level, nodes } = message;
  const tree = treeWith(node, from);
  const followed = differing(tree, level, nodes).slice(0, FOLLOWED_MAX);
  if (followed.length === 0) return;
  if (level < DEPTH) {
    return node.send(from, {
      type: 'Compare',
      ring,
      level: level + 1,
      nodes: childrenOf(tree, level + 1, followed),
    });
  }
  node.mark('found-difference', { with: from, leaves: followed.length });
  sendLeaves(node, from, followed, true);
}

function sendLeaves(node: QuorumNode, to: NodeId, leaves: readonly number[], reply: boolean): void {
  const entries = sharedKeys(node, to)
    .filter((key) => leaves.includes(leafAt(positionOf(key), DEPTH)))
    .map((key) => ({ key, versions: node.durable.store.get(key)! }));
  node.send(to, { type: 'Exchange', ring: ringName(node), leaves, entries, reply });
}

export function onExchange(node: QuorumNode, message: MessageOfType<Quorum, 'Exchange'>, from: NodeId): void {
  const { leaves, entries, reply } = message;
  if (reply && message.ring === ringName(node)) sendLeaves(node, from, leaves, false);
  node.volatile.touched = [];
  for (const { key, versions } of entries) keep(node, key, versions);
}
