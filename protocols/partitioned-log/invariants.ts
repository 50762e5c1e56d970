import {
  invariant,
  plainEquals,
  type DeepReadonly,
  type Invariant,
  type NodeId,
  type NodeView,
  type World,
} from '../../engine/index.js';
import { getOrInsert, remember } from '../parts/maps.js';
import { showValue } from '../parts/values.js';
import { groupInvariants } from './group-invariants.js';
import { brokersOf, controllerOf, copiesMin } from './layout.js';
import { endOf, epochBefore } from './log.js';
import type { LogRecord, PartitionedLog, PartitionLog, Replica } from './shape.js';

type View = NodeView<PartitionedLog>;

/** The maximum number of recent elections, records or producers that an invariant remembers per partition. */
const REMEMBERED_MAX = 2_000;

/** Checks each replica on this node and returns the first violation, or null. */
function eachReplica(
  node: View,
  check: (replica: DeepReadonly<Replica>, log: DeepReadonly<PartitionLog>, partition: number) => string | null,
): string | null {
  for (const [partition, replica] of node.volatile.replicas.entries()) {
    const violation = check(replica, node.durable.logs[partition]!, partition);
    if (violation !== null) return violation;
  }
  return null;
}

// -- One Leader Per Epoch --

export const oneLeaderPerEpoch: Invariant<PartitionedLog> = invariant({
  name: 'One Leader Per Epoch',
  says: 'No two brokers lead the same partition in the same epoch, and no broker leads an epoch again after a restart.',
  source: 'KIP-101',
  memory: () => new Map<string, { readonly id: NodeId; readonly life: number }>(),
  afterStep: (leaders, node) =>
    eachReplica(node, ({ role, leaderEpoch }, _, partition) => {
      if (role !== 'leader') return null;
      const epoch = `${partition}/${leaderEpoch}`;
      const life = node.durable.lives;
      const known = getOrInsert(leaders, epoch, () => ({ id: node.id, life }), REMEMBERED_MAX);
      if (known.id === node.id && known.life === life) return null;
      if (known.id === node.id)
        return `${node.id} leads partition ${partition} in epoch ${leaderEpoch} again after a restart`;
      return `${known.id} and ${node.id} both lead partition ${partition} in epoch ${leaderEpoch}`;
    }),
  vacuous: (leaders) => (leaders.size === 0 ? 'no broker became a leader' : null),
});

// -- Log Matching --

/** A record as it was first observed, with the epoch of the preceding record and the node that held it. */
interface Seen extends Pick<LogRecord, 'value'> {
  readonly before: number;
  readonly at: string;
}

interface LogMemory {
  readonly seen: Map<string, Seen>;
  /** The offset up to which each log has been checked, by node and partition. */
  readonly ends: Map<string, number>;
  hasCompared: boolean;
}

/**
 * Comparing each record and the epoch of its predecessor is enough, by induction. If two logs agree on the record at
 * offset 7 and on the epoch at offset 6, they also agree on the record at offset 6, and so on.
 */
export const logMatching: Invariant<PartitionedLog> = invariant({
  name: 'Log Matching',
  says: 'If two replicas have a record with the same epoch at the same offset, their logs are identical up to that offset.',
  source: 'KIP-279',
  memory: (): LogMemory => ({ seen: new Map(), ends: new Map(), hasCompared: false }),
  afterStep: (memory, node) =>
    eachReplica(node, (_, log, partition) => {
      const { seen, ends } = memory;
      const logId = `${node.id}/${partition}`;
      const end = endOf(log);
      const from = Math.max(log.start, Math.min(ends.get(logId) ?? 0, end));
      ends.set(logId, end);
      for (let offset = from; offset < end; offset++) {
        const { epoch, value } = log.records[offset - log.start]!;
        const before = epochBefore(log, offset);
        const name = `${partition}/${offset}/${epoch}`;
        const known = seen.get(name);
        memory.hasCompared ||= known !== undefined && known.at !== node.id;
        if (known === undefined) remember(seen, name, { value, before, at: node.id }, REMEMBERED_MAX);
        else if (!plainEquals(known.value, value) || known.before !== before) {
          const describe = (one: Omit<Seen, 'at'>): string =>
            `${showValue(one.value)} after a record of epoch ${one.before}`;
          return (
            `the logs of partition ${partition} differ at offset ${offset} (epoch ${epoch}): ${known.at} has ${describe(known)}, ` +
            `but ${node.id} has ${describe({ value, before })}`
          );
        }
      }
      return null;
    }),
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no record reached two replicas'),
});

// -- High Watermark In Log --

