import type { DeepReadonly } from '../../engine/index.js';
import { commandText, type FigureOf } from '../parts/figure.js';
import type { Zab, ZabVolatile } from './shape.js';

/**
 * Shows a node's phase, its two epochs, and its history with each transaction's epoch. Delivered transactions have a
 * solid line.
 */
export const zabFigure: FigureOf<Zab> = ({ durable, volatile }) => {
  const { acceptedEpoch, currentEpoch, history } = durable;
  const cells = history.txns.map(({ zxid, command }, place) => ({
    text: commandText(command),
    group: zxid.epoch,
    isFinal: volatile !== null && history.first + place <= volatile.delivered,
  }));
  return {
    facts: {
      phase: volatile?.phase ?? null,
      votes: volatile?.state === 'looking' ? (volatile.vote?.leader ?? null) : null,
      accepted: acceptedEpoch,
      current: currentEpoch,
    },
    rows: [{ first: history.first, cells }],
    waits: volatile === null ? [] : waitsOf(volatile),
  };
};

function waitsOf({ state, phase, proposals, leader, epoch }: DeepReadonly<ZabVolatile>): string[] {
  if (state === 'following' && phase !== 'broadcast')
    return [`cannot serve clients until ${leader} is established as its leader`];
  if (state !== 'leading') return [];
  if (phase !== 'broadcast') return ['is not the leader yet: a quorum must accept its epoch and its history'];
  const [oldest] = proposals;
  if (oldest === undefined) return [];
  const [counter, { ackers }] = oldest;
  return [
    `${epoch}.${counter} is not committed: it needs ACKs from a quorum and has them only from ${ackers.join(', ')}`,
  ];
}
