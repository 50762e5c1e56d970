import type { PicturedNode, Plain } from '../../engine/index.js';
import { sameBallot } from '../parts/ballot.js';
import { includesMajority, sentences, subject, type Conclusion } from '../parts/narration.js';
import { sameValue, showValue } from '../parts/values.js';
import { acceptorsIn, type AcceptorState, type Paxos } from './shape.js';

/** States which value is chosen and whether it must stay so, or else why none has been learned. */
export const paxosConclusion: Conclusion<Paxos> = (nodes, marks, { reachedBy, wiped, beforeCrashes }) => {
  const ids = acceptorsIn(nodes).map(({ id }) => id);
  // A node of a given state has learned its value without a mark.
  const known = nodes.find(({ durable }) => durable.outcome !== null)?.durable.outcome ?? undefined;
  const learned = marks.find(({ name }) => name === 'learned')?.detail['val'] ?? known;
  const chosen = learned ?? [nodes, ...beforeCrashes()].map(majorityVote).find((vote) => vote !== undefined)?.maxVal;
  if (chosen === undefined) {
    if (!ids.some((id) => includesMajority(reachedBy(id), ids)))
      return 'No node has learned a value. No majority can communicate, and a minority must never choose';
    const hasVotes = nodes.some(({ durable }) => durable.acceptor.maxVBal !== null);
    const ballots = marks.filter(({ name }) => name === 'began-ballot').length;
    return sentences(
      'No node has learned a value',
      hasVotes && ballots === 0 ? 'The last votes show no majority in one ballot' : null,
      ballots > 1 ? `${ballots} ballots have begun: Paxos cannot promise to finish` : null,
    );
  }
  if (wiped.length === 0)
    return sentences(
      `The value ${showValue(chosen)} is chosen, and no later ballot can change that`,
      learned === undefined ? 'No node has learned it yet' : null,
      losingValueText(nodes, chosen),
    );
  const holders = nodes.filter(({ durable }) => sameValue(durable.outcome ?? durable.acceptor.maxVal, chosen));
  return sentences(
    `The value ${showValue(chosen)} was chosen, and is now on ${holders.length} of ${nodes.length} disks`,
    `${subject(wiped, 'was', 'were')} wiped, and Paxos is safe only if acceptors remember their votes`,
  );
};

/** Returns the vote that a majority of the acceptors holds, if any. */
export function majorityVote(nodes: readonly PicturedNode<Paxos>[]): Readonly<AcceptorState> | undefined {
  const votes = nodes.map(({ durable }) => durable.acceptor).filter(({ maxVBal }) => maxVBal !== null);
  const votersOf = (vote: AcceptorState): number =>
    votes.filter(({ maxVBal }) => sameBallot(maxVBal, vote.maxVBal)).length;
  return votes.find((vote) => 2 * votersOf(vote) > acceptorsIn(nodes).length);
}

/** Names another value that an acceptor still holds. Without a violation, at most one value has been chosen. */
function losingValueText(nodes: readonly PicturedNode<Paxos>[], chosen: Plain): string | null {
  const others = nodes.filter(
    ({ durable: { acceptor } }) => acceptor.maxVBal !== null && !sameValue(acceptor.maxVal, chosen),
  );
  const [first] = others;
  if (first === undefined) return null;
  const value = first.durable.acceptor.maxVal;
  const holders = others.filter(({ durable }) => sameValue(durable.acceptor.maxVal, value)).map(({ id }) => id);
  return `${showValue(value)} was never chosen, although ${subject(holders, 'has', 'have')} accepted it: that takes a majority in one ballot`;
}
