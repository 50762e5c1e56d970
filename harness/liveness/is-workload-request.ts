import { declaredRequests } from '../../engine/membership/membership-config.js';
import { requestsOf } from '../../engine/operations/requests-of.js';
import type { Scenario } from '../schema/scenario.js';

/** True if a request that a run has sent comes from the workload, so that the clients may send it again. */
export function isWorkloadRequest({ clients, script = [], swarm, membership }: Scenario, name: string): boolean {
  const hasName = ({ request }: { readonly request: string }): boolean => request === name;
  if (clients?.session === undefined) return requestsOf(clients?.operations).some(hasName);
  return ![...script, ...(swarm?.requests ?? [])].some(hasName) && !declaredRequests(membership).includes(name);
}
