import { describe, expect, it } from 'vitest';
import { ms } from '../../engine/index.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { bullyIntro } from '../../scenarios/bully/intro.js';
import { defineScenario, runScenario, withSettings, type Settings } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import { named } from './catalogue-runs.js';

const FLIGHT = ms(20);
const FLIGHTS_MAX = 14;

/** The events that make each scenario's point, in order. */
const STORIES: Readonly<Record<string, readonly string[]>> = {
  'cap/intro': ['c2 completes write x 2', 'c1 completes read x 1'],
  'raft/intro': ['n1: became-candidate {term: 1}', 'n1: became-leader {term: 1}', 'c1 completes write x 1'],
  'paxos/intro': [
    'n1: began-ballot {number: 1}',
    'n3: voted',
    'n1 crashes',
    'n2: began-ballot {number: 2}',
    'n2: adopted-value',
    'n2: learned {val: A}',
  ],
  'bully/intro': ['n5 crashes', 'n2: election', 'n4: became-coordinator', 'n5 restarts', 'n5: became-coordinator'],
  'zab/intro': ['n3 sends NEWEPOCH to n1', 'n3: became-leader {epoch: 1}', 'c1 completes write x 1'],
  'quorum/intro': [
    'n3 crashes',
    'c1 completes write x 2',
    'n3: repaired {replica: n3, key: x}',
    'c2 completes read x 2',
  ],
  'byzantine-generals/intro': ["n4' sends Order to n2", 'n2: decided {order: attack}'],
  'pbft/intro': ['n2: prepared {sequence: 1}', 'c1 completes write x 1', 'c1 completes read x 1'],
  'two-generals/intro': [
    'Messenger from a to b is dropped on delivery: partition',
    'coordinated attack is violated: a attacks alone while b retreats',
  ],
  'two-phase-commit/intro': ['n4: commit {txn: "c1#1.1"}', 'n1 crashes', 'n4: blocked {txn: "c1#2.1"}'],
};

function run(name: string, settings: Settings, seed = '1'): ReturnType<typeof runScenario> {
  return runScenario(withSettings(named(name), settings), { seed, trace: 'events', evidence: false });
}

describe('introductory scenarios', () => {
  it('all have a story here', () => {
    const names = catalogue.map(({ name }) => name).filter((name) => name.endsWith('/intro'));
    expect(new Set(names)).toEqual(new Set(Object.keys(STORIES)));
  });

  it.each(Object.entries(STORIES))('%s makes its point at once, with any seed', (name, story) => {
    // The CAP story waits for two elections of the Raft cluster beside it, which playback skips.
    const until = name === 'cap/intro' ? '700ms' : String(FLIGHTS_MAX * FLIGHT);
    for (let seed = 1; seed <= 10; seed++) {
      const { trace } = run(name, { until }, String(seed)).result;
      const missing = [...story];
      for (const event of trace!.events()) if (describeEvent(event) === missing[0]) missing.shift();
      expect(missing, `seed ${seed}`).toEqual([]);
    }
  });

  it.each(Object.keys(STORIES).filter((name) => !/generals|^cap/.test(name)))('%s runs at other sizes', (name) => {
    for (const nodes of ['3', '4', '7']) expect(run(name, { nodes, until: '1s' }).verdict, nodes).toBe('ok');
  });

  it('quorum/intro returns the old value if the quorums do not overlap', () => {
    const { verdict, result } = run('quorum/intro', { 'options.r': '1' });
    expect([...result.trace!.events()].map((event) => describeEvent(event))).toContain('c2 completes read x 1');
    expect(verdict).toBe('violation');
  });

  it('paxos/intro chooses B if n1 crashes before it sends its value', () => {
    const { trace } = run('paxos/intro', { 'faults.0.at': '50ms' }).result;
    expect([...trace!.events()].map((event) => describeEvent(event))).toContain('n1: learned {val: B}');
  });

  it('bully/intro tolerates two coordinators only for the length of a handover', () => {
    const split = defineScenario({
      ...bullyIntro,
      faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '35ms' }],
    });
    for (const { violations } of [runScenario(split, { seed: '1' }), run('bully/intro', { 'options.handoverMs': '0' })])
      expect(violations.map(({ property }) => property)).toEqual(['one coordinator']);
  });
});
