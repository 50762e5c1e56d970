import { invariant, type Invariant } from '../../engine/index.js';
import { compareBallots, sameBallot, showBallot, type Ballot } from '../parts/ballot.js';
import { sameValue, showValue } from '../parts/values.js';
import { majority, type Paxos, type Value, type Vote } from './shape.js';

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
  /** All votes, by ballot, with one tally for each value. */
  tallies: Map<string, Tally[]>;
  chosen: Chosen | null;
}

/**
 * A vote counts once it is on the acceptor's disk, whether or not any learner hears of it. Until then, a crash can erase
 * it before any other node sees it. One sync may cover two votes, so the votes that learners receive count as well.
 */
export const agreement: Invariant<Paxos> = invariant({
  name: 'Agreement',
  isMain: true,
  says: 'Once a majority of acceptors has voted for a value in one ballot, no other value is chosen or learned.',
  source: SOURCE,
  memory: (): AgreementMemory => ({ tallies: new Map(), chosen: null }),
  given(memory, node) {
    // A node that is down takes no step in which its vote would be counted.
    const { maxVBal, maxVal } = node.durable.acceptor;
    if (maxVBal !== null && maxVal !== null) countVote(memory, node.id, { bal: maxVBal, val: maxVal }, majority(node));
  },
  vacuous: ({ chosen }) => (chosen !== null ? null : 'no value was chosen'),
  afterStep(memory, node) {
    const { maxVBal, maxVal } = node.synced.acceptor;
    if (maxVBal !== null && maxVal !== null) {
      const clash = countVote(memory, node.id, { bal: maxVBal, val: maxVal }, majority(node));
      if (clash !== null) return clash;
    }
    for (const [voter, vote] of node.volatile.votes) {
      const clash = countVote(memory, voter, vote, majority(node));
      if (clash !== null) return clash;
    }
    const { outcome } = node.durable;
    return outcome === null ? null : choose(memory, { val: outcome, how: `learned by ${node.id}` });
  },
});

/** Returns a violation message if the vote completes a majority for a second value. */
function countVote(memory: AgreementMemory, voter: string, { bal, val }: Vote, quorum: number): string | null {
  const { voters } = tallyOf(memory, bal, val);
  if (voters.has(voter)) return null;
  voters.add(voter);
  if (voters.size < quorum) return null;
  return choose(memory, { val, how: `chosen in ballot ${showBallot(bal)} by ${[...voters].join(', ')}` });
}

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
  given({ proposed }, { durable }) {
    for (const val of [durable.acceptor.maxVal, durable.outcome]) if (val !== null) proposed.push(val);
  },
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
  incarnation: number;
  /** The promise that was on disk, which must survive an upgrade. */
  stored: Ballot | null;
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
    // Forgetting at once lets `explore` merge the states that differ only in an earlier incarnation.
    if (!node.up) return void observed.delete(node.id);
    const { maxBal, maxVBal } = node.durable.acceptor;
    const { incarnation } = node;
    const before = observed.get(node.id);
    observed.set(node.id, { maxBal, maxVBal, incarnation, stored: node.synced.acceptor.maxBal });
    if (compareBallots(maxVBal, maxBal) > 0) {
      return `${node.id} voted in ballot ${showBallot(maxVBal)} but has promised only ballot ${showBallot(maxBal)}`;
    }
    if (before === undefined) return null;
    const isSameIncarnation = before.incarnation === incarnation;
    const promise = isSameIncarnation ? before.maxBal : before.stored;
    if (compareBallots(maxBal, promise) < 0) {
      return `the promised ballot of ${node.id} decreased from ${showBallot(promise)} to ${showBallot(maxBal)}`;
    }
    if (isSameIncarnation && !sameBallot(maxVBal, before.maxVBal) && compareBallots(maxVBal, promise) < 0) {
      return `${node.id} voted in ballot ${showBallot(maxVBal)}, below its promise of ballot ${showBallot(promise)}`;
    }
    return null;
  },
});

/**
 * Invariants are checked in this order, and a step that violates several of them is reported under the first. A vote
 * below a promise can choose a second value in the same step, so that cause comes before Agreement.
 */
export const paxosInvariants: readonly Invariant<Paxos>[] = [ballotMonotonicity, agreement, validity, integrity];
