import { invariant, type Invariant, type NodeView } from '../../engine/index.js';
import { compareBallots, sameBallot, showBallot, type Ballot } from '../parts/ballot.js';
import { sameValue, showValue } from '../parts/values.js';
import { majority, type Paxos, type Value } from './shape.js';

const SOURCE = 'Paxos Made Simple, section 2.1';

// -- Agreement --

interface Tally {
  readonly val: Value;
  readonly voters: Set<string>;
}

interface Chosen {
  readonly val: Value;
  readonly how: string;
}

interface AgreementMemory {
  /** All votes received by any learner, by ballot, with one tally for each value. */
  tallies: Map<string, Tally[]>;
  chosen: Chosen | null;
}

/**
 * The invariant counts a vote only once a learner has received it. Until then, the vote may exist only in the
 * acceptor's memory, where a crash can erase it before any other node sees it.
 */
export const agreement: Invariant<Paxos> = invariant({
  name: 'Agreement',
  says: 'Once a majority of acceptors has voted for a value in one ballot, no other value is chosen or learned.',
  source: SOURCE,
  memory: (): AgreementMemory => ({ tallies: new Map(), chosen: null }),
  vacuous: ({ chosen }) => (chosen !== null ? null : 'no value was chosen'),
  afterStep(memory, node) {
    for (const [voter, { bal, val }] of node.volatile.votes) {
      const tally = tallyOf(memory, bal, val);
      if (tally.voters.has(voter)) continue;
      tally.voters.add(voter);
      if (tally.voters.size < majority(node)) continue;
      const clash = choose(memory, {
        val,
        how: `chosen in ballot ${showBallot(bal)} by ${[...tally.voters].join(', ')}`,
      });
      if (clash !== null) return clash;
    }
    const { outcome } = node.durable;
    return outcome === null ? null : choose(memory, { val: outcome, how: `learned by ${node.id}` });
  },
});

function tallyOf({ tallies }: AgreementMemory, bal: Ballot, val: Value): Tally {
  const key = showBallot(bal);
  const ofBallot = tallies.get(key) ?? [];
  let tally = ofBallot.find((one) => sameValue(one.val, val));
  if (tally === undefined) {
    tally = { val, voters: new Set() };
    tallies.set(key, [...ofBallot, tally]);
  }
  return tally;
}

function choose(memory: AgreementMemory, chosen: Chosen): string | null {
  memory.chosen ??= chosen;
  if (sameValue(memory.chosen.val, chosen.val)) return null;
  return `${showValue(memory.chosen.val)} was ${memory.chosen.how}, but then ${showValue(chosen.val)} was ${chosen.how}`;
}

// -- Validity --

export const validity: Invariant<Paxos> = invariant({
  name: 'Validity',
  says: 'Only a value that was proposed may be chosen.',
  source: SOURCE,
  memory: () => ({ proposed: [] as Value[], hasAccepted: false }),
  vacuous: ({ hasAccepted }) => (hasAccepted ? null : 'no value was accepted'),
  afterStep(memory, { id, durable, volatile: { proposal } }) {
    const wasProposed = (val: Value): boolean => memory.proposed.some((one) => sameValue(one, val));
    if (proposal !== null && !wasProposed(proposal)) memory.proposed.push(proposal);
    for (const val of [durable.acceptor.maxVal, durable.outcome]) {
      if (val === null) continue;
      memory.hasAccepted = true;
      if (!wasProposed(val)) return `${id} accepted or learned ${showValue(val)}, which was never proposed`;
    }
    return null;
  },
});

// -- Integrity --

export const integrity: Invariant<Paxos> = invariant({
  name: 'Integrity',
  says: 'A learner never learns more than one value.',
  source: SOURCE,
  memory: () => new Map<string, Value>(),
  vacuous: (learned) => (learned.size > 0 ? null : 'no value was learned'),
  afterStep(learned, { id, durable: { outcome } }) {
    const before = learned.get(id);
    // A crash may lose a learned value that was not yet synced to disk. In that case, the node must learn the same
    // value again.
    if (outcome === null || sameValue(outcome, before)) return null;
    if (before !== undefined) return `${id} learned ${showValue(before)} and later learned ${showValue(outcome)}`;
    learned.set(id, outcome);
    return null;
  },
});

// -- Ballots --

interface Observed {
  maxBal: Ballot | null;
  maxVBal: Ballot | null;
  promised: number;
}

/**
 * The invariant is checked separately for each incarnation of a node. A crash may lose unsynced state, which is safe
 * because no other node can have observed that state.
 */
export const ballotMonotonicity: Invariant<Paxos> = invariant({
  name: 'Ballot Monotonicity',
  says: 'While an acceptor is up, its ballots never decrease and it never votes below its promise.',
  source: 'Paxos Made Simple, section 2.2, P1a',
  memory: () => new Map<string, Observed>(),
  vacuous: (_, { nodes }) =>
    nodes.some(({ durable }) => durable.acceptor.maxBal !== null) ? null : 'no acceptor made a promise',
  afterStep(observed, node) {
    const { maxBal, maxVBal } = node.durable.acceptor;
    const { promised } = node.volatile;
    const before = observed.get(node.id);
    const alive = before !== undefined && isSameIncarnation(before, node);
    observed.set(node.id, { maxBal, maxVBal, promised });
    if (compareBallots(maxVBal, maxBal) > 0) {
      return `${node.id} voted in ballot ${showBallot(maxVBal)} but has promised only ballot ${showBallot(maxBal)}`;
    }
    if (!alive) return null;
    if (compareBallots(maxBal, before.maxBal) < 0) {
      return `the promised ballot of ${node.id} decreased from ${showBallot(before.maxBal)} to ${showBallot(maxBal)}`;
    }
    return null;
  },
});

/**
 * False if the node has restarted since `before`. A restart is detected from a volatile counter, which a crash resets.
 */
function isSameIncarnation(before: Observed, { volatile, durable }: NodeView<Paxos>): boolean {
  if (volatile.promised < before.promised) return false;
  return volatile.promised > 0 || sameBallot(durable.acceptor.maxVBal, before.maxVBal);
}

/**
 * Invariants are checked in this order, so a step that violates several of them is reported as a violation of
 * Agreement.
 */
export const paxosInvariants: readonly Invariant<Paxos>[] = [agreement, validity, integrity, ballotMonotonicity];
