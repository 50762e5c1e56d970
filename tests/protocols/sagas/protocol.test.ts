import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation } from '../../../engine/index.js';
import { runScenario, simulationConfig } from '../../../harness/index.js';
import { sideBySide } from '../../../scenarios/sagas/experiments/side-by-side.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { NIGHTLY } from '../../optional.js';

/** `SOAK=100` runs 100 times as many seeds. */
const SEEDS = 3 * Number(process.env['SOAK'] ?? 1);
const STORMY = ['sagas/stormy', 'sagas/stormy-choreographed'];

describe('swarms find no violation', () => {
  it.each(STORMY)('%s', (name) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { added } = drawSwarm(named(name), `${seed}`);
      const { verdict, violations } = runScenario(named(name), { seed: `${seed}`, ...added });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
    }
  });
});

describe('every saga finishes once the faults have ended', () => {
  it.each(STORMY)('%s', (name) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { added } = drawSwarm(named(name), `${seed}`);
      const config = simulationConfig(named(name), { seed: `${seed}`, ...added });
      const { violations } = new Simulation({
        ...config,
        clients: { ...config.clients!, stop: config.until },
        options: { ...config.options, settles: true },
        until: config.until + seconds(4),
      }).run();
      expect(violations, `seed ${seed}`).toEqual([]);
    }
  });
});

describe('determinism', () => {
  it.each(STORMY)('%s', (name) => {
    const config = { ...simulationConfig(named(name), { seed: '3' }), until: ms(1500) };
    assertReplaysIdentically(config);
    assertSameAtBothSpeeds(config, ['1', '2']);
    assertRunsPoisoned(config);
  });
});

it('the experiment compares sagas with two-phase commit', NIGHTLY, () => {
  const { comparisons } = sideBySide.run({ seed: '2', settings: { seconds: 4 }, progress: () => undefined });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
