import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation } from '../../../engine/index.js';
import { exponentialWithMean } from '../../../analysis/failure-logs/distributions.js';
import { generateRecord, readRecord, relive } from '../../../analysis/failure-logs/index.js';
import { simulationConfig, type Scenario } from '../../../harness/index.js';
import { skipSteady } from '../../../harness/timeline/skip-steady.js';
import { TimeScale } from '../../../harness/timeline/time-scale.js';
import { measureScenario } from '../../../host/tasks/study/measure-scenario.js';
import { byTier, NIGHTLY, sampled } from '../../optional.js';
import { crash, schedules, store } from './stores.js';

const measure = (scenario: Scenario, skipsSteady = true, outageAfter?: number) =>
  measureScenario(scenario, { seed: '1', timers: [], skipsSteady, outageAfter }, {});
const downtime = ({ service }: ReturnType<typeof measure>): number =>
  (1 - service!.servedTime) * (service!.to - service!.from);
const HOUR_MS = 3_600_000;

it('converts times and lengths', () => {
  const scale = new TimeScale([{ from: 100, to: 200, skipped: 5_900 }]);
  expect([50, 150, 300].map((time) => scale.trueTime(time))).toEqual([50, 3_100, 6_200]);
  // An outage that covers the sample is stretched. One within it recurs 60 times.
  expect(scale.lengthOf({ from: 90, to: 210 })).toBe(6_020);
  expect([scale.lengthOf({ from: 120, to: 130 }), scale.weightOf({ from: 120, to: 130 })]).toEqual([10, 60]);
});

it('returns a scenario that repeats the pilot run', async () => {
  await fc.assert(
    fc.property(fc.constantFrom('raft', 'zab', 'abd'), schedules(3, 60), (protocol, schedule) => {
      // Round times and a constant latency make many events simultaneous.
      const faults = schedule.map((fault) => ({ ...fault, at: fault.at * 1_000, for: fault.for * 1_000 }));
      const scenario = store(protocol, '61s', faults, { network: { latency: '5ms' } });
      const { scenario: shortened, pilotEnd } = skipSteady(scenario, { seed: '1' });
      const simulation = new Simulation(simulationConfig(shortened, { seed: '1' }));
      simulation.goTo({ time: pilotEnd.time });
      expect(simulation.digest).toBe(pilotEnd.digest);
    }),
    { seed: 1, numRuns: byTier(2, 12) },
  );
});

describe('against a full simulation', () => {
  const faults = [crash('n1', 20_000, 90_000), crash('n2', 50_000, 100_000), crash('n3', 149_900, 30_000)];

  it.each(sampled(['raft', 'viewstamped-replication'], { every: 2, from: 1 }))(
    'has the same metrics for %s',
    (protocol) => {
      const [shortened, full] = [true, false].map((skips) => measure(store(protocol, '200s', faults), skips));
      expect(downtime(shortened!) / downtime(full!)).toBeCloseTo(1, 1);
      expect(shortened!.service!.quorumTime).toBeCloseTo(full!.service!.quorumTime!, 3);
      expect(shortened!.service!.stopped?.cause).toBe(full!.service!.stopped?.cause);
      for (const metric of ['availability', 'silence', 'p50'])
        expect(shortened!.values[metric]! / full!.values[metric]!, metric).toBeCloseTo(1, 1);
      expect(Math.abs(shortened!.values['throughput']! / full!.values['throughput']! - 1)).toBeLessThan(0.15);
    },
  );

  it('waits for a slow failover, and counts it once', () => {
    const options = { electionTimeoutMsMin: 6_000, electionTimeoutMsMax: 7_000 };
    const primaryCrash = [crash('n1', HOUR_MS, HOUR_MS)];
    const { outages } = measure(store('viewstamped-replication', '3h', primaryCrash, { options })).service!;
    expect(outages).toMatchObject([{ count: 1, length: expect.closeTo(seconds(6.5), -6.3) as number }]);
  });

  it('samples hours of loss, in which most seconds are quiet', NIGHTLY, () => {
    const clients = { count: 2, think: '200ms', operations: [{ request: 'write' }], retry: true };
    const lossy = (until: string): Scenario =>
      store('raft', until, [{ do: 'link', from: 'all', to: 'all', rule: { loss: 0.2 }, at: 0, for: until }], {
        clients,
      });
    const [shortened, full] = [measure(lossy('10h'), true, ms(250)), measure(lossy('30min'), false, ms(250))];
    expect(shortened.skipLimits).toMatchObject({ isLossy: true, lossWeightMax: expect.any(Number) as number });
    expect(Math.abs(downtime(shortened) / (20 * downtime(full)) - 1)).toBeLessThan(0.3);
  });

  it('samples a store that serves only some keys, and says so', NIGHTLY, () => {
    const clients = { count: 2, keys: 6, operations: [{ request: 'read' }], target: 'random', timeout: '500ms' };
    const twoDown = [crash('n1', 5_000, HOUR_MS), crash('n2', 5_000, HOUR_MS)];
    const partial = (until: string): Scenario => store('quorum', until, twoDown, { nodes: 5, clients });
    const [shortened, full] = [measure(partial('10h'), true, ms(300)), measure(partial('1h'), false, ms(300))];
    expect(shortened.skipLimits!.sampledTime).toBeGreaterThan(0.5 * ms(HOUR_MS));
    expect(shortened.service!.longestSilence).toBeLessThan(2 * full.service!.longestSilence);
    expect(downtime(shortened) / downtime(full)).toBeCloseTo(1, 1);
  });
});

