import { requestsOf } from '../../engine/operations/requests-of.js';
import type { Scenario } from '../schema/scenario.js';

/** True if the clients only read and write keys, with the default arguments. Every written value is then unique. */
export function hasRegisterWorkload({ clients, script = [] }: Scenario): boolean {
  if (clients === undefined || (clients.warmUp ?? clients.session) !== undefined || script.length > 0) return false;
  const requests = requestsOf(clients.operations);
  return requests.every(({ request, args }) => (request === 'read' || request === 'write') && args === undefined);
}
