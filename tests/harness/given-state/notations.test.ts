import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, Simulation, UsageError } from '../../../engine/index.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { simulationConfig } from '../../../harness/run/run.js';
import { StateError } from '../../../harness/schema/state/state-lines.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { byTier } from '../../optional.js';
import { given, runGiven } from './given-scenario.js';

const PROTOCOLS = ['raft', 'paxos', 'zab', 'quorum'];
const lines = (text: string): string => text.replaceAll(' / ', '\n');

it.each([
  ['raft', 'a: 1 2 1 / b: 1 / c: 1', 'Terms Never Decrease'],
  ['raft', 'a: 1 3, term 2 / b: 1 / c: 1', 'Terms Never Decrease'],
  ['raft', 'a: 1 1 3 / b: 1 2 3, down / c: 1', 'Log Matching'],
  ['raft', 'a: 1:x=1 / b: 1:x=2 / c: -', 'Log Matching'],
  ['raft', 'a: 1, leader of term 2 / b: 1, leader of term 2 / c: 1', 'Election Safety'],
  ['raft', 'a: 1 2 / b: 1 1 2 / c: 1', 'Election Safety'],
  ['raft', 'a: 1, leader of term 1 / b: 1 1 / c: 1', 'Leader Append-Only'],
  ['raft', 'a: 1 2 / b: 1, term 1 / c: 1, term 1', 'Majority Election'],
  ['raft', 'a: 1 2, term 3 / b: 1 2, term 3 / c: 1 3, term 3', 'Election Restriction'],
  ['raft', 'a: 1 2, term 3 / b: 1 2 / c: 1, leader of term 3', 'Election Restriction'],
  // Figure 8 (e), in which S5 cannot win
  [
    'raft',
    'S1: 1 2 4, term 5 / S2: 1 2 4, term 5 / S3: 1 2 4, term 5 / S4: 1 / S5: 1 3, leader of term 5',
    'Election Restriction',
  ],
  [
    'raft',
    'S1: 1 2 4, term 5 / S2: 1 2 4, term 5 / S3: 1 2 4, term 5 / S4: 1, term 5 / Leader (term 5): 1 3',
    'Election Restriction',
  ],
  ['raft', 'a: 1 / b: 2 / c: 3', 'Election Restriction'],
  ['raft', 'a: 1 2, committed 2 / b: 1 2 / c: 1, leader of term 3', 'Leader Completeness'],
  ['raft', 'a: 1 2, term 4, committed 2 / b: 1 2 / c: 1 3', 'Leader Completeness'],
  ['paxos', 'a: accepted X in 2, promised 1 / b: - / c: -', 'Ballot Monotonicity'],
  ['paxos', 'a: accepted X in 2 / b: accepted Y in 2 / c: -', 'One Value Per Ballot'],
  ['paxos', 'a: accepted X in 2 / b: promised 1 / c: promised none', 'Majority Promise'],
  ['paxos', 'a: accepted (1, X) / b: accepted (1, X) / c: accepted (2, Y)', 'Agreement'],
  ['paxos', 'a: accepted X in 1, learned X / b: - / c: -', 'Agreement'],
  ['paxos', 'a: accepted (1, X) / b: accepted (2, Y) / c: accepted (3, Z)', 'Safe Value'],
  ['paxos', 'a: accepted (1, X) / b: accepted (1, X) / c: proposes Y in 2, phase 2', 'Agreement'],
  ['zab', 'a: 1.1 1.3 / b: 1.1 / c: 1.1', 'Local Primary Order'],
  ['zab', 'a: 2.1 1.1 / b: - / c: -', 'Global Primary Order'],
  ['zab', 'a: 1.1 2.1 / b: 1.1 1.2 2.1 / c: 1.1', 'Total Order'],
  ['zab', 'a: 1.1 2.1 / b: 1.1, epoch 1 / c: 1.1, epoch 1', 'Majority Epoch'],
  ['zab', 'a: 1.1 1.2, epoch 1 / b: 1.1, epoch 2 / c: 1.1-1.3, epoch 1, down', 'Most Recent History'],
  ['zab', 'a: 1.1, epoch 2 / b: 1.1 1.2, epoch 2 / c: 1.1', 'One Leader Per Epoch'],
  ['zab', 'a: 1.1 2.1 / b: 1.1, epoch 2 / c: -, epoch 3', 'Primary Integrity'],
  ['zab', 'a: 1.1, epoch 2 / b: 1.1, promised 1 / c: 1.1, promised 1', 'Majority Promise'],
  ['quorum', 'a: x=1 v2 / b: x=2 v2', 'One Version Per Dot'],
  ['quorum', 'a: x=p [a:1 b:1] / b: x=q [a:1 c:1] / c: x=r [b:1]', 'One Version Per Dot'],
])('%s: %s is impossible by %s', (protocol, state, property) => {
  expect(runGiven(protocol, lines(state)).violations).toContainEqual(expect.objectContaining({ property, time: 0 }));
});