export const highWatermarkInLog: Invariant<PartitionedLog> = invariant({
  name: 'High Watermark In Log',
  says: 'The high watermark of a replica, in memory and on disk, is between the start and the end of its log.',
  source: 'Kafka’s documentation, Replication',
  memory: () => ({ hasCommitted: false }),
  afterStep: (memory, node) =>
    eachReplica(node, (replica, log, partition) => {
      memory.hasCommitted ||= replica.highWatermark > 0;
      const end = endOf(log);
      const wrong = [replica.highWatermark, log.highWatermark].find((offset) => offset < log.start || offset > end);
      if (wrong === undefined) return null;
      return `${node.id} has high watermark ${wrong} for partition ${partition}, but its log starts at ${log.start} and ends at ${end}`;
    }),
  vacuous: ({ hasCommitted }) => (hasCommitted ? null : 'no record was committed'),
});

// -- Committed Records Are Replicated --

interface Commits {
  /**
   * For each broker and partition, the end offset of the records that were committed or acknowledged as of the broker's
   * previous step.
   */
  readonly ends: Map<string, number[]>;
  hasCompared: boolean;
}

/**
 * Unlike `Acknowledged Records Survive`, this invariant also holds with unclean elections, and it can detect a bug
 * before any election takes place.
 */
export const committedRecordsAreReplicated: Invariant<PartitionedLog> = invariant({
  name: 'Committed Records Are Replicated',
  says:
    'When a leader commits a record or acknowledges it with acks=all, the record is on disk at every in-sync ' +
    'replica and at no fewer than minInSync replicas.',
  source: 'Kafka’s documentation, Replication; KIP-966',
  memory: (): Commits => ({ ends: new Map(), hasCompared: false }),
  afterStep: (memory, node, world) =>
    eachReplica(node, ({ role, leaderEpoch, highWatermark, acknowledged }, log, partition) => {
      const ends = getOrInsert(memory.ends, node.id, () => []);
      const end = node.options.acks === 'all' ? Math.max(highWatermark, acknowledged) : highWatermark;
      const before = ends[partition] ?? 0;
      ends[partition] = end;
      if (role !== 'leader' || end <= before || end > endOf(log)) return null;
      const recorded = world.node(controllerOf(node))!.durable.cluster!.partitions[partition]!;
      // Skip a deposed leader, because its followers may already have truncated their logs after an unclean election.
      if (recorded.leaderEpoch !== leaderEpoch) return null;
      memory.hasCompared = true;
      const holders = brokersOf(node).filter((id) => holds(world, id, partition, end));
      const lacking = recorded.inSync.find((id) => !holders.includes(id));
      if (lacking === undefined && holders.length >= copiesMin(node)) return null;
      const commits = `${node.id} commits the record at offset ${end - 1} of partition ${partition}`;
      if (lacking !== undefined) return `${commits}, but ${lacking} is in sync and does not have it on disk`;
      return `${commits} with copies only at ${holders.join(', ')}, but minInSync is ${node.options.minInSync}`;
    }),
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no record was committed'),
});

/**
 * Returns true if this broker has synced its log up to offset `end`. The invariant `Log Matching` separately checks
 * that the records are the same.
 */
function holds(world: World<PartitionedLog>, broker: NodeId, partition: number, end: number): boolean {
  const log = world.node(broker)?.synced.logs[partition];
  return log !== undefined && end <= endOf(log);
}

// -- Leader Counts Electable Replicas --

export const leaderCountsElectableReplicas: Invariant<PartitionedLog> = invariant({
  name: 'Leader Counts Electable Replicas',
  says:
    'Every replica that the controller has recorded as in sync is in the leader’s current in-sync set, or in the ' +
    'set that the leader has proposed.',
  source: 'KIP-497; Gustafson, TLA+ specification of Kafka’s replication, AsyncIsr',
  memory: () => ({ hasCompared: false }),
  afterStep: (memory, node, world) =>
    eachReplica(node, ({ role, leaderEpoch, inSync, proposed }, _, partition) => {
      if (role !== 'leader') return null;
      const recorded = world.node(controllerOf(node))!.durable.cluster!.partitions[partition]!;
      if (recorded.leaderEpoch !== leaderEpoch) return null;
      memory.hasCompared = true;
      const ignored = recorded.inSync.find((id) => !inSync.includes(id) && !proposed?.includes(id));
      return ignored === undefined
        ? null
        : `${ignored} can be elected for partition ${partition}, but its leader ${node.id} does not wait for it`;
    }),
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no broker became a leader'),
});

// -- Acknowledged Records Survive --

/** A leader's log at the time of its election. Only the epoch of each record is kept. */
interface TakeOver {
  readonly leader: string;
  readonly epoch: number;
  readonly start: number;
  readonly epochs: readonly number[];
}

interface Acknowledged {
  readonly epoch: number;
  readonly leader: string;
  readonly leaderEpoch: number;
}

interface Survival {
  readonly records: Map<number, Acknowledged>;
  readonly takeOvers: TakeOver[];
  /** The offset up to which records were acknowledged, by leader epoch. */
  readonly ends: Map<number, number>;
  hasCompared: boolean;
}

const TAKE_OVERS_MAX = 20;

