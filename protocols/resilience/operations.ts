import {
  ms,
  type AnyRequest,
  type CallResult,
  type Micros,
  type RequestOutcome,
  type Session,
} from '../../engine/index.js';
import { backoff } from '../parts/backoff.js';
import { enterBulkhead, leaveBulkhead, leaveQueue } from './bulkhead.js';
import { passBreaker, recordInBreaker } from './circuit-breaker.js';
import { earnTokens, hasToken, spendToken } from './retry-budget.js';
import type { ProxiedRequest, Resilience, ResilienceNode } from './shape.js';

/* An operation passes the bulkhead once. Each of its attempts then passes the deadline, the budget and the breaker. */

export function onRequest(node: ResilienceNode, request: AnyRequest): void {
  const { operations, totals } = node.volatile;
  const id = ++totals.requests;
  const arrivedAt = node.monotonic();
  operations.set(id, { id, request, arrivedAt, attempts: 0, inFlight: 0, retries: 0, isUncertain: false });
  const operation = operations.get(id)!;
  const admission = enterBulkhead(node, operation);
  const { shedAfterMs } = node.options;
  if (admission === 'begins') begin(node, operation);
  else if (admission === 'refused') shed(node, operation, 'the queue is full');
  else if (shedAfterMs !== null) node.setTimer('shed', ms(shedAfterMs), id, String(id));
}

/** Load shedding: a request that has waited this long is rejected before it costs the backend anything. */
export function onShedTimer(node: ResilienceNode, id: number): void {
  const operation = node.volatile.operations.get(id)!;
  leaveQueue(node, operation);
  shed(node, operation, `the request has waited for ${node.options.shedAfterMs} ms`);
}

function shed(node: ResilienceNode, operation: ProxiedRequest, why: string): void {
  node.mark('shed', null, why);
  answer(node, operation, failure(operation, 'overloaded'));
}

/** Starts an operation that has a slot. If it is refused at once, the slot passes to the next one in the queue. */
function begin(node: ResilienceNode, first: ProxiedRequest | undefined): void {
  const { hedgeAfterMs } = node.options;
  for (let operation = first; operation !== undefined; operation = leaveBulkhead(node, operation)) {
    const { id } = operation;
    node.cancelTimer('shed', String(id));
    const refusal = attempt(node, operation);
    if (refusal === null) {
      if (hedgeAfterMs !== null && isRepeatable(node, operation))
        node.setTimer('hedge', ms(hedgeAfterMs), id, String(id));
      return;
    }
    answer(node, operation, failure(operation, refusal));
  }
}

/** Calls the backend and returns null, or else returns the reason why a policy forbids the call. */
function attempt(node: ResilienceNode, operation: ProxiedRequest): string | null {
  const { volatile, options } = node;
  const isRepeat = operation.attempts > 0;
  const timeout = Math.min(ms(options.timeoutMs), timeLeft(node, operation));
  if (timeout <= 0) return 'deadline exceeded';
  if (isRepeat && !hasToken(node)) {
    node.mark('budget-exhausted', null, 'too few calls have succeeded to pay for another attempt');
    return 'retry budget exhausted';
  }
  if (!passBreaker(node)) return 'circuit open';
  if (isRepeat) {
    spendToken(node);
    volatile.totals.repeats += 1;
  }
  operation.attempts += 1;
  operation.inFlight += 1;
  const context = { id: operation.id, generation: volatile.breaker.generation };
  node.forward('backend', operation.request, context, { timeout, session: idempotencyKey(node, operation) });
  return null;
}

/** All attempts carry one key, so that a store executes only one of them. The caller's own key takes precedence. */
function idempotencyKey(node: ResilienceNode, { request, attempts }: ProxiedRequest): Session {
  if (node.bug('new-key-per-attempt')) return { client: `${request.ref}/${attempts}`, sequence: 1 };
  return request.session ?? { client: request.ref, sequence: 1 };
}

function timeLeft(node: ResilienceNode, { arrivedAt }: ProxiedRequest): Micros {
  const { deadlineMs } = node.options;
  return deadlineMs === null ? Infinity : arrivedAt + ms(deadlineMs) - node.monotonic();
}

/** True if the request may be sent again while an earlier attempt could still take effect. */
function isRepeatable({ options: { repeatable } }: ResilienceNode, { request }: ProxiedRequest): boolean {
  return repeatable === null || repeatable.includes(request.name);
}

/** Hedging (Dean and Barroso): if the first attempt is slow, send a second one, and use whichever succeeds first. */
export function onHedgeTimer(node: ResilienceNode, id: number): void {
  if (attempt(node, node.volatile.operations.get(id)!) === null) node.mark('hedged');
}

export function onResult(
  node: ResilienceNode,
  result: CallResult,
  { id, generation }: Resilience['ports']['backend'],
): void {
  recordInBreaker(node, generation, result.outcome !== 'ok');
  const operation = node.volatile.operations.get(id);
  // The other attempt of a hedged request has already succeeded.
  if (operation === undefined) return;
  node.cancelTimer('hedge', String(id));
  if (result.outcome === 'ok') {
    earnTokens(node);
    node.volatile.totals.successes += 1;
    return finish(node, operation, result);
  }
  operation.inFlight -= 1;
  operation.isUncertain =
    result.outcome === 'unknown' || (operation.isUncertain && !node.bug('forgets-unknown-attempt'));
  if (operation.inFlight === 0) retryLater(node, operation, result.reason);
}

function retryLater(node: ResilienceNode, operation: ProxiedRequest, reason: string): void {
  const { id, retries, isUncertain } = operation;
  const mayRetry = retries < node.options.retries && (!isUncertain || isRepeatable(node, operation));
  const pause = mayRetry ? backoff(node, retries) : Infinity;
  if (pause < timeLeft(node, operation)) node.setTimer('retry', pause, id, String(id));
  else finish(node, operation, failure(operation, reason));
}

export function onRetryTimer(node: ResilienceNode, id: number): void {
  const operation = node.volatile.operations.get(id)!;
  const refusal = attempt(node, operation);
  if (refusal !== null) return finish(node, operation, failure(operation, refusal));
  operation.retries += 1;
  node.mark('retried', { retry: operation.retries });
}

/**
 * `failed` promises that the request had no effect. If the first attempt of a write timed out and the second was
 * rejected, the first may still be executed, so the outcome is `unknown`.
 */
function failure({ isUncertain }: ProxiedRequest, reason: string): RequestOutcome {
  return { outcome: isUncertain ? 'unknown' : 'failed', reason };
}

function finish(node: ResilienceNode, operation: ProxiedRequest, outcome: RequestOutcome): void {
  answer(node, operation, outcome);
  begin(node, leaveBulkhead(node, operation));
}

function answer(node: ResilienceNode, { id, request }: ProxiedRequest, outcome: RequestOutcome): void {
  node.relay(request.ref, outcome);
  node.volatile.operations.delete(id);
}
