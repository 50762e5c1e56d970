import { compareBallots, laterBallot, type Ballot } from '../../parts/ballot.js';
import { sameValue } from '../../parts/values.js';
import type { AcceptorState, Vote } from '../shape.js';

/**
 * False if no majority can have let a proposer send this vote's value (Paxos Made Simple, section 2.2, P2c).
 *
 * A state shows only the last vote of each acceptor. One that has voted in a higher ballot may have had any vote before,
 * provided that its value could be proposed too. For example, with (20, x), (22, y), (18, x) and two acceptors without a
 * vote, the second may have accepted y in 19 and reported that to 22.
 */
export function couldBeProposed(
  { bal, val }: Vote,
  acceptors: readonly AcceptorState[],
  mayHaveUnseenBallots: boolean,
): boolean {
  const voted = acceptors.flatMap(({ maxVBal }) => maxVBal ?? []).filter((ballot) => compareBallots(ballot, bal) < 0);
  const hasValue = ({ maxVal }: AcceptorState): boolean => sameValue(maxVal, val);
  /** The highest ballot so far in which a vote for the value may have been cast. */
  let latest: Ballot | null = null;
  const isSafeAt = (ballot: Ballot): boolean => {
    const promisers = acceptors.filter(({ maxBal }) => compareBallots(maxBal, ballot) >= 0);
    const hasLaterVote = ({ maxVBal }: AcceptorState): boolean => compareBallots(maxVBal, ballot) >= 0;
    const reports = promisers.flatMap((one) => (hasLaterVote(one) ? [latest] : hasValue(one) ? [one.maxVBal] : []));
    const highest = reports.reduce<Ballot | null>(laterBallot, null);
    const quorum = promisers.filter((one) => hasLaterVote(one) || compareBallots(one.maxVBal, highest) <= 0);
    return 2 * quorum.length > acceptors.length;
  };
  const bounds = [{ number: 0, node: '' as Ballot['node'] }, ...voted.toSorted(compareBallots), bal];
  for (const [index, ballot] of bounds.slice(0, -1).entries()) {
    if (acceptors.some((one) => hasValue(one) && compareBallots(one.maxVBal, ballot) === 0)) latest = ballot;
    const unseen = nextBallot(ballot, bal);
    const hasRoom = compareBallots(unseen, bounds[index + 1]!) < 0;
    if (mayHaveUnseenBallots && hasRoom && isSafeAt(unseen)) latest = unseen;
  }
  return isSafeAt(bal);
}

/** Returns the lowest ballot above one. Where ballots name their proposers, another proposer may have the same number. */
function nextBallot({ number, node }: Ballot, other: Ballot): Ballot {
  const isNamed = node !== '' || other.node !== '';
  return isNamed ? { number, node: `${node}\0` as Ballot['node'] } : { number: number + 1, node };
}
