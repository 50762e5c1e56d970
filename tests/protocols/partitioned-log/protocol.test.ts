import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import { acknowledgements } from '../../../scenarios/partitioned-log/experiments/acknowledgements.js';
import { runScenario, simulationConfig } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { makeScenario } from '../../../harness/schema/scenario.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { NIGHTLY } from '../../optional.js';

// tests/scenarios/catalogue-bugs.test.ts runs each planted bug's scenario with and without the bug.

const STORMY = ['partitioned-log/stormy', 'partitioned-log/stormy-small', 'partitioned-log/stormy-consumers'];

describe('swarms find no violation', NIGHTLY, () => {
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

it('the experiment confirms the guarantees of each configuration', NIGHTLY, () => {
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

describe('a controller that restarts while a partition has no leader', () => {
  // The brokers are isolated until the controller has fenced them all. The last one, n3, stays in the ISR.
  it.each([
    ['elects the last in-sync replica', 'n3', {}, []],
    [
      'holds an unclean election if that replica is down',
      'n1',
      { uncleanElection: true },
      [{ do: 'crash', target: 'n3', at: '500ms' }],
    ],
  ] as const)('%s', (_, target, options, more) => {
    const scenario = makeScenario(
      {
        name: 'leaderless',
        summary: 'The controller restarts after it has fenced every broker.',
        nodes: ['ctrl', 'n1', 'n2', 'n3', 'a'],
        until: '2500ms',
        options: { partitions: 1, ...options },
        script: [{ at: '2s', client: 'c1', request: 'send', args: { key: 'x', value: 1 }, target }],
        faults: [
          { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '100ms', for: '900ms' },
          { do: 'partition', shape: { isolate: 'n3' }, at: '300ms', for: '700ms' },
          { do: 'crash', target: 'ctrl', at: '900ms', for: '50ms' },
          ...more,
        ],
      },
      { protocol: partitionedLog },
    );
    const { result } = runScenario(scenario, { seed: '1', requireChecks: false });
    expect(result.marks.get('without-leader')).toBe(1);
    expect(result.history.map(({ type }) => type)).toEqual(['invoke', 'ok']);
  });
});
