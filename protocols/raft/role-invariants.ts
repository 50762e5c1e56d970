import { invariant, plainEquals, type Invariant, type NodeView } from '../../engine/index.js';
import { entryIn, lastOf, logEnd, snapshotEnd, termIn } from './seen-log.js';
import type { Raft } from './shape.js';

type View = NodeView<Raft>;
type Durable = View['durable'];

/*
 * Checks that a server's state is consistent with its role. The client history would not reveal a violation. For
 * example, if a former leader keeps a pending read, the client just times out and retries.
 */

export const stateFitsRole: Invariant<Raft> = invariant({
  name: 'State Fits Role',
  says: 'Only a candidate holds votes, and only a leader holds follower progress, pending reads or a pending membership change.',
  source: 'Raft paper, Figure 2, State',
  memory: () => ({ term: 0, leader: '' }),
  afterStep(newest, node) {
    const { role, leader, votes } = node.volatile;
    const { currentTerm } = node.durable;
    if (role === 'leader' && currentTerm >= newest.term) {
      newest.term = currentTerm;
      newest.leader = node.id;
    }
    const isCampaigning = role === 'candidate' || role === 'pre-candidate';
    if (isCampaigning !== votes.length > 0) return `${node.id} is a ${role} and has ${votes.length} votes`;
    if (isCampaigning && leader !== null) return `${node.id} is campaigning but still considers ${leader} the leader`;
    if (role === 'leader')
      return leader === node.id ? null : `${node.id} is the leader but redirects clients to ${leader}`;
    if (leader === node.id) return `${node.id} is a ${role} but redirects clients to itself`;
    if (leader !== null && currentTerm === newest.term && leader !== newest.leader)
      return `${node.id} follows ${leader} in term ${currentTerm}, but the leader of that term is ${newest.leader}`;
    const kept = leftoverLeaderState(node);
    return kept === null ? null : `${node.id} is a ${role} but still has ${kept}`;
  },
});

function leftoverLeaderState({ volatile }: View): string | null {
  if (volatile.reads.length > 0) return 'pending reads';
  if (volatile.change !== null) return 'a pending membership change';
  if (Object.keys(volatile.progress).length > 0) return 'follower progress';
  return volatile.transfer !== null && volatile.leader !== null ? 'a pending leadership transfer' : null;
}

export const snapshotsKeepUp: Invariant<Raft> = invariant({
  name: 'Snapshots Keep Up',
  says: 'A server takes a snapshot once it has applied `snapshotAfter` entries since the previous one.',
  source: 'Raft paper, section 7',
  memory: () => ({ wasDue: false }),
  vacuous: ({ wasDue }) => (wasDue ? null : 'no snapshot was due'),
  afterStep(memory, { id, options, durable, volatile }) {
    if (volatile.lastApplied >= options.snapshotAfter) memory.wasDue = true;
    const included = snapshotEnd(durable);
    const since = volatile.lastApplied - included;
    if (since < 0) return `${id} has applied only ${volatile.lastApplied} entries, but its snapshot covers ${included}`;
    return since < options.snapshotAfter ? null : `${id} has applied ${since} entries since its last snapshot`;
  },
});

export const appliesWhatIsCommitted: Invariant<Raft> = invariant({
  name: 'Only Committed Is Applied',
  says: 'A server applies only entries that it knows to be committed, and an applied entry stays committed.',
  source: 'Raft paper, Figure 2, All servers',
  memory: () => ({ hasApplied: false }),
  vacuous: ({ hasApplied }) => (hasApplied ? null : 'no entry was applied'),
  afterStep(memory, { id, volatile: { commitIndex, lastApplied } }) {
    if (lastApplied > 0) memory.hasApplied = true;
    return lastApplied <= commitIndex
      ? null
      : `${id} has applied ${lastApplied} entries, but its commit index is ${commitIndex}`;
  },
});

export const noForgottenClients: Invariant<Raft> = invariant({
  name: 'No Forgotten Clients',
  says: 'No client is left waiting for an entry that has already been applied.',
  source: 'Raft paper, section 8',
  memory: () => ({ hasWaited: false }),
  vacuous: ({ hasWaited }) => (hasWaited ? null : 'no client waited for an entry'),
  afterStep(memory, { id, volatile }) {
    if (volatile.updates.size === 0) return null;
    memory.hasWaited = true;
    // Check only the oldest waiting client, to keep the cost constant.
    const [index] = volatile.updates.keys();
    if (index === undefined || index > volatile.lastApplied) return null;
    return `a client of ${id} is still waiting for entry ${index}, although entries up to ${volatile.lastApplied} have been applied`;
  },
});

