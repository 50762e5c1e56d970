import { ms, type MessageOfType, type NodeId, type Request } from '../../engine/index.js';
import { monotonicAcrossReboots } from '../parts/reboot-clock.js';
import { clock, termAtHolder, type Site } from './lease-clock.js';
import { compareTokens, showToken, type Leases, type Section } from './shape.js';

/**
 * The maximum number of requests that a node queues while it waits for the lock. Clients time out, and serving their
 * stale requests would hold the lock while other nodes need it.
 */
const WAITING_MAX = 10;

export function startHolder(node: Site): void {
  node.volatile.holder.notBefore = clock(node);
}

export function onAdd(node: Site, { ref }: Request<Leases, 'add'>): void {
  dropIfExpired(node);
  const { waiting } = node.volatile.holder;
  if (waiting.length >= WAITING_MAX) return node.fail(ref, 'too many are waiting for the lock');
  waiting.push(ref);
  proceed(node);
}

/**
 * Accepts a grant. The lease is measured from the time the request was sent, because the lock service cannot have
 * started the term before then, whatever the message delay.
 */
export function onGranted(node: Site, { askedAt, token, termMs }: MessageOfType<Leases, 'Granted'>): void {
  const { holder } = node.volatile;
  dropIfExpired(node);
  if (askedAt <= holder.notBefore || (holder.lease !== null && compareTokens(token, holder.lease.token) < 0)) return;
  const from = node.bug('counts-from-reply') ? clock(node) : askedAt;
  const until = from + termAtHolder(node, termMs);
  if (until <= clock(node)) return; // The lease expired before the grant arrived.
  holder.lease = { token, until, inDoubt: false };
  node.setTimer('lapse', until - clock(node));
  if (!hasEnoughTimeLeft(node)) return;
  stopAsking(node);
  proceed(node);
}

/** Schedules a retry after a random delay that is shorter than the request timeout. */
export function onHeld(node: Site): void {
  dropIfExpired(node);
  const { patienceMs } = node.options;
  node.setTimer('askAgain', node.random.integer('ask-again', ms(patienceMs / 4), ms(patienceMs / 2)));
}

export function onAskAgain(node: Site): void {
  stopAsking(node);
  proceed(node);
}

/**
 * Handles the storage's reply to a read. Checks that the lease has enough time left to do the work and for the write to
 * reach the storage. The lease may still expire between this check and the write.
 */
export function onReadOk(node: Site, { section: id, value }: MessageOfType<Leases, 'ReadOk'>): void {
  dropIfExpired(node);
  const { lease, section } = node.volatile.holder;
  if (section?.id !== id) return;
  const isGood = lease !== null && compareTokens(lease.token, section.token) === 0 && hasEnoughTimeLeft(node);
  if (!isGood) return tryAgain(node, section);
  section.value = value;
  node.mark('checked-lease', { token: showToken(section.token) });
  node.setTimer('work', ms(node.options.workMs));
}

/** Sends the write. The node does not know whether it was paused, or whether its lease expired, since the check. */
export function onWorkDone(node: Site): void {
  dropIfExpired(node);
  const { section } = node.volatile.holder;
  if (section === null || section.value === null) return;
  section.wrote = true;
  node.send(storageOf(node), { type: 'Write', section: section.id, token: section.token, value: section.value + 1 });
}

export function onWriteOk(node: Site, { section: id }: MessageOfType<Leases, 'WriteOk'>): void {
  dropIfExpired(node);
  const { section } = node.volatile.holder;
  if (section?.id !== id) return;
  node.reply(section.ref, section.value! + 1);
  endSection(node);
  proceed(node);
}

/**
 * Handles a request that the storage rejected. Another node has a higher token, so this lease is lost. The request had
 * no effect and can be retried.
 */
export function onRefused(node: Site, { section: id }: MessageOfType<Leases, 'Refused'>): void {
  dropIfExpired(node);
  const { holder } = node.volatile;
  if (holder.section?.id !== id) return;
  if (holder.lease !== null && compareTokens(holder.lease.token, holder.section.token) === 0) drop(node);
  tryAgain(node, holder.section);
}

/** Handles a storage timeout. If the write was already sent, its outcome is unknown and the client gets no reply. */
export function onStorageTimeout(node: Site, id: number): void {
  dropIfExpired(node);
  const { section, lease } = node.volatile.holder;
  if (section?.id !== id) return;
  if (!section.wrote) return tryAgain(node, section);
  node.mark('outcome-unknown', { token: showToken(section.token) });
  if (lease !== null) lease.inDoubt = true;
  endSection(node);
  proceed(node);
}

/**
 * Takes the next action: starts the next request, acquires a lease that lasts long enough for that request, or releases
 * a lease that is no longer needed.
 */
function proceed(node: Site): void {
  dropIfExpired(node);
  const { holder } = node.volatile;
  if (holder.section !== null) return;
  if (holder.waiting.length === 0) return releaseLease(node);
  if (holder.lease === null || !hasEnoughTimeLeft(node)) return holder.isAsking ? undefined : ask(node);
  holder.lastSection = Math.max(monotonicAcrossReboots(node), holder.lastSection + 1);
  const section = { id: holder.lastSection, ref: holder.waiting.shift()!, token: holder.lease.token };
  holder.section = { ...section, value: null, wrote: false };
  node.send(storageOf(node), { type: 'Read', section: section.id, token: section.token });
  node.setTimer('patience', ms(node.options.workMs + node.options.patienceMs), { section: section.id });
}

/** Drops the lease if it has expired on this node's clock. */
export function dropIfExpired(node: Site): void {
  const { lease } = node.volatile.holder;
  if (lease !== null && clock(node) >= lease.until) drop(node);
}

function ask(node: Site): void {
  const { holder } = node.volatile;
  const askedAt = Math.max(clock(node), holder.notBefore + 1);
  node.send(lockServiceOf(node), { type: 'Acquire', askedAt, token: holder.lease?.token ?? null });
  holder.isAsking = true;
  node.setTimer('askAgain', ms(node.options.patienceMs));
}

function stopAsking(node: Site): void {
  node.volatile.holder.isAsking = false;
  node.cancelTimer('askAgain');
}

function releaseLease(node: Site): void {
  const { lease } = node.volatile.holder;
  stopAsking(node);
  if (lease === null || lease.inDoubt) return;
  drop(node);
  node.send(lockServiceOf(node), { type: 'Release', token: lease.token });
}

function drop(node: Site): void {
  const { holder } = node.volatile;
  holder.lease = null;
  // If a request to extend the dropped lease is still in flight, ignore the grant when it arrives.
  holder.notBefore = clock(node);
  node.cancelTimer('lapse');
}

function tryAgain(node: Site, section: Section): void {
  node.volatile.holder.waiting.unshift(section.ref);
  endSection(node);
  proceed(node);
}

function endSection(node: Site): void {
  node.volatile.holder.section = null;
  node.mark('left-section');
  node.cancelTimer('patience');
  node.cancelTimer('work');
}

function hasEnoughTimeLeft(node: Site): boolean {
  const { lease } = node.volatile.holder;
  const { workMs, marginMs } = node.options;
  return lease !== null && lease.until - clock(node) >= ms(workMs + marginMs);
}

function lockServiceOf({ members }: Site): NodeId {
  return members[0]!;
}

function storageOf({ members }: Site): NodeId {
  return members[1]!;
}