it('approaches the closed form for a majority of independent nodes', NIGHTLY, () => {
  // Each of three nodes is up with the probability p = 0.6, so a majority is up with p³ + 3p²(1 − p) = 0.648.
  const laws = { up: exponentialWithMean(6_000), down: exponentialWithMean(4_000) };
  const trace = readRecord([...generateRecord(laws, 3, 1_500_000, '1')].join('\n'), 'generated.csv');
  const { faults, until } = relive(trace, { count: 3, speed: 1 });
  const clients = { count: 1, operations: [{ request: 'read' }], retry: true };
  const { servedTime, quorumTime } = measure(store('abd', `${until}us`, faults, { clients })).service!;
  // The standard error of 450 outages is about 0.025.
  expect(Math.abs(quorumTime! - 0.648)).toBeLessThan(0.05);
  expect(servedTime).toBeCloseTo(quorumTime!, 3);
});

it('counts the nodes that were needed before they could have caught up', () => {
  const catchUps = (...faults: object[]) => skipSteady(store('raft', '5h', faults), { seed: '1' }).limits.catchUps;
  const longOutage = crash('n1', HOUR_MS, HOUR_MS);
  expect(catchUps(longOutage)).toBe(0);
  expect(catchUps(longOutage, crash('n2', 1.5 * HOUR_MS, HOUR_MS))).toBe(1);
  expect(catchUps(longOutage, crash('n2', 2 * HOUR_MS + 500, HOUR_MS))).toBe(1);
});

it.each([
  ['in the middle', 4 * HOUR_MS, 2 * HOUR_MS],
  ['at the end', 8 * HOUR_MS, 3 * HOUR_MS],
])('covers all ten hours under a light load, with two hours of outage %s', (_, atMs, forMs) => {
  const clients = { count: 2, operations: [{ request: 'read' }], think: '10s' };
  const scenario = store('abd', '10h', [crash('n1', atMs, forMs), crash('n2', atMs, forMs)], { clients });
  for (const seed of ['1', '2', '3']) {
    const { service } = measureScenario(scenario, { seed, timers: [], skipsSteady: true }, {});
    expect([service!.servedTime, service!.quorumTime]).toEqual([expect.closeTo(0.8, 2), expect.closeTo(0.8, 2)]);
  }
});

it('refuses a fault without a fixed time', () => {
  const triggered = store('raft', '1h', [{ do: 'crash', target: 'n1', when: { mark: 'became-leader' } }]);
  expect(() => skipSteady(triggered, { seed: '1' })).toThrow('fault 1 (crash) does not begin and end at fixed times');
});
