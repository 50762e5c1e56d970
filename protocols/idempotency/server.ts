import {
  ms,
  type AnyRequest,
  type CallResult,
  type Node,
  type RequestOutcome,
  type Plain,
} from '../../engine/index.js';
import { remember } from '../parts/maps.js';
import { copyValue, sameValue, showValue } from '../parts/values.js';
import type { Claim, Execution, Idempotency, Keyed, KeyRecord, StoreCall } from './shape.js';

type Server = Node<Idempotency>;

export function onOnce(node: Server, ref: string, once: Idempotency['requests']['once']['args']): void {
  const { idempotencyKey, request: name, args = {} } = once;
  const { requests } = node.backends('backend')[0]!;
  if (typeof idempotencyKey !== 'string' && typeof idempotencyKey !== 'number')
    return node.relay(ref, failed(`idempotencyKey must be a string or a number, got ${showValue(idempotencyKey)}`));
  if (!requests.includes(name))
    return node.relay(ref, failed(`the backend has no request ${name}; it handles ${requests.join(', ')}`));
  lookUp(node, { key: `key/${idempotencyKey}`, sequence: 1, request: { ref, name, args, session: null } });
}

/** The key of any other request is its session. A request without one, or without effects, passes through. */
export function onAnyRequest(node: Server, request: AnyRequest): void {
  const { session } = request;
  if (session === null || node.options.safeRequests.includes(request.name))
    node.forward('backend', request, request.ref, { timeout: ms(node.options.timeoutMs) });
  else lookUp(node, { key: `session/${session.client}`, sequence: session.sequence, request });
}

/** The draft, sections 2.6 and 2.7: a request is new, a retry, a concurrent request, or a misuse of its key. */
function decide(node: Server, keyed: Keyed, stored: KeyRecord | null): void {
  const { key, sequence, request } = keyed;
  const { ttlMs, takeoverMs } = node.options;
  const now = node.wall();
  const isLive = stored !== null && now - stored.createdAt < ms(ttlMs);
  if (isLive && sequence < stored.sequence)
    return node.relay(request.ref, failed('the client has sent a later request'));
  if (!isLive || sequence > stored.sequence || stored.status === 'released')
    return claim(node, { ...keyed, record: newRecord(node, keyed, stored) }, stored);
  if (!sameValue(stored.fingerprint, { name: request.name, args: request.args })) {
    node.mark('key-misused', { key });
    return refuse(node, keyed, stored, 'the idempotency key was used with other arguments');
  }
  if (stored.status === 'completed') {
    node.mark('response-replayed', { key });
    return node.relay(request.ref, { outcome: 'ok', value: stored.response });
  }
  if (takeoverMs !== null && now - stored.lockedAt >= ms(takeoverMs))
    return claim(node, { ...keyed, record: { ...stored, lockedAt: now } }, stored);
  node.mark('key-in-progress', { key });
  refuse(node, keyed, stored, 'a request with this idempotency key is in progress');
}

function newRecord(node: Server, { key, sequence, request }: Keyed, previous: KeyRecord | null): KeyRecord {
  // A server whose clock is behind must not shorten the time for which a session's earlier requests are refused.
  const now = Math.max(node.wall(), previous?.createdAt ?? -Infinity);
  return {
    status: 'in-progress',
    creator: request.ref,
    sequence,
    fingerprint: { name: request.name, args: request.args },
    session: { client: request.session === null ? request.ref : `${node.id}/${key}`, sequence },
    createdAt: now,
    lockedAt: now,
    response: null,
  };
}

function refuse(node: Server, keyed: Keyed, stored: KeyRecord, reason: string): void {
  if (node.bug('refusal-releases-key')) finish(node, { ...keyed, record: stored }, failed(reason));
  else node.relay(keyed.request.ref, failed(reason));
}

/** The record must exist before the effect does, and only one of several concurrent requests may create it. */
function claim(node: Server, attempt: Claim, stored: KeyRecord | null): void {
  if (node.bug('checks-then-marks')) execute(node, attempt);
  else replace(node, attempt.key, stored, attempt.record, { step: 'claim', claim: attempt });
}

