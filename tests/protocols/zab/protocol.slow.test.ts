import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type NodeView } from '../../../engine/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import type { Zab } from '../../../protocols/zab/protocol.js';
import { runScenario, simulationConfig, withSettings, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { NIGHTLY } from '../../optional.js';

// tests/scenarios/catalogue-bugs.test.ts runs each planted bug's scenario with and without the bug.

function named(name: string): Scenario {
  const found = scenarioNamed(name);
  if (found.kind !== 'scenario') throw new Error(`${name} is not a scenario`);
  return found;
}

describe('the scenarios match their descriptions', () => {
  it.each([
    ['zab/happy-path', 'became-leader', 1, 1],
    ['zab/leader-crash', 'became-leader', 3, 5],
    ['zab/late-followers', 'sent-diff', 1, Infinity],
    ['zab/late-followers', 'sent-snap', 1, Infinity],
    ['zab/minority', 'elected', 0, 0],
    ['zab/unsynced-disk', 'became-leader', 5, Infinity],
    ['zab/bug-kept-uncommitted', 'truncated', 1, 1],
  ])('%s: %s', (name, mark, least, most) => {
    for (const seed of ['1', '2']) {
      const { result, expected } = runScenario(named(name), { seed, evidence: false });
      expect(expected).toBe(true);
      expect(result.marks.get(mark) ?? 0).toBeGreaterThanOrEqual(least);
      expect(result.marks.get(mark) ?? 0).toBeLessThanOrEqual(most);
    }
  });

  it('nodes with damaged disks halt and report the reason', () => {
    const config = simulationConfig(named('zab/damaged-disk'), { seed: '1', trace: 'events' });
    const halts = [...new Simulation(config).run().trace!.events()].filter(({ kind }) => kind === 'halt');
    expect(halts.map(({ node }) => node)).toEqual(['n2', 'n5']);
    expect(halts[0]?.why).toContain('the disk is damaged');
  });

  it('leaders survive 20% message loss if retransmission is fast', () => {
    const lossy = withSettings(named('zab/late-followers'), { 'network.loss': '0.2' });
    const slow = withSettings(lossy, { 'network.retransmit': '200ms' });
    const verdicts = (scenario: Scenario) =>
      ['1', '4', '5'].map((seed) => runScenario(scenario, { seed, evidence: false }).violations[0]?.property ?? 'ok');
    expect(verdicts(lossy)).toEqual(['ok', 'ok', 'ok']);
    expect(verdicts(slow)).toContain('progress');
  });

  it('the reads of zab/local-reads and zab/sync-deposed are linearizable when they are broadcast', () => {
    for (const name of ['zab/local-reads', 'zab/sync-deposed']) {
      const scenario = withSettings(named(name), { 'options.reads': 'broadcast' });
      expect(runScenario(scenario, { seed: '1', evidence: false }).verdict).toBe('ok');
    }
  });
});

describe('under random faults', () => {
  it.each([
    ['zab/stormy', 25, ['installed-snapshot']],
    ['zab/zookeeper/stormy', 25, ['sent-diff', 'sent-trunc', 'sent-snap', 'truncated']],
    ['zab/unsynced-disk', 10, []],
    ['zab/late-followers', 10, ['sent-diff', 'sent-snap']],
    ['zab/stormy-sync', 10, []],
    ['zab/damaged-disk', 10, []],
  ])('%s: swarm testing finds no violation', NIGHTLY, (name, seeds, special) => {
    const scenario = { ...named(name), until: seconds(2.5) };
    const marks = new Map<string, number>();
    for (let seed = 1; seed <= seeds; seed++) {
      const outcome = fuzzSeed(scenario, `${seed}`, { settings: {}, both: seed % 20 === 0 });
      expect(outcome.verdict, `seed ${seed}: ${outcome.property} ${outcome.message}`).not.toBe('violation');
      for (const [mark, count] of Object.entries(outcome.marks)) marks.set(mark, (marks.get(mark) ?? 0) + count);
    }
    for (const mark of ['became-leader', 'joined', 'lost-leader', 'retried-session-request', ...special]) {
      expect(marks.get(mark) ?? 0, mark).toBeGreaterThan(0);
    }
  });

  it.each(['paper', 'zookeeper'])('state stays bounded (%s)', (synchronization) => {
    const scenario = withSettings(named('zab/leader-crash'), { 'options.synchronization': synchronization });
    const config = simulationConfig(scenario, { seed: '1' });
    const simulation = new Simulation({ ...config, options: { ...config.options, snapshotAfter: 20 } });
    simulation.run();
    for (const id of ['n1', 'n2', 'n3', 'n4', 'n5']) {
      const { durable, volatile } = simulation.node(id) as unknown as NodeView<Zab>;
      expect(volatile.delivered).toBeGreaterThan(200);
      expect(durable.history.txns.length).toBeLessThan(50);
      expect(volatile.waiting.size + volatile.proposals.size + volatile.promised.size).toBeLessThan(10);
      expect(volatile.syncing.size + volatile.early.size).toBe(0);
    }
  });
});

describe('laws', () => {
  it.each(['zab/stormy', 'zab/zookeeper/stormy'])('%s', (name) => {
    const short = { ...simulationConfig(named(name), { seed: '1', trace: 'events' }), until: ms(1500) };
    assertSameAtBothSpeeds(short, ['1', '2']);
    assertReplaysIdentically(short);
    assertRunsPoisoned(short);
  });

  it('both execution modes give the same digest without disks', () => {
    const { disk: _, ...dry } = simulationConfig(named('zab/stormy'), { seed: '1', trace: 'events' });
    assertSameAtBothSpeeds({ ...dry, until: ms(1500) }, ['1']);
  });

  it.each(['updates-epoch-first', 'acknowledges-unsynced'])(
    'both execution modes give the same digest with %s',
    (bug) => {
      const config = simulationConfig(named('zab/leader-crash'), { seed: '1', trace: 'events', bug });
      assertSameAtBothSpeeds({ ...config, until: ms(1500), continueAfterViolation: true }, ['1']);
    },
  );
});

it.each([
  [true, [], []],
  [false, ['n3'], ['strict/chatter']],
])(
  'with yieldsToHigherEpoch: %s, a node that alone accepted a higher epoch leaves these stalls: %j',
  NIGHTLY,
  (yields, stalled, violated) => {
    const written = named('zab/refused-epoch');
    const [hold, ...crashes] = written.faults.slice(0, -1);
    const withoutLeaderCrash = { ...written, faults: [{ ...hold, for: ms(300) }, ...crashes], properties: [] };
    const run = runScenario(withoutLeaderCrash, { seed: '1', options: { yieldsToHigherEpoch: yields } });
    expect([run.violations.map(({ property }) => property), run.stalls.map(({ node }) => node)]).toEqual([
      violated,
      stalled,
    ]);
  },
);
