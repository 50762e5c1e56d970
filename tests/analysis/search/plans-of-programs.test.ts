import { expect, test } from 'vitest';
import { ms, type Fault } from '../../../engine/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { scenarioOf, type Setup } from '../../programs/programs.js';

function plansOf(swarm: NonNullable<Setup['swarm']>): (readonly Fault[])[] {
  const scenario = scenarioOf({ 'main.js': '' }, { nodes: ['a', 'b', 'c'], until: '50s', swarm });
  return Array.from({ length: 200 }, (_, seed) => drawSwarm(scenario, `${seed}`).added.faults ?? []);
}

const crashCount = (faults: readonly Fault[]): number =>
  faults.reduce((sum, fault) => sum + (fault.do === 'crash' ? (fault.times ?? 1) : 0), 0);
const isOneLongOutage = (faults: readonly Fault[]): boolean => faults.length === 1 && faults[0]!.for! >= ms(4_000);

test('many seeds have one long outage and nothing else, and every outage leaves time to recover', () => {
  const outages = plansOf({}).filter(isOneLongOutage).flat();
  expect(outages.length).toBeGreaterThan(30);
  expect(Math.max(...outages.map(({ at = 0, for: lasts }) => at + lasts!))).toBeLessThanOrEqual(ms(40_000));
});

test('outages keep to the allowed families', () => {
  const kinds = plansOf({ families: ['partition'] }).flatMap((faults) => faults.map((fault) => fault.do));
  expect(new Set(kinds)).toEqual(new Set(['partition']));
});

test('a plan has at most 24 crashes', () => {
  expect(Math.max(...plansOf({}).map(crashCount))).toBe(24);
});
