import { ms, type RequestOutcome } from '../../engine/index.js';
import type { Proxy, Server } from './shape.js';

/** True if neither kind of health check excludes the server. */
export function isInRotation({ isHealthy, isEjected }: Pick<Server, 'isHealthy' | 'isEjected'>): boolean {
  return isHealthy && !isEjected;
}

/** Schedules the next round of active checks. A backend without the health request has only passive checks. */
export function scheduleProbes(node: Proxy): void {
  const { healthIntervalMs, healthRequest } = node.options;
  if (healthIntervalMs > 0 && node.backends('backends').some(({ requests }) => requests.includes(healthRequest)))
    node.setTimer('probe', ms(healthIntervalMs));
}

export function probe(node: Proxy): void {
  const { healthRequest, healthTimeoutMs } = node.options;
  const backends = node.backends('backends');
  for (const [index, { id, backend }] of node.volatile.servers.entries()) {
    if (backends[backend]!.requests.includes(healthRequest))
      node.call('backends', healthRequest, {}, index, { to: id, timeout: ms(healthTimeoutMs), isHealthCheck: true });
  }
  scheduleProbes(node);
}

/** Active checks: the verdict changes only after several consecutive probes agree, so one lost probe does no harm. */
export function onProbed(node: Proxy, server: Server, { outcome }: RequestOutcome): void {
  const { unhealthyAfter, healthyAfter } = node.options;
  const needed = server.isHealthy ? unhealthyAfter : healthyAfter;
  server.contraryProbes = (outcome === 'ok') === server.isHealthy ? 0 : server.contraryProbes + 1;
  if (server.contraryProbes < needed) return;
  server.contraryProbes = 0;
  server.isHealthy = !server.isHealthy;
  const why = `${server.id} ${server.isHealthy ? 'passed' : 'failed'} ${needed} health checks in a row`;
  node.mark(server.isHealthy ? 'marked-healthy' : 'marked-unhealthy', { server: server.id }, why);
}

/**
 * Passive checks: consecutive failed calls eject a server for a fixed time. Only a success resets the count, so a
 * server that is still broken is ejected again after one call.
 */
export function observe(node: Proxy, index: number, { outcome }: RequestOutcome): void {
  const { ejectAfter, ejectOn, ejectMs } = node.options;
  const server = node.volatile.servers[index]!;
  // A rejection may be a correct answer, such as "the lock is held", so it counts only on request.
  const isFailure = outcome === 'unknown' || (outcome === 'failed' && ejectOn === 'errors');
  server.failures = isFailure ? server.failures + 1 : 0;
  if (ejectAfter === 0 || server.failures < ejectAfter || server.isEjected) return;
  server.isEjected = true;
  node.setTimer('readmit', ms(ejectMs), index, server.id);
  node.mark('ejected', { server: server.id }, `${server.failures} calls to ${server.id} failed in a row`);
}

export function readmit(node: Proxy, index: number): void {
  const server = node.volatile.servers[index]!;
  server.isEjected = false;
  node.mark('readmitted', { server: server.id });
}
