// The mean time without a majority has a closed form, which shares no code with the study's count.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readRecord } from '../../../analysis/failure-logs/index.js';
import { countedDowntime } from '../../../host/tasks/study/estimator/counted-estimates.js';
import { deploymentOf } from '../../../host/tasks/study/fleet/deployment.js';
import { countPlacements } from '../../../host/tasks/study/fleet/direct-count.js';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const LOG = read('examples/trace-study/fleet.csv');
const RACKS = ['r1', 'r2', 'r3', 'r4', 'r5', 'r6'];
const RACK_SIZE = 10;
const MACHINES = RACKS.length * RACK_SIZE;
const US_PER_MINUTE = 60e6;

function choose(n: number, k: number): number {
  return k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k;
}

/** Returns the probability that `failed` of the replicas are down, given the number of machines that are down in each rack. */
type Distribution = (downByRack: readonly number[], replicas: number, failed: number) => number;

/** The hypergeometric distribution. */
const random: Distribution = (downByRack, replicas, failed) => {
  const down = downByRack.reduce((sum, count) => sum + count);
  return (choose(down, failed) * choose(MACHINES - down, replicas - failed)) / choose(MACHINES, replicas);
};

/** The first rack has a replica with the probability replicas / racks, on any of its machines. */
const spread: Distribution = (downByRack, replicas, failed) => {
  if (replicas === 0) return Number(failed === 0);
  const [down = 0, ...others] = downByRack;
  const isChosen = replicas / downByRack.length;
  const isDown = down / RACK_SIZE;
  const withRack =
    isDown * spread(others, replicas - 1, failed - 1) + (1 - isDown) * spread(others, replicas - 1, failed);
  return isChosen * withRack + (isChosen === 1 ? 0 : (1 - isChosen) * spread(others, replicas, failed));
};

function exactMinutes(distribution: Distribution, replicas: number): number {
  const rows = LOG.trim().split('\n').slice(1);
  const outages = rows.map((row) => {
    const [node, rack, start, end] = row.split(',');
    return { node, rack, start: Number(start), end: Number(end) };
  });
  const edges = outages.flatMap(({ start, end }) => [start, end]).sort((a, b) => a - b);
  let seconds = 0;
  for (const [index, next] of edges.slice(1).entries()) {
    const time = edges[index]!;
    const current = outages.filter(({ start, end }) => start <= time && time < end);
    const downByRack = RACKS.map(
      (name) => new Set(current.filter(({ rack }) => rack === name).map(({ node }) => node)).size,
    );
    for (let failed = (replicas + 1) / 2; failed <= replicas; failed++)
      seconds += (next - time) * distribution(downByRack, replicas, failed);
  }
  return seconds / 60;
}

async function countedMinutes(policy: 'random' | 'spread', replicas: number): Promise<{ low: number; high: number }> {
  const record = readRecord(LOG, 'fleet.csv', { fleetSize: MACHINES, zone: ['rack'] });
  const inputs = { record: () => Promise.resolve(record), latencies: () => Promise.reject(), notes: new Set<string>() };
  const plan = { trace: { file: ['fleet.csv'], nodes: replicas }, placement: { policy, over: 'rack', count: 2_000 } };
  const majority = (replicas + 1) / 2;
  const positions = Array.from({ length: replicas }, (_, position) => position);
  const rule = {
    group: 0,
    positions,
    share: 1,
    byRequest: {},
    smallest: majority,
    largest: majority,
    election: majority,
  };
  const task = { signal: new AbortController().signal, progress() {} };
  const { low, high } = countedDowntime(await countPlacements(await deploymentOf(plan, inputs, 'names'), [rule], task));
  return { low: low / US_PER_MINUTE, high: high / US_PER_MINUTE };
}

it.each([
  { replicas: 3, policy: 'random', minutes: 167.3 },
  { replicas: 3, policy: 'spread', minutes: 144.6 },
  { replicas: 5, policy: 'random', minutes: 20.3 },
  { replicas: 5, policy: 'spread', minutes: 7.8 },
] as const)('the count and the guide cover the exact $minutes minutes of $replicas $policy replicas', async (row) => {
  const { replicas, policy, minutes } = row;
  const exact = exactMinutes({ random, spread }[policy], replicas);
  expect(exact).toBeCloseTo(minutes, 1);
  const cell = new RegExp(String.raw`\| ${replicas} \| ${policy} \| never \| [\d.]+ min \(([\d.]+) to ([\d.]+)\)`);
  const [, low, high] = cell.exec(read('docs/guides/failure-traces.md'))!;
  for (const interval of [{ low: Number(low), high: Number(high) }, await countedMinutes(policy, replicas)]) {
    expect(interval.low).toBeLessThan(exact);
    expect(interval.high).toBeGreaterThan(exact);
  }
});
