import type { ClientsConfig, NextRequest } from '../clients/clients-config.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import { requestsOf } from './requests-of.js';

/** Stands for the arguments that a session computes. Like a saved result, it may have any value. */
const COMPUTED = '$computed';

/** Lists the requests that a workload may send. A session is code, so it may send any request of the protocol. */
export function workloadRequests(owner: {
  readonly protocol: AnyProtocol;
  readonly clients?: ClientsConfig | undefined;
}): NextRequest[] {
  const { protocol, clients } = owner;
  if (clients?.session === undefined) return requestsOf(clients?.operations);
  return Object.keys(protocol.onRequest).map((request) => ({ request, args: COMPUTED }));
}
