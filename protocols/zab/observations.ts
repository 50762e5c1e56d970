import type { DeepReadonly, NodeView } from '../../engine/index.js';
import { lastIndex, txnAt, type Txn } from './history.js';
import type { Zab } from './shape.js';
import type { Zxid } from './zxid.js';

// The invariants observe broadcasts and deliveries through these helpers.

export type View = NodeView<Zab>;
export type Seen = DeepReadonly<Txn>;

/**
 * The number of recent transactions that an invariant remembers. Older ones have long been compacted into snapshots.
 */
export const REMEMBERED_MAX = 20_000;
export const EPOCHS_MAX = 200;

/** Packs a zxid into one number, as ZooKeeper does, for use as a Map key. */
export function packed({ epoch, counter }: Zxid): number {
  return epoch * 0x1_0000_0000 + counter;
}

export interface Delivery {
  readonly txn: Seen;
  readonly index: number;
}

/** A shared empty result, which avoids an allocation after most steps. */
export const NOTHING_NEW: readonly never[] = [];

/**
 * Returns the node's deliveries since the last check, in order. The cost is proportional to the number of new
 * deliveries.
 */
export function newlyDelivered(
  upTo: Map<string, number>,
  { id, volatile, durable: { history } }: View,
): readonly Delivery[] {
  const { delivered } = volatile;
  const before = upTo.get(id);
  if (before === delivered) return NOTHING_NEW;
  upTo.set(id, delivered);
  const found: Delivery[] = [];
  for (let index = Math.min(before ?? 0, delivered) + 1; index <= delivered; index += 1) {
    const txn = txnAt(history, index);
    // If the transaction is not in the history, it arrived as part of a snapshot, which the Same State invariant checks
    // instead.
    if (txn !== undefined) found.push({ txn, index });
  }
  return found;
}

export interface Broadcasts {
  epoch: number;
  counter: number;
}

/** Returns the transactions that an established leader has broadcast since the last check. */
export function newlyBroadcast(
  seen: Map<string, Broadcasts>,
  { id, volatile, durable: { history } }: View,
): readonly Seen[] {
  const { state, phase, epoch, counter } = volatile;
  if (state !== 'leading' || phase !== 'broadcast') return NOTHING_NEW;
  const before = seen.get(id);
  if (before?.epoch === epoch && before.counter === counter) return NOTHING_NEW;
  seen.set(id, { epoch, counter });
  const last = lastIndex(history);
  const found: Seen[] = [];
  for (let next = before?.epoch === epoch ? before.counter + 1 : 1; next <= counter; next += 1) {
    const txn = txnAt(history, last - (counter - next));
    if (txn !== undefined) found.push(txn);
  }
  return found;
}
