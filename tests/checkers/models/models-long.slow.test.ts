import { describe, expect, test } from 'vitest';
import { certificateFault, linearizable, type LinearizabilityResult } from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { crowdHistory, type Crowd } from '../crowd.js';
import { worlds, type World } from '../worlds.js';

// With duplicate values, the results constrain the order of the container too little, so the search may not finish.
const HARD = new Set(['queue', 'stack', 'priority-queue']);

function judged(world: World, history: HistoryEvent[], steps = 3_000_000): LinearizabilityResult {
  const result = linearizable(history, world.model, { evidence: true, budget: { steps } });
  if (result.verdict !== 'undecided') expect(certificateFault(history, world.model, result)).toBeUndefined();
  return result;
}

describe.each(Object.entries(worlds))('%s', (name, world) => {
  test.each<[string, Crowd]>([
    ['all completed', { operations: 120, clients: 5 }],
    ['responses lost', { operations: 80, clients: 5, lost: 0.02 }],
  ])('the history of a correct object is linearizable: %s', (_crowd, crowd) => {
    for (let seed = 0; seed < 2; seed++) {
      const { verdict } = judged(world, crowdHistory(world, crowd, seed));
      if (HARD.has(name)) expect(verdict).not.toBe('violation');
      else expect(verdict, `seed ${seed}`).toBe('ok');
    }
  });

  test('a wrong result is detected', () => {
    let found = 0;
    for (let seed = 0; seed < 40 && found < 2; seed++) {
      const history = crowdHistory(world, { operations: 60, clients: 3, lieAt: 25 + seed }, seed);
      // Minimizing the counterexample uses the whole budget for some models, so keep it small.
      if (judged(world, history, 20_000).verdict === 'violation') found++;
    }
    expect(found).toBe(2);
  });
});