it('names every violation of a state, with its entries', () => {
  const state = 'L: 1 2 2 4, leader of term 5 / A: 1 1 2 / B: 1 2 2 4 3 / C: 1 2 / D: 1';
  expect(runGiven('raft', lines(state)).violations.map(({ message }) => message)).toEqual([
    'entry 5 of B has term 3, but follows an entry from term 4',
    'L, B and A share entry 3 from term 2, but entry 2 is from term 2 on L and B, and from term 1 on A',
    'term 2 begins at entry 2 on L, B and C and at entry 3 on A, which takes two leaders',
  ]);
  expect(given('raft', lines(state)).givenState!.violations![0]!.entries).toEqual([{ node: 'B', index: 5 }]);
});

it.each([
  ['raft', 'a: 1 2 / b: 1 2 / c: 1 2 / d: 1 / e: 1 3', 'term 4 for a, b, c and 2 others'],
  ['raft', 'a: 1, leader / b: 1, leader / c: 1', 'term 2 for a and c, and term 1 for b'],
  ['raft', 'a: 1 1 2:x=5 / b: 1 1 2 / c: 1 1', undefined],
  ['zab', 'a: 1.1 1.2:x=5 / b: 1.1 1.2 / c: 1.1', undefined],
  ['zab', 'a: 1.1 1.2 / b: 1.1, epoch 5 / c: 1.1 1.2, epoch 2, promised 5', 'a is in epoch 4'],
  ['zab', 'a: 1.1 1.2, epoch 1, promised 4 / b: 1.1, epoch 2, promised 2 / c: 1.1 1.2, promised 5', 'c is in epoch 3'],
  ['zab', 'a: 1.6 / b: 1.6 / c: 1.5', 'a has 1.1-1.6, b has 1.1-1.6 and c has 1.1-1.5'],
  ['zab', 'a: 2.2 / b: 1.3 / c: 1.4', 'a has 1.1-1.4 2.1-2.2'],
  ['paxos', 'a: promised 3, accepted X in 3.b / b: - / c: -', undefined],
  ['paxos', 'a: learned X / b: accepted X in 2 / c: -', 'a has accepted X in ballot 2'],
  ['quorum', 'a: x=5 / b: x=4 / c: x=4', 'different values are concurrent'],
  ['quorum', 'a: x=5 / b: x=4 v1 / c: x=4', 'v2 for x=5 and v1 for x=4'],
  ['quorum', 'a: x=10 v3 / b: x=7 v2 / c: x=10', 'v1 for x=10'],
])('%s: %s is possible, and says what it assumes', (protocol, state, assumed) => {
  expect(runGiven(protocol, lines(state)).violations).toEqual([]);
  expect(given(protocol, lines(state)).givenState!.assumption).toEqual(assumed && expect.stringContaining(assumed));
});

it.each([
  [
    'raft',
    'S1: 1 2 4 / S2: 1 2 4 / S3: 1 2 4 / S4: 1 / S5: 1 3, leader of term 5',
    /^S5 cannot win from these logs.* unseen leader of term 6/,
  ],
  [
    'raft',
    'a: 1 2, term 4 / b: 1 2, term 4 / c: 1 3, term 3',
    /^The leader of term 3 cannot win.* unseen leader of term 4/,
  ],
  ['raft', 'a: 1 2, leader of term 4 / b: 1 2 / c: 1 3', undefined],
  [
    'paxos',
    'a: accepted (20, x) / b: - / c: accepted (22, y) / d: accepted (20, x) / e: accepted (18, x)',
    /unseen earlier ballot .* for y/,
  ],
  ['paxos', 'a: accepted (1, x) / b: accepted (2, y) / c: -', undefined],
  [
    'zab',
    'a: 1.1 1.2, epoch 4 / b: 1.1, epoch 5 / c: 1.1 1.2, epoch 2',
    /^Epoch 5 cannot begin after 1.1 .* unseen earlier epoch/,
  ],
  ['zab', 'a: 1.1 2.1 / b: 1.1 1.2 / c: 1.1', undefined],
])('%s: %s names the events that it needs, but does not show: %s', (protocol, state, events) => {
  const { impossibility, unseenEvents } = given(protocol, lines(state)).givenState!;
  expect([impossibility, unseenEvents]).toEqual([null, events && expect.stringMatching(events)]);
});

