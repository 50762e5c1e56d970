import { describe, expect, it } from 'vitest';
import { ms, Simulation, type RunResult } from '../../../engine/index.js';
import { leases, type Leases } from '../../../protocols/leases/protocol.js';
import { runScenario, simulationConfig, withSettings, type ScenarioRun } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';

const SEEDS = ['1', '2', '3', '4', '5', '6', '7', '8', '9', '10'];

function swarm(name: string, seed: string): ScenarioRun {
  const scenario = named(name);
  const { added } = drawSwarm(scenario, seed);
  return runScenario(scenario, { seed, ...added, evidence: false });
}

const first = ({ violations }: ScenarioRun): string | undefined => violations[0]?.property;

describe('without fencing tokens, two holders write', () => {
  it.each(['leases/paused-holder', 'leases/delayed-write', 'leases/clock-jump'])('%s', (name) => {
    for (const seed of SEEDS) {
      const scenario = named(name);
      expect(first(runScenario(scenario, { seed, bug: 'checks-no-token' })), seed).toBe('no write is lost');
      expect(first(runScenario(withSettings(scenario, { 'options.fencing': 'false' }), { seed })), seed).toBe(
        'no write is lost',
      );
      const { result, verdict } = runScenario(scenario, { seed });
      expect(verdict, seed).toBe('ok');
      expect(result.marks.get('fenced'), seed).toBeGreaterThan(0);
    }
  });
});

describe('swarms find no violation', () => {
  it.each([
    ['leases/stormy', 30],
    ['leases/without-fencing', 40],
  ] as const)('%s, %d seeds', (name, seeds) => {
    for (let seed = 1; seed <= seeds; seed++) {
      const { verdict, violations } = swarm(name, `${seed}`);
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
    }
  });

  // Regression test: a node resumed from a pause and rejected a client before checking its clock. The bug was found by
  // seed 955 of an earlier fault plan.
  it('a node that was paused past its lease can reject a client safely', () => {
    const add = (atMs: number, client: number, target: string) => ({
      at: ms(atMs),
      client: `c${client}`,
      request: 'add',
      args: {},
      target,
    });
    const full = Array.from({ length: 10 }, (_, i) => add(10 + i, i + 1, 'a'));
    const result = new Simulation({
      protocol: leases,
      nodes: ['lock', 'storage', 'a', 'b'],
      seed: '1',
      until: ms(9000),
      options: { workMs: 400 },
      network: { latency: { constant: ms(5) } },
      // The node is paused while it works on the first request, with ten more requests waiting.
      script: [...full, add(22, 11, 'a'), add(100, 12, 'a'), add(2000, 13, 'b')],
      faults: [{ do: 'pause', target: 'a', when: { mark: 'checked-lease' }, for: ms(6000) }],
    }).run();
    expect(result.violations).toEqual([]);
  });
});

describe('each invariant detects a targeted fault', () => {
  type Handlers = typeof leases.onMessage;
  function run(mutation: Partial<Handlers>): RunResult {
    const protocol = { ...leases, onMessage: { ...leases.onMessage, ...mutation } };
    const config = simulationConfig(named('leases/happy-path'), { seed: '1' });
    return new Simulation({ ...config, protocol }).run();
  }
  const said = (result: RunResult): string[] =>
    result.violations.map(({ property, message }) => `${property}: ${message}`);

  it('no write is lost: a write does not increment the counter', () => {
    const { Write } = leases.onMessage;
    const mutation: Partial<Handlers> = {
      Write: (node, message, from) => Write(node, { ...message, value: message.value - 1 }, from),
    };
    expect(said(run(mutation))).toEqual([
      expect.stringMatching(
        /^no write is lost: lost update: storage accepted 1 increments, but the counter is 0 after the write from [abc]$/,
      ),
    ]);
  });

  it('tokens rise: the service counts backwards', () => {
    const { Acquire } = leases.onMessage;
    const mutation: Partial<Handlers> = {
      Acquire(node, message, from) {
        node.volatile.service.grants -= 2;
        Acquire(node, message, from);
      },
    };
    expect(said(run(mutation))[0]).toMatch(
      /^tokens rise: tokens did not increase: [abc] was granted 1\.-\d+ after [abc] was granted 1\.-\d+$/,
    );
  });

  it('one valid lease: every request is granted', () => {
    const { Acquire } = leases.onMessage;
    const mutation: Partial<Handlers> = {
      Acquire(node, message, from) {
        node.volatile.service.freeAt = -Infinity;
        Acquire(node, message, from);
        node.volatile.service.freeAt = 0;
      },
    };
    expect(said(run(mutation))[0]).toMatch(
      /^one valid lease: [abc] still considers lease 1\.\d+ valid, but [abc] has received lease 1\.\d+$/,
    );
  });

  it('only old tokens are refused: the storage has seen a token that was never granted', () => {
    const { Read } = leases.onMessage;
    const mutation: Partial<Handlers> = {
      Read(node, message, from) {
        node.durable.storage.highest = { epoch: 9, number: 9 };
        Read(node, message, from);
      },
    };
    expect(said(run(mutation))).toEqual([
      'only old tokens are refused: storage rejected token 1.1, but no higher token has been granted',
    ]);
  });
});

describe('determinism and bounds', () => {
  const config = { ...simulationConfig(named('leases/stormy'), { seed: '3' }), until: ms(6000) };
  it('replays identically from its choices', () => assertReplaysIdentically(config));
  it('gives the same digest in both execution modes', () => assertSameAtBothSpeeds(config, ['1', '2']));
  it('uses no real clock or ambient randomness', () => assertRunsPoisoned(config));
});

it('state stays bounded over an hour', () => {
  const clients = { count: 3, operations: [{ request: 'add', args: {} }], target: { nodes: ['a', 'b'] }, rate: 1 };
  const simulation = new Simulation({
    protocol: leases,
    nodes: ['lock', 'storage', 'a', 'b'],
    seed: '1',
    until: ms(3_600_000),
    clients,
  });
  expect(simulation.run().violations).toEqual([]);
  for (const { volatile } of simulation.world.nodes) {
    expect((volatile as Leases['volatile']).holder.waiting.length).toBeLessThanOrEqual(10);
  }
});