function execute(node: Server, held: Claim): void {
  const { key, request, record } = held;
  node.mark(record.creator === request.ref ? 'key-claimed' : 'key-taken-over', { key });
  report(node, held, 'started');
  node.forward('backend', request, held, { session: record.session, timeout: ms(node.options.timeoutMs) });
}

/**
 * After an unknown outcome the record stays in progress, as it does after a crash, because the effect may exist.
 * Deviation: the draft and Stripe also store errors. Here a failure means that there was no effect, so it releases the
 * key. The failure of a takeover says nothing about the attempt before it, so it counts as unknown.
 */
export function onBackendResult(node: Server, result: CallResult, held: Claim | string): void {
  if (typeof held === 'string') return node.relay(held, result);
  const { request, record } = held;
  const isUncertain = result.outcome === 'unknown' || record.creator !== request.ref;
  const outcome: RequestOutcome =
    result.outcome === 'ok'
      ? { outcome: 'ok', value: result.value }
      : { outcome: isUncertain ? 'unknown' : 'failed', reason: result.reason };
  report(node, held, outcome.outcome);
  if (outcome.outcome === 'unknown') node.relay(request.ref, outcome);
  else finish(node, held, outcome);
}

function finish(node: Server, { key, request, record }: Claim, outcome: RequestOutcome): void {
  const next: KeyRecord =
    outcome.outcome === 'ok'
      ? { ...record, status: 'completed', response: outcome.value }
      : { ...record, status: 'released' };
  const expected = node.bug('checks-then-marks') ? undefined : record;
  replace(node, key, expected, next, { step: 'finish', ref: request.ref, outcome });
}

export function onStoreResult(node: Server, result: RequestOutcome, call: StoreCall): void {
  // The outcome of the request is known, whether or not its record could be updated.
  if (call.step === 'finish') return node.relay(call.ref, call.outcome);
  const { key, sequence, request } = call.step === 'claim' ? call.claim : call.keyed;
  if (result.outcome !== 'ok') node.relay(request.ref, failed('the store of idempotency keys is unavailable'));
  else if (call.step === 'look-up') decide(node, call.keyed, result.value as KeyRecord | null);
  else if (result.value === true) execute(node, call.claim);
  else lookUp(node, { key, sequence, request });
}

function lookUp(node: Server, keyed: Keyed): void {
  if (node.backends('store').length > 0) callStore(node, 'read', keyed.key, {}, { step: 'look-up', keyed });
  else decide(node, keyed, node.volatile.records.get(keyed.key) ?? null);
}

/** Compares and sets a record, in the store or in memory. If `from` is undefined, the write is unconditional. */
function replace(node: Server, key: string, from: KeyRecord | null | undefined, to: KeyRecord, call: StoreCall): void {
  if (node.backends('store').length > 0) {
    if (from === undefined) return callStore(node, 'write', key, { value: to }, call);
    return callStore(node, 'cas', key, { from, to }, call);
  }
  const { records } = node.volatile;
  const matches = from === undefined || sameValue(records.get(key) ?? null, from);
  if (matches) {
    records.delete(key);
    remember(records, key, copyValue(to), node.options.keysMax);
  }
  onStoreResult(node, { outcome: 'ok', value: matches }, call);
}

function callStore(node: Server, request: string, key: string, args: Record<string, Plain>, call: StoreCall): void {
  const { keyPrefix, storeTimeoutMs } = node.options;
  node.call('store', request, { key: `${keyPrefix}/${key}`, ...args }, call, { timeout: ms(storeTimeoutMs) });
}

function report({ volatile }: Server, { key, sequence, record }: Claim, stage: Execution['stage']): void {
  volatile.reports += 1;
  volatile.latest = { key, sequence, creator: record.creator, createdAt: record.createdAt, stage };
}

function failed(reason: string): RequestOutcome {
  return { outcome: 'failed', reason };
}
