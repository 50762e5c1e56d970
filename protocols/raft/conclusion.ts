import type { PicturedNode, RunningNode } from '../../engine/index.js';
import { includesMajority, sentences, type Conclusion } from '../parts/narration.js';
import type { Raft } from './shape.js';

type Server = RunningNode<Raft>;

/** States who can commit new entries, and how many servers store the last committed one. */
export const raftConclusion: Conclusion<Raft> = (nodes, _, { reachedBy, beforeCrashes }) => {
  const alive = nodes.filter(isRunning);
  const leaders = alive.filter(({ volatile }) => volatile.role === 'leader');
  const leader = leaders.find((one) => {
    // A server that is in a later term rejects the leader's entries.
    const willing = alive.filter(
      ({ id, durable }) => reachedBy(one.id).includes(id) && durable.currentTerm <= one.durable.currentTerm,
    );
    return includesMajority(
      willing.map(({ id }) => id),
      votersOf(one),
    );
  });
  const stale = leaders.find((one) => one !== leader);
  const stored = storageText(nodes, [...alive, ...beforeCrashes().flat().filter(isRunning)]);
  if (!alive.some((one) => includesMajority(reachedBy(one.id), votersOf(one))))
    return sentences('No majority can communicate, so no new write can be committed', stored);
  return sentences(
    leaders.length === 0 ? 'No server leads, and new writes must wait for an election' : null,
    leader ? `${leader.id} leads term ${leader.durable.currentTerm}` : null,
    stale ? `${stale.id} still believes that it leads, but cannot commit without a majority` : null,
    stored,
  );
};

function isRunning(node: PicturedNode<Raft>): node is Server {
  return node.volatile !== null;
}

export function votersOf({ volatile }: Server): readonly string[] {
  return volatile.configurations.at(-1)?.configuration.voters ?? [];
}

/** Lists the servers that have an entry on disk, in their log or in a snapshot. */
export function holdersOf(nodes: readonly PicturedNode<Raft>[], index: number, term: number | undefined): string[] {
  return nodes
    .filter(
      ({ durable: { log, snapshot } }) =>
        (snapshot?.lastIncludedIndex ?? 0) >= index ||
        log.some((entry) => entry.index === index && entry.term === term),
    )
    .map(({ id }) => id);
}

/** @param witnesses states of running servers, now or earlier, because `commitIndex` does not survive a crash */
function storageText(nodes: readonly PicturedNode<Raft>[], witnesses: readonly Server[]): string | null {
  const index = Math.max(0, ...witnesses.map(({ volatile }) => volatile.commitIndex));
  if (index === 0) return null;
  const witness = witnesses.find(({ volatile }) => volatile.commitIndex === index)!;
  const term =
    witness.durable.log.find((entry) => entry.index === index)?.term ?? witness.durable.snapshot?.lastIncludedTerm;
  const holders = holdersOf(nodes, index, term);
  const count = `${holders.length} of ${nodes.length} disks`;
  return includesMajority(holders, votersOf(witness))
    ? `The log is committed up to entry ${index}, which a majority stores (${count})`
    : `Entry ${index} was committed, but is now on only ${count}`;
}
