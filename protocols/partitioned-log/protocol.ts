import { defineProtocol } from '../../engine/index.js';
import {
  CONSUMER_CALL_OPTIONS,
  CONSUMER_CALL_RULES,
  CONSUMER_PORTS,
  consumerResults,
  consumerWiringConflict,
} from '../parts/consumer-calls.js';
import { onFetchTimer, onHeartbeatTimer, onLagTimer, onMetadata, startBroker } from './broker.js';
import { partitionedLogBugs } from './bugs.js';
import { onAlterInSync, onHeartbeat, onSessionsTimer, startController } from './controller.js';
import {
  onAssign,
  onAttemptEnded,
  onCommitted,
  onPolled,
  onPollTimer,
  onRejoin,
  onStillHereTimer,
  onWorkTimer,
  startConsumer,
} from './consumer.js';
import { onBeginAt, onEpochEnds, onRecords } from './follower.js';
import { assign, onCommit, onJoin, onStillHere } from './group.js';
import { partitionedLogInvariants } from './invariants.js';
import { consumersOf, controllerOf } from './layout.js';
import { onEpochEnd, onFetch, onSend, onTake, onWritten } from './leader.js';
import { onPoll, unprocessedRecords } from './polling.js';
import type { PartitionedLog } from './shape.js';

export type { Acks, Delivery, PartitionedLog, PartitionedLogBug, PartitionedLogOptions } from './shape.js';

const NO_EFFECTS = { count: 0, partition: 0, offset: 0, value: 0 };
const COUNT = { min: 1, integer: true };
const DELIVERIES = ['at-most-once', 'at-least-once', 'effectively-once'] as const;

/** A Kafka-style replicated log with a controller, partition leaders, in-sync replicas and a consumer group. */
export const partitionedLog = defineProtocol<PartitionedLog>({
  name: 'partitioned-log',
  faultModel: { disk: true },
  source: 'Kafka’s documentation; KIP-98, KIP-101, KIP-279, KIP-497; Gustafson’s TLA+ specification',
  summary: 'A Kafka-style log with partition leaders, in-sync replicas and a consumer group.',
  transport: 'connection',
  options: {
    brokers: 3,
    partitions: 3,
    acks: 'all',
    minInSync: 2,
    uncleanElection: false,
    heartbeatMs: 50,
    sessionMs: 300,
    lagMs: 400,
    fetchMs: 100,
    recordsPerFetchMax: 50,
    // Kafka keeps records for seven days, which is this many at one per second.
    retainedMax: 604_800,
    producersMax: 1_000,
    delivery: 'effectively-once',
    workMs: 10,
    pollMs: 25,
    recordsPerPollMax: 10,
    triesMax: 3,
    deadLettersMax: 100,
    rebalanceMs: 300,
    promise: 'effectively-once',
    keepsAcknowledged: true,
    stallMsMax: 0,
    ...CONSUMER_CALL_OPTIONS,
  },
  validOptions: {
    brokers: COUNT,
    partitions: COUNT,
    acks: ['none', 'leader', 'all'],
    minInSync: COUNT,
    heartbeatMs: { above: 0 },
    sessionMs: { above: 0 },
    lagMs: { above: 0 },
    fetchMs: { above: 0 },
    recordsPerFetchMax: COUNT,
    retainedMax: { min: 0, integer: true },
    producersMax: { min: 0, integer: true },
    delivery: DELIVERIES,
    workMs: { min: 0 },
    pollMs: { above: 0 },
    recordsPerPollMax: COUNT,
    triesMax: COUNT,
    deadLettersMax: COUNT,
    rebalanceMs: { above: 0 },
    promise: DELIVERIES,
    stallMsMax: { min: 0 },
    ...CONSUMER_CALL_RULES,
  },
  ports: CONSUMER_PORTS,
  wiringConflict: ({ request, brokers }, backends, nodes) =>
    consumerWiringConflict(request, backends, nodes, brokers + 2),
  optionsToTry: [
    { recordsPerFetchMax: [1, 2] },
    { recordsPerPollMax: [1, 2] },
    { retainedMax: [1, 5] },
    { partitions: [1] },
  ],
  durable: () => ({
    lives: 0,
    logs: {},
    cluster: null,
    group: { generation: 0, offsets: [], effects: NO_EFFECTS, deadLetters: [] },
  }),
  volatile: () => ({
    known: 0,
    replicas: [],
    sessions: new Map(),
    group: { members: new Map(), owners: [], joined: null },
    consumer: { generation: null, assigned: new Map(), task: null, effects: NO_EFFECTS },
  }),
  onStart(node, { damage }) {
    // Other nodes rely on the data that this node had synced, so it must halt if that data is lost.
    if (damage.length > 0) return node.halt(`the disk is damaged: ${damage.map(({ field }) => field).join(', ')}`);
    if (node.backends('backend').length > 0) node.volatile.hasBackend = true;
    if (node.id === controllerOf(node)) startController(node);
    else if (consumersOf(node).includes(node.id)) startConsumer(node);
    else startBroker(node);
  },
  onMessage: {
    Heartbeat: onHeartbeat,
    Metadata: onMetadata,
    AlterInSync: onAlterInSync,
    EpochEnd: onEpochEnd,
    EpochEnds: onEpochEnds,
    Fetch: onFetch,
    Records: onRecords,
    BeginAt: onBeginAt,
    Take: onTake,
    Written: onWritten,
    Join: onJoin,
    Assign: onAssign,
    StillHere: onStillHere,
    Rejoin: onRejoin,
    Commit: onCommit,
    Committed: onCommitted,
    Poll: onPoll,
    Polled: onPolled,
  },
  onTimer: {
    heartbeat: onHeartbeatTimer,
    sessions: onSessionsTimer,
    lag: onLagTimer,
    fetch: onFetchTimer,
    rebalance: assign,
    stillHere: onStillHereTimer,
    poll: onPollTimer,
    work: onWorkTimer,
  },
  requests: { send: { key: 'string', value: 'any' } },
  onRequest: {
    send(node, request) {
      if (node.volatile.replicas.length === 0) node.redirect(request.ref, null);
      else onSend(node, request);
    },
  },
  onResult: consumerResults(onAttemptEnded),
  queueLength: unprocessedRecords,
  termName: 'epoch',
  background: {
    Heartbeat: true,
    Metadata: true,
    StillHere: true,
    Fetch: true,
    Records: ({ records }) => records.length === 0,
    Poll: true,
    Polled: ({ records }) => records.length === 0,
  },
  roles: ['controller', 'leader', 'follower', 'consumer'],
  marks: [
    'became-leader',
    'began-anew',
    'changed-in-sync',
    'detected-truncation',
    'effect',
    'elected-unclean',
    'failed',
    'fenced',
    'processed',
    'rebalanced',
    'refused-commit',
    'set-aside',
    'skipped',
    'stepped-down',
    'truncated',
    'without-leader',
  ],
  role(node) {
    const { replicas } = node.volatile;
    if (node.id === controllerOf(node)) return { name: 'controller' };
    if (consumersOf(node).includes(node.id)) return { name: 'consumer' };
    // A node that leads several partitions shows the epoch of the first one.
    const led = replicas.find(({ role }) => role === 'leader');
    return led === undefined ? { name: 'follower' } : { name: 'leader', term: led.leaderEpoch };
  },
  invariants: partitionedLogInvariants,
  bugs: partitionedLogBugs,
});
