import { ms, type MessageOfType, type NodeId, type RequestOutcome } from '../../engine/index.js';
import { removeEntry } from '../parts/cache-entries.js';
import type { Cdn, Edge } from './shape.js';

/*
 * The edge that receives a purge sends it directly to all other edges. A purge is idempotent, so a duplicate or a late
 * copy costs only a miss. An edge that restarts has an empty cache, so it need not learn of the purges that it missed.
 */

/** Purges a key at every edge, and then completes the request `ref` with `outcome`. */
export function purgeEverywhere(node: Edge, key: string, ref: string, outcome: RequestOutcome): void {
  purgeLocally(node, key);
  if (node.options.purges === 'best-effort' || node.peers.length === 0) {
    node.broadcast({ type: 'Purge', key, ref: null });
    node.relay(ref, outcome);
    return;
  }
  const deadline = node.monotonic() + ms(node.options.timeoutMs);
  node.volatile.purges.set(ref, { key, outcome, deadline, missing: [...node.peers] });
  sendPurge(node, ref);
}

/** Sends a purge to the edges that have not acknowledged it, or gives up at its deadline. */
export function sendPurge(node: Edge, ref: string): void {
  const { key, deadline, missing } = node.volatile.purges.get(ref)!;
  const remaining = deadline - node.monotonic();
  if (remaining <= 0) {
    node.mark('purge-abandoned', { key });
    complete(node, ref, { outcome: 'unknown', reason: `${missing.join(', ')} did not acknowledge the purge` });
    return;
  }
  for (const edge of missing) node.send(edge, { type: 'Purge', key, ref });
  node.setTimer('resend', Math.min(ms(node.options.resendMs), remaining), ref, ref);
}

export function onPurge(node: Edge, { key, ref }: MessageOfType<Cdn, 'Purge'>, from: NodeId): void {
  purgeLocally(node, key);
  if (ref !== null) node.send(from, { type: 'Purged', ref });
}

export function onPurged(node: Edge, { ref }: MessageOfType<Cdn, 'Purged'>, from: NodeId): void {
  const purge = node.volatile.purges.get(ref);
  if (purge === undefined) return;
  purge.missing = purge.missing.filter((edge) => edge !== from);
  if (purge.missing.length === 0) complete(node, ref, purge.outcome);
}

function complete(node: Edge, ref: string, outcome: RequestOutcome): void {
  node.volatile.purges.delete(ref);
  node.cancelTimer('resend', ref);
  node.relay(ref, outcome);
}

/**
 * Removing the entry is not enough. For example, an edge fetches x=1, the origin changes x to 2, and the purge reaches
 * the edge before the reply with 1 does. There is no entry to remove yet, and the reply would cache 1 for a whole TTL.
 */
function purgeLocally(node: Edge, key: string): void {
  removeEntry(node.volatile.entries, key);
  if (node.bug('caches-purged-fetch')) return;
  for (const fetch of node.volatile.fetches.get(key) ?? []) fetch.isPurged = true;
}
