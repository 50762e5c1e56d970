import { isServed } from '../../../../engine/operations/is-served.js';
import { seconds, Simulation, type HostServices, type Observer } from '../../../../engine/index.js';
import { operationIn } from '../../../../harness/run/requests.js';
import { simulationConfig } from '../../../../harness/run/run.js';
import type { Scenario } from '../../../../harness/schema/scenario.js';

/** The time that a protocol gets to elect a leader and to serve each kind of request. */
const START_UP_SECONDS_MAX = 128;

type RequestHandler = (node: unknown, request: { readonly session: unknown }) => unknown;

/**
 * True if a protocol serves its clients without ever reading the session of a request, so that it cannot recognize a retry.
 * False if it reads one, or if a short run without faults does not show that.
 */
export function ignoresSessions(scenario: Scenario, host: HostServices): boolean {
  const { protocol, clients } = scenario;
  if (clients?.retry !== true) return false;
  const seen = { request: false, session: false };
  const watched = Object.entries(protocol.onRequest as Record<string, RequestHandler>).map(([name, handle]) => {
    const handler: RequestHandler = (node, request) => {
      seen.request = true;
      const readSession = (): unknown => {
        seen.session = true;
        return request.session;
      };
      return handle(node, Object.defineProperty({ ...request }, 'session', { get: readSession }));
    };
    return [name, handler] as const;
  });
  const unserved = new Set(clients.operations.map(({ request }) => request));
  const observer: Observer = (observed) => {
    const event = operationIn(observed)?.event;
    if (event !== undefined && isServed(event)) unserved.delete(event.f);
  };
  const probed = {
    ...scenario,
    protocol: { ...protocol, invariants: [], onRequest: Object.fromEntries(watched) },
    until: Number.MAX_SAFE_INTEGER,
  };
  const config = simulationConfig(probed, { seed: '1', host, executionMode: 'direct' });
  const simulation = new Simulation({ ...config, faults: [], history: 'measured', observer });
  try {
    for (let second = 1; second <= START_UP_SECONDS_MAX && unserved.size > 0 && !seen.session; second++)
      if (!simulation.goTo({ time: (clients.start ?? 0) + seconds(second) })) break;
  } finally {
    simulation.system.os?.close();
  }
  return seen.request && !seen.session && unserved.size === 0;
}
