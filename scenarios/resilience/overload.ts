import { appServer } from '../../protocols/app-server/protocol.js';
import { resilience, type ResilienceOptions } from '../../protocols/resilience/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';

/** The requests per second that clients send in `pausedServer`. The server can serve 100. */
export const RATE = 60;

/** A server at 60% of its capacity pauses from 2 s to 3.5 s. By default, the proxy retries three times at once. */
export function pausedServer(policies: Partial<ResilienceOptions>): Omit<SystemDefinition, 'name' | 'summary'> {
  return {
    parts: {
      proxy: {
        protocol: resilience,
        uses: { backend: 'app' },
        options: { timeoutMs: 400, retries: 3, backoffMs: 0, ...policies },
      },
      app: { protocol: appServer, options: { threads: 4, queueMax: 10_000, serviceMs: 40, serviceTimes: 'constant' } },
    },
    network: { latency: '1ms' },
    clients: { count: 4, rate: RATE, timeout: '5s', operations: [{ request: 'work' }] },
    faults: [{ do: 'pause', target: 'app', at: '2s', for: '1500ms' }],
    progress: '4s',
    until: '8s',
  };
}

export const metastable: SystemDefinition = {
  ...pausedServer({}),
  name: 'resilience/metastable',
  summary: 'A server pauses for 1.5 s, and retries keep it overloaded for good.',
  teaches:
    'Once the queue is longer than the timeout, the server works only for callers that have gone. Every request is then ' +
    'sent four times, so the queue keeps growing, although the pause is over and the clients are no busier than before.',
  expects: { violation: 'progress' },
};

export const circuitBreaker: SystemDefinition = {
  ...pausedServer({ breakerThreshold: 0.5 }),
  name: 'resilience/circuit-breaker',
  summary: 'A server pauses for 1.5 s, and a circuit breaker keeps requests away until it has recovered.',
  teaches:
    'An open breaker rejects requests without calling the server, so the queue drains. One trial call per second finds ' +
    'out when to close it. The price is that requests are also rejected between the recovery and the next trial.',
};
