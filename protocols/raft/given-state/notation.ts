import type { ExpandedState, NodeId, StateLine, StateNotation } from '../../../engine/index.js';
import { listed } from '../../parts/narration.js';
import {
  combinations,
  entriesOf,
  highest,
  isNothing,
  LOG_START,
  nodeNamed,
  NUMBER,
  pairOf,
  readClauses,
  readCommand,
  withWholeLog,
} from '../../parts/state-notation.js';
import type { Entry, Raft, Vote } from '../shape.js';
import { isAhead, logAtElection } from './logs.js';

/** A server as its line describes it. */
interface Server {
  readonly id: NodeId;
  log: WrittenEntry[];
  term?: number;
  /** Null if the line says that the server has not voted. */
  votedFor?: NodeId | null;
  isLeader: boolean;
  commitIndex: number;
}

interface WrittenEntry {
  readonly term: number;
  /** Empty if the line omits it. */
  readonly command: string;
}

interface CompleteServer extends Omit<Server, 'log' | 'term'> {
  readonly log: Entry[];
  readonly term: number;
}

const EXPECTED = 'the terms of a log (such as 1 1 2:x=5), term N, leader, voted for NODE, committed N or down';

/** One line per server, with the terms of its log as in Figure 7. */
export const raftNotation: StateNotation<Raft> = {
  example: 'S1: 1 1 2:x=5, term 3, leader, committed 2\nS2: 1 1, voted for S1\nS3: 1, term 1, down',
  expand(lines): ExpandedState<Raft> {
    const servers = lines.map((line) => readServer(withWholeLog(line), lines));
    // With the term of its own last entry, a server could win a term that has already had a leader.
    const usual = Math.max(...termsIn(servers), servers.some(({ isLeader }) => isLeader) ? 1 : 0);
    const terms = servers.map(({ term = usual }) => term);
    return { nodes: statesOf(servers, terms), alternatives: withOtherTerms(servers) };
  },
};

function termsIn(servers: readonly Server[]): number[] {
  return [...new Set(servers.flatMap(({ log, term = 0 }) => [term, ...log.map((entry) => entry.term)]))];
}

/**
 * Generates the other choices for omitted terms. A leader may be new, or deposed without knowing it. The followers may
 * have seen one more leader, which has copied old entries but appended none, as in Figure 8 (c).
 */
function* withOtherTerms(servers: readonly Server[]): Generator<ExpandedState<Raft>> {
  const known = [0, ...termsIn(servers)];
  const leaders = servers.filter(({ isLeader, term }) => isLeader && term === undefined);
  // The rules only compare terms, so each leader needs a known term or one of the next few.
  const near = new Set(known.flatMap((term) => Array.from({ length: leaders.length + 1 }, (_, i) => term + i)));
  const latest = highest(known);
  const byDistance = [...near].sort((a, b) => Math.abs(a - latest) - Math.abs(b - latest) || b - a);
  const choices = leaders.map(({ log }) => byDistance.filter((term) => term >= (log.at(-1)?.term ?? 1)));
  for (const laterTerms of [0, 1])
    for (const chosen of combinations(choices)) {
      const followersTerm = highest([latest, ...chosen]) + laterTerms;
      const terms = servers.map((server) => server.term ?? chosen[leaders.indexOf(server)] ?? followersTerm);
      yield { nodes: statesOf(servers, terms), assumption: assumptionOf(servers, terms) };
    }
}

function assumptionOf(servers: readonly Server[], terms: readonly number[]): string {
  const omitted = servers.flatMap(({ id, term }, i) => (term === undefined ? { id, term: terms[i]! } : []));
  const choices = [...new Set(omitted.map(({ term }) => term))].map(
    (term) => `term ${term} for ${listed(omitted.filter((server) => server.term === term).map(({ id }) => id))}`,
  );
  return `The lines omit terms, so the run assumes ${choices.join(', and ')}.`;
}

function statesOf(written: readonly Server[], terms: readonly number[]): ExpandedState<Raft>['nodes'] {
  const servers = written.map((server, i) => ({ ...server, log: logOf(server, written), term: terms[i]! }));
  return servers.map((server) => ({
    durable: { currentTerm: server.term, log: server.log, votedFor: voteOf(server, servers) },
    volatile: { role: server.isLeader ? 'leader' : 'follower', commitIndex: server.commitIndex },
  }));
}

