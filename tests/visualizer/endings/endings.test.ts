import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { ms, UsageError } from '../../../engine/index.js';
import { withSettings, type Scenario } from '../../../harness/index.js';
import { narrations } from '../../../protocols/narrations.js';
import { factTables, nodeFacts, shownRole } from '../../../analysis/report/model/node-summary.js';
import { SOAK } from '../../checkers/soak.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { sampled } from '../../optional.js';
import { falseSentences } from './false-sentences.js';
import { MEANINGS } from './meanings.js';
import { menusOf, play, type PlayedRun } from './played-run.js';

const RUNS = 30 * SOAK;

const clicks = fc.array(fc.record({ percent: fc.integer({ min: 0, max: 99 }), menu: fc.nat(), item: fc.nat() }), {
  minLength: 1,
  maxLength: 10,
});

async function* randomRuns(scenario: Scenario): AsyncGenerator<PlayedRun> {
  const { model } = play(scenario);
  for (const [run, sequence] of (
    await fc.sample(clicks, { seed: 1, numRuns: RUNS, plugins: [fc.unbiased()] })
  ).entries()) {
    // One Byzantine node voids the conclusions of most protocols, so most of their runs must do without.
    const mayLie = run % 4 === 3 || scenario.protocol.faultModel?.byzantine !== undefined;
    yield play(
      scenario,
      (simulation) => {
        for (const { percent, menu, item } of sequence.toSorted((a, b) => a.percent - b.percent)) {
          if (!simulation.goTo({ time: Math.floor((scenario.until * percent) / 100) })) return;
          const menus = menusOf(simulation, model);
          const actions = menus[menu % menus.length]!.filter(
            (one) => mayLie || (one.do !== 'lie' && one.do !== 'twin'),
          );
          try {
            simulation.intervene(actions[item % actions.length]!);
          } catch (error) {
            // The engine refuses an action that would have no effect.
            if (!(error instanceof UsageError)) throw error;
          }
        }
      },
      mayLie,
    );
  }
}

const falseIn = (played: PlayedRun): string[] => falseSentences(played, MEANINGS[played.run.scenario.protocol.name]!);

describe.each(
  sampled(
    [
      ['raft/intro', '1s'],
      ['zab/intro', '1200ms'],
      ['paxos/intro', '400ms'],
      ['bully/intro', '800ms'],
      ['quorum/intro', '400ms'],
      ['two-generals/intro', '200ms'],
      ['two-phase-commit/intro', '500ms'],
      ['broadcast/total-order', '200ms'],
      ['byzantine-generals/loyal', '250ms'],
      ['pbft/intro', '160ms'],
    ],
    { every: 4, from: 2 },
  ),
)('after random actions from the menus of %s', (name, until) => {
  const scenario = withSettings(named(name), { until });

  it('the ending is true, and the disks are shown as they are', async () => {
    const endings = new Set<string>();
    for await (const played of randomRuns(scenario)) {
      const { simulation, model, ending } = played;
      expect.soft(falseIn(played), `${ending} ${JSON.stringify(simulation.interventions)}`).toEqual([]);
      for (const { id, durable } of simulation.world.nodes)
        expect(model.states.at(Infinity).get(id)!.state).toHaveProperty('durable', durable);
      endings.add(ending);
    }
    expect(endings.size).toBeGreaterThan(5);
  });

  it('a planted conclusion that repeats the one of an earlier run is caught', async () => {
    const narration = narrations.get(scenario.protocol.name) as { conclusion(...state: unknown[]): string };
    const { conclusion } = narration;
    let first: string | undefined;
    const spy = vi.spyOn(narration, 'conclusion').mockImplementation((...state) => (first ??= conclusion(...state)));
    try {
      for await (const played of randomRuns(scenario)) if (falseIn(played).length > 0) return;
      expect.unreachable();
    } finally {
      spy.mockRestore();
    }
  });
});

function crashed(name: string, atMs: number, nodes: readonly string[], disk: 'kept' | 'wiped' = 'kept'): PlayedRun {
  return play(named(name), (simulation) => {
    simulation.goTo({ time: ms(atMs) });
    for (const target of nodes) simulation.intervene({ do: 'crash', target, disk });
  });
}

it.each([
  ['raft/intro', 900, ['n3', 'n4', 'n5'], 'wiped', 'is now on only 2 of 5 disks'],
  ['raft/intro', 600, ['n3', 'n4', 'n5'], 'kept', 'no new write can be committed'],
  ['zab/intro', 600, ['n1', 'n2'], 'kept', 'no new write can be committed'],
  ['paxos/intro', 900, ['n2', 'n3'], 'wiped', 'is now on 1 of 3 disks. n2 and n3 were wiped'],
  ['two-generals/intro', 45, ['b'], 'kept', 'a attacks alone'],
  ['byzantine-generals/intro', 0, [], 'kept', 'n4 is Byzantine. The loyal n2 and n3 decide to attack'],
  ['pbft/equivocation', 0, [], 'kept', 'The honest n2, n3 and n4 have executed'],
  ['paxos/no-majority', 0, [], 'kept', 'a minority must never choose'],
  ['raft/quorum-loss-stuck', 0, [], 'kept', 'cannot commit without a majority'],
] as const)('%s states its lesson after crashes at %d ms of %j (disks %s)', (name, atMs, nodes, disk, lesson) => {
  const played = crashed(name, atMs, nodes, disk);
  expect(played.ending).toContain(lesson);
  expect(falseIn(played)).toEqual([]);
});

it('raft/intro ends at rest', () => {
  const { simulation, model } = play(named('raft/intro'));
  expect(simulation.pendingEvents().filter(({ kind }) => kind === 'message')).toEqual([]);
  expect(model.operations.at(-1)!.outcome).toBe('ok');
  for (const { volatile } of simulation.world.nodes)
    expect(volatile).toHaveProperty('commitIndex', model.operations.length + 1);
});

it('shows the nextIndex of Figure 2 for a crashed follower', () => {
  const { model } = crashed('raft/intro', 600, ['n3']);
  expect(factTables(model, Infinity)![0]!.columns['n3']).toEqual({ nextIndex: 4, matchIndex: 3 });
});

it('shows both coordinators of bully/split-brain', () => {
  const { model, ending } = play(named('bully/split-brain'));
  const roles = [...model.states.at(Infinity)].map(([id, { role }]) => shownRole(model, id, role, Infinity)?.name);
  expect(roles.filter((role) => role === 'leader')).toHaveLength(2);
  expect(ending).toContain('each claim to be the coordinator, and cannot reach each other');
});

it('names a participant of two-phase commit that has lost its Yes vote', () => {
  const faults = '[{"do": "crash", "target": "n3", "at": "68ms", "for": "12ms", "disk": "wiped"}]';
  const { ending } = play(withSettings(named('two-phase-commit/intro'), { faults }));
  expect(ending).toContain('n3 has lost its part of a committed transaction');
  expect(ending).not.toContain('No node disagreed');
});

it('counts the messages of the election that the introduction of Bully tells', () => {
  expect(play(named('bully/intro')).ending).toContain('election: 6 Election + 3 Answer + 3 Coordinator = 12');
});

it('names the transaction to which a phase of two-phase commit belongs', () => {
  const { model } = play(named('two-phase-commit/intro'));
  const factsAt = (atMs: number): string =>
    nodeFacts(model, 'n2', model.lastAt(ms(atMs)))
      .map(({ value }) => value)
      .join(' ');
  expect([factsAt(126), factsAt(145)]).toEqual(['c1#1.1 committed', 'c1#2.1 prepared']);
});
