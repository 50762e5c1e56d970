import type { NodeId } from '../../engine/index.js';
import { hash32 } from '../parts/hash.js';
import type { PartitionedLogNode } from './shape.js';

type Site = Pick<PartitionedLogNode, 'members' | 'options'>;

export function controllerOf({ members }: Pick<Site, 'members'>): NodeId {
  return members[0]!;
}

export function brokersOf({ members, options }: Site): readonly NodeId[] {
  return members.slice(1, 1 + options.brokers);
}

export function consumersOf({ members, options }: Site): readonly NodeId[] {
  return members.slice(1 + options.brokers);
}

/**
 * Returns a partition's replicas in order of leader preference. The order is rotated per partition to spread
 * leadership.
 */
export function replicasOf(node: Site, partition: number): readonly NodeId[] {
  const brokers = brokersOf(node);
  const first = partition % brokers.length;
  return [...brokers.slice(first), ...brokers.slice(0, first)];
}

/**
 * The number of copies that a committed record needs: `minInSync`, or all replicas if there are fewer (Kafka's
 * effective min ISR).
 */
export function copiesMin({ options }: Pick<Site, 'options'>): number {
  return Math.min(options.minInSync, options.brokers);
}

/** All records of a key go to one partition, so that they keep their order. */
export function partitionOf(key: string, partitions: number): number {
  return hash32(key) % partitions;
}
