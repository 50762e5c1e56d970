import { invariant, type Invariant, type NodeView } from '../../engine/index.js';
import { forgetOldest } from '../parts/forget-oldest.js';
import { compareBallots, showBallot, type Ballot } from '../parts/ballot.js';
import { differingKey, type KeyValueDatum, showCommand } from '../parts/key-value.js';
import { sameValue } from '../parts/values.js';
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
      const known = learned.get(slot);
      if (known === undefined) {
        learned.set(slot, { entry: copyOfEntry(entry), at: id });
        forgetOldest(learned, REMEMBERED_SLOTS_MAX);
      } else if (!sameEntry(known.entry, entry)) {
        const [first, second] = showDistinctly(known.entry, entry);
        return `two commands were learned for slot ${slot}: ${first} by ${known.at} and ${second} by ${id}`;
      }
    }
    return null;
  },
});

function sameEntry(a: Entry, b: Entry): boolean {
  if (a.command.op === 'reconfigure') return a.ref === b.ref && showEntry(a) === showEntry(b);
  return a.ref === b.ref && sameFields(a.command, b.command);
}

function sameFields(a: object, b: object): boolean {
  const left = a as Readonly<Record<string, unknown>>;
  const right = b as Readonly<Record<string, unknown>>;
  let fields = 0;
  for (const field in left) {
    if (!sameValue(left[field], right[field])) return false;
    fields += 1;
  }
  for (const _ in right) fields -= 1;
  return fields === 0;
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

interface SnapshotMemory {
  /** The data in the first snapshot seen for each slot. */
  data: Map<number, { readonly data: ReadonlyMap<string, KeyValueDatum>; readonly at: string }>;
  latest: Map<string, number>;
  hasCompared: boolean;
}

const REMEMBERED_SNAPSHOTS_MAX = 20;

export const sameState: Invariant<MultiPaxos> = invariant({
  name: 'Same State',
  says: 'Snapshots taken at the same slot contain the same data.',
  source: 'Paxos Made Simple, section 3: the same commands in the same order',
  memory: (): SnapshotMemory => ({ data: new Map(), latest: new Map(), hasCompared: false }),
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no two snapshots covered the same slots'),
  afterStep(memory, { id, durable: { snapshot } }) {
    const { data, latest } = memory;
    if (snapshot === null || latest.get(id) === snapshot.slot) return null;
    latest.set(id, snapshot.slot);
    const known = data.get(snapshot.slot);
    if (known !== undefined) {
      memory.hasCompared = true;
      const key = differingKey(known.data, snapshot.machine.data);
      return key === null
        ? null
        : `the snapshots of ${known.at} and ${id} at slot ${snapshot.slot} have different values for ${key}`;
    }
    data.set(snapshot.slot, { data: new Map(snapshot.machine.data), at: id });
    if (data.size > REMEMBERED_SNAPSHOTS_MAX) data.delete(data.keys().next().value!);
    return null;
  },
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
    const known = voted.get(key);
    if (known === undefined) {
      voted.set(key, { entry: copyOfEntry(vote.entry), at: id });
      forgetOldest(voted, REMEMBERED_SLOTS_MAX);
    } else if (!sameEntry(known.entry, vote.entry)) {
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
