import { expect, it } from 'vitest';
import { transferWithout } from '../../bench/first-drafts/weight-trial.js';

function bugFoundBy(finder, protocol) {
  const sample = (name) => ({ seeds: 500, seconds: 1, failures: name === finder ? 1 : 0 });
  return { protocol, bug: 'rare', samples: { walk: sample('walk'), dense: sample('dense') } };
}

it('shows that the best transfer for other protocols harms the one that is left out', () => {
  const bugs = [bugFoundBy('walk', 'chain'), bugFoundBy('dense', 'isr'), bugFoundBy('dense', 'isr')];
  const { from, to, gain } = transferWithout('isr', bugs, { walk: 2, dense: 2 }, 1_000);
  expect({ from, to }).toEqual({ from: 'dense', to: 'walk' });
  // With 250 seeds in place of 500, each of the two bugs is missed about 2 times in 3, and not 1 time in 2.
  expect(gain).toBeCloseTo(2 * (1 / 2 - 2 / 3), 1);
});
