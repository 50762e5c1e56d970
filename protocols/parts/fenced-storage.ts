import { invariant, type Invariant, type NodeId, type NodeView } from '../../engine/index.js';

/**
 * Shared storage that rejects any request whose fencing token is lower than one it has already seen (Kleppmann, How to
 * do distributed locking, 2016). It stores a counter that nodes read and then increment, so a write based on a stale
 * read is detectable.
 */
export interface FencedStorage<Token> {
  value: number;
  /** The number of accepted writes. Each write adds one, so this equals `value` unless an update was lost. */
  writes: number;
  /** The node that wrote last. */
  by: NodeId | null;
  /** The highest token seen in any read or write. It must be durable, or fencing would stop working after a restart. */
  highest: Token | null;
}

export function emptyStorage<Token>(): FencedStorage<Token> {
  return { value: 0, writes: 0, by: null, highest: null };
}

/** Returns true if a request with this token is allowed. In that case, the token is recorded as the highest seen. */
export function admits<Token>(
  storage: FencedStorage<Token>,
  token: Token,
  compare: (a: Token, b: Token) => number,
): boolean {
  if (storage.highest !== null && compare(token, storage.highest) < 0) return false;
  storage.highest = token;
  return true;
}

export function store(storage: FencedStorage<unknown>, value: number, by: NodeId): void {
  storage.value = value;
  storage.writes++;
  storage.by = by;
}

/**
 * Returns an invariant that checks for lost updates, which mutual exclusion is meant to prevent. After a node reads the
 * counter, no other write may happen before that node writes the incremented value.
 */
export function noWriteIsLost<P>(source: string): Invariant<P> {
  return invariant({
    name: 'no write is lost',
    says: 'Between a read and the write that is based on it, the storage accepts no other write.',
    source,
    memory: () => null,
    vacuous: (_, { nodes }) =>
      nodes.some((node) => storageOf(node).writes > 0) ? null : 'the storage never accepted a write',
    afterStep(_, node) {
      const { value, writes, by } = storageOf(node);
      return value === writes
        ? null
        : `lost update: ${node.id} accepted ${writes} increments, but the counter is ${value} after the write from ${by}`;
    },
  });
}

function storageOf(node: NodeView<unknown>): FencedStorage<unknown> {
  // The protocol's state type is unknown here, so reading the state requires a cast.
  return (node.durable as { readonly storage: FencedStorage<unknown> }).storage;
}
