import type { PrimaryBackupOptions } from './shape.js';

type Choices = Pick<PrimaryBackupOptions, 'mode' | 'fencing' | 'acknowledgements'>;

/**
 * True if acknowledged writes survive crashes, restarts, partitions, and delayed, lost or duplicated messages. This
 * requires that a majority grants each epoch, and that the winner has every acknowledged write. The winner has them
 * either because all in-sync backups do, or because the nodes that have them form a majority and so include one of its
 * voters. The README has the full argument.
 */
export function keepsAcknowledgedWrites({ mode, fencing, acknowledgements }: Choices, nodes: number): boolean {
  if (fencing !== 'witnesses') return false;
  return mode === 'synchronous' || (mode === 'semi-synchronous' && acknowledgements + 1 > nodes / 2);
}

/**
 * Returns true if a cluster of `nodes` nodes with these options is linearizable despite crashes, restarts, partitions,
 * and delayed, lost or duplicated messages. Acknowledged writes must survive failover, and `readMode` must be
 * `confirmed`.
 */
export function promisesLinearizability(
  options: Choices & Pick<PrimaryBackupOptions, 'readMode'>,
  nodes: number,
): boolean {
  return options.readMode === 'confirmed' && keepsAcknowledgedWrites(options, nodes);
}
