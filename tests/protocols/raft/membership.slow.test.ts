import { describe, expect, it } from 'vitest';
import { Simulation } from '../../../engine/index.js';
import type { RaftVolatile } from '../../../protocols/raft/protocol.js';
import { runScenario, simulationConfig, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { fuzzKeptSeed } from '../../analysis/search/kept-seed.js';
import { NIGHTLY } from '../../optional.js';

const named = (name: string): Scenario => scenarioNamed(name) as Scenario;

/** Runs a scenario and returns the servers that are up at the end. */
function end(name: string, seed: string): { id: string; volatile: RaftVolatile }[] {
  const simulation = new Simulation(simulationConfig(named(name), { seed }));
  expect(simulation.run().violations).toEqual([]);
  return ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].flatMap((id) => {
    const node = simulation.node(id);
    return node?.up === true ? [{ id, volatile: node.volatile as RaftVolatile }] : [];
  });
}

const voters = ({ volatile }: { volatile: RaftVolatile }): readonly string[] =>
  volatile.configurations.at(-1)!.configuration.voters;

describe('membership changes in a simulation', () => {
  it('two of three servers are replaced one at a time, and the old ones can be stopped', () => {
    for (const seed of ['1', '2', '3']) {
      const states = end('raft/membership-change', seed);
      expect(states.map(({ id }) => id)).toEqual(['n3', 'n4', 'n5']);
      for (const state of states) expect(voters(state)).toEqual(['n3', 'n4', 'n5']);
    }
  });

  it('joint consensus replaces all servers in one change', () => {
    for (const seed of ['1', '2', '3']) {
      for (const state of end('raft/joint-consensus', seed)) expect(voters(state)).toEqual(['n4', 'n5', 'n6']);
    }
  });

  it('a crash may lose a sole voter’s vote for itself, and another server may then lead that term', () => {
    const scenario = named('raft/stormy-membership');
    // n1 votes for itself and crashes before the vote is synced. After restarting, it votes for n3 in the same term.
    expect(fuzzKeptSeed(scenario, '6001544').verdict).toBe('ok');
  });

  it('a learner becomes a voter and replaces another server', () => {
    for (const seed of ['1', '2', '3']) {
      const states = end('raft/learner', seed);
      expect(states.map(({ id }) => id)).toEqual(['n2', 'n3', 'n4']);
      for (const state of states) expect(voters(state)).toEqual(['n2', 'n3', 'n4']);
    }
  });

  it('with checkQuorum, removed servers that keep campaigning do not depose the leader', () => {
    const leaders = (checkQuorum: boolean, seed: string): number => {
      const scenario = named('raft/removed-server');
      const config = simulationConfig(scenario, { seed });
      const result = new Simulation({ ...config, options: { ...config.options, checkQuorum } }).run();
      expect(result.violations).toEqual([]);
      return result.marks.get('became-leader') ?? 0;
    };
    for (const seed of ['1', '2', '3']) {
      expect(leaders(true, seed)).toBeLessThanOrEqual(2);
      expect(leaders(false, seed)).toBeGreaterThan(4);
    }
  });

  it('leadership moves to the transfer target, or stays if the target is partitioned', () => {
    const { result } = runScenario(named('raft/leadership-transfer'), { seed: '1' });
    expect(result.marks.get('told-to-stand')).toBeGreaterThanOrEqual(3);
    expect(result.marks.get('gave-up-transfer')).toBe(1);
    expect(result.history.filter(({ f, type }) => f === 'transferLeadership' && type === 'ok')).toHaveLength(5);
  });

  it.each(['5051', '9733'])(
    'no invariant is violated when a single-node cluster loses unsynced entries: seed %s',
    (seed) => {
      const scenario = named('raft/stormy-membership');
      const { added } = drawSwarm(scenario, seed);
      const { verdict, violations } = runScenario(scenario, { seed, ...added });
      expect(verdict, JSON.stringify(violations)).toBe('ok');
    },
  );

  it('a follower that rejects everything does not cause a message storm', () => {
    const scenario = named('raft/stormy-membership');
    const { added } = drawSwarm(scenario, '10');
    const { result } = runScenario(scenario, { seed: '10', ...added, bug: 'keeps-conflicting-entry' });
    expect(result.ending).toBe('finished');
    expect(result.events).toBeLessThan(100_000);
  });

  it('the storm reaches every stage of a change without a violation', NIGHTLY, () => {
    const scenario = named('raft/stormy-membership');
    const reached = new Map<string, number>();
    for (let seed = 1; seed <= 8; seed += 1) {
      const { added } = drawSwarm(scenario, `${seed}`);
      const { verdict, violations, result } = runScenario(scenario, { seed: `${seed}`, ...added });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
      for (const [mark, count] of result.marks) reached.set(mark, (reached.get(mark) ?? 0) + count);
    }
    for (const mark of [
      'began-catch-up',
      'caught-up',
      'appended-configuration',
      'removed-itself',
      'told-to-stand',
      'installed-snapshot',
      'truncated-log',
    ]) {
      expect(reached.get(mark) ?? 0, mark).toBeGreaterThan(0);
    }
  });
});
