import seedrandom from 'seedrandom';
import { describe, expect, it } from 'vitest';
import type { Scenario } from '../../../harness/index.js';
import { withGivenState } from '../../../harness/schema/state/expand-state.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { byTier, NIGHTLY, sampled } from '../../optional.js';
import { runGiven } from './given-scenario.js';
import {
  paxosStates,
  quorumHistories,
  quorumStates,
  raftLogs,
  raftStates,
  zabStates,
  type RaftServer,
} from './reachable-states.js';
import {
  clockEnumeration,
  clockText,
  paxosEnumeration,
  raftEnumeration,
  raftLine,
  versionEnumeration,
  zabEnumeration,
  zxidsOf,
  type Enumeration,
  type Lines,
} from './written-states.js';

const NAMES = ['A', 'B', 'C', 'D', 'E'];
const textOf = (lines: Lines): string => lines.map((line, i) => `${NAMES[i]}: ${line}`).join('\n');

function expanded(protocol: string, lines: Lines): ReturnType<typeof withGivenState> {
  const scenario = scenarioNamed(`${protocol}/given-state`) as Scenario;
  const written = { nodes: NAMES.slice(0, lines.length), state: textOf(lines) };
  return withGivenState(written as never, scenario.protocol);
}

/** Returns the first violation of a state, or undefined if it passes. */
function verdictOn(protocol: string, lines: Lines): string | undefined {
  const { data, problems } = expanded(protocol, lines);
  return problems[0]?.message ?? data.givenState!.impossibility?.message;
}

function expectPossible(protocol: string, states: readonly Lines[]): void {
  const distinct = [...new Map(states.map((lines) => [lines.join(' / '), lines])).values()];
  expect(distinct.length).toBeGreaterThan(100);
  const refused = distinct.flatMap((lines) => {
    const verdict = verdictOn(protocol, lines);
    return verdict === undefined ? [] : `${lines.join(' / ')}: ${verdict}`;
  });
  expect(refused.slice(0, 5)).toEqual([]);
  // A run also applies the protocol's invariants to the state, and must recover from it.
  const failed = sampleOf(distinct, 25).filter(
    (lines) => runGiven(protocol, textOf(lines), { until: '900ms' }).verdict !== 'ok',
  );
  expect(failed).toEqual([]);
}

function sampleOf<T>(items: readonly T[], count: number): T[] {
  const random = seedrandom('1');
  return Array.from({ length: count }, () => items[Math.floor(random() * items.length)]!);
}

/** Writes each node's required clause, and a random part of its other clauses. */
function withOmissions(states: readonly (readonly Lines[])[]): Lines[] {
  const kept = sampleOf([true, false], 997);
  let drawn = 0;
  return states.map((nodes) =>
    nodes.map((clauses) =>
      clauses.filter((clause, i) => clause !== '' && (i === 0 || kept[drawn++ % kept.length])).join(', '),
    ),
  );
}

/** Returns the fraction of the unreachable triples of logs that pass, with up to 3 entries from the terms 1 to 3. */
function missedFraction(protocol: string, reachable: readonly Lines[], lineOf: (log: string) => string): number {
  const logs = [''];
  for (const log of logs)
    for (let term = Number(log.at(-1) ?? 1); term <= 3 && log.length < 3; term++) logs.push(log + term);
  logs.sort();
  const known = new Set(reachable.map((state) => state.toSorted().join()));
  const all = logs.flatMap((a, i) => logs.slice(i).flatMap((b, j) => logs.slice(i + j).map((c) => [a, b, c])));
  const unreachable = all.filter((state) => !known.has(state.join()));
  const missed = unreachable.filter((state) => verdictOn(protocol, state.map(lineOf)) === undefined);
  return missed.length / unreachable.length;
}

describe.each(
  sampled(
    [
      { name: 'Raft', protocol: 'raft', enumerate: raftEnumeration },
      { name: 'Paxos', protocol: 'paxos', enumerate: paxosEnumeration },
      { name: 'Zab', protocol: 'zab', enumerate: zabEnumeration },
      { name: 'version numbers', protocol: 'quorum', enumerate: versionEnumeration },
      { name: 'vector clocks', protocol: 'quorum', enumerate: clockEnumeration },
    ],
    { every: 4 },
  ),
)('the written states of $name', ({ protocol, enumerate }) => {
  /** The enumeration sorts the lines, but their order can matter to the choice of omitted values. */
  const rotated = (lines: Lines, turn: number): Lines => lines.map((_, i) => lines[(i + turn) % lines.length]!);

  function expectAgreement({ reachable, unreachable }: Enumeration): void {
    expect(reachable.map(rotated).filter((lines) => verdictOn(protocol, lines) !== undefined)).toEqual([]);
    // Most states with several leaders are obviously impossible, and must not hide the misses among the others.
    const groups = Map.groupBy(unreachable.map(rotated), (lines) => lines.join().match(/leader|proposes/g)?.length);
    for (const states of groups.values()) {
      const caught = states.filter((lines) => expanded(protocol, lines).data.givenState?.impossibility);
      expect(caught.length / states.length).toBeGreaterThanOrEqual(0.95);
    }
  }

  it('are possible if reachable, and at least 95 % of the others are impossible, in a sample', () => {
    const { reachable, unreachable } = enumerate();
    const count = byTier(400, 1_500);
    expectAgreement({ reachable: sampleOf(reachable, count), unreachable: sampleOf(unreachable, count) });
  });

  it('agree in the same way over the whole enumeration', NIGHTLY, () => expectAgreement(enumerate()));
});

