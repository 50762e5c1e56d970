import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type RunResult } from '../../../engine/index.js';
import { splitBrain, type SplitBrain } from '../../../protocols/split-brain/protocol.js';
import { runScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

const SEEDS = ['1', '2', '3', '4', '5', '6', '7', '8', '9', '10'];

function lostIn(
  name: string,
  changes: Readonly<Record<string, string>>,
  faults: Parameters<typeof runScenario>[1]['faults'] = [],
): number {
  const scenario = withSettings(named(name), changes);
  return SEEDS.filter((seed) => runScenario(scenario, { seed, faults }).violations[0]?.property === 'no write is lost')
    .length;
}

describe('the same partition under each defence', () => {
  it('the experiment measures the effect of each defence', () => {
    const experiment = scenarioNamed('split-brain/side-by-side');
    if (experiment.kind !== 'experiment') throw new Error('expected an experiment');
    const { comparisons, tables } = experiment.run({ seed: '1', settings: { runs: 5 }, progress: () => undefined });
    expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
    const [neither, quorum, fencing, both] = tables[0]!.rows.map((row) => row.slice(1).map(Number));
    const [SMALLER, LARGER, LOST, REFUSED, LEADERS] = [0, 1, 2, 3, 4];
    // Nearly half of the acknowledged writes are lost, and almost none are rejected.
    expect(neither![LOST]! / (neither![SMALLER]! + neither![LARGER]!)).toBeGreaterThan(0.35);
    expect(neither![REFUSED]!).toBeLessThan(10);
    // The old leader keeps writing until it notices that it has lost its quorum. Fencing stops it as soon as the new
    // leader has read.
    expect(both![SMALLER]!).toBeLessThan(quorum![SMALLER]! / 2);
    expect(both![LOST]).toBe(0);
    expect(fencing![LOST]!).toBeGreaterThan(0);
    expect(fencing![LEADERS]!).toBeGreaterThan(2);
  });

  it('a leader that steps down before another can be elected loses nothing, unless a node pauses', () => {
    const early = { 'options.stepDownMs': '100' };
    expect(lostIn('split-brain/quorum', early)).toBe(0);
    const frozen = [{ do: 'pause', target: 'n1', at: seconds(1), for: ms(800) }] as const;
    expect(lostIn('split-brain/quorum', early, frozen)).toBeGreaterThan(7);
    expect(lostIn('split-brain/quorum-and-fencing', early, frozen)).toBe(0);
  });
});

it('swarms find no violation in split-brain/stormy', () => {
  const scenario = named('split-brain/stormy');
  for (let seed = 1; seed <= 15; seed++) {
    const { added } = drawSwarm(scenario, `${seed}`);
    const { verdict, violations } = runScenario(scenario, { seed: `${seed}`, ...added, evidence: false });
    expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
  }
});

describe('each invariant detects a targeted fault', () => {
  type Handlers = typeof splitBrain.onMessage;
  function run(mutation: Partial<Handlers>): RunResult {
    const protocol = { ...splitBrain, onMessage: { ...splitBrain.onMessage, ...mutation } };
    const config = simulationConfig(named('split-brain/quorum-and-fencing'), { seed: '1' });
    return new Simulation({ ...config, protocol }).run();
  }
  const said = (result: RunResult): string[] =>
    result.violations.map(({ property, message }) => `${property}: ${message}`);

  it('no write is lost: the storage returns a wrong value', () => {
    const { Mounted } = splitBrain.onMessage;
    const mutation: Partial<Handlers> = {
      Mounted: (node, message, from) => Mounted(node, { ...message, value: message.value + 1 }, from),
    };
    expect(said(run(mutation))).toEqual([
      'no write is lost: lost update: storage accepted 1 increments, but the counter is 2 after the write from n1',
    ]);
  });

  it('a majority elects: the candidate grants itself the votes', () => {
    const { Vote } = splitBrain.onMessage;
    const mutation: Partial<Handlers> = {
      Vote: (node, message, from) => Vote(node, { ...message, granted: true }, from),
      RequestVote(node, { epoch }, from) {
        node.durable.epoch = epoch;
        node.send(from, { type: 'Vote', epoch, granted: false });
      },
    };
    expect(said(run(mutation))[0]).toMatch(
      /^a majority elects: n1 became leader in epoch 1 with votes from only n1, which is not a majority of 5 nodes$/,
    );
  });

  it('one leader an epoch: every node that is asked for a vote becomes leader', () => {
    const mutation: Partial<Handlers> = {
      RequestVote(node, { epoch }, from) {
        node.durable.epoch = epoch;
        node.durable.vote = { epoch, node: from };
        node.send(from, { type: 'Vote', epoch, granted: true });
      },
      Heartbeat(node, { epoch }) {
        node.durable.epoch = epoch;
        node.volatile.role = 'leader';
      },
    };
    const all = new Simulation({
      ...simulationConfig(named('split-brain/quorum-and-fencing'), { seed: '1' }),
      protocol: { ...splitBrain, onMessage: { ...splitBrain.onMessage, ...mutation } },
      continueAfterViolation: true,
    }).run();
    expect(said(all)).toContainEqual(
      expect.stringMatching(/^one leader an epoch: n1 and n\d both became leader in epoch 1$/),
    );
  });
});

describe('determinism and bounds', () => {
  const config = { ...simulationConfig(named('split-brain/stormy'), { seed: '3' }), until: ms(5000) };
  it('replays identically from its choices', () => assertReplaysIdentically(config));
  it('gives the same digest in both execution modes', () => assertSameAtBothSpeeds(config, ['1', '2']));
  it('uses no real clock or ambient randomness', () => assertRunsPoisoned(config));
});

it('state stays bounded over an hour', () => {
  const simulation = new Simulation({
    protocol: splitBrain,
    nodes: ['n1', 'n2', 'n3', 'storage'],
    options: { heartbeatMs: 1000, electionMs: 5000, stepDownMs: 10_000 },
    seed: '1',
    until: seconds(3600),
    clients: { count: 1, operations: [{ request: 'add', args: {} }], rate: 0.5 },
  });
  expect(simulation.run().violations).toEqual([]);
  for (const { volatile } of simulation.world.nodes) {
    expect((volatile as SplitBrain['volatile']).answered.size).toBeLessThanOrEqual(3);
  }
});
