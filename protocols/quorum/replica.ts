import type { MessageOfType, NodeId } from '../../engine/index.js';
import { sameDot, type Dot } from '../parts/causal-context.js';
import { ownersOf } from './placement.js';
import type { Copied, Quorum, QuorumNode, Version, Versions } from './shape.js';
import { dotsOf, isTombstone, merge } from './versions.js';

const NONE: Versions = [];

/**
 * Merges versions of a key into the store. If this node is not one of the key's replicas, it stores them as hints
 * instead.
 */
export function keep(node: QuorumNode, key: string, versions: Versions): void {
  const { durable, volatile } = node;
  const owners = ownersOf(node, key);
  if (!owners.includes(node.id)) return keepForOwners(node, owners, key, versions);
  const held = durable.store.get(key) ?? NONE;
  const merged = mergeHere(node, held, versions);
  if (merged === held) return;
  if (held.length > 0 && merged.length > 1) node.mark('siblings', { key, count: merged.length });
  durable.store.set(key, merged);
  volatile.touched.push(key);
}

function keepForOwners(node: QuorumNode, owners: readonly NodeId[], key: string, versions: Versions): void {
  for (const owner of owners) keepHint(node, owner, key, versions);
}

/**
 * Transfers keys to their new replicas after a ring change (Dynamo, section 4.9). This function only makes copies. A
 * stored key that no longer belongs on this node becomes a hint for each of its replicas, and a hint for a node that is
 * no longer a replica is redirected to the key's current replicas.
 *
 * The originals are deleted in a later step (`onCopied`). `store` and `hints` are separate durable fields, so a crash
 * may persist one without the other. If both changed in the same step, a key could be deleted from the store without
 * being saved as a hint. The `Copied` message is held until the copies are synced. If a crash loses that message, the
 * transfer is repeated on restart.
 */
export function transferKeys(node: QuorumNode): void {
  const { store, hints } = node.durable;
  const copied: Copied[] = [];
  node.volatile.touched = [];
  for (const [key, versions] of store) {
    const owners = ownersOf(node, key);
    if (owners.includes(node.id)) continue;
    keepForOwners(node, owners, key, versions);
    copied.push({ key, hintFor: null, dots: dotsOf(versions) });
  }
  for (const [to, kept] of [...hints]) {
    for (const [key, versions] of [...kept]) {
      if (ownersOf(node, key).includes(to)) continue;
      keep(node, key, versions);
      copied.push({ key, hintFor: to, dots: dotsOf(versions) });
    }
  }
  if (copied.length === 0) return;
  if (node.bug('deletes-before-copy-is-synced')) deleteOriginals(node, copied);
  else node.send(node.id, { type: 'Copied', copied });
}

/** Deletes the originals now that their copies are on disk. */
export function onCopied(node: QuorumNode, { copied }: MessageOfType<Quorum, 'Copied'>): void {
  node.volatile.touched = [];
  deleteOriginals(node, copied);
}

function deleteOriginals(node: QuorumNode, copied: readonly Copied[]): void {
  const { durable, volatile } = node;
  for (const { key, hintFor, dots } of copied) {
    // The ring may have changed back in the meantime.
    if (ownersOf(node, key).includes(hintFor ?? node.id)) continue;
    if (hintFor !== null) {
      dropHint(node, hintFor, key, dots);
      continue;
    }
    const left = without(durable.store.get(key) ?? NONE, dots);
    if (left.length > 0) durable.store.set(key, left);
    else if (durable.store.delete(key)) node.mark('gave-away', { key });
    volatile.touched.push(key);
  }
}

function without(versions: Versions, dots: readonly Dot[]): Version[] {
  return versions.filter(({ dot }) => !dots.some((other) => sameDot(dot, other)));
}

/** Removes the versions with these dots from a hint, keeping any versions that were added in the meantime. */
export function dropHint({ durable }: QuorumNode, to: NodeId, key: string, dots: readonly Dot[]): void {
  const kept = durable.hints.get(to);
  if (kept === undefined) return;
  const left = without(kept.get(key) ?? NONE, dots);
  if (left.length > 0) kept.set(key, left);
  else kept.delete(key);
  if (kept.size === 0) durable.hints.delete(to);
}

/**
 * Merges two sets of versions with `merge`. If a planted bug that affects merging is enabled, the result is altered
 * accordingly.
 */
function mergeHere(node: QuorumNode, held: Versions, versions: Versions): Versions {
  const merged = merge(node.options.versions, held, versions);
  if (node.bug('drops-siblings') && merged.length > 1) return merged.slice(-1);
  if (node.bug('values-beat-tombstones') && held.length > 0) {
    const values = [...held, ...versions].filter((version) => !isTombstone(version));
    if (held.every(isTombstone) && values.length > 0) return values.slice(-1);
  }
  return merged;
}

/**
 * Stores versions as a hint: separately from the main store, and labelled with their intended recipient (Dynamo,
 * section 4.6).
 */
export function keepHint(node: QuorumNode, to: NodeId, key: string, versions: Versions): void {
  const { hints } = node.durable;
  let kept = hints.get(to);
  if (kept === undefined) hints.set(to, (kept = new Map<string, Versions>()));
  const held = kept.get(key) ?? NONE;
  const merged = merge(node.options.versions, held, versions);
  if (merged === held) return;
  kept.set(key, merged);
  node.mark('kept-hint', { to, key });
}

/** Stores a write from a coordinator. The acknowledgement is sent after the write is synced. */
export function onReplicate(node: QuorumNode, message: MessageOfType<Quorum, 'Replicate'>, from: NodeId): void {
  const { ref, key, version, hintFor } = message;
  node.volatile.touched = [];
  if (hintFor === null) keep(node, key, [version]);
  else keepHint(node, hintFor, key, [version]);
  node.send(from, { type: 'Replicated', ref });
}

export function onFetch(node: QuorumNode, { ref, key }: MessageOfType<Quorum, 'Fetch'>, from: NodeId): void {
  node.send(from, { type: 'Fetched', ref, key, versions: versionsHere(node, key) });
}

/** Returns this node's versions of a key, including hints, so that a fallback node can serve reads. */
function versionsHere(node: QuorumNode, key: string): Versions {
  const { durable, options } = node;
  let versions = durable.store.get(key) ?? NONE;
  for (const kept of durable.hints.values()) versions = merge(options.versions, versions, kept.get(key) ?? NONE);
  return versions;
}

/** Read repair (Dynamo, 5): merges the result of a read into a replica that returned stale or no versions. */
export function onRepair(node: QuorumNode, { key, versions }: MessageOfType<Quorum, 'Repair'>): void {
  node.volatile.touched = [];
  if (node.bug('repairs-blindly')) {
    node.durable.store.set(key, [...versions]);
    node.volatile.touched.push(key);
  } else keep(node, key, versions);
}

/**
 * Garbage-collects tombstones whose grace period has expired. A replica that missed the delete will now never learn of
 * it, and its old value can reappear.
 */
export function collectTombstones(node: QuorumNode): void {
  const { durable, options, volatile } = node;
  const now = node.wall();
  const isOver = ({ timestamp }: Versions[number]): boolean => now - timestamp > options.graceMs * 1_000;
  volatile.touched = [];
  for (const [key, versions] of durable.store) {
    if (!versions.every((version) => isTombstone(version) && isOver(version))) continue;
    durable.store.delete(key);
    volatile.touched.push(key);
    node.mark('collected-tombstone', { key });
  }
}
