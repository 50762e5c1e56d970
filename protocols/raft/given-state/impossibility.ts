import type { ImpossibleState } from '../../../engine/index.js';
import { listed } from '../../parts/narration.js';
import { sameEntry, showEntry } from '../entry.js';
import type { Entry } from '../shape.js';
import {
  electionsOf,
  isLeader,
  leadersOf,
  lostElections,
  possibleVoters,
  unseenTermAfter,
  type LostElection,
  type Server,
} from './elections.js';
import { has, isAhead, type Log } from './logs.js';

/*
 * The rules by which no run of Raft leads to a given state. Each is a necessary condition: a state that passes them all
 * may still be unreachable.
 */

type Reason = Omit<ImpossibleState, 'property'>;
type Rule = (servers: readonly Server[]) => Reason[];

export function raftImpossibility(servers: readonly Server[]): ImpossibleState[] {
  return (arePlain(servers) ? RULES : []).flatMap(([property, rule]) => [
    ...new Map(rule(servers).map((reason) => [reason.message, { property, ...reason }])).values(),
  ]);
}

/** Names the leader that a possible state needs, but does not show. */
export function raftUnseenEvents(servers: readonly Server[]): string | undefined {
  const [lost] = lostElections(arePlain(servers) ? servers : [], false);
  if (lost === undefined) return undefined;
  const { term, refusers } = lost;
  const candidate = leadersOf(term, servers)[0]?.id ?? `The leader of term ${term}`;
  const loss = `${candidate} cannot win from these logs, because it is behind ${namesOf(refusers)}.`;
  return `${loss} An unseen leader of term ${unseenTermAfter(term, servers)} or later must have copied entries after that election.`;
}

/** The rules assume logs that begin at index 1, and a fixed set of voters. */
function arePlain(servers: readonly Server[]): boolean {
  return servers.every(
    ({ durable: { log, snapshot } }) =>
      snapshot === null && log.every(({ index, command }, i) => index === i + 1 && command.op !== 'configuration'),
  );
}

function pairsOf(servers: readonly Server[]): (readonly [Server, Server])[] {
  return servers.flatMap((a, i) => servers.slice(i + 1).map((b) => [a, b] as const));
}

function namesOf(servers: readonly Server[]): string {
  return listed(servers.map(({ id }) => id));
}

function entriesAt(servers: readonly Server[], index: number): NonNullable<Reason['entries']> {
  return servers.map(({ id }) => ({ node: id, index }));
}

function holdersOf(entry: Entry, servers: readonly Server[]): Server[] {
  return servers.filter(({ durable }) => has(durable.log, entry));
}

const termsRise: Rule = (servers) =>
  servers.flatMap((server) => {
    const { log, currentTerm } = server.durable;
    const fallen = log
      .filter(({ index, term }) => term < (log[index - 2]?.term ?? 0))
      .map(({ index, term }) => ({
        message: `entry ${index} of ${server.id} has term ${term}, but follows an entry from term ${log[index - 2]!.term}`,
        entries: entriesAt([server], index),
      }));
    const early = log.find(({ term }) => term > currentTerm);
    if (early === undefined) return fallen;
    const message = `${server.id} is in term ${currentTerm}, but has an entry from term ${early.term}`;
    return [...fallen, { message, entries: entriesAt([server], early.index) }];
  });

/** Finds the first entry in which two logs differ, and the first entry from there on that has the same term in both. */
function mismatchOf(a: Log, b: Log): { readonly differing: Entry; readonly shared: Entry } | undefined {
  const differing = a.find((entry, i) => i < b.length && !sameEntry(entry, b[i]!));
  const shared = differing && a.slice(differing.index - 1).find((entry) => has(b, entry));
  return differing && shared && { differing, shared };
}

const logsMatch: Rule = (servers) =>
  pairsOf(servers).flatMap(([a, b]) => {
    const { differing, shared } = mismatchOf(a.durable.log, b.durable.log) ?? {};
    if (differing === undefined || shared === undefined) return [];
    const { index } = differing;
    const [one, other] = [differing, b.durable.log[index - 1]!]
      .map((entry) => ({
        is: index === shared.index ? `“${showEntry(entry)}”` : `from term ${entry.term}`,
        on: holdersOf(shared, servers).filter(({ durable }) => sameEntry(durable.log[index - 1]!, entry)),
      }))
      .sort((x, y) => servers.indexOf(x.on[0]!) - servers.indexOf(y.on[0]!));
    const all = [...one!.on, ...other!.on];
    return {
      message: `${namesOf(all)} share entry ${shared.index} from term ${shared.term}, but entry ${index} is ${one!.is} on ${namesOf(one!.on)}, and ${other!.is} on ${namesOf(other!.on)}`,
      entries: entriesAt(all, index),
    };
  });

const oneLeader: Rule = (servers) =>
  pairsOf(servers).flatMap(([a, b]) => {
    const term = a.durable.currentTerm;
    const areRivals = isLeader(a) && isLeader(b) && term === b.durable.currentTerm;
    return areRivals ? { message: `${a.id} and ${b.id} are both leaders of term ${term}` } : [];
  });

