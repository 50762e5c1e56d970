import { invariant, plainEquals, type Invariant, type NodeView } from '../../engine/index.js';
import { compareBallots, showBallot, type Ballot } from '../parts/ballot.js';
import { showCommand } from '../parts/key-value.js';
import { getOrInsert } from '../parts/maps.js';
import { sameStateAtPosition } from '../parts/same-state.js';
import { slotConfiguration } from './configuration-invariant.js';
import { copyOfEntry } from './learning.js';
import type { Entry, MultiPaxos } from './shape.js';

type View = NodeView<MultiPaxos>;

/** The number of recent slots that an invariant remembers. Older slots have long been compacted into snapshots. */
export const REMEMBERED_SLOTS_MAX = 20_000;

// -- Agreement --

interface Learned {
  readonly entry: Entry;
  readonly at: string;
}

interface AgreementMemory {
  learned: Map<number, Learned>;
  /** The last slot examined for each node. */
  upTo: Map<string, number>;
}

export const agreement: Invariant<MultiPaxos> = invariant({
  name: 'Agreement',
  says: 'No two nodes learn different commands for the same slot.',
  source: 'Paxos Made Simple, sections 2.1 and 3',
  memory: (): AgreementMemory => ({ learned: new Map(), upTo: new Map() }),
  vacuous: ({ learned }) => (learned.size > 0 ? null : 'no command was chosen'),
  afterStep({ learned, upTo }, { id, volatile }) {
    const before = upTo.get(id) ?? 0;
    if (before === volatile.executed) return null;
    upTo.set(id, volatile.executed);
    for (let slot = Math.min(before, volatile.executed) + 1; slot <= volatile.executed; slot += 1) {
      const entry = volatile.chosen.get(slot);
      if (entry === undefined) continue; // The slot came in a snapshot, which the Same State invariant checks.
      const known = getOrInsert(learned, slot, () => ({ entry: copyOfEntry(entry), at: id }), REMEMBERED_SLOTS_MAX);
      if (!sameEntry(known.entry, entry)) {
        const [first, second] = showDistinctly(known.entry, entry);
        return `two commands were learned for slot ${slot}: ${first} by ${known.at} and ${second} by ${id}`;
      }
    }
    return null;
  },
});

function sameEntry(a: Entry, b: Entry): boolean {
  if (a.command.op === 'reconfigure') return a.ref === b.ref && showEntry(a) === showEntry(b);
  return a.ref === b.ref && plainEquals(a.command, b.command);
}

/**
 * Formats two entries for a violation message. If the two commands would look the same, as they do when a client
 * retries, their request IDs are appended.
 */
function showDistinctly(a: Entry, b: Entry): string[] {
  const areAlike = showEntry(a) === showEntry(b);
  return [a, b].map((entry) => (areAlike ? `${showEntry(entry)} [${entry.ref}]` : showEntry(entry)));
}

function showEntry({ command }: Entry): string {
  if (command.op === 'noop') return 'no-op';
  return command.op === 'reconfigure' ? `reconfigure to ${command.configuration.join(', ')}` : showCommand(command);
}

// -- Same State --

export const sameState = sameStateAtPosition<MultiPaxos>({
  says: 'Snapshots taken at the same slot contain the same data.',
  source: 'Paxos Made Simple, section 3: the same commands in the same order',
  whyVacuous: 'no two snapshots covered the same slots',
  positionOf: ({ durable }) => durable.snapshot?.slot ?? null,
  dataOf: ({ durable }) => durable.snapshot!.machine.data,
  describe: (nodes, slot, key) => `the snapshots of ${nodes} at slot ${slot} have different values for ${key}`,
});

// -- One Value Per Ballot --

export const oneValuePerBallot: Invariant<MultiPaxos> = invariant({
  name: 'One Value Per Ballot',
  says: 'At most one command is proposed for each slot in a ballot.',
  source: 'Paxos Made Simple, section 2.2: different proposals have different numbers',
  memory: () => ({ voted: new Map<string, Learned>(), latest: new Map<string, unknown>() }),
  vacuous: ({ voted }) => (voted.size > 0 ? null : 'no acceptor voted'),
  afterStep({ voted, latest }, { id, durable, volatile }) {
    const vote = durable.votes.get(volatile.lastVoted);
    // Each new vote is a new object, so an identity check is enough.
    if (vote === undefined || latest.get(id) === vote) return null;
    latest.set(id, vote);
    const key = `${vote.slot}/${showBallot(vote.bal)}`;
    const known = getOrInsert(voted, key, () => ({ entry: copyOfEntry(vote.entry), at: id }), REMEMBERED_SLOTS_MAX);
    if (!sameEntry(known.entry, vote.entry)) {
      return (
        `two commands for slot ${vote.slot} in ballot ${showBallot(vote.bal)}: ${known.at} voted for ${showEntry(known.entry)}` +
        ` and ${id} voted for ${showEntry(vote.entry)}`
      );
    }
    return null;
  },
});

// -- Ballot Monotonicity --

interface Observed {
  readonly maxBal: Ballot | null;
  readonly promised: number;
  readonly lastVoted: number;
}

/**
 * The invariant is checked separately for each incarnation of a node. A crash may lose unsynced state, which is safe
 * because no other node can have observed that state.
 */
export const ballotMonotonicity: Invariant<MultiPaxos> = invariant({
  name: 'Ballot Monotonicity',
  says: 'While an acceptor is up, its promised ballot never decreases, it never promises a ballot below that of a leader it has followed, and it never votes below its promise.',
  source: 'Paxos Made Simple, section 2.2, P1a',
  memory: () => new Map<string, Observed>(),
  vacuous: (_, { nodes }) =>
    nodes.some(({ durable }) => durable.maxBal !== null) ? null : 'no acceptor made a promise',
  afterStep(observed, node) {
    const { id, durable, volatile } = node;
    const { maxBal } = durable;
    const before = observed.get(id);
    const { promised, lastVoted } = volatile;
    if (
      before === undefined ||
      before.maxBal !== maxBal ||
      before.promised !== promised ||
      before.lastVoted !== lastVoted
    ) {
      observed.set(id, { maxBal, promised, lastVoted });
    }
    const vote = durable.votes.get(lastVoted);
    if (vote !== undefined && compareBallots(vote.bal, maxBal) > 0) {
      return `${id} voted in ballot ${showBallot(vote.bal)} but has promised only ballot ${showBallot(maxBal)}`;
    }
    const { following } = volatile;
    if (before !== undefined && before.maxBal !== maxBal && compareBallots(following, maxBal) > 0) {
      return `${id} followed the leader of ballot ${showBallot(following)} and then promised the lower ballot ${showBallot(maxBal)}`;
    }
    if (before === undefined || !isSameIncarnation(before, node) || compareBallots(maxBal, before.maxBal) >= 0)
      return null;
    return `the promised ballot of ${id} decreased from ${showBallot(before.maxBal)} to ${showBallot(maxBal)}`;
  },
});

/**
 * False if the node has restarted since `before`. A restart is detected from the volatile counters, which a crash
 * resets.
 */
function isSameIncarnation(before: Observed, { volatile }: View): boolean {
  return volatile.promised >= before.promised && (volatile.promised > 0 || volatile.lastVoted > 0);
}

export const multiPaxosInvariants: readonly Invariant<MultiPaxos>[] = [
  agreement,
  sameState,
  oneValuePerBallot,
  ballotMonotonicity,
  slotConfiguration,
];
