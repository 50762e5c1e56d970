import { ms } from '../../../engine/index.js';
import { hash32 } from '../../../protocols/parts/hash.js';
import { resolver } from '../../../protocols/resolver/protocol.js';
import { serviceRegistry } from '../../../protocols/service-registry/protocol.js';
import { discoverySystem } from '../../shared/discovery-system.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, MEAN_NOTE, sampleSize } from '../../../harness/experiment/measure.js';

const TTLS_MS = [0, 400, 1_000, 2_000, 4_000] as const;
const { leaseMs, probeMs } = serviceRegistry.options;
const { clients, parts } = discoverySystem({});
/** The requests per millisecond that each listed server receives. */
const RATE_PER_SERVER = clients.rate / parts.app.nodes / 1_000;

/**
 * The last renewal was on average half a probe interval before the crash. When the lease expires, the cached answer
 * has on average half of its TTL left.
 */
function expectedFailures(ttlMs: number): number {
  return RATE_PER_SERVER * (leaseMs - probeMs / 2 + ttlMs / 2);
}

/** The crash is uniform in both cycles, and a server gets every nth request of a Poisson process. */
function deviationOfFailures(ttlMs: number): number {
  return Math.sqrt(
    (RATE_PER_SERVER * RATE_PER_SERVER * (ttlMs * ttlMs + probeMs * probeMs)) / 12 +
      expectedFailures(ttlMs) / parts.app.nodes,
  );
}

/** Crashes a server at a random point in the cycles of the cache and of the probes. */
function failures(bench: Bench, seed: string, ttlMs: number): number {
  const crashMs = 300 + (hash32(seed) % Math.max(ttlMs, probeMs));
  const stopMs = crashMs + leaseMs + ttlMs + 100;
  const scenario = defineScenario({
    ...discoverySystem({ ttlMs }),
    name: 'resolver/crash',
    summary: 'One of three servers crashes.',
    faults: [{ do: 'crash', target: 'app-2', at: ms(crashMs) }],
    clients: { ...clients, stop: ms(stopMs) },
    history: 'measured',
    until: ms(stopMs + 200),
  });
  const { failed, unknown } = bench.run(bench.configOf(scenario, seed)).result.latencies.all;
  return failed + unknown;
}

export const ttl = benchExperiment({
  name: 'resolver/ttl',
  summary: 'The requests that are sent to a crashed server, for several TTLs, compared with a formula.',
  teaches:
    'The losses grow linearly with the TTL. Even a TTL of 0 loses the requests that are sent until the lease expires.',
  protocol: resolver,
  source: 'The formula derived in protocols/resolver/README.md',
  settings: { crashes: sampleSize(40, 'crashes per TTL') },
  run({ seed, settings }, bench) {
    const crashes = settings['crashes']!;
    const rows = bench.map(TTLS_MS, (ttlMs) => {
      const failed = Mean.of(Array.from({ length: crashes }, (_, n) => failures(bench, `${seed}/${n}`, ttlMs)));
      return { ttlMs, failed, expected: expectedFailures(ttlMs) };
    });
    const title = 'Requests sent to a crashed server';
    const axes = { x: { label: 'TTL, ms' }, y: { label: 'failed requests per crash' } };
    return {
      tables: [
        {
          title,
          columns: ['TTL, ms', 'failed requests', 'formula'],
          rows: rows.map(({ ttlMs, failed, expected }) => [ttlMs, failed.tell(1), expected.toFixed(1)]),
        },
      ],
      charts: [
        lineChart(title, axes, rows, (row) => row.ttlMs, {
          'failed requests': ({ failed, expected }) => ({ ...failed.estimate(), expected }),
        }),
      ],
      comparisons: rows.map(({ ttlMs, failed, expected }) => {
        const tolerance = (4 * deviationOfFailures(ttlMs)) / Math.sqrt(crashes);
        return compare(`TTL ${ttlMs} ms`, failed.mean, expected, tolerance, 'requests');
      }),
      notes: [
        `The formula is λ/n × (L − P/2 + T/2), for λ = ${clients.rate} requests per second, ` +
          `n = ${parts.app.nodes} servers, a lease of L = ${leaseMs} ms, a probe every P = ${probeMs} ms and a TTL of T.`,
        MEAN_NOTE,
      ],
    };
  },
});
