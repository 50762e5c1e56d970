/*
 * Enumerates the small states that each protocol can reach, by the rules of its paper and without the code under test.
 * Each model plays one term, ballot, epoch or write after another, which loses no state: a step of an older leader only
 * affects nodes that have not heard of the newer one, so it could have come first.
 */

/** Lists every way to take one item from each list. */
export function product<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((rows, list) => rows.flatMap((row) => list.map((item) => [...row, item])), [[]]);
}

/** Applies `step` once for each round from 1 on. A round may also change nothing, and the order of the nodes is ignored. */
function explore<Node>(start: Node[], rounds: number, step: (nodes: Node[], round: number) => Node[][]): Node[][] {
  const keyOf = (nodes: Node[]): string =>
    nodes
      .map((node) => JSON.stringify(node))
      .sort()
      .join();
  const states = new Map([[keyOf(start), start]]);
  for (let round = 1; round <= rounds; round++)
    for (const nodes of Array.from(states.values()))
      for (const next of step(nodes, round)) states.set(keyOf(next), next);
  return [...states.values()];
}

function isMajority(count: number, nodes: readonly unknown[]): boolean {
  return 2 * count > nodes.length;
}

/** A log is a string with one digit for each entry, which is its term or epoch. */
function extensionsOf(log: string, term: number, lengthMax: number): string[] {
  return Array.from({ length: lengthMax - log.length + 1 }, (_, count) => log + String(term).repeat(count));
}

function compareLogs(a: string, b: string): number {
  return Number(a.at(-1) ?? 0) - Number(b.at(-1) ?? 0) || a.length - b.length;
}

/** Lists the logs that a follower can have after some of a leader's messages. */
function replicationsOf(own: string, leaders: string): string[] {
  const prefixes = Array.from({ length: leaders.length }, (_, i) => leaders.slice(0, i + 1));
  return [own, ...prefixes.filter((prefix) => !own.startsWith(prefix))];
}

/** Follows Figure 2 of the Raft paper, in which a leader need not append an entry. */
export function raftLogs(servers: number, terms: number, lengthMax: number): string[][] {
  return explore(Array<string>(servers).fill(''), terms, (logs, term) =>
    logs.flatMap((elected, leader) => {
      if (!isMajority(logs.filter((log) => compareLogs(log, elected) <= 0).length, logs)) return [];
      return extensionsOf(elected, term, lengthMax).flatMap((grown) =>
        product(logs.map((log, i) => (i === leader ? [grown] : replicationsOf(log, grown)))),
      );
    }),
  );
}

export interface RaftServer {
  readonly log: string;
  readonly term: number;
  readonly isLeader: boolean;
  readonly committed: number;
}

export interface RaftBounds {
  readonly servers: number;
  readonly terms: number;
  /** The leaders of later terms only copy entries. */
  readonly entryTermMax: number;
  readonly lengthMax: number;
  readonly hasCommits: boolean;
  /** Whether a term may have a leader. By default, each may. */
  readonly hasLeader?: (term: number) => boolean;
}

/**
 * Adds each server's term, role and commit index to the model of `raftLogs`. Only leaders learn of commits. The model leaves
 * out elections that fail, so a server could also be a follower in any later term.
 */
export function raftStates(bounds: RaftBounds): RaftServer[][] {
  const { servers: count, terms, entryTermMax, lengthMax, hasCommits, hasLeader = () => true } = bounds;
  const start = Array<RaftServer>(count).fill({ log: '', term: 0, isLeader: false, committed: 0 });
  return explore(start, terms, (servers, term) =>
    (hasLeader(term) ? servers : []).flatMap(({ log: elected, committed }, leader) =>
      (term <= entryTermMax ? extensionsOf(elected, term, lengthMax) : [elected]).flatMap((grown) => {
        const choices = servers.map((server, i) => {
          if (i === leader) return [{ log: grown, term, isLeader: true, committed }];
          return [
            server,
            ...replicationsOf(server.log, grown).map((log) => ({ ...server, log, term, isLeader: false })),
          ];
        });
        const hasWon = (next: RaftServer[]): boolean =>
          isMajority(
            servers.filter(({ log }, i) => next[i]!.term === term && compareLogs(log, elected) <= 0).length,
            next,
          );
        return product(choices)
          .filter(hasWon)
          .map((next) => {
            if (!hasCommits) return next;
            const ends = next.map(({ log }) => log.lastIndexOf(String(term)) + 1).sort((a, b) => b - a);
            const stored = ends[Math.floor(count / 2)]!;
            return next.with(leader, { ...next[leader]!, committed: Math.max(committed, stored) });
          });
      }),
    ),
  );
}

