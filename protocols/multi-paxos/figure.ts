import type { DeepReadonly } from '../../engine/index.js';
import { showBallot } from '../parts/ballot.js';
import { commandText, type FigureCell, type FigureOf } from '../parts/figure.js';
import type { MultiPaxos, MultiPaxosVolatile } from './shape.js';

/** Shows an acceptor's votes by slot, with their ballots and any gaps. Executed slots have a solid border. */
export const multiPaxosFigure: FigureOf<MultiPaxos> = ({ durable: { maxBal, votes, snapshot }, volatile }) => {
  const first = Math.min(...votes.keys());
  const cells: (FigureCell | null)[] = [];
  for (const { slot, bal, entry } of votes.values()) {
    while (cells.length <= slot - first) cells.push(null);
    cells[slot - first] = {
      text: commandText(entry.command),
      group: showBallot(bal),
      isFinal: volatile !== null && slot <= volatile.executed,
    };
  }
  return {
    facts: {
      promised: maxBal === null ? null : showBallot(maxBal),
      promises: volatile?.role === 'candidate' ? volatile.promises.length : null,
      snapshot: snapshot === null ? null : `up to slot ${snapshot.slot}`,
    },
    rows: cells.length === 0 ? [] : [{ first, cells }],
    waits: volatile === null ? [] : waitsOf(volatile),
  };
};

function waitsOf({ role, promises, proposals }: DeepReadonly<MultiPaxosVolatile>): string[] {
  if (role === 'candidate')
    return [`not yet leader: needs promises from a majority, received from ${promises.join(', ') || 'no node'} so far`];
  const [oldest] = [...proposals].sort(([a], [b]) => a - b);
  if (role !== 'leader' || oldest === undefined) return [];
  const [slot, { voters }] = oldest;
  return [
    `slot ${slot} is not chosen: needs votes from a majority, received from ${voters.join(', ') || 'no node'} so far`,
  ];
}
