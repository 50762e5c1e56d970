import { exp, ms, pow } from '../../../engine/index.js';
import { loadBalancer } from '../../../protocols/load-balancer/protocol.js';
import { POLICIES, type Policy } from '../../../protocols/parts/balancing.js';
import { barChart } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentContext } from '../../../harness/experiment/experiment.js';
import {
  atMost,
  type Bench,
  benchExperiment,
  Mean,
  MEAN_NOTE,
  sampleSize,
} from '../../../harness/experiment/measure.js';
import { runPool, SERVICE_MS } from './pool.js';

const SERVERS = 5;
const SLOW_MS = 50;
/** Requests per second. An equal share keeps the slow server 50% busy. */
const RATE = 50;
const RUNS = 4;

/** The policies that see the queue at a slow server. */
const ADAPTIVE: readonly Policy[] = ['least-connections', 'least-response-time', 'two-choices'];

/**
 * Returns the mean response time of one server. It is a G/M/1 queue, whose response time is exponential with the mean
 * 1/(μ(1 − σ)). Random choice gives it Poisson arrivals, for which σ is the load. Round robin gives it Erlang arrivals,
 * for which σ = (1 + μ(1 − σ)/λ)⁻ⁿ, with the total rate λ and n servers.
 */
function meanResponseMs(policy: 'random' | 'round-robin', serviceMs: number): number {
  const arrivalsPerService = (RATE * serviceMs) / 1_000;
  let sigma = arrivalsPerService / SERVERS;
  if (policy === 'round-robin')
    for (let i = 0; i < 200; i++) sigma = pow(1 + (1 - sigma) / arrivalsPerService, -SERVERS);
  return serviceMs / (1 - sigma);
}

/** Returns the 99th percentile over all servers, to the millisecond, for the policies that have a formula. */
function expectedP99Ms(policy: Policy): number | undefined {
  if (policy !== 'random' && policy !== 'round-robin') return undefined;
  const [slow, normal] = [meanResponseMs(policy, SLOW_MS), meanResponseMs(policy, SERVICE_MS)];
  let time = 0;
  while ((exp(-time / slow) + (SERVERS - 1) * exp(-time / normal)) / SERVERS > 0.01) time++;
  return time;
}

function measure(bench: Bench, policy: Policy, { seed, settings }: ExperimentContext) {
  const weights = policy === 'weighted' ? { 'app-1': SERVICE_MS / SLOW_MS } : {};
  const pool = { options: { policy, weights }, servers: SERVERS, firstServiceMs: SLOW_MS, rate: RATE };
  const [p50, p99] = [new Mean(), new Mean()];
  for (let run = 0; run < RUNS; run++) {
    const { total } = runPool(bench, { ...pool, requests: settings['requests']! }, `${seed} ${run}`);
    p50.add((total.p50 ?? 0) / ms(1));
    p99.add((total.p99 ?? 0) / ms(1));
  }
  return { policy, p50, p99, expected: expectedP99Ms(policy) };
}

export const slowBackend = benchExperiment({
  name: 'load-balancer/slow-backend',
  summary: 'The 99th percentile under each policy when one of five servers is five times slower.',
  teaches:
    'A slow server passes its health checks. Policies that ignore feedback still give it a full share, so its queue ' +
    'sets the tail. Counting open connections avoids the queue, and measuring response times avoids the server.',
  protocol: loadBalancer,
  source: 'Kleinrock, Queueing Systems, volume 1, 1975, chapter 6 (the G/M/1 queue)',
  settings: { requests: sampleSize(2_000, 'Requests in each of the four runs per policy') },
  run(context, bench) {
    const rows = bench.map(POLICIES, (policy) => measure(bench, policy, context));
    const tolerance = 18 / Math.sqrt(context.settings['requests']!);
    const roundRobin = rows.find(({ policy }) => policy === 'round-robin')!;
    return {
      tables: [
        {
          title: `${SERVERS} servers at ${RATE} requests/s. One takes ${SLOW_MS} ms, and the others ${SERVICE_MS} ms`,
          columns: ['policy', 'p50, ms', 'p99, ms', 'predicted p99, ms'],
          rows: rows.map(({ policy, p50, p99, expected }) => [policy, p50.tell(1), p99.tell(0), expected ?? '–']),
        },
      ],
      charts: [
        barChart('Tail latency with one slow server', { label: 'p99, ms' }, rows, ({ policy }) => policy, {
          p99: ({ p99, expected }) => ({ ...p99.estimate(), expected }),
        }),
      ],
      comparisons: rows.flatMap(({ policy, p99, expected }) => {
        if (expected !== undefined) return compare(`${policy}: p99`, p99.mean, expected, tolerance * expected, 'ms');
        if (!ADAPTIVE.includes(policy)) return [];
        return atMost(`${policy}: p99 is below that of round robin`, p99.mean, roundRobin.p99.mean, 'ms');
      }),
      notes: [
        'Every policy gets the same arrivals. Each server has one thread and exponential service times.',
        'Only the weighted policy is told which server is slow: that server has a fifth of the normal weight.',
        'Under hash, the result depends on how many of the 1,000 keys the slow server owns.',
        'The 100 clients take turns, so sticky matches round robin.',
        'The predictions treat each server as an M/M/1 queue (random) or an Erlang/M/1 queue (round robin).',
        MEAN_NOTE,
      ],
    };
  },
});
