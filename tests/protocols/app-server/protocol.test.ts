import { describe, expect, it } from 'vitest';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { defineScenario, runScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import { inPart } from '../../laws/fails-without-guarantee.js';
import {
  assertFailsWithoutGuarantee,
  assertReplaysIdentically,
  assertRunsPoisoned,
  assertTravelsInTime,
  overridesNode,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

/** One server with one thread and no network delay: an M/M/1 queue with a mean service time of 10 ms. */
function queue(rate, until, options = {}) {
  const scenario = defineScenario({
    name: 'queue',
    summary: 'An M/M/1 queue.',
    parts: { app: { protocol: appServer, options: { threads: 1, serviceMs: 10, ...options } } },
    network: { latency: { constant: 0 } },
    clients: { count: 10, rate, operations: [{ request: 'work' }] },
    history: 'measured',
    until,
  });
  return runScenario(scenario, { seed: '1' }).result.parts[0];
}

describe("a part's figures", () => {
  it('agree with queueing theory at a load of 0.5', () => {
    const { total, windows } = queue(50, '400s');
    // ρ²/(1 − ρ) requests wait, ρ/(1 − ρ) are in the system, and the response time is exponential with a mean of 20 ms.
    const expected = {
      offered: 50,
      throughput: 50,
      goodput: 50,
      queueMean: 0.5,
      inFlightMean: 1,
      p50: 13_863,
      p99: 92_103,
    };
    for (const [figure, value] of Object.entries(expected))
      expect(Math.abs(total[figure] / value - 1), figure).toBeLessThan(0.08);
    expect(windows.reduce((sum, { ok }) => sum + ok, 0)).toBe(total.ok);
  });

  it('show throughput without goodput under overload', () => {
    const last = queue(200, '20s').windows.at(-1);
    expect(last).toMatchObject({ goodput: 0, queueMax: 1000 });
    expect(last.throughput).toBeGreaterThan(80);
  });

  it('count errors as failures', () => {
    const { failed, ok } = queue(50, '40s', { errorFraction: 0.25 }).total;
    expect(failed / (failed + ok)).toBeCloseTo(0.25, 1);
  });
});

describe('application servers in front of Raft', () => {
  const config = simulationConfig(withSettings(named('app-server/leader-crash'), { until: '2s' }), { seed: '1' });
  it('replay identically', () => assertReplaysIdentically(config));
  it('use no ambient state', () => assertRunsPoisoned(config));
  it('can be rewound', () => assertTravelsInTime(config));

  it('fail their storm if they report an unknown outcome as a failure', () => {
    const lies = overridesNode((node) => ({
      relay: (ref, result) => node.relay(ref, result.outcome === 'unknown' ? { ...result, outcome: 'failed' } : result),
    }));
    // Seed 22 is the first that fails.
    const seeds = Array.from({ length: 79 }, (_, i) => String(i + 22));
    const storm = withSettings(named('app-server/stormy'), { 'clients.retry': 'false' });
    expect(assertFailsWithoutGuarantee(storm, inPart('app', lies), seeds)).toBe('linearizable');
  });
});
