import type { DeepReadonly } from '../../engine/index.js';
import { sameBallot, showBallot } from '../parts/ballot.js';
import type { FigureOf } from '../parts/figure.js';
import { showValue } from '../parts/values.js';
import type { Paxos, PaxosVolatile } from './shape.js';

/** Shows an acceptor's promise, its accepted value, and the chosen value if known. */
export const paxosFigure: FigureOf<Paxos> = ({ durable: { acceptor, outcome }, volatile }) => {
  const { maxBal, maxVBal, maxVal } = acceptor;
  const isProposing = volatile !== null && volatile.phase !== 'idle';
  return {
    facts: {
      promised: maxBal === null ? null : showBallot(maxBal),
      proposing: isProposing ? `${volatile.phase}, ballot ${showBallot(volatile.ballot)}` : null,
      promises: isProposing && volatile.phase === 'phase 1' ? volatile.promises.length : null,
      learned: outcome === null || typeof outcome === 'number' ? outcome : showValue(outcome),
    },
    rows:
      maxVBal === null
        ? []
        : [
            {
              cells: [{ text: `accepted ${showValue(maxVal)}`, group: showBallot(maxVBal), isFinal: outcome !== null }],
            },
          ],
    waits: isProposing && outcome === null ? [waitOf(volatile)] : [],
  };
};

function waitOf({ phase, ballot, promises, votes, highestSeen }: DeepReadonly<PaxosVolatile>): string {
  if (phase === 'abandoned') return `its ballot was preempted: an acceptor has promised ballot number ${highestSeen}`;
  const voters = [...votes].filter(([, { bal }]) => sameBallot(bal, ballot)).map(([acceptor]) => acceptor);
  const [what, by] = phase === 'phase 1' ? ['promises', promises.map(({ from }) => from)] : ['votes', voters];
  return `no value is chosen: ballot ${showBallot(ballot)} needs ${what} from a majority, received from ${by.join(', ') || 'no node'} so far`;
}
