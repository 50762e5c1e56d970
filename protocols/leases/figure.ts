import type { FigureOf } from '../parts/figure.js';
import { showToken, type Leases } from './shape.js';

/**
 * Shows the current holder at the lock service, the value and highest token at the storage, and each other node's
 * lease.
 */
export const leasesFigure: FigureOf<Leases> = ({ durable: { storage }, volatile }) => {
  const granted = volatile?.service.granted ?? null;
  const lease = volatile?.holder.lease ?? null;
  return {
    facts: {
      'granted to': granted?.holder ?? null,
      holds: lease === null ? null : `token ${showToken(lease.token)}`,
      works: volatile === null || volatile.holder.section === null ? null : 'yes',
      stored: storage.highest === null ? null : `${storage.value} by ${storage.by}`,
      'highest token': storage.highest === null ? null : showToken(storage.highest),
    },
  };
};
