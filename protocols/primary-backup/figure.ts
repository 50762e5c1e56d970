import type { DeepReadonly } from '../../engine/index.js';
import { dataCells, type FigureOf } from '../parts/figure.js';
import type { PrimaryBackup, PrimaryBackupVolatile } from './shape.js';

/** Shows each replica's position and data, and the primary's in-sync set. */
export const primaryBackupFigure: FigureOf<PrimaryBackup> = ({ durable: { vote, replica }, volatile }) => ({
  facts: {
    'up to': replica.seq,
    voted: vote.votedFor,
    'in sync': volatile?.role === 'primary' ? volatile.recorded.join(' ') : null,
    waiting: volatile !== null && volatile.waiting.length > 0 ? volatile.waiting.length : null,
  },
  rows: [{ cells: dataCells(replica.machine.data) }],
  waits: volatile === null ? [] : waitsOf(replica.seq, volatile),
});

function waitsOf(
  seq: number,
  { role, grants, recorded, progress, waiting }: DeepReadonly<PrimaryBackupVolatile>,
): string[] {
  if (role === 'candidate')
    return [`is not the primary yet: it needs a majority, and only ${grants.join(', ')} voted for it`];
  const behind = recorded.filter((backup) => progress.has(backup) && (progress.get(backup)?.seq ?? -1) < seq);
  if (role !== 'primary' || waiting.length === 0 || behind.length === 0) return [];
  return [`a client is waiting until ${behind.join(', ')} acknowledge the update or leave the in-sync set`];
}
