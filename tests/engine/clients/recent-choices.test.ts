import { expect, it } from 'vitest';
import { RecentChoices } from '../../../engine/clients/recent-choices.js';
import { PlanRandom } from '../../../harness/swarm/plan-random.js';

const VALUES = Array.from({ length: 1_000 }, (_, i) => i);

it.each([0, 0.4, 0.8])('repeats one of the last eight values with the probability %d', (collisions) => {
  const random = new PlanRandom('1');
  const choices = new RecentChoices();
  const chosen = Array.from({ length: 4_000 }, () => choices.choose(VALUES, random.unit(), collisions));
  const repeats = chosen.filter((value, i) => chosen.slice(Math.max(0, i - 8), i).includes(value));
  expect(repeats.length / chosen.length).toBeCloseTo(collisions, 1);
});

it('repeats only values of the same list', () => {
  const choices = new RecentChoices();
  choices.choose(['a'], 0.5, 1);
  expect(choices.choose(['b', 'c'], 0.9, 1)).toBe('c');
  expect(choices.choose(['d', 'a'], 0, 1)).toBe('a');
});
