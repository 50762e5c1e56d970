import { expect, test } from 'vitest';
import { happenedBefore, runsOf } from '../vector-clock-runs.js';

test('a delivery merges the clock of its sender, and the sides of a partition learn nothing from each other', () => {
  const { clocks, deliveries } = runsOf('together');
  expect(deliveries.length).toBeGreaterThan(50);
  for (const { sent, delivered } of deliveries) expect(happenedBefore(sent, delivered)).toBe(true);

  const apart = runsOf('apart').clocks;
  const unknownNames = apart.filter(({ node, clock }) => node === 'n1' && 'n2' in clock);
  expect(unknownNames).toEqual([]);
  expect(clocks.some(({ node, clock }) => node === 'n1' && 'n2' in clock)).toBe(true);
});

test('each endpoint counts its own events, and causes are consistent with the clocks', () => {
  const { clocks, causes } = runsOf('together');
  const last = new Map<string, number>();
  for (const { node, clock } of clocks) {
    expect(clock[node]).toBe((last.get(node) ?? 0) + 1);
    last.set(node, clock[node]!);
  }
  for (const { cause, effect } of causes) expect(happenedBefore(effect, cause)).toBe(false);
});
