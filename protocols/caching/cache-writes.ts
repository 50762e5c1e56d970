import { ms, type MessageOfType, type NodeId, type RequestOutcome } from '../../engine/index.js';
import {
  answerWaiting,
  endFetch,
  fetch,
  fill,
  keep,
  overtakeWrites,
  refuse,
  refuseWaiting,
  revokeLeases,
  serveWithoutCaching,
} from './cache.js';
import { entryOf, keepEntry, removeEntry } from '../parts/cache-entries.js';
import type { Caching, PendingWrite, Site, Value, Waiting } from './shape.js';
import { callStore, flushSession, repliesInOrder } from './store.js';
import { post } from './topology.js';

/*
 * The write path of the cache. Write-through updates the store before replying; write-back replies first and flushes
 * later.
 */

export function onPut(node: Site, { number, key, value, session }: MessageOfType<Caching, 'Put'>, from: NodeId): void {
  if (node.options.writes === 'through') {
    const call = ++node.volatile.lastNumber;
    node.volatile.cache.savings.set(call, { key, value, then: { from, number }, change: 0 });
    // A write with a session may be a retry. The store then reports success without writing, even if the key has
    // changed since the first attempt.
    if (session !== null && !repliesInOrder(node)) overtakeWrites(node, key);
    callStore(node, { number: call, key, write: value, session });
    return;
  }
  const waits = (entryOf(node.volatile.cache, key, 0)?.unsaved ?? 0) > 0;
  keep(node, key, value, ++node.volatile.lastNumber);
  answerWaiting(node, key, value);
  post(node, from, { type: 'Done', number });
  if (!waits) node.setTimer('flush', ms(node.options.flushMs), { key }, key);
}

/** Flushes a dirty entry. All writes to the key since the last flush are coalesced into one store call. */
export function onFlush(node: Site, { key }: { readonly key: string }): void {
  const entry = entryOf(node.volatile.cache, key, 0);
  if (entry === undefined || entry.unsaved === 0) return;
  const number = ++node.volatile.lastNumber;
  node.volatile.cache.savings.set(number, { key, value: entry.value, then: null, change: entry.unsaved });
  callStore(node, { number, key, write: entry.value, session: flushSession(node, key, number) });
}

/** Handles the outcome of one of the cache's own calls: a fetch, a write-through or a flush. */
export function onCacheCallEnded(node: Site, number: number, key: string, outcome: RequestOutcome): void {
  const { savings } = node.volatile.cache;
  const saving = savings.get(number);
  savings.delete(number);
  if (saving === undefined) fetched(node, number, key, outcome);
  else if (saving.then !== null) writtenThrough(node, saving, saving.then, outcome);
  else if (outcome.outcome === 'ok') saved(node, saving);
  else node.setTimer('flush', ms(node.options.flushMs), { key }, key);
  // Overlapping calls through a port may take effect in either order, whichever of them ends first.
  if (!repliesInOrder(node)) overtakeWrites(node, key);
}

function fetched(node: Site, lease: number, key: string, outcome: RequestOutcome): void {
  if (outcome.outcome !== 'ok') {
    refuseWaiting(node, key, outcome);
    return;
  }
  const result = { key, value: outcome.value as Value, lease };
  if (!fill(node, result) && node.volatile.cache.fetches.get(key)?.lease === lease) serveWithoutCaching(node, result);
}

function writtenThrough(node: Site, saving: PendingWrite, writer: Waiting, outcome: RequestOutcome): void {
  const { key } = saving;
  const { cache } = node.volatile;
  if (outcome.outcome === 'ok' && !saving.isOvertaken) {
    const value = repliesInOrder(node) ? (outcome.value as Value) : saving.value;
    keep(node, key, value, 0);
    answerWaiting(node, key, value);
  } else if (outcome.outcome !== 'failed') {
    // Drop the entry instead of caching the written value. For example, the store applies x=1 and then x=2, and a
    // reader fetches 2 before the reply for x=1 reaches the cache. Caching 1 now would let a later reader see an older
    // value.
    removeEntry(cache, key);
    revokeLeases(node, key);
    if (outcome.outcome === 'ok' && node.options.reads === 'through' && !cache.fetches.has(key)) fetch(node, key, []);
  }
  if (outcome.outcome === 'ok') post(node, writer.from, { type: 'Done', number: writer.number });
  else refuse(node, writer, key, outcome);
}

/** Handles a completed write-back flush. The entry stays dirty if it was written again in the meantime. */
function saved(node: Site, { key, change }: PendingWrite): void {
  const { cache } = node.volatile;
  const entry = entryOf(cache, key, 0);
  if (entry === undefined) return;
  if (entry.unsaved === change) keepEntry(cache, key, { ...entry, unsaved: 0 }, node.options, true, node.monotonic());
  else node.setTimer('flush', ms(node.options.flushMs), { key }, key);
}

/** Recovers after the connection to the built-in store breaks. The pending calls, or their replies, are lost. */
export function recoverStoreCalls(node: Site): void {
  const { cache, lastNumber } = node.volatile;
  const { reads, writes } = node.options;
  if (reads === 'through' || writes === 'through' || writes === 'back') node.volatile.lastAbandoned = lastNumber;
  cache.savings.clear();
  for (const [key, { unsaved }] of cache.byKey)
    if (unsaved > 0) node.setTimer('flush', ms(node.options.flushMs), { key }, key);
  if (reads === 'through') for (const key of [...cache.fetches.keys()]) endFetch(node, key);
}