export const acknowledgedRecordsSurvive: Invariant<PartitionedLog> = invariant({
  name: 'Acknowledged Records Survive',
  says:
    'A record that is committed or acknowledged to its producer is at the same offset in the log of every later ' +
    'leader.',
  source: 'Kafka’s documentation, Replication; KIP-101',
  memory: () => new Map<number, Survival>(),
  disabled: ({ keepsAcknowledged }) => (keepsAcknowledged ? null : 'options.keepsAcknowledged is false'),
  afterStep(memory, node) {
    return eachReplica(node, (replica, log, partition) => {
      if (replica.role !== 'leader') return null;
      const survival = getOrInsert(memory, partition, () => ({
        records: new Map(),
        takeOvers: [],
        ends: new Map(),
        hasCompared: false,
      }));
      return (
        checkTakeOver(survival, node.id, replica, log, partition) ??
        checkAcknowledged(survival, node.id, replica, log, partition)
      );
    });
  },
  vacuous: (memory) =>
    [...memory.values()].some(({ hasCompared }) => hasCompared)
      ? null
      : 'no leader was elected after a record was acknowledged',
});

function checkTakeOver(
  survival: Survival,
  leader: string,
  { leaderEpoch }: DeepReadonly<Replica>,
  log: DeepReadonly<PartitionLog>,
  partition: number,
): string | null {
  const { records, takeOvers } = survival;
  if (takeOvers.some(({ epoch }) => epoch === leaderEpoch)) return null;
  const takeOver = { leader, epoch: leaderEpoch, start: log.start, epochs: log.records.map(({ epoch }) => epoch) };
  takeOvers.push(takeOver);
  if (takeOvers.length > TAKE_OVERS_MAX) takeOvers.shift();
  survival.hasCompared ||= records.size > 0;
  for (const [offset, record] of records) {
    if (lacks(takeOver, offset, record)) return describeLostRecord(partition, offset, record, takeOver);
  }
  return null;
}

function checkAcknowledged(
  { records, takeOvers, ends }: Survival,
  leader: string,
  { leaderEpoch, highWatermark, acknowledged }: DeepReadonly<Replica>,
  log: DeepReadonly<PartitionLog>,
  partition: number,
): string | null {
  const end = Math.max(highWatermark, acknowledged);
  const from = Math.max(log.start, ends.get(leaderEpoch) ?? 0);
  if (end > from || !ends.has(leaderEpoch)) remember(ends, leaderEpoch, end, REMEMBERED_MAX);
  for (let offset = from; offset < end; offset++) {
    const record = { epoch: log.records[offset - log.start]!.epoch, leader, leaderEpoch };
    remember(records, offset, record, REMEMBERED_MAX);
    const without = takeOvers.find((takeOver) => lacks(takeOver, offset, record));
    if (without !== undefined) return describeLostRecord(partition, offset, record, without);
  }
  return null;
}

function lacks({ epoch, start, epochs }: TakeOver, offset: number, record: Acknowledged): boolean {
  return epoch > record.leaderEpoch && offset >= start && epochs[offset - start] !== record.epoch;
}

function describeLostRecord(
  partition: number,
  offset: number,
  { leader, leaderEpoch }: Acknowledged,
  later: TakeOver,
): string {
  return (
    `${leader} acknowledged the record at offset ${offset} of partition ${partition} in epoch ${leaderEpoch}, ` +
    `but ${later.leader} became leader in epoch ${later.epoch} without it`
  );
}

// -- No Record Twice --

export const noRecordTwice: Invariant<PartitionedLog> = invariant({
  name: 'No Record Twice',
  says: 'No leader appends a record that is already in its log.',
  source: 'KIP-98: the idempotent producer',
  memory: () => ({ ends: new Map<string, number>(), hasCompared: false }),
  afterStep: (memory, node) =>
    eachReplica(node, ({ role }, { start, records }, partition) => {
      const { ends } = memory;
      const logId = `${node.id}/${partition}`;
      const end = start + records.length;
      const isNew = role === 'leader' && ends.get(logId) === end - 1;
      ends.set(logId, end);
      const last = records.at(-1);
      if (!isNew || last === undefined || last.producer === null) return null;
      memory.hasCompared = true;
      const known = records.findIndex((one) => one.producer === last.producer && one.sequence === last.sequence);
      if (known === records.length - 1) return null;
      return `duplicate record: partition ${partition} already has ${showValue(last.value)} at offset ${start + known}, but ${node.id} appends it again at offset ${end - 1}`;
    }),
  vacuous: ({ hasCompared }) =>
    hasCompared ? null : 'no leader appended a record from a producer with retries enabled',
});

export const partitionedLogInvariants: readonly Invariant<PartitionedLog>[] = [
  oneLeaderPerEpoch,
  logMatching,
  acknowledgedRecordsSurvive,
  noRecordTwice,
  highWatermarkInLog,
  committedRecordsAreReplicated,
  leaderCountsElectableReplicas,
  ...groupInvariants,
];
