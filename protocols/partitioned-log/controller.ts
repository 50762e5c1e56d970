import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { checkMembers, startCoordinator } from './group.js';
import { brokersOf, replicasOf } from './layout.js';
import type { Cluster, PartitionedLog, PartitionedLogNode, PartitionState } from './shape.js';

// The controller tracks broker liveness, partition leaders and the in-sync replicas (ISR) of each partition.

export function startController(node: PartitionedLogNode): void {
  const { durable, volatile, options } = node;
  const brokers = brokersOf(node);
  durable.cluster ??= {
    version: 1,
    lives: Object.fromEntries(brokers.map((broker) => [broker, 1])),
    partitions: Array.from({ length: options.partitions }, (_, partition) => {
      const replicas = replicasOf(node, partition);
      return { leader: replicas[0]!, leaderEpoch: 1, inSync: replicas, version: 1 };
    }),
  };
  // After a restart, the controller does not know which brokers are alive, so it gives each broker a full session
  // timeout to send a heartbeat.
  for (const broker of brokers) volatile.sessions.set(broker, node.monotonic());
  informAll(node);
  node.setTimer('sessions', ms(options.heartbeatMs));
  startCoordinator(node);
}

function informAll(node: PartitionedLogNode): void {
  for (const broker of node.volatile.sessions.keys()) inform(node, broker);
}

function inform(node: PartitionedLogNode, broker: NodeId): void {
  const { version, lives, partitions } = node.durable.cluster!;
  node.send(broker, { type: 'Metadata', life: lives[broker]!, version, partitions });
}

export function onHeartbeat(
  node: PartitionedLogNode,
  { life, version }: MessageOfType<PartitionedLog, 'Heartbeat'>,
  from: NodeId,
): void {
  const cluster = node.durable.cluster!;
  const { sessions } = node.volatile;
  const before = cluster.version;
  if (life < cluster.lives[from]!) return;
  sessions.set(from, node.monotonic());
  if (life > cluster.lives[from]!) {
    // The broker has restarted and no longer knows its followers' progress, so its partitions need a new leader epoch
    // even if it remains their leader.
    change(node, { lives: { ...cluster.lives, [from]: life } });
    elect(node, ({ leader }) => leader === from || leader === null);
  } else {
    // Check on every heartbeat, not only when a session begins: a restarted controller starts with a session for each
    // broker, and may have stored a partition without a leader.
    const { uncleanElection } = node.options;
    elect(node, ({ leader, inSync }) => leader === null && (uncleanElection || inSync.includes(from)));
  }
  const now = node.durable.cluster!.version;
  if (now !== before) informAll(node);
  else if (version !== now) inform(node, from);
}

export function onSessionsTimer(node: PartitionedLogNode): void {
  const { volatile, options } = node;
  const since = node.monotonic() - ms(options.sessionMs);
  for (const [broker, heardAt] of volatile.sessions) if (heardAt < since) fence(node, broker);
  checkMembers(node);
  node.setTimer('sessions', ms(options.heartbeatMs));
}

/** Declares a broker dead, removes it from every ISR and elects new leaders for its partitions. */
function fence(node: PartitionedLogNode, broker: NodeId): void {
  node.mark('fenced', { broker }, 'the broker’s session timed out');
  node.volatile.sessions.delete(broker);
  const partitions = node.durable.cluster!.partitions.map((state) => without(state, broker));
  change(node, { partitions });
  elect(node, ({ leader }) => leader === broker);
  informAll(node);
}

/**
 * Removes a broker from the ISR, unless it is the last member. The last member is kept because no other replica is
 * known to have all committed records.
 */
function without(state: PartitionState, broker: NodeId): PartitionState {
  if (!state.inSync.includes(broker) || state.inSync.length === 1) return state;
  return { ...state, inSync: state.inSync.filter((replica) => replica !== broker), version: state.version + 1 };
}

function change(node: PartitionedLogNode, changes: Partial<Cluster>): void {
  const cluster = node.durable.cluster!;
  node.durable.cluster = { ...cluster, ...changes, version: cluster.version + 1 };
}

/** Elects a leader for each partition that matches `needsLeader`. */
function elect(node: PartitionedLogNode, needsLeader: (state: PartitionState) => boolean): void {
  const { partitions } = node.durable.cluster!;
  const next = partitions.map((state, partition) => (needsLeader(state) ? elected(node, state, partition) : state));
  if (next.some((state, partition) => state !== partitions[partition])) change(node, { partitions: next });
}

function elected(node: PartitionedLogNode, state: PartitionState, partition: number): PartitionState {
  const alive = replicasOf(node, partition).filter((replica) => node.volatile.sessions.has(replica));
  const candidates = alive.filter((replica) => state.inSync.includes(replica));
  const leader = candidates.find((replica) => replica !== state.leader) ?? candidates[0] ?? null;
  const next = { leaderEpoch: state.leaderEpoch + 1, version: state.version + 1 };
  if (leader !== null) return { ...next, leader, inSync: state.inSync };
  const unclean = node.options.uncleanElection ? alive[0] : undefined;
  if (unclean !== undefined) {
    node.mark('elected-unclean', { partition, leader: unclean }, 'no in-sync replica is alive');
    return { ...next, leader: unclean, inSync: [unclean] };
  }
  if (state.leader === null) return state;
  node.mark('without-leader', { partition }, 'no in-sync replica is alive');
  return { ...next, leader: null, inSync: state.inSync };
}

/**
 * Handles a leader's request to change the ISR (KIP-497). At most one change is accepted per version, so a late or
 * duplicated request has no effect. A request for the current version is never rejected; brokers that are considered
 * dead are simply left out of the new ISR.
 */
export function onAlterInSync(
  node: PartitionedLogNode,
  { partition, leaderEpoch, version, inSync }: MessageOfType<PartitionedLog, 'AlterInSync'>,
  from: NodeId,
): void {
  const { partitions } = node.durable.cluster!;
  const state = partitions[partition]!;
  if (state.leader === from && state.leaderEpoch === leaderEpoch && state.version === version) {
    const alive = inSync.filter((replica) => replica === from || node.volatile.sessions.has(replica));
    const changed = { ...state, inSync: alive, version: version + 1 };
    change(node, { partitions: partitions.map((one, i) => (i === partition ? changed : one)) });
    node.mark('changed-in-sync', { partition, inSync: alive });
  }
  inform(node, from);
}
