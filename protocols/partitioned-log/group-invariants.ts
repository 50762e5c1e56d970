import {
  formatDuration,
  invariant,
  ms,
  type Invariant,
  type NodeId,
  type NodeView,
  type World,
} from '../../engine/index.js';
import { EFFECTS_IN_BACKEND } from '../parts/consumer-calls.js';
import { showValue } from '../parts/values.js';
import type { CommittedRecord } from './committed-records.js';
import { Consumption, type PartitionConsumption } from './consumption.js';
import { brokersOf, consumersOf, controllerOf, copiesMin } from './layout.js';
import type { Delivery, PartitionedLog } from './shape.js';

const memory = (): Consumption => new Consumption();
const note = (consumption: Consumption, node: NodeView<PartitionedLog>, world: World<PartitionedLog>): void =>
  consumption.follow(node, world);

function disabledBy(weaker: Delivery): (options: { readonly promise: Delivery }) => string | null {
  return ({ promise }) => (promise === weaker ? `options.promise is "${weaker}"` : null);
}

/**
 * Builds the `vacuous` function of a consumer invariant. The function returns the reason `missing` if there are
 * consumers but `hasInput` returns false.
 */
function vacuousUnless(hasInput: (consumption: Consumption) => boolean, missing: string) {
  return (consumption: Consumption): string | null => {
    if (consumption.partitions.length === 0) return 'there are no consumers';
    return hasInput(consumption) ? null : missing;
  };
}

const withoutEffects = vacuousUnless(({ hasEffects }) => hasEffects, 'no record took effect');

export const noEffectTwice: Invariant<PartitionedLog> = invariant({
  name: 'No Effect Twice',
  says: 'No record takes effect twice.',
  source: 'Kafka’s documentation, Message Delivery Semantics',
  memory,
  note,
  disabled: disabledBy('at-least-once'),
  afterStep({ fresh, hasBackend }, { id }) {
    if (hasBackend || fresh === null || fresh.times === 1) return null;
    return `duplicate processing: record ${fresh.offset} of partition ${fresh.partition} (${showValue(fresh.value)}) took effect again at ${id}`;
  },
  vacuous: (consumption) => (consumption.hasBackend ? EFFECTS_IN_BACKEND : withoutEffects(consumption)),
});

export const effectsInOrder: Invariant<PartitionedLog> = invariant({
  name: 'Effects In Order',
  says: 'The records of a partition first take effect in offset order.',
  source: 'Kafka’s documentation, Message Delivery Semantics',
  memory,
  note,
  disabled: disabledBy('at-most-once'),
  afterStep({ fresh }, { id }) {
    if (fresh === null || !fresh.isLate) return null;
    return `record ${fresh.offset} of partition ${fresh.partition} took effect at ${id} after a later record`;
  },
  vacuous: withoutEffects,
});

export const noRecordSkipped: Invariant<PartitionedLog> = invariant({
  name: 'No Record Skipped',
  says: 'Every record below a partition’s committed offset has taken effect or was dead-lettered.',
  source: 'Kafka’s documentation, Message Delivery Semantics; KIP-320',
  memory,
  note,
  disabled: disabledBy('at-most-once'),
  afterStep({ partitions }, node) {
    if (node.id !== controllerOf(node)) return null;
    // With at-most-once delivery, a record is processed after its offset is committed, so it need not take effect until
    // the next commit.
    const late = node.options.delivery === 'at-most-once' ? 1 : 0;
    for (const [partition, one] of partitions.entries()) {
      const skipped = one.hasMoved ? firstSkipped(one, late) : undefined;
      if (skipped === undefined) continue;
      return `record ${skipped.offset} of partition ${partition} never took effect, but the group has committed offset ${one.offset}`;
    }
    return null;
  },
  vacuous: vacuousUnless(
    ({ partitions }) => partitions.some(({ offset }) => offset > 0),
    'no consumer committed an offset',
  ),
});

/**
 * Returns the first record that the group's committed offset has just moved past without the record being processed.
 * After an unclean election, new records can also appear below the previous offset, so the search continues backwards
 * until it finds a processed record.
 */
