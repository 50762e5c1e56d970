import { ms, type RequestOutcome, type Request } from '../../engine/index.js';
import { entryOf, keepEntry, useEntry } from '../parts/cache-entries.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import { type Cdn, type Edge, type Fetch, graceMs, isUsable } from './shape.js';

/** Serves a fresh entry, or a stale one while it is revalidated (RFC 5861, section 3). Otherwise waits for a fetch. */
export function onRead(node: Edge, { ref, args: { key } }: Request<Cdn, 'read'>): void {
  const { options, volatile } = node;
  const now = node.monotonic();
  const entry = entryOf(volatile.entries, key, now);
  if (entry !== undefined && isUsable(entry, now, options.staleWhileRevalidateMs, options)) {
    volatile.hits += 1;
    useEntry(volatile.entries, key, entry, options);
    node.reply(ref, entry.value);
    if (isUsable(entry, now, 0, options)) return;
    node.mark('stale-while-revalidate', { key });
    if (currentFetch(node, key) === undefined) startFetch(node, key, []);
    return;
  }
  volatile.misses += 1;
  const shared = options.coalesce ? currentFetch(node, key) : undefined;
  if (shared === undefined) startFetch(node, key, [ref]);
  else {
    node.mark('coalesced', { key });
    shared.waiting.push(ref);
  }
}

/** A read that arrives after a purge must not share a fetch that began before the purge. */
function currentFetch({ volatile }: Edge, key: string): Fetch | undefined {
  const latest = volatile.fetches.get(key)?.at(-1);
  return latest?.isPurged === false ? latest : undefined;
}

function startFetch(node: Edge, key: string, waiting: string[]): void {
  const { fetches } = node.volatile;
  const number = ++node.volatile.fetchCount;
  fetches.set(key, [...(fetches.get(key) ?? []), { number, startedAt: node.monotonic(), waiting, isPurged: false }]);
  node.call('origin', 'read', { key }, { key, fetch: number }, { timeout: ms(node.options.timeoutMs) });
}

/**
 * Ends a fetch and answers its readers. They get the value even if the key has been purged, because all of them arrived
 * before the purge.
 */
export function onFetched(node: Edge, key: string, number: number, outcome: RequestOutcome): void {
  const { fetches } = node.volatile;
  const all = fetches.get(key)!;
  const fetch = all.find((one) => one.number === number)!;
  all.splice(all.indexOf(fetch), 1);
  if (all.length === 0) fetches.delete(key);
  if (outcome.outcome === 'ok') store(node, key, outcome.value as KeyValueDatum, fetch);
  if (fetch.waiting.length === 0) return;
  const reply = outcome.outcome === 'ok' ? outcome : staleOrError(node, key, outcome);
  for (const ref of fetch.waiting) node.relay(ref, reply);
}

/**
 * The age of a value counts from the start of its fetch (RFC 9111, section 4.2.3), so a reply that was delayed does not
 * stay in the cache for longer.
 */
function store(node: Edge, key: string, value: KeyValueDatum, { startedAt, isPurged }: Fetch): void {
  const { options, volatile } = node;
  if (isPurged) {
    node.mark('purged-fetch', { key }, 'the key was purged during the fetch, so the value is not cached');
    return;
  }
  const now = node.monotonic();
  const expiresAt = startedAt + ms(options.ttlMs) + ms(graceMs(options));
  const old = entryOf(volatile.entries, key, now);
  if (expiresAt <= Math.max(now, old?.expiresAt ?? 0)) return;
  keepEntry(volatile.entries, key, { value, expiresAt, uses: old?.uses ?? 0, unsaved: 0 }, options, true, now);
}

/** RFC 5861, section 4: a stale value may replace an error. A timeout is an error too. */
function staleOrError(node: Edge, key: string, error: RequestOutcome): RequestOutcome {
  const { options, volatile } = node;
  const now = node.monotonic();
  const entry = entryOf(volatile.entries, key, now);
  const isOverlooked = error.outcome === 'unknown' && node.bug('stale-needs-error-reply');
  if (entry === undefined || !isUsable(entry, now, options.staleIfErrorMs, options) || isOverlooked) {
    volatile.lastError = { key, at: now };
    return error;
  }
  node.mark('stale-if-error', { key });
  return { outcome: 'ok', value: entry.value };
}
