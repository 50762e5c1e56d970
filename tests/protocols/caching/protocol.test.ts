import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { queueing } from '../../../scenarios/caching/experiments/queueing.js';
import { sideBySide } from '../../../scenarios/caching/experiments/side-by-side.js';
import { staleReads } from '../../../scenarios/caching/experiments/stale-reads.js';
import { runScenario, simulationConfig } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { NIGHTLY } from '../../optional.js';

const STORMY = ['caching/stormy', 'caching/stormy-through'];

describe('swarms find no violation', NIGHTLY, () => {
  it.each(STORMY)('%s', (name) => {
    for (let seed = 1; seed <= 10; seed++) {
      const { added } = drawSwarm(named(name), `${seed}`);
      const { verdict, violations } = runScenario(named(name), { seed: `${seed}`, ...added });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
    }
  });
});

describe('determinism', () => {
  it.each(STORMY)('%s', (name) => {
    const config = { ...simulationConfig(named(name), { seed: '3' }), until: ms(3000) };
    assertReplaysIdentically(config);
    assertSameAtBothSpeeds(config, ['1', '2']);
    assertRunsPoisoned(config);
  });
});

it.each([
  ['the formulas of queueing theory', queueing, { seconds: 2 }],
  ['seven designs side by side', sideBySide, { seconds: 2 }],
])('%s', NIGHTLY, (_, experiment, settings) => {
  const { comparisons } = experiment.run({ seed: '2', settings, progress: () => undefined });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});

it('a read is stale if no ordering of the operations explains its result', () => {
  const event = (time: number, type: 'invoke' | 'ok', process: number, f: string, value: number | null) => ({
    index: time,
    time,
    type,
    process,
    f,
    value,
    key: 'x',
  });
  const during = (from: number, to: number, process: number, f: string, value: number | null) => [
    event(from, 'invoke', process, f, f === 'read' ? null : value),
    event(to, 'ok', process, f, value),
  ];
  const writes = [...during(1, 2, 0, 'write', 1), ...during(3, 6, 0, 'write', 2)];
  const stale = (from: number, to: number, value: number | null): number =>
    staleReads([...writes, ...during(from, to, 1, 'read', value)].sort((a, b) => a.time - b.time)).stale;
  expect([stale(7, 8, 2), stale(7, 8, 1), stale(5, 8, 1), stale(7, 8, null)]).toEqual([0, 1, 0, 1]);
});