function firstSkipped(partition: PartitionConsumption, late: number): CommittedRecord | undefined {
  let skipped: CommittedRecord | undefined;
  for (const record of partition.committed.back(partition.lastConsumed())) {
    if (record.offset >= partition.offset - late) continue;
    if (!partition.isDone(record)) skipped = record;
    else if (record.offset < partition.offsetBefore - late) break;
  }
  return skipped;
}

export const deadLettersWereTried: Invariant<PartitionedLog> = invariant({
  name: 'Dead Letters Were Tried',
  says: 'A record is dead-lettered after exactly triesMax attempts.',
  source: 'this protocol’s README, Poison records',
  memory: () => null,
  afterStep(_, { durable, options }) {
    const letter = durable.group.deadLetters.at(-1);
    if (letter === undefined || letter.tries === options.triesMax) return null;
    return `record ${letter.offset} of partition ${letter.partition} was dead-lettered after ${letter.tries} attempts, but triesMax is ${options.triesMax}`;
  },
  vacuous: (_, { nodes }) =>
    nodes.some(({ durable }) => durable.group.deadLetters.length > 0) ? null : 'no record was dead-lettered',
});

export const consumersReadCommitted: Invariant<PartitionedLog> = invariant({
  name: 'Consumers Read Committed',
  says: 'A consumer processes only committed records, and sees them at their offsets in the log.',
  source: 'Kafka’s documentation, Replication',
  memory,
  note,
  afterStep({ partitions }, { id, volatile }) {
    const { task } = volatile.consumer;
    if (task === null || partitions[task.partition]!.committed.mayInclude(task.record)) return null;
    const { offset, value } = task.record;
    return `${id} is processing ${showValue(value)} at offset ${offset} of partition ${task.partition}, but no leader committed it at that offset`;
  },
  vacuous: vacuousUnless(({ hasTasks }) => hasTasks, 'no consumer received a record'),
});

/**
 * This check is opt-in, because an invariant cannot tell whether faults are still being injected. A scenario enables it
 * by setting `stallMsMax`, provided that its faults end early enough for the consumers to recover.
 */
export const consumersMakeProgress: Invariant<PartitionedLog> = invariant({
  name: 'Consumers Make Progress',
  says:
    'At the end of the run, no partition with unconsumed committed records has gone longer than stallMsMax without ' +
    'an offset commit.',
  source: 'Kafka’s documentation, The Consumer',
  memory,
  note,
  disabled: ({ stallMsMax }) => (stallMsMax === 0 ? 'options.stallMsMax is 0' : null),
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd({ partitions }, world) {
    const { now, nodes } = world;
    for (const [partition, one] of partitions.entries()) {
      const next = firstUnconsumed(one);
      if (next === undefined || !canBeConsumed(world, partition)) continue;
      const since = Math.max(next.committedAt, one.movedAt);
      if (now - since <= ms(nodes[0]!.options.stallMsMax)) continue;
      return `consumption stalled: record ${next.offset} of partition ${partition} has been next in line since ${formatDuration(since)} and is still not consumed`;
    }
    return null;
  },
  vacuous: vacuousUnless(
    ({ partitions }) => partitions.some(({ committed }) => committed.latest !== undefined),
    'no record was committed',
  ),
});

/**
 * Returns true if the partition can be consumed. That requires the coordinator, a consumer, and enough in-sync replicas
 * for a new leader to learn the high watermark.
 */
function canBeConsumed(world: World<PartitionedLog>, partition: number): boolean {
  const any = world.nodes[0]!;
  const isUp = (id: NodeId): boolean => world.node(id)?.up === true;
  const { inSync } = world.node(controllerOf(any))!.durable.cluster!.partitions[partition]!;
  const hasReplicas = inSync.some(isUp) && brokersOf(any).filter(isUp).length >= copiesMin(any);
  return hasReplicas && isUp(controllerOf(any)) && consumersOf(any).some(isUp);
}

function firstUnconsumed(partition: PartitionConsumption): CommittedRecord | undefined {
  let first: CommittedRecord | undefined;
  for (const record of partition.committed.back(partition.committed.latest)) {
    if (partition.isConsumed(record)) break;
    first = record;
  }
  return first;
}

export const groupInvariants: readonly Invariant<PartitionedLog>[] = [
  noEffectTwice,
  effectsInOrder,
  noRecordSkipped,
  deadLettersWereTried,
  consumersReadCommitted,
  consumersMakeProgress,
];
