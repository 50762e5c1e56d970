import type { MessageOfType, NodeId, Request } from '../../engine/index.js';
import { type Asked, type Caching, FETCHES_MAX, type StoreCall, type Value } from './shape.js';
import { callStore, releaseConnection, type Site } from './store.js';

/*
 * The application server handles client requests using the cache and the store. With cache-aside, it calls both
 * directly.
 */

export function onRead(node: Site, { ref, args }: Request<Caching, 'read'>): void {
  begin(node, { ref, key: args.key, session: null, with: node.options.reads === 'uncached' ? 'store' : 'cache' });
}

export function onWrite(node: Site, { ref, args, session }: Request<Caching, 'write'>): void {
  const { reads, writes } = node.options;
  const byCache = reads !== 'uncached' && (writes === 'through' || writes === 'back');
  const first = byCache || node.bug('deletes-before-writing') ? 'cache' : 'store';
  begin(node, { ref, key: args.key, write: args.value, session, with: first });
}

function begin(node: Site, asked: Asked): void {
  const number = ++node.volatile.lastNumber;
  node.volatile.asked.set(number, asked);
  if (asked.with === 'store') askStore(node, number, asked);
  else askCache(node, number, asked);
}

function askStore(node: Site, number: number, { key, write, session }: Asked): void {
  const call: StoreCall = write === undefined ? { number, key, session } : { number, key, write, session };
  callStore(node, call);
}

function askCache(node: Site, number: number, { key, write, session }: Asked): void {
  const cache = node.members[0]!;
  const { writes } = node.options;
  if (write === undefined) node.send(cache, { type: 'Get', number, key });
  else if (writes === 'through' || writes === 'back')
    node.send(cache, { type: 'Put', number, key, value: write, session });
  else if (node.bug('updates-instead-of-deleting')) node.send(cache, { type: 'Delete', number, key, value: write });
  else node.send(cache, { type: 'Delete', number, key });
}

/** Handles a cache miss by fetching the value from the store. */
export function onMiss(node: Site, { number, lease }: MessageOfType<Caching, 'Miss'>): void {
  const asked = node.volatile.asked.get(number);
  if (asked === undefined) return;
  const again = asked.lease === undefined ? {} : { refetches: (asked.refetches ?? 0) + 1 };
  const fetching: Asked = { ...asked, ...again, with: 'store', lease };
  node.volatile.asked.set(number, fetching);
  askStore(node, number, fetching);
}

export function onStoreAnswer(node: Site, { number, key, value }: MessageOfType<Caching, 'Answer'>): void {
  const asked = node.volatile.asked.get(number);
  // Ignore a late reply to a call that was abandoned when its connection broke. That call does not occupy a slot in the
  // new connection pool.
  if (asked === undefined) return;
  releaseConnection(node);
  const cache = node.members[0]!;
  if (asked.write === undefined) {
    const { lease, refetches = 0 } = asked;
    const last = refetches + 1 === FETCHES_MAX ? ({ isLast: true } as const) : {};
    if (lease !== undefined) node.send(cache, { type: 'Fill', number, key, value, lease, ...last });
    // Do not reply to the client until the cache has accepted the value. If the lease has been invalidated, the fetched
    // value may be newer than the cached one, and the next reader would then see an older value than this client did.
    if (lease !== undefined && node.options.leases) node.volatile.asked.set(number, { ...asked, with: 'cache' });
    else answer(node, number, value);
    return;
  }
  const { reads, writes } = node.options;
  if (reads === 'uncached' || writes === 'around' || node.bug('deletes-before-writing')) {
    answer(node, number, null);
    return;
  }
  // Acknowledge the write only after the cache entry is invalidated, so that no later reader can get the old value.
  const changed: Asked = { ...asked, with: 'cache' };
  node.volatile.asked.set(number, changed);
  askCache(node, number, changed);
}

/** Handles a cache hit. */
export function onValue(node: Site, { number, value }: MessageOfType<Caching, 'Value'>): void {
  answer(node, number, value);
}

/** Handles the cache's acknowledgement of a `Put` or `Delete`. */
export function onDone(node: Site, { number }: MessageOfType<Caching, 'Done'>): void {
  const asked = node.volatile.asked.get(number);
  if (asked === undefined) return;
  if (!node.bug('deletes-before-writing')) {
    answer(node, number, null);
    return;
  }
  node.volatile.asked.set(number, { ...asked, with: 'store' });
  askStore(node, number, asked);
}

export function onRefused(node: Site, { number }: MessageOfType<Caching, 'Refused'>, from: NodeId): void {
  const asked = node.volatile.asked.get(number);
  if (asked === undefined) return;
  if (from === node.members[1]) releaseConnection(node);
  node.volatile.asked.delete(number);
  node.fail(asked.ref, 'the store has too much to do');
}

function answer(node: Site, number: number, value: Value): void {
  const asked = node.volatile.asked.get(number);
  if (asked === undefined) return;
  node.volatile.asked.delete(number);
  node.reply(asked.ref, value);
}

/**
 * Retries or fails the requests that were pending at `peer` when the connection broke. For each of them, either the
 * request or its reply was lost.
 */
export function retryOrFailRequests(node: Site, peer: NodeId): void {
  const { volatile, members } = node;
  const lostWith = peer === members[0] ? 'cache' : 'store';
  for (const [number, asked] of [...volatile.asked]) {
    if (asked.with !== lostWith) continue;
    const isForgotten = node.options.writes === 'aside' && lostWith === 'cache';
    if (asked.write !== undefined && isForgotten) {
      askCache(node, number, asked);
      continue;
    }
    volatile.asked.delete(number);
    // A write may already have taken effect, so it cannot be reported as failed.
    if (asked.write === undefined) node.fail(asked.ref, `the ${lostWith} could not be reached`);
  }
}