it('gives no verdict on a state with too many ways to complete it', () => {
  const state = ['a', 'b', 'c', 'd', 'e'].map((id) => `${id}: 2 1, leader`).join('\n');
  expect(() => given('raft', state)).toThrow(/omit too much to decide.*entry 2 of a has term 1/);
});

it.each([
  ['raft', 'S1: 1, 1, 2 / S2: 1,1, term 2', 'S1: 1 1 2 / S2: 1 1'],
  ['raft', '\t1\t2\t3 / S1\t1\t1\t2\tleader / S2\t1\t1\t\r', 'S1: 1 1 2, leader / S2: 1 1'],
  [
    'raft',
    '| Server | Log | Term | Voted for | Role | / |---|---|--:|---|---| / | S1 | 1 2 | 3 | S1 | leader | / | S2 | 1 | 3 | S1 | | / | S3 | - | 2 | - | down |',
    'S1: 1 2, term 3, leader / S2: 1, term 3, voted for S1 / S3: term 2, voted for nobody, down',
  ],
  [
    'raft',
    'Node | 1 | 2 | **currentTerm** / --- | --- | --- | --- / A | 1 | 1 | 4 / B | 1 | | 4',
    'A: 1 1, term 4 / B: 1, term 4',
  ],
  ['raft', '| S1 | 1 2 | / |---|---| / | S2 | 1 |', 'S1: 1 2 / S2: 1'],
  [
    'paxos',
    '| | Promised | Accepted | / |--|--|--| / | A | 2 | (1, X) | / | B | 2 | - |',
    'A: promised 2, accepted X in 1 / B: promised 2',
  ],
  [
    'zab',
    '| Node | History | Epoch | / |--|--|--| / | a | 1.1 1.2 | 2 | / | b | 1.1 | 1 |',
    'a: 1.1 1.2, epoch 2 / b: 1.1, epoch 1',
  ],
  ['quorum', '| Replica | Value | / |--|--| / | a | x=5 v2 | / | b | x=4 v1 |', 'a: x=5 v2 / b: x=4 v1'],
  ['raft', '| index | 1 | 2 | / |---|---|---| / | S1 | 1 | 2 | / | S2 | 1 | |', 'S1: 1 2 / S2: 1'],
  ['raft', 'Server 1: 1 2 leader / Server 2: 1, voted for Server 1', 'Server1: 1 2, leader / Server2: 1'],
  ['raft', 'Leader for term 3\t1\t2 / (a)\t1\t2', 'Leader: 1 2, leader, term 3 / a: 1 2'],
  ['raft', '(e) / S1: 1 2 / S2: 1', 'S1: 1 2 / S2: 1'],
  ['raft', 'Figure 8 (e): the end / log index / S1: 1 2 / S2: 1 / e)', 'S1: 1 2 / S2: 1'],
  [
    'raft',
    '1 2 log index / 1 2 leader for term 3 / possible followers / (a) 1 2 / (b)',
    'leader: 1 2, leader of term 3 / a: 1 2 / b: -',
  ],
  ['raft', '1: 1 2 / 2: 1 (down)', 'S1: 1 2 / S2: 1, down'],
  ['raft', '(a): 1 2 / (b) 1 / c) 1', 'a: 1 2 / b: 1 / c: 1'],
  ['raft', 'S1 (leader): 1 2 / S2 1 2:x=5 / S3 = [1, 2]', 'S1: 1 2, leader / S2: 1 2:x=5 / S3: 1 2'],
  ['raft', 'a: 1 2 (x=5), committed up to entry 1 / b: (1, noop), (2, x=5)', 'a: 1 2:x=5, committed 1 / b: 1:noop 2'],
  ['raft', 'a: (1,1) (2,1) (3,4) / b: <1,1>, <1,2>', 'a: 1 1 4 / b: 1 1'],
  ['raft', 'a: 1, candidate in term 2 / b: 1', 'a: 1, term 2, voted for a / b: 1'],
  [
    'zab',
    'a: ⟨1,1⟩, (1, 2), 2.1 (x=5) / b: 0x100000001 0x100000002, joined epoch 2',
    'a: 1.1 1.2 2.1:x=5 / b: 1.1 1.2',
  ],
  ['paxos', 'a: (3, p) / b: <q, 4> / c: ⊥ / d: (⊥, ⊥)', 'a: accepted p in 3 / b: accepted q in 4 / c: - / d: -'],
  ['paxos', 'a\tpromised ballot 4.b\tp in 3.a / b\t-', 'a: promised 4.b, accepted p in 3.a / b: -'],
  ['quorum', 'a: x=5 (v2) / b: x = 4, version 1 / c: no x / d: (5, 2)', 'a: x=5 v2 / b: x=4 v1 / c: - / d: x=5 v2'],
  ['quorum', 'a: x=p (a:1) | q (b:1) / b: -', 'a: x=p [a:1], x=q [b:1] / b: -'],
])('%s: reads %j as %j', (protocol, typed, plain) => {
  expect(given(protocol, lines(typed)).givenState).toEqual(given(protocol, lines(plain)).givenState);
});