/** A term's leader appends its first entry to one particular log. */
const oneBeginning: Rule = (servers) =>
  pairsOf(servers).flatMap(([a, b]) => {
    // Log Matching has reported these two logs.
    if (mismatchOf(a.durable.log, b.durable.log) !== undefined) return [];
    return [...new Set(a.durable.log.map(({ term }) => term))].flatMap((term) => {
      const beginningOn = ({ durable }: Server): number => durable.log.findIndex((entry) => entry.term === term) + 1;
      if (beginningOn(b) === 0 || beginningOn(a) === beginningOn(b)) return [];
      const sides = [beginningOn(a), beginningOn(b)]
        .sort((x, y) => x - y)
        .map((index) => ({ index, on: servers.filter((server) => beginningOn(server) === index) }));
      const places = sides.map(({ index, on }) => `at entry ${index} on ${namesOf(on)}`);
      return {
        message: `term ${term} begins ${places.join(' and ')}, which takes two leaders`,
        entries: sides.flatMap(({ index, on }) => entriesAt(on, index)),
      };
    });
  });

const leaderKeepsEntries: Rule = (servers) =>
  servers.filter(isLeader).flatMap(({ id, durable: { log, currentTerm } }) => {
    const all = servers.flatMap(({ durable }) => durable.log);
    const lost = all.find((entry) => entry.term === currentTerm && !has(log, entry));
    if (lost === undefined) return [];
    const holders = holdersOf(lost, servers);
    return {
      message: `entry ${lost.index} from term ${currentTerm} is on ${namesOf(holders)}, but not on ${id}, the leader of that term`,
      entries: entriesAt(holders, lost.index),
    };
  });

function firstEntriesOf(term: number, servers: readonly Server[]): NonNullable<Reason['entries']> {
  return servers.flatMap((server) => {
    const first = server.durable.log.find((entry) => entry.term === term);
    return first === undefined ? [] : entriesAt([server], first.index);
  });
}

const majorityVoted: Rule = (servers) =>
  [...electionsOf(servers).keys()].flatMap((term) => {
    const voters = possibleVoters(term, servers);
    if (2 * voters.length > servers.length) return [];
    return {
      message: `term ${term} has had a leader, but ${voters.length === 0 ? 'no server' : `only ${namesOf(voters)}`} can have voted for it`,
      entries: firstEntriesOf(term, servers),
    };
  });

const electionRestriction: Rule = (servers) => {
  const isOrdered = [termsRise, logsMatch, oneBeginning].every((rule) => rule(servers).length === 0);
  return lostElections(isOrdered ? servers : [], true).map((lost) => ({
    message: `${winnerOf(lost, servers)} cannot have been elected, because ${lackOfVotes(lost, servers)}`,
    entries: firstEntriesOf(lost.term, servers),
  }));
};

function winnerOf({ term }: LostElection, servers: readonly Server[]): string {
  const [leader] = leadersOf(term, servers);
  return leader === undefined ? `the leader of term ${term}` : `${leader.id}, the leader of term ${term},`;
}

function lackOfVotes({ refusers, absentees }: LostElection, servers: readonly Server[]): string {
  const behind = `its log was less up to date than on ${namesOf(refusers)}`;
  const isEnough = 2 * refusers.length >= servers.length;
  return isEnough ? behind : `${behind}, and ${namesOf(absentees)} cannot have voted for it in that term`;
}

const commitsAreSafe: Rule = (servers) =>
  servers.flatMap((server) => {
    const entry = server.durable.log[(server.volatile?.commitIndex ?? 0) - 1];
    const objection = entry && objectionTo(entry, server, servers);
    if (entry === undefined || objection === undefined) return [];
    return {
      message: `${server.id} treats entry ${entry.index} as committed, but ${objection}`,
      entries: entriesAt([server], entry.index),
    };
  });

/** Returns the reason why a server cannot know that an entry is committed. */
function objectionTo(
  entry: Entry,
  { durable: { currentTerm } }: Server,
  servers: readonly Server[],
): string | undefined {
  const lacking = servers.filter(({ durable }) => !has(durable.log, entry));
  if (2 * lacking.length >= servers.length) return 'no majority has it';
  const electable = lacking.find((candidate) => {
    const voters = servers.filter(({ durable }) => !isAhead(durable.log, candidate.durable.log));
    return 2 * voters.length > servers.length;
  });
  if (electable !== undefined)
    return `${electable.id} lacks it and ${isLeader(electable) ? 'is the leader' : 'can still win an election'}`;
  // Section 5.4.2: a leader commits through an entry of its own term, which then stays on a majority.
  const stored = holdersOf(entry, servers)
    .flatMap(({ durable }) => durable.log.slice(entry.index - 1))
    .filter((later) => 2 * holdersOf(later, servers).length > servers.length);
  const committedBy = Math.min(
    currentTerm,
    stored.reduce((most, { term }) => Math.max(most, term), 0),
  );
  const leader = lacking.find((server) => isLeader(server) && server.durable.currentTerm >= committedBy);
  if (leader !== undefined) return `the leader ${leader.id} lacks it`;
  const [term] = [...electionsOf(servers)].find(([later, log]) => later > committedBy && !has(log, entry)) ?? [];
  return term === undefined ? undefined : `the leader of term ${term} was elected without it`;
}

const RULES: readonly (readonly [property: string, rule: Rule])[] = [
  ['Terms Never Decrease', termsRise],
  ['Log Matching', logsMatch],
  ['Election Safety', oneLeader],
  ['Election Safety', oneBeginning],
  ['Leader Append-Only', leaderKeepsEntries],
  ['Majority Election', majorityVoted],
  ['Election Restriction', electionRestriction],
  ['Leader Completeness', commitsAreSafe],
];
