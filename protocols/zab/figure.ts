import type { DeepReadonly } from '../../engine/index.js';
import { commandText, type FigureOf } from '../parts/figure.js';
import type { Zab, ZabVolatile } from './shape.js';
import { showZxid } from './zxid.js';

/**
 * Shows a node's phase, its accepted and current epochs, and its history with each transaction's zxid. Delivered
 * transactions have a solid border.
 */
export const zabFigure: FigureOf<Zab> = ({ durable, volatile }) => {
  const { acceptedEpoch, currentEpoch, history } = durable;
  const cells = history.txns.map(({ zxid, command }, offset) => ({
    text: commandText(command),
    group: zxid.epoch,
    name: showZxid(zxid),
    isFinal: volatile !== null && history.first + offset <= volatile.delivered,
  }));
  return {
    facts: {
      phase: volatile?.phase ?? null,
      'voting for': volatile?.state === 'looking' ? (volatile.vote?.leader ?? null) : null,
      'accepted epoch': acceptedEpoch,
      'current epoch': currentEpoch,
    },
    rows: [{ first: history.first, cells }],
    waits: volatile === null ? [] : waitsOf(volatile),
  };
};

function waitsOf({ state, phase, proposals, leader, epoch }: DeepReadonly<ZabVolatile>): string[] {
  if (state === 'following' && phase !== 'broadcast')
    return [`cannot serve clients until ${leader} is established as its leader`];
  if (state !== 'leading') return [];
  if (phase !== 'broadcast') return ['not yet leader: a quorum must first accept its epoch and its history'];
  const [oldest] = proposals;
  if (oldest === undefined) return [];
  const [counter, { ackers }] = oldest;
  return [
    `transaction ${epoch}.${counter} is not committed: needs ACKs from a quorum, received from ${ackers.join(', ') || 'no node'} so far`,
  ];
}
