import type { MessageOfType, NodeId } from '../../engine/index.js';
import { clock, termAtService, type Site } from './lease-clock.js';
import { compareTokens, showToken, type Leases, type Token } from './shape.js';

/**
 * Starts the lock service. After a restart, the service has forgotten its leases, so it grants no new ones until the
 * longest term that it has ever granted has passed. In Gray and Cheriton's design, this term is the only value that
 * must be stored on disk. The service also increments its epoch, so that new tokens are higher than all earlier ones.
 */
export function startLockService(node: Site): void {
  const { durable, volatile, options } = node;
  const mayStillRun = node.bug('forgets-leases') ? 0 : durable.longestTermMs;
  volatile.service.freeAt = clock(node) + termAtService(node, mayStillRun);
  if (!node.bug('reuses-tokens')) durable.epoch++;
  durable.longestTermMs = Math.max(durable.longestTermMs, options.termMs);
}

export function onAcquire(node: Site, { askedAt, token }: MessageOfType<Leases, 'Acquire'>, from: NodeId): void {
  const { service } = node.volatile;
  const { granted } = service;
  const isHolder = granted?.holder === from;
  if (!isHolder && clock(node) < service.freeAt) return node.send(from, { type: 'Held' });
  // An extension keeps the token. A holder that has restarted sends no token and gets a new lease.
  const isExtension = isHolder && token !== null && compareTokens(token, granted.token) === 0;
  const given = isExtension ? granted.token : nextToken(node);
  service.granted = { holder: from, token: given };
  service.freeAt = clock(node) + termAtService(node, node.options.termMs);
  if (!isExtension) node.mark('granted', { to: from, token: showToken(given) });
  node.send(from, { type: 'Granted', askedAt, token: given, termMs: node.options.termMs });
}

/** Ends a lease early at the holder's request. */
export function onRelease(node: Site, { token }: MessageOfType<Leases, 'Release'>, from: NodeId): void {
  const { service } = node.volatile;
  if (service.granted?.holder !== from || compareTokens(service.granted.token, token) !== 0) return;
  service.granted = null;
  service.freeAt = clock(node);
}

/**
 * Returns the next token, which corresponds to the lock generation number in a Chubby sequencer (section 2.4). It
 * combines a durable epoch with an in-memory counter.
 */
function nextToken({ durable, volatile }: Site): Token {
  return { epoch: durable.epoch, number: ++volatile.service.grants };
}