/** An entry without a command has the one that another line gives for the same index and term. */
function logOf({ log }: Server, servers: readonly Server[]): Entry[] {
  return log.map(({ term, command }, offset) => {
    const copy = servers
      .map((other) => other.log[offset])
      .find((entry) => entry?.term === term && entry.command !== '');
    return { index: offset + 1, term, command: readCommand(command || (copy?.command ?? '')), session: null };
  });
}

function readServer(line: StateLine, lines: readonly StateLine[]): Server {
  const server: Server = { id: line.id, log: [], isLeader: false, commitIndex: 0 };
  const readVote = (name: string): NodeId | null =>
    nodeNamed(name, lines) ??
    (isNothing(name) || /^nobody$/i.test(name) ? null : line.refuse(name, 'the name of a server, or nobody'));
  const readRole = (role: string, term: string | undefined): void => {
    server.isLeader = /^leader$/i.test(role);
    if (/^candidate$/i.test(role)) server.votedFor = line.id;
    if (term !== undefined) server.term = Number(term);
  };
  // A figure may name a row by its role, as in `Leader (term 5): 1 3`.
  readRole(line.id, undefined);
  // In `1 1 2 leader`, the comma after the log is missing.
  const clauses = line.clauses.flatMap(
    (clause) =>
      /^([\d[].*?) ((?:leader|follower|candidate|current|term|voted|commit).*)$/i.exec(clause)?.slice(1) ?? clause,
  );
  readClauses(
    { ...line, clauses },
    [
      [`(?:log ?[=:]? ?)?(${LOG_START}.*)`, (log) => (server.log = readLog(log, line))],
      [`(?:current ?)?term ?[=:]? ?(${NUMBER})`, (term) => (server.term = Number(term))],
      [`(leader|follower|candidate)(?: (?:(?:of|in|for) )?term (${NUMBER}))?`, readRole],
      ['voted ?for(?: ?[=:])? ?(.+)', (name) => (server.votedFor = readVote(name))],
      [
        `commit(?:ted(?: up to)?(?: entry)?| ?index)? ?[=:]? ?(${NUMBER})`,
        (index) => (server.commitIndex = Number(index)),
      ],
    ],
    EXPECTED,
  );
  if (server.commitIndex > server.log.length)
    line.refuse(`committed ${server.commitIndex}`, `at most the length of the log, ${server.log.length}`);
  return server;
}

/** A pair is a term and a command. Two numbers are an index and a term, in the order in which the indexes count from 1. */
function readLog(log: string, line: StateLine): WrittenEntry[] {
  const texts = entriesOf(log);
  const pairs = texts.map((text) => new RegExp(`^${pairOf(NUMBER, '[^,;]+?')}$`).exec(text)?.slice(1));
  const indexAt = [0, 1].find((side) =>
    pairs.every((pair, offset) => pair?.[side] === String(offset + 1) && /^\d+$/.test(pair[1]!)),
  );
  return texts.map((text, offset) => {
    const pair = pairs[offset];
    if (pair === undefined) return readEntry(text, line);
    if (indexAt !== undefined) return readEntry(pair[1 - indexAt]!, line);
    if (/^\d+$/.test(pair[1]!)) line.refuse(text, 'pairs of an index and a term, with the indexes 1, 2, 3 and so on');
    return readEntry(pair.join(':').replaceAll(' ', ''), line);
  });
}

function readEntry(text: string, line: StateLine): WrittenEntry {
  const [, term = '0', command = ''] = new RegExp(`^(${NUMBER})(?::(.+))?$`).exec(text) ?? [];
  if (Number(term) === 0) line.refuse(text, 'a term from 1 on, such as 2 or 2:x=5, and a comma after the log');
  return { term: Number(term), command };
}

/** A server without a stated vote has voted for the leader of its term, if its log allowed that and the vote matters. */
function voteOf(server: CompleteServer, servers: readonly CompleteServer[]): Vote | null {
  const { term } = server;
  if (server.votedFor !== undefined) return server.votedFor && { term, candidate: server.votedFor };
  if (server.isLeader) return { term, candidate: server.id };
  const peers = servers.filter((other) => other.term === term);
  const authors = peers.filter(({ log }) => log.at(-1)?.term === term).sort((a, b) => b.log.length - a.log.length);
  // A server in an earlier term could campaign in this one, and must not win it again.
  const isContested = servers.some((other) => other.term < term);
  const winner = peers.find(({ isLeader }) => isLeader) ?? (isContested ? authors[0] : undefined);
  if (winner === undefined) return null;
  const hasRefused = isAhead(logAtElection(server.log, term), logAtElection(winner.log, term));
  return hasRefused ? null : { term, candidate: winner.id };
}
