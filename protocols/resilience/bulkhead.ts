import { emptyLine, enterLine, leaveLine, type AnyRequest } from '../../engine/index.js';
import { requestKey } from '../parts/request-key.js';
import type { ProxiedRequest, ResilienceNode, ResilienceOptions } from './shape.js';

/*
 * The bulkhead lets `concurrencyMax` operations of each compartment run at once. An operation keeps its slot during all
 * of its attempts and the pauses between them. Others wait in a bounded queue, where the proxy can still shed them.
 */

export function compartmentOf(
  { bulkheadPer }: Pick<ResilienceOptions, 'bulkheadPer'>,
  request: Pick<AnyRequest, 'name' | 'args'>,
): string {
  if (bulkheadPer === 'proxy') return 'all';
  return bulkheadPer === 'request' ? request.name : (requestKey(request) ?? '');
}

export function enterBulkhead(node: ResilienceNode, { id, request }: ProxiedRequest): 'begins' | 'waits' | 'refused' {
  const { concurrencyMax, queueMax } = node.options;
  if (concurrencyMax === null) return 'begins';
  const { compartments } = node.volatile;
  const name = compartmentOf(node.options, request);
  if (!compartments.has(name)) compartments.set(name, emptyLine());
  return enterLine(compartments.get(name)!, concurrencyMax, queueMax, id);
}

/** Frees the slot of a running operation, and returns the waiting operation that takes it. */
export function leaveBulkhead(node: ResilienceNode, { request }: ProxiedRequest): ProxiedRequest | undefined {
  if (node.options.concurrencyMax === null) return undefined;
  const { compartments, operations } = node.volatile;
  const name = compartmentOf(node.options, request);
  const line = compartments.get(name)!;
  const next = leaveLine(line);
  if (line.busy === 0) compartments.delete(name);
  return next === undefined ? undefined : operations.get(next);
}

/** Removes an operation that is still waiting for a slot. */
export function leaveQueue(node: ResilienceNode, { id, request }: ProxiedRequest): void {
  const { waiting } = node.volatile.compartments.get(compartmentOf(node.options, request))!;
  waiting.splice(waiting.indexOf(id), 1);
}
