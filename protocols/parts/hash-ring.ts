import type { NodeId } from '../../engine/index.js';
import { hash32 } from './hash.js';

/** Ring positions are integers from 0 to RING_SIZE − 1, and wrap around. */
export const RING_SIZE = 4_294_967_296;

/**
 * Consistent hashing (Karger et al., STOC 1997) with virtual nodes. Every node has many tokens on the ring, and a key
 * belongs to the first token at or after its position. The ring is plain data, so it can be stored in a node's state.
 */
export interface HashRing {
  /** The token positions, in ascending order. */
  readonly tokens: readonly number[];
  /** The owner of each token. */
  readonly owners: readonly NodeId[];
}

/**
 * Builds a ring with `virtualNodes` tokens (1 or more) per member. A member's tokens do not depend on the other
 * members.
 */
export function hashRing(members: readonly NodeId[], virtualNodes: number): HashRing {
  const entries = members.flatMap((owner) =>
    Array.from({ length: virtualNodes }, (_, i) => ({ token: hash32(`${owner}#${i}`), owner })),
  );
  entries.sort((a, b) => a.token - b.token || (a.owner < b.owner ? -1 : 1));
  return { tokens: entries.map(({ token }) => token), owners: entries.map(({ owner }) => owner) };
}

/** Returns a key's position on the ring. */
export function positionOf(key: string): number {
  return hash32(key);
}

/** Returns the first `count` distinct nodes clockwise from a position, or all nodes if there are fewer. */
export function nodesFrom({ tokens, owners }: HashRing, position: number, count: number): NodeId[] {
  const found: NodeId[] = [];
  const first = firstTokenFrom(tokens, position);
  for (let i = 0; i < tokens.length && found.length < count; i++) {
    const owner = owners[(first + i) % tokens.length]!;
    if (!found.includes(owner)) found.push(owner);
  }
  return found;
}

/** Returns the index of the first token at or after a position, wrapping around if necessary. */
function firstTokenFrom(tokens: readonly number[], position: number): number {
  let low = 0;
  let high = tokens.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (tokens[middle]! < position) low = middle + 1;
    else high = middle;
  }
  return low === tokens.length ? 0 : low;
}

/** Returns the fraction of the ring, from 0 to 1, that each node owns. */
export function sharesOf({ tokens, owners }: HashRing): Map<NodeId, number> {
  const shares = new Map<NodeId, number>();
  for (const [i, token] of tokens.entries()) {
    const before = i === 0 ? tokens.at(-1)! - RING_SIZE : tokens[i - 1]!;
    shares.set(owners[i]!, (shares.get(owners[i]!) ?? 0) + (token - before) / RING_SIZE);
  }
  return shares;
}