export interface Acceptor {
  readonly promised: number;
  /** 0 if the acceptor has not voted. */
  readonly ballot: number;
  readonly value: string;
  /** The value that the node asks the acceptors to accept, as the leader of a ballot. */
  readonly request?: { readonly ballot: number; readonly value: string };
}

/** Follows Paxos Made Simple, section 2.2. With `hasLeader`, one node may still be in phase 2 of a ballot. */
export function paxosStates(
  acceptors: number,
  ballots: number,
  values: readonly string[],
  hasLeader = false,
): Acceptor[][] {
  return explore(Array<Acceptor>(acceptors).fill({ promised: 0, ballot: 0, value: '' }), ballots, (before, ballot) =>
    product(before.map((acceptor) => [acceptor, { ...acceptor, promised: ballot }])).flatMap((prepared) => {
      const promises = prepared.filter(({ promised }) => promised === ballot).sort((a, b) => a.ballot - b.ballot);
      // The proposer may hear of any majority of the promises.
      const reported = promises.slice(Math.floor(acceptors / 2));
      const proposals = new Set(reported.flatMap(({ value }) => (value === '' ? values : value)));
      const voted = [...proposals].flatMap((value) =>
        product(prepared.map((acceptor) => [acceptor, { ...acceptor, promised: ballot, ballot, value }])).flatMap(
          (next) => {
            const mayLead = hasLeader && next.every(({ request }) => request === undefined);
            const led = mayLead ? next.map((node, i) => next.with(i, { ...node, request: { ballot, value } })) : [];
            return [next, ...led];
          },
        ),
      );
      return [prepared, ...voted];
    }),
  );
}

export interface ZabNode {
  readonly history: string;
  readonly epoch: number;
  readonly promised: number;
}

/** Follows the three phases of the Zab paper (DSN 2011). The epochs after `txnEpochMax` have no transactions. */
export function zabStates(nodes: number, epochs: number, lengthMax: number, txnEpochMax = epochs): ZabNode[][] {
  const byRecency = (a: ZabNode, b: ZabNode): number => a.epoch - b.epoch || compareLogs(a.history, b.history);
  return explore(Array<ZabNode>(nodes).fill({ history: '', epoch: 0, promised: 0 }), epochs, (before, epoch) =>
    product(before.map((node) => [node, { ...node, promised: epoch }])).flatMap((discovered) => {
      const promises = discovered.filter(({ promised }) => promised === epoch).sort(byRecency);
      const initials = new Set(promises.slice(Math.floor(nodes / 2)).map(({ history }) => history));
      const begun = [...initials].flatMap((initial) => {
        const histories = epoch <= txnEpochMax ? extensionsOf(initial, epoch, lengthMax) : [initial];
        const joined = histories.map((history) => ({ history, epoch, promised: epoch }));
        return product(discovered.map((node) => [node, ...joined])).filter((next) => {
          const members = next.filter((node) => node.epoch === epoch);
          return isMajority(members.length, next) || members.every(({ history }) => history === initial);
        });
      });
      return [discovered, ...begun];
    }),
  );
}

/** The counters of the replicas A, B and C. */
export type Clock = readonly number[];

/**
 * Follows Dynamo, section 4.4, for one key. Each write has a coordinator, and merges the clocks of any earlier versions.
 * Returns the clocks of each history of writes. A replica can hold any one of them, or none.
 *
 * @param countersMax the most writes that each replica coordinates
 */
export function quorumHistories(countersMax: Clock): Clock[][] {
  const zero = countersMax.map(() => 0);
  const merge = (clocks: readonly Clock[]): Clock =>
    zero.map((_, i) => Math.max(0, ...clocks.map((clock) => clock[i]!)));
  const writes = countersMax.reduce((sum, count) => sum + count);
  return explore<Clock>([], writes, (earlier) => {
    const contexts = product(earlier.map((clock) => [zero, clock])).map(merge);
    return merge(earlier).flatMap((counter, node) =>
      counter < countersMax[node]! ? contexts.map((context) => [...earlier, context.with(node, counter + 1)]) : [],
    );
  });
}

/** Returns the versions that three replicas hold, if each has received any of a history's writes. */
export function quorumStates(history: readonly Clock[]): Clock[][][] {
  const descends = (a: Clock, b: Clock): boolean => a.every((counter, i) => counter >= b[i]!);
  const received = product(history.map((clock) => [[], [clock]])).map((some) => some.flat());
  const held = received.map((some) => some.filter((a) => !some.some((b) => b !== a && descends(b, a))));
  return product([held, held, held]);
}
