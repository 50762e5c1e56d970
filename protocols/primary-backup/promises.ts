import type { PrimaryBackupOptions } from './shape.js';

type Choices = Pick<PrimaryBackupOptions, 'mode' | 'fencing' | 'acknowledgements'>;

/**
 * Returns true if acknowledged writes survive crashes, restarts, partitions, and delayed, lost or duplicated messages.
 * This requires that each epoch is granted by a majority, and that the elected node has every acknowledged write. In
 * synchronous mode, every in-sync backup has those writes. In semi-synchronous mode, the nodes that have a write must
 * form a majority, so that they include one of the elected node's voters. See the README for the full argument.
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
