import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededStream } from '../../../engine/random/single-draw.js';
import { countGroup, type GroupCount } from '../../../analysis/failure-logs/fleet/count-group.js';
import type { Fleet, FleetMachine } from '../../../analysis/failure-logs/fleet/fleet.js';
import { MachinePicker } from '../../../analysis/failure-logs/fleet/machine-picker.js';
import { FleetMembership, type ReplacementPolicy } from '../../../analysis/failure-logs/fleet/membership.js';
import { mean } from '../../../harness/statistics.js';

function machine(name: string, ...outages: (readonly [number, number])[]): FleetMachine {
  return { name, zone: undefined, outages: outages.map(([from, to]) => ({ from, to, share: 1 })) };
}

function pickerOf({ machines }: Fleet, seed = 1, domains?: Map<string, string>): MachinePicker {
  return new MachinePicker(machines, domains, seededStream(String(seed), 'test', ''));
}

function counts(fleet: Fleet, size: number, placements: number, policy?: ReplacementPolicy): GroupCount[] {
  return Array.from({ length: placements }, (_, seed) => {
    const picker = pickerOf(fleet, seed);
    const members = new FleetMembership(fleet, picker.place(size, size), picker).follow(policy);
    return countGroup(members, fleet.until, (down) => size - down.size >= (size + 1) / 2);
  });
}

describe('against the Markov model of exponential failures and repairs', () => {
  const UP = 5;
  const DOWN = 1;
  const until = 600;
  const random = seededStream('1', 'fleet', '');
  const draw = (average: number): number => -average * Math.log(1 - random());
  const machines = Array.from({ length: 1_000 }, (_, index) => {
    const outages: [number, number][] = [];
    for (let time = draw(UP); time < until; time += draw(UP))
      outages.push([time, Math.min(until, (time += draw(DOWN)))]);
    return machine(`m${index}`, ...outages);
  });
  const fleet = { machines, until };
  const unavailability = (all: GroupCount[]): number => mean(all.map(({ downtime }) => downtime / until));
  const q = DOWN / (UP + DOWN);

  it.each([
    [3, 3 * q ** 2 - 2 * q ** 3],
    [5, 10 * q ** 3 - 15 * q ** 4 + 6 * q ** 5],
  ])('%i members lack a majority for the binomial fraction of the time', (size, expected) => {
    expect(unavailability(counts(fleet, size, 200)) / expected).toBeCloseTo(1, 1);
  });

  it('three members have the mean time to data loss of the birth-death chain', () => {
    const expected = (11 * UP) / 6 + (7 * UP ** 2) / (6 * DOWN) + UP ** 3 / (3 * DOWN ** 2);
    expect(mean(counts(fleet, 3, 1_500).map(({ dataLostAt }) => dataLostAt ?? until)) / expected).toBeCloseTo(1, 1);
  });

  it('a replacement narrows the window for a second failure', () => {
    // A cycle begins with three members up. One fails, and a second one follows before the repair and the replacement
    // with the probability `second`. The group then waits for a repair, after which the other member is long overdue.
    const after = 0.05;
    const rate = 2 / UP + 1 / DOWN;
    const window = (1 - Math.exp(-rate * after)) / rate;
    const second = (2 / UP) * window;
    const outage = DOWN / 2 + DOWN ** 2 / (6 * UP);
    const expected = (second * outage) / (UP / 3 + window + second * outage);
    expect(Math.abs(unavailability(counts(fleet, 3, 300, { after, copy: 0 })) / expected - 1)).toBeLessThan(0.1);
  });
});

it('counts the same downtime as a scan of every instant', async () => {
  const times = fc.uniqueArray(fc.integer({ min: 0, max: 20 }), { minLength: 4, maxLength: 4 });
  await fc.assert(
    fc.property(fc.array(times, { minLength: 5, maxLength: 5 }), (all) => {
      const sorted = all.map((own) => own.toSorted((a, b) => a - b) as [number, number, number, number]);
      const machines = sorted.map(([a, b, c, d], i) => machine(`m${i}`, [a, b], [c, d]));
      const downAt = (time: number): number =>
        machines.filter(({ outages }) => outages.some(({ from, to }) => from <= time && time < to)).length;
      const scanned = Array.from({ length: 20 }, (_, time) => time).filter((time) => downAt(time) >= 3);
      expect(counts({ machines, until: 20 }, 5, 1)[0]!.downtime).toBe(scanned.length);
    }),
    { seed: 1 },
  );
});

it.each([
  ['after the wait and the copy', [10, 90], [0, 1], [0, 1], [18]],
  ['never, if the member returns in time', [10, 14], [0, 1], [0, 1], []],
  ['even if the member returns during the copy', [10, 16], [0, 1], [0, 1], [18]],
  ['only once a majority is back', [10, 90], [12, 40], [0, 1], [43]],
  ['after a second copy, if it fails during the first', [10, 90], [0, 1], [16, 30], [33]],
] as const)('a spare joins %s', (_, ofMember, ofPeer, ofSpare, joinsAt) => {
  const group = [machine('member', ofMember), machine('peer', ofPeer), machine('healthy')];
  const fleet = { machines: [...group, machine('spare', ofSpare)], until: 100 };
  const members = new FleetMembership(fleet, group, pickerOf(fleet)).follow({ after: 5, copy: 3 });
  expect(members.slice(3).map(({ from }) => from)).toEqual(joinsAt);
});

it('spreads a group evenly over unequal racks, and extends a smaller draw', () => {
  const machines = Array.from({ length: 100 }, (_, i) => machine(`m${i}`));
  const racks = new Map(machines.map(({ name }, i) => [name, ['a', 'a', 'b', 'b'][i] ?? 'c']));
  for (let seed = 0; seed < 20; seed++) {
    const place = (size: number): FleetMachine[] => pickerOf({ machines, until: 1 }, seed, racks).place(size, size);
    expect(
      place(6)
        .map(({ name }) => racks.get(name))
        .sort(),
    ).toEqual(['a', 'a', 'b', 'b', 'c', 'c']);
    expect(place(6).slice(0, 3)).toEqual(place(3));
  }
});