describe('Raft', () => {
  const threeLogs = raftLogs(3, 5, 3);
  const ORDERS = ['012', '021', '102', '120', '201', '210'].map((order) => [...order].map(Number));
  const clausesOf = ({ log, term, isLeader }: RaftServer): Lines => [
    raftLine(log),
    `term ${term}`,
    isLeader ? 'leader' : '',
  ];

  it('passes every reachable set of three or five logs', NIGHTLY, () => {
    expectPossible(
      'raft',
      [...threeLogs, ...raftLogs(5, 4, 2)].map((logs) => logs.map(raftLine)),
    );
  });

  it('passes reachable states, whichever of their terms, roles and commit indexes are given', () => {
    const states = sampleOf(
      raftStates({ servers: 3, terms: 4, entryTermMax: 4, lengthMax: 2, hasCommits: true }),
      3_000,
    ).map((servers) => servers.map((server) => [...clausesOf(server), `committed ${server.committed}`]));
    expectPossible('raft', withOmissions(states));
  });

  it('passes reachable states of five servers, whichever of their terms and roles are given', NIGHTLY, () => {
    const states = raftStates({ servers: 5, terms: 4, entryTermMax: 3, lengthMax: 2, hasCommits: false });
    expectPossible('raft', withOmissions(states.map((servers) => servers.map(clausesOf))));
  });

  it('says that a state needs an unseen leader only if its own leaders cannot reach it', NIGHTLY, () => {
    const bounds = { servers: 3, terms: 5, entryTermMax: 4, lengthMax: 2, hasCommits: false };
    const linesOf = (servers: readonly RaftServer[]): Lines => servers.map((one) => clausesOf(one).join(', ')).sort();
    const flagged = raftStates(bounds).filter(
      (servers) => expanded('raft', linesOf(servers)).data.givenState!.unseenEvents !== undefined,
    );
    expect(flagged.length).toBeGreaterThan(50);
    const shownTerms = (servers: readonly RaftServer[]): string =>
      [...new Set(servers.flatMap(({ log, term, isLeader }) => [...log, ...(isLeader ? [`${term}`] : [])]))]
        .sort()
        .join('');
    for (const [terms, states] of Map.groupBy(flagged, shownTerms)) {
      const others = raftStates({ ...bounds, hasLeader: (term) => terms.includes(`${term}`) });
      const logsOf = (servers: readonly RaftServer[]): string =>
        servers
          .map(({ log }) => log)
          .sort()
          .join();
      const byLogs = Map.groupBy(others, logsOf);
      // A follower may have moved on to a later term without any leader.
      const leadsTo = (from: RaftServer, to: RaftServer): boolean =>
        from.log === to.log && (to.isLeader ? from.isLeader && from.term === to.term : from.term <= to.term);
      const isReached = (servers: readonly RaftServer[]): boolean =>
        (byLogs.get(logsOf(servers)) ?? []).some((other) =>
          ORDERS.some((order) => servers.every((server, i) => leadsTo(other[order[i]!]!, server))),
        );
      expect(states.filter(isReached)).toEqual([]);
    }
  });

  it('calls nearly all other sets of three logs impossible', () => {
    expect(missedFraction('raft', threeLogs, raftLine)).toBeLessThan(0.02);
  });
});

describe('Zab', () => {
  const lineOf = (history: string): string => zxidsOf(history).join(' ') || '-';
  const threeNodes = zabStates(3, 4, 3);
  const histories = threeNodes.map((nodes) => nodes.map(({ history }) => history).sort());

  it('passes every reachable set of three histories, and of their last zxids', () => {
    expectPossible(
      'zab',
      histories.map((state) => state.map(lineOf)),
    );
    expectPossible(
      'zab',
      histories.map((state) => state.map((history) => zxidsOf(history).at(-1) ?? '-')),
    );
  });

  it('passes reachable states, whichever of their epochs are given', NIGHTLY, () => {
    const states = [...sampleOf(threeNodes, 2_000), ...sampleOf(zabStates(5, 2, 2), 500)].map((nodes) =>
      nodes.map(({ history, epoch, promised }) => [lineOf(history), `epoch ${epoch}`, `promised ${promised}`]),
    );
    expectPossible('zab', withOmissions(states));
  });

  it('calls nearly all other sets of three histories impossible', () => {
    expect(missedFraction('zab', histories, lineOf)).toBeLessThan(0.05);
  });
});

it(
  'passes the reachable states of three or five Paxos acceptors, whichever of their promises are given',
  NIGHTLY,
  () => {
    const all = [...paxosStates(3, 4, ['X', 'Y', 'Z']), ...paxosStates(5, 3, ['X', 'Y'])];
    const states = sampleOf(all, 4_000).map((acceptors) =>
      acceptors.map(({ promised, ballot, value }) => [
        ballot === 0 ? '-' : `accepted ${value} in ${ballot}`,
        `promised ${promised || 'none'}`,
      ]),
    );
    expectPossible('paxos', withOmissions(states));
  },
);

describe('the quorum store', () => {
  it('passes the reachable vector clocks of three writes', () => {
    const copyOf = (clock: readonly number[]): string => `x=w${clock.join('')} ${clockText(clock)}`;
    const states = sampleOf(
      quorumHistories([2, 1, 1])
        .filter(({ length }) => length === 3)
        .flatMap(quorumStates),
      4_000,
    ).map((replicas) => replicas.map((held) => held.map(copyOf).join(', ')));
    expectPossible('quorum', states);
  });
});
