import type { DeepReadonly } from '../../engine/index.js';
import type { FigureOf, FigureRow } from '../parts/figure.js';
import { showValue } from '../parts/values.js';
import type { Assigned, Cluster, Group, PartitionedLog, PartitionLog, Replica } from './shape.js';

/**
 * Shows the controller's view of each partition (leader, ISR and committed offset), each broker's logs with their
 * offsets and epochs, and each consumer's buffered records. Committed records have a solid border.
 */
export const partitionedLogFigure: FigureOf<PartitionedLog> = ({ durable: { cluster, group, logs }, volatile }) => {
  if (cluster !== null) return { facts: factsOf(cluster, group), rows: [] };
  const replicas = volatile?.replicas ?? [];
  const leading = replicas.flatMap(({ role }, partition) => (role === 'leader' ? [`p${partition}`] : []));
  const { generation = null, assigned, task = null } = volatile?.consumer ?? {};
  return {
    facts: {
      leads: leading.length === 0 || replicas.length === 1 ? null : leading.join(' '),
      generation,
      'at offset': task === null ? null : `${task.record.offset} of p${task.partition}`,
    },
    rows: [
      ...Object.values(logs).map((log, partition) => logRow(log, partition, replicas[partition])),
      ...[...(assigned ?? [])].sort(([a], [b]) => a - b).map(([partition, one]) => polledRow(one, partition)),
    ],
    waits: replicas.flatMap((replica, partition) => waitsOf(replica, partition)),
  };
};

function factsOf({ partitions }: DeepReadonly<Cluster>, { offsets }: DeepReadonly<Group>): Record<string, string> {
  return Object.fromEntries(
    partitions.map(({ leader, inSync }, partition) => {
      const consumed = offsets[partition] === undefined ? '' : `, consumed to ${offsets[partition]}`;
      return [`p${partition}`, `${leader ?? 'no leader'} of ${inSync.join(' ')}${consumed}`];
    }),
  );
}

function logRow(
  log: DeepReadonly<PartitionLog>,
  partition: number,
  replica: DeepReadonly<Replica> | undefined,
): FigureRow {
  const committed = replica?.highWatermark ?? log.highWatermark;
  return {
    name: `p${partition}`,
    first: log.start,
    cells: log.records.map(({ epoch, value }, i) => ({
      text: showValue(value),
      group: epoch,
      isFinal: log.start + i < committed,
    })),
  };
}

/** Shows a consumer's buffered records and next poll offset, aligned with the brokers' logs. */
function polledRow({ records, position }: DeepReadonly<Assigned>, partition: number): FigureRow {
  const polled = records.map(({ value }) => ({ text: showValue(value), isFinal: true }));
  return { name: `p${partition}`, first: records[0]?.offset ?? position, cells: [...polled, { text: 'next' }] };
}

function waitsOf({ waiting, inSync, progress, highWatermark }: DeepReadonly<Replica>, partition: number): string[] {
  const behind = inSync.filter((replica) => (progress.get(replica)?.end ?? 0) <= highWatermark);
  if (waiting.length === 0 || behind.length === 0) return [];
  return [
    `offset ${highWatermark} of p${partition} is not committed until ${behind.join(', ')} fetch it or leave the in-sync replicas`,
  ];
}