it.each([
  ['raft', 'a: 1 1 x', 'line 1: expected a term from 1 on, such as 2 or 2:x=5, and a comma after the log, got "x"'],
  ['raft', 'a: 1 / b: 1, term 2, 2', 'line 2: expected each kind of clause only once, got "2"'],
  ['raft', 'a: (2,5) (3,7)', 'expected pairs of an index and a term'],
  ['raft', 'a: 1, voted for z', 'expected the name of a server, or nobody, got "z"'],
  ['paxos', 'a: proposer, promised 1 / b: -', 'expected no promise and no vote on a node that is only a proposer'],
  ['zab', 'a: 8', 'expected a zxid from 1.1 on'],
  [
    'quorum',
    'a: x=1 v1 / b: x=2 [b:1]',
    'line 1: expected a vector clock, because another value has one, got "x=1 v1"',
  ],
])('%s: %s is refused', (protocol, state, message) => {
  expect(() => given(protocol, lines(state))).toThrow(message);
});

describe.each(PROTOCOLS)('the notation of %s', (protocol) => {
  const scenario = scenarioNamed(`${protocol}/given-state`) as Scenario;
  const { example } = scenario.protocol.givenState!.notation!;

  it('has an example that is possible, and runs alike in both execution modes', () => {
    const runs = (['direct', 'recorded'] as const).map((executionMode) =>
      runScenario(given(protocol, example), { seed: '1', executionMode }),
    );
    expect(runs.map(({ verdict }) => verdict)).toEqual(['ok', 'ok']);
    expect(runs[0]!.result.digest).toBe(runs[1]!.result.digest);
  });

  it('refuses any line with its number, or runs it without a later violation', async () => {
    const words = [
      ...example.split(/(?=\W)|(?<=\W)/).filter((word) => word !== '\n'),
      '0',
      '__proto__',
      '"',
      '(',
      '[',
      ']',
      '{',
      ...'\t|<>⊥',
    ];
    const clauses = example.split('\n').flatMap((line) => line.replace(/^\w+: /, '').split(', '));
    const noise = fc.array(fc.constantFrom(...words), { maxLength: 6 }).map((some) => some.join(''));
    const clause = fc.oneof({ arbitrary: fc.constantFrom(...clauses), weight: 6 }, noise, fc.string());
    const line = fc.array(clause, { maxLength: 2 }).map((some) => some.join(', '));
    const property = fc.property(fc.array(line, { minLength: 1, maxLength: 3 }), (texts) => {
      try {
        const { violations } = runGiven(protocol, texts.map((text, i) => `S${i + 1}: ${text}`).join('\n'), {
          until: '800ms',
        });
        expect(violations.filter(({ stack, time }) => stack !== undefined || time !== 0)).toEqual([]);
      } catch (error) {
        if (!(error instanceof UsageError || error instanceof StateError)) throw error;
        expect(error.message).toMatch(/line \d.*(expected|unknown)/);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: byTier(20, 120) });
  });
});

it.each(['raft', 'paxos', 'zab'])('calls no state impossible that a run of %s has reached', (name) => {
  const faults = [
    { do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '700ms' },
    { do: 'crash', target: name === 'paxos' ? 'n2' : 'leader', at: '500ms', every: '700ms', for: '500ms' },
  ];
  const settings = { nodes: '5', until: '4s', 'network.loss': '0.2', faults: JSON.stringify(faults) };
  const scenario = withSettings(scenarioNamed(`${name}/intro`) as Scenario, settings);
  for (const seed of ['1', '2']) {
    const simulation = new Simulation(simulationConfig(scenario, { seed }));
    for (let time = 0; simulation.goTo({ time }); time += ms(20)) {
      const nodes = simulation.world.nodes.map(({ id, up, durable, volatile }) => ({
        id,
        durable,
        volatile: up ? volatile : null,
      }));
      expect(scenario.protocol.givenState!.impossibility!(nodes as never)).toEqual([]);
    }
  }
});

it('calls a state of three Paxos acceptors possible if some history leads to it, and hardly ever otherwise', async () => {
  const MAJORITIES = [
    [0, 1],
    [0, 2],
    [1, 2],
  ];
  const VALUES = ['X', 'Y', 'Z'];
  // Each state is the last vote of each acceptor. The ballots can be taken in order, and each may get any votes.
  let reachable = [[null, null, null]];
  for (const ballot of [1, 2, 3, 4]) {
    const next = reachable.flatMap((votes) =>
      MAJORITIES.flatMap((majority) => {
        const [highest] = majority.flatMap((i) => votes[i] ?? []).sort((a, b) => b.ballot - a.ballot);
        return (highest ? [highest.value] : VALUES).flatMap((value) =>
          [0, 1, 2, 3, 4, 5, 6, 7].map((voters) =>
            votes.map((vote, i) => ((voters >> i) & 1 ? { ballot, value } : vote)),
          ),
        );
      }),
    );
    reachable = [...new Map(next.map((votes) => [JSON.stringify(votes), votes])).values()];
  }
  const known = new Set(reachable.map((votes) => JSON.stringify(votes)));
  const vote = fc.option(fc.record({ ballot: fc.integer({ min: 1, max: 4 }), value: fc.constantFrom(...VALUES) }));
  const outcomes = (await fc.sample(fc.tuple(vote, vote, vote), { seed: 1, numRuns: 500 })).map((votes) => {
    const state = votes.map((one, i) => `A${i}: ${one ? `accepted ${one.value} in ${one.ballot}` : '-'}`).join('\n');
    return {
      state,
      isReachable: known.has(JSON.stringify(votes)),
      passes: given('paxos', state).givenState.impossibility === null,
    };
  });
  expect(outcomes.filter(({ isReachable, passes }) => isReachable && !passes)).toEqual([]);
  const unreachable = outcomes.filter(({ isReachable }) => !isReachable);
  // Each vote is checked alone, so two may rely on earlier votes that exclude each other.
  expect(unreachable.filter(({ passes }) => passes).length).toBeLessThan(0.05 * unreachable.length);
});

it('lets a Paxos ballot rely on a vote that has since been replaced', () => {
  const state = 'a: accepted (20, x) / b: - / c: accepted (22, y) / d: accepted (20, x) / e: accepted (18, x)';
  expect(runGiven('paxos', lines(state)).violations).toEqual([]);
  expect(runGiven('paxos', lines(state.replace('18', '19').replace('22', '21'))).violations).toMatchObject([
    { property: 'Safe Value' },
  ]);
});

it('lets Raft recover from every state of three logs that it calls possible', async () => {
  const log = fc
    .array(fc.integer({ min: 1, max: 3 }), { maxLength: 3 })
    .map((terms) => terms.toSorted((a, b) => a - b).join(' '));
  const line = fc
    .tuple(log, fc.constantFrom('', '', ', term 2', ', term 3', ', leader'))
    .map((parts) => parts.join(''));
  const property = fc.property(fc.tuple(line, line, line), (texts) => {
    const { violations } = runGiven('raft', texts.map((text, i) => `S${i}: ${text}`).join('\n'), { until: '900ms' });
    expect(violations.filter(({ time }) => time !== 0)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
