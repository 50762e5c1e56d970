import { ms } from '../../../engine/index.js';
import type { PartResult } from '../../../engine/parts/boundaries.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { loadBalancer, type LoadBalancer } from '../../../protocols/load-balancer/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import type { Bench } from '../../../harness/experiment/measure.js';

/** The mean service time of a normal server. */
export const SERVICE_MS = 10;

/** A load balancer in front of single-threaded servers with exponential service times, under Poisson arrivals. */
export interface Pool {
  readonly options: Partial<LoadBalancer['options']>;
  readonly servers: number;
  /** The mean service time of the first server, if it differs. */
  readonly firstServiceMs?: number;
  /** Requests per second, and their expected total. */
  readonly rate: number;
  readonly requests: number;
}

/** The number of time windows in a run. */
export const WINDOWS = 20;

/** Far longer than any response time in these experiments. */
const TIMEOUT_MS = 10_000;

/** Runs a pool without network latency or health probes, and returns the measurements at the balancer. */
export function runPool(bench: Bench, pool: Pool, seed: string): PartResult {
  const { options, servers, firstServiceMs = SERVICE_MS, rate, requests } = pool;
  const latencyWindow = Math.ceil((1_000_000 * requests) / rate / WINDOWS);
  const scenario = defineScenario({
    name: 'load-balancer/pool',
    summary: 'One run of an experiment.',
    parts: {
      edge: {
        protocol: loadBalancer,
        uses: { backends: 'app' },
        options: { timeoutMs: TIMEOUT_MS, healthIntervalMs: 0, ...options },
      },
      app: { protocol: appServer, nodes: servers, options: { threads: 1, serviceMs: SERVICE_MS } },
    },
    nodeOptions: { 'app-1': { serviceMs: firstServiceMs } },
    network: { latency: 0 },
    clocks: true,
    clients: {
      count: 100,
      keys: 1_000,
      rate,
      timeout: ms(TIMEOUT_MS),
      operations: [{ request: 'work', args: { key: '$key' } }],
    },
    history: 'measured',
    latencyWindow,
    until: WINDOWS * latencyWindow,
    budget: { events: Math.ceil(20 * requests) + 10_000 },
  });
  return bench.run(bench.configOf(scenario, seed)).result.parts![0]!;
}