/**
 * A server's state at the last check. The invariant uses it to skip the many steps that change neither the log nor the
 * configuration.
 */
interface KnownMembers {
  lastEntry: Durable['log'][number] | undefined;
  snapshot: Durable['snapshot'];
  inForce: View['volatile']['configurations'][number];
  /** The last log index and its term, and the index of the latest configuration up to that point. */
  last: number;
  term: number | undefined;
  configuration: number;
}

/**
 * Checks that each server uses the latest configuration in its log. A separate invariant is needed because the
 * majorities of consecutive configurations overlap, so using the wrong configuration rarely causes a visible failure.
 */
export const latestConfigurationInForce: Invariant<Raft> = invariant({
  name: 'Latest Configuration In Force',
  says: 'A server uses the latest configuration in its log, committed or not, and a snapshot holds the configuration as of its last entry.',
  source: 'Ongaro’s thesis, section 4.1',
  memory: () => ({ servers: new Map<string, KnownMembers>() }),
  afterStep({ servers }, { id, durable, volatile }) {
    const { log, snapshot } = durable;
    const lastEntry = lastOf(log);
    const inForce = lastOf(volatile.configurations);
    const known = servers.get(id);
    if (known?.lastEntry === lastEntry && known?.inForce === inForce && known?.snapshot === snapshot) return;
    if (inForce === undefined) return;
    if (snapshot !== null && snapshot.configuration.index > snapshot.lastIncludedIndex)
      return `the snapshot of ${id} ends at entry ${snapshot.lastIncludedIndex} but holds the configuration from entry ${snapshot.configuration.index}`;
    if (
      snapshot !== null &&
      snapshot.configuration.index < inForce.index &&
      inForce.index <= snapshot.lastIncludedIndex
    )
      return `the snapshot of ${id} covers the configuration from entry ${inForce.index} but holds the one from entry ${snapshot.configuration.index}`;
    const last = logEnd(durable);
    const configuration = latestConfigurationIn(durable, known);
    servers.set(id, { lastEntry, snapshot, inForce, last, term: termIn(durable, last), configuration });
    if (inForce.index === configuration) return;
    return `${id} uses the configuration from entry ${inForce.index}, but the latest one in its log is entry ${configuration}`;
  },
});

/**
 * Returns the index of the latest configuration. The backward scan stops at the last entry seen by the previous check,
 * if that entry is still in the log.
 */
function latestConfigurationIn(durable: Durable, known: KnownMembers | undefined): number {
  const isExtended = known !== undefined && termIn(durable, known.last) === known.term;
  const from = isExtended ? known.last : snapshotEnd(durable);
  for (let index = logEnd(durable); index > from; index -= 1) {
    if (entryIn(durable, index)?.command.op === 'configuration') return index;
  }
  return isExtended ? known.configuration : (durable.snapshot?.configuration.index ?? 0);
}

/**
 * Checks that servers that have applied the same entries have the same data. A separate invariant is needed because
 * clients would not notice that a server's data had diverged unless that server became leader.
 */
export const machinesAgree: Invariant<Raft> = invariant({
  name: 'Machines Agree',
  says: 'At the end of the run, servers that have applied the same entries have the same data.',
  source: 'Raft paper, Figure 3, State Machine Safety',
  memory: () => null,
  vacuous(_, { nodes }) {
    const applied = nodes.filter(({ up }) => up).map(({ volatile }) => volatile.lastApplied);
    const hasPair = applied.some((count, i) => count > 0 && applied.indexOf(count) < i);
    return hasPair ? null : 'no two servers ended with the same applied entries';
  },
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(_, { nodes }) {
    const first = new Map<number, View>();
    for (const node of nodes) {
      if (!node.up) continue;
      const { lastApplied, machine } = node.volatile;
      const other = first.get(lastApplied);
      if (other === undefined) first.set(lastApplied, node);
      else if (!plainEquals(other.volatile.machine, machine))
        return `${other.id} and ${node.id} have different data after applying the same ${lastApplied} entries`;
    }
    return null;
  },
});
