import { mix32 } from './hash.js';

/** The number of children of each inner node. */
export const FAN_OUT = 8;
const GOLDEN = 0x9e3779b9;
const POSITIONS = 4_294_967_296;

/**
 * A hash tree over a set of items (Merkle, CRYPTO 1987). Two replicas compare their roots and descend only into
 * subtrees that differ, which finds the differing leaves without transferring the rest. Level 0 is the root. Empty
 * subtrees are omitted and have hash 0.
 */
export interface MerkleTree {
  readonly levels: readonly ReadonlyMap<number, number>[];
}

/** The hash of one tree node, as sent to a peer. */
export type NodeHash = readonly [index: number, hash: number];

/** Returns the index of the leaf that contains this position (0 to 2^32 − 1) in a tree of this depth. */
export function leafAt(position: number, depth: number): number {
  let leaves = 1;
  for (let level = 0; level < depth; level++) leaves *= FAN_OUT;
  return Math.floor((position / POSITIONS) * leaves);
}

/** Builds a tree from the position and hash of each item. The order of the items does not matter. */
export function merkleTree(items: Iterable<readonly [position: number, hash: number]>, depth: number): MerkleTree {
  let level = new Map<number, number>();
  for (const [position, hash] of items) add(level, leafAt(position, depth), hash);
  const levels = [level];
  for (let i = 0; i < depth; i++) {
    const parents = new Map<number, number>();
    for (const [index, hash] of level)
      add(parents, Math.floor(index / FAN_OUT), mix32(hash + Math.imul(index, GOLDEN)));
    levels.push(parents);
    level = parents;
  }
  return { levels: levels.reverse() };
}

function add(level: Map<number, number>, index: number, hash: number): void {
  level.set(index, ((level.get(index) ?? 0) + hash) >>> 0);
}

export function hashOf({ levels }: MerkleTree, level: number, index: number): number {
  return levels[level]?.get(index) ?? 0;
}

/** Returns the indexes at this level for which the peer's hash differs from the local hash. */
export function differing(tree: MerkleTree, level: number, remote: readonly NodeHash[]): number[] {
  return remote.filter(([index, hash]) => hashOf(tree, level, index) !== hash).map(([index]) => index);
}

/** Returns the indexes and hashes of the children of `parents`, which are nodes one level above `level`. */
export function childrenOf(tree: MerkleTree, level: number, parents: readonly number[]): NodeHash[] {
  const children: NodeHash[] = [];
  for (const parent of parents) {
    const first = parent * FAN_OUT;
    for (let index = first; index < first + FAN_OUT; index++) children.push([index, hashOf(tree, level, index)]);
  }
  return children;
}
