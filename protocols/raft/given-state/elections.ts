/* Decides who can have voted for the leaders that a given state shows. */
import type { PicturedNode } from '../../../engine/index.js';
import type { Raft } from '../shape.js';
import { has, isAhead, logAtElection, type Log } from './logs.js';

export type Server = PicturedNode<Raft>;

/** An election that the leader of a term cannot have won. */
export interface LostElection {
  readonly term: number;
  /** The servers whose logs were more up to date than the leader's. */
  readonly refusers: readonly Server[];
  /** The servers that are still in an earlier term, or have voted for another candidate. */
  readonly absentees: readonly Server[];
}

export function isLeader({ volatile }: Server): boolean {
  return volatile?.role === 'leader';
}

/** Returns, for each term that is known to have had a leader, the log with which that leader was elected. */
export function electionsOf(servers: readonly Server[]): Map<number, Log> {
  const elections = new Map<number, Log>();
  for (const server of servers) {
    const { log, currentTerm } = server.durable;
    for (const term of new Set([...log.map((entry) => entry.term), ...(isLeader(server) ? [currentTerm] : [])]))
      elections.set(term, logAtElection(log, term));
  }
  return elections;
}

export function leadersOf(term: number, servers: readonly Server[]): Server[] {
  return servers.filter((server) => isLeader(server) && server.durable.currentTerm === term);
}

/** Returns the servers whose terms and votes allow a vote for the leader of a term. */
export function possibleVoters(term: number, servers: readonly Server[]): Server[] {
  const leaders = leadersOf(term, servers);
  return servers.filter(({ durable: { currentTerm, votedFor } }) => {
    const isForOther = leaders.length === 1 && votedFor?.term === term && votedFor.candidate !== leaders[0]!.id;
    return currentTerm >= term && !isForOther;
  });
}

/**
 * Returns the first term after this one that may have had a leader, although no line shows one. Such a leader has only
 * copied old entries, and a majority has reached its term.
 */
export function unseenTermAfter(term: number, servers: readonly Server[]): number | undefined {
  const elections = electionsOf(servers);
  let unseen = term + 1;
  while (elections.has(unseen)) unseen++;
  return 2 * possibleVoters(unseen, servers).length > servers.length ? unseen : undefined;
}

/**
 * A server that is ahead of a term's leader has refused its vote, unless a later leader has sent it those entries since.
 * That happens in Figure 8 (c), where the leader of term 4 spreads an entry from term 2. Even then, some server has kept
 * the entries through the election, so each branch of the older logs that is ahead costs the leader one vote.
 *
 * The logs must satisfy Log Matching.
 */
export function lostElections(servers: readonly Server[], mayHaveUnseenLeaders: boolean): LostElection[] {
  const elections = [...electionsOf(servers)];
  return elections.flatMap(([term, elected]) => {
    const oldLogOf = ({ durable }: Server): Log => logAtElection(durable.log, term);
    const present = servers.filter(({ durable }) => durable.currentTerm >= term);
    const ahead = present.filter((server) => isAhead(oldLogOf(server), elected));
    const unseenTerm = mayHaveUnseenLeaders ? unseenTermAfter(term, servers) : undefined;
    const unchanged = ahead.filter((server) => {
      const last = oldLogOf(server).at(-1)!;
      const senders = elections.filter(([later, log]) => later > term && has(log, last)).map(([later]) => later);
      // A leader gets no entries in its own term.
      const lastHeard = server.durable.currentTerm - (isLeader(server) ? 1 : 0);
      return Math.min(unseenTerm ?? Infinity, ...senders) > lastHeard;
    });
    // The server that has kept a branch for the others must have led a later term.
    const sources = [
      ...unchanged.filter(({ durable }) => durable.currentTerm > term),
      ...ahead.filter((server) => !unchanged.includes(server)),
    ];
    const keepers = sources.filter((server, i) => {
      const own = oldLogOf(server);
      const isSource = (other: Log, j: number): boolean =>
        has(other, own.at(-1)!) && (other.length > own.length || j < i);
      return !sources.map(oldLogOf).some(isSource);
    });
    const refusers = ahead.filter((server) => unchanged.includes(server) || keepers.includes(server));
    const voters = possibleVoters(term, servers);
    // Any holder of a branch may be the one that kept it, also one that has voted for another candidate.
    const bounds = [
      { refusers, absentees: servers.filter((server) => !present.includes(server)) },
      { refusers: unchanged, absentees: servers.filter((one) => !voters.includes(one) && !unchanged.includes(one)) },
    ];
    const lost = bounds.find((bound) => 2 * (bound.refusers.length + bound.absentees.length) >= servers.length);
    return lost === undefined || 2 * voters.length <= servers.length ? [] : { term, ...lost };
  });
}
