import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { answerWaiting, endFetch, fill, keep, serveWithoutCaching } from './cache.js';
import { entryOf, keepEntry, removeEntry } from './entries.js';
import type { Caching, PendingWrite } from './shape.js';
import { callStore, releaseConnection, type Site } from './store.js';

/*
 * The write path of the cache. Write-through updates the store before replying; write-back replies first and flushes
 * later.
 */

export function onPut(node: Site, { number, key, value, session }: MessageOfType<Caching, 'Put'>, from: NodeId): void {
  if (node.options.writes === 'through') {
    const call = ++node.volatile.lastNumber;
    node.volatile.cache.savings.set(call, { key, value, then: { from, number }, change: 0 });
    callStore(node, { number: call, key, write: value, session });
    return;
  }
  const waits = (entryOf(node.volatile.cache, key, 0)?.unsaved ?? 0) > 0;
  keep(node, key, value, ++node.volatile.lastNumber);
  answerWaiting(node, key, value);
  node.send(from, { type: 'Done', number });
  if (!waits) node.setTimer('flush', ms(node.options.flushMs), { key }, key);
}

/** Flushes a dirty entry. All writes to the key since the last flush are coalesced into one store call. */
export function onFlush(node: Site, { key }: { readonly key: string }): void {
  const entry = entryOf(node.volatile.cache, key, 0);
  if (entry === undefined || entry.unsaved === 0) return;
  const number = ++node.volatile.lastNumber;
  node.volatile.cache.savings.set(number, { key, value: entry.value, then: null, change: entry.unsaved });
  callStore(node, { number, key, write: entry.value, session: null });
}

export function onStoreAnswered(node: Site, { number, key, value }: MessageOfType<Caching, 'Answer'>): void {
  if (isAbandoned(node, number)) return;
  releaseConnection(node);
  const { savings, fetches } = node.volatile.cache;
  const saving = savings.get(number);
  if (saving === undefined) {
    const fetched = { key, value, lease: number };
    if (!fill(node, fetched) && fetches.get(key)?.lease === number) serveWithoutCaching(node, fetched);
    return;
  }
  savings.delete(number);
  if (saving.then === null) {
    saved(node, saving);
    return;
  }
  if (saving.isOvertaken) {
    // Drop the entry instead of caching the written value. For example, the store applies x=1 and then x=2, and a
    // reader fetches 2 before the reply for x=1 reaches the cache. Caching 1 now would let a later reader see an older
    // value.
    removeEntry(node.volatile.cache, key);
    endFetch(node, key);
  } else {
    keep(node, key, value, 0);
    answerWaiting(node, key, value);
  }
  node.send(saving.then.from, { type: 'Done', number: saving.then.number });
}

/**
 * Returns true if the call was abandoned when its connection broke. The store may still reply over the new connection,
 * but the call does not occupy a slot in the new connection pool.
 */
function isAbandoned({ volatile: { lastAbandoned = 0 } }: Site, number: number): boolean {
  return number <= lastAbandoned;
}

/** Handles a completed write-back flush. The entry stays dirty if it was written again in the meantime. */
function saved(node: Site, { key, change }: PendingWrite): void {
  const { cache } = node.volatile;
  const entry = entryOf(cache, key, 0);
  if (entry === undefined) return;
  if (entry.unsaved === change) keepEntry(cache, key, { ...entry, unsaved: 0 }, node.options, true, node.monotonic());
  else node.setTimer('flush', ms(node.options.flushMs), { key }, key);
}

export function onStoreRefused(node: Site, { number, key }: MessageOfType<Caching, 'Refused'>): void {
  if (isAbandoned(node, number)) return;
  releaseConnection(node);
  const { savings } = node.volatile.cache;
  const saving = savings.get(number);
  savings.delete(number);
  if (saving === undefined) answerWaiting(node, key, null, 'Refused');
  else if (saving.then === null) node.setTimer('flush', ms(node.options.flushMs), { key }, key);
  else node.send(saving.then.from, { type: 'Refused', number: saving.then.number, key });
}

/** Recovers after the connection to the store breaks. The pending calls, or their replies, are lost. */
export function recoverStoreCalls(node: Site): void {
  const { cache, lastNumber } = node.volatile;
  const { reads, writes } = node.options;
  if (reads === 'through' || writes === 'through' || writes === 'back') node.volatile.lastAbandoned = lastNumber;
  cache.savings.clear();
  for (const [key, { unsaved }] of cache.byKey)
    if (unsaved > 0) node.setTimer('flush', ms(node.options.flushMs), { key }, key);
  if (reads === 'through') for (const key of [...cache.fetches.keys()]) endFetch(node, key);
}
