import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type RunResult } from '../../../engine/index.js';
import { twoGenerals, type TwoGenerals } from '../../../protocols/two-generals/protocol.js';
import type { ExecutionMode } from '../../../engine/config.js';

function run(
  seed: number,
  loss: number,
  options: Partial<TwoGenerals['options']>,
  executionMode: ExecutionMode = 'direct',
): RunResult {
  return new Simulation({
    protocol: twoGenerals,
    nodes: ['a', 'b'],
    options,
    seed: String(seed),
    network: { loss, latency: { uniform: [ms(1), ms(10)] } },
    until: seconds(2),
    executionMode,
  }).run();
}

// tests/scenarios/catalogue-experiments.test.ts compares the frequencies of the outcomes with their formulas.
describe('two generals in the simulation', () => {
  it.each([0, 1, 4])(
    'with %d acknowledgements, both decide, and only a lone attack is a violation',
    (acknowledgements) => {
      const outcomes = new Set<number>();
      for (let seed = 0; seed < 100; seed++) {
        const { marks, violations } = run(seed, 0.5, { messengers: 2, acknowledgements });
        const attackers = marks.get('attack') ?? 0;
        expect(attackers + (marks.get('retreat') ?? 0)).toBe(2);
        expect(violations.length).toBe(attackers === 1 ? 1 : 0);
        outcomes.add(attackers);
      }
      expect(outcomes).toEqual(new Set(acknowledgements === 0 ? [1, 2] : [0, 1, 2]));
    },
  );

  it('without loss, both attack under either rule', () => {
    for (const rule of ['last-message', 'first-message'] as const) {
      for (let acknowledgements = 0; acknowledgements < 6; acknowledgements++) {
        expect(run(1, 0, { acknowledgements, rule }).marks.get('attack')).toBe(2);
      }
    }
  });

  it('both execution modes give the same run', () => {
    for (let seed = 0; seed < 20; seed++) {
      const options = { messengers: 2, acknowledgements: 3 };
      expect(run(seed, 0.4, options, 'recorded').digest).toBe(run(seed, 0.4, options).digest);
    }
  });
});
