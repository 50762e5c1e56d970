import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { acknowledgements } from '../../../scenarios/experiments/partitioned-log/acknowledgements.js';
import { runScenario, simulationConfig } from '../../../scenarios/index.js';
import { drawSwarm } from '../../../scenarios/swarm/swarm.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

// tests/scenarios/catalogue-bugs.test.ts runs each planted bug's scenario with and without the bug.

const STORMY = ['partitioned-log/stormy', 'partitioned-log/stormy-small', 'partitioned-log/stormy-consumers'];

describe('swarms find no violation', () => {
  it.each(STORMY)('%s', (name) => {
    const marks = new Map<string, number>();
    for (let seed = 1; seed <= 5; seed++) {
      const { added } = drawSwarm(named(name), `${seed}`);
      const { verdict, violations, result } = runScenario(named(name), { seed: `${seed}`, ...added });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
      for (const [mark, count] of result.marks) marks.set(mark, (marks.get(mark) ?? 0) + count);
    }
    for (const mark of ['changed-in-sync', 'fenced', 'truncated', 'without-leader']) {
      expect(marks.get(mark) ?? 0, mark).toBeGreaterThan(5);
    }
  });
});

it('regression: a swarm in which a late response made a follower discard its log', () => {
  const small = named('partitioned-log/stormy-small');
  const { verdict, violations } = runScenario(small, { seed: '1043', ...drawSwarm(small, '1043').added });
  expect(verdict, JSON.stringify(violations)).toBe('ok');
});

describe('determinism', () => {
  it('holds in a storm', () => {
    const config = { ...simulationConfig(named('partitioned-log/stormy-consumers'), { seed: '3' }), until: ms(2500) };
    assertReplaysIdentically(config);
    assertSameAtBothSpeeds(config, ['1', '2']);
    assertRunsPoisoned(config);
  });
});

it('the experiment confirms the guarantees of each configuration', () => {
  const { comparisons, runs } = acknowledgements.run({ seed: '2', settings: { runs: 1 }, progress: () => undefined });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  expect(runs).toBe(12);
});

it('a consumer crashes after offset 3, and another consumer resumes at offset 4', () => {
  const { result } = runScenario(named('partitioned-log/next-consumer'), { seed: '1', trace: 'events' });
  const events = [...result.trace!.events()];
  const offsets = events.flatMap(({ kind, name, body }) =>
    kind === 'mark' && name === 'effect' ? [(body as { readonly offset: number }).offset] : [],
  );
  expect(offsets).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  const commits = events.filter(({ kind, name }) => kind === 'send' && name === 'Commit').map(({ node }) => node);
  expect([commits.indexOf('b'), commits.lastIndexOf('a')]).toEqual([4, 3]);
});
