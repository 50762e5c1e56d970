import type { FigureOf } from '../parts/figure.js';
import type { SplitBrain } from './shape.js';

/** Shows each node's vote and leader, and the storage's value and highest epoch. */
export const splitBrainFigure: FigureOf<SplitBrain> = ({ durable: { vote, storage }, volatile }) => ({
  facts: {
    voted: vote === null ? null : `${vote.node} in epoch ${vote.epoch}`,
    follows: volatile?.role === 'follower' ? volatile.leader : null,
    votes: volatile?.role === 'candidate' ? volatile.votes.join(' ') : null,
    stored: storage.by === null ? null : `${storage.value} by ${storage.by}`,
    'highest epoch': storage.highest,
  },
});
