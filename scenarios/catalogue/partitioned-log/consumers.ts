import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { CLUSTER, never, oneCourse, producers } from './workload.js';

/** Four seconds of records, and time to consume the rest. */
const course = {
  protocol: partitionedLog,
  nodes: [...CLUSTER, 'a', 'b'],
  until: '7s',
  clients: { ...producers, stop: '4s' },
} as const satisfies Partial<ScenarioDefinition>;

/** The faults of these scenarios end at least this long before the run does. */
const STALL = { stallMsMax: 1_400 };

// -- Who consumes what --

export const takesOver: ScenarioDefinition = {
  ...course,
  ...oneCourse,
  name: 'partitioned-log/next-consumer',
  summary: 'A consumer dies after offset 3, and another one resumes at 4.',
  teaches:
    'The coordinator keeps how far each partition was consumed. It notices after a session that a consumer is silent, and gives its ' +
    'partitions to others, which go on at these offsets.',
  nodes: [...CLUSTER, 'a', 'b'],
  options: { ...oneCourse.options, workMs: 40 },
  until: '3s',
  clients: { ...producers, operationsMax: 10 },
  faults: [{ do: 'crash', whom: 'a', when: { mark: 'effect', nth: 4 } }],
};

export const idleConsumer: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/idle-consumer',
  summary: 'Two partitions and three consumers: the third one has nothing to do, until another one crashes.',
  teaches:
    'A partition has one consumer of a group at a time, so more consumers than partitions bring no speed. They only stand by. More ' +
    'partitions are the way to more speed.',
  nodes: [...CLUSTER, 'a', 'b', 'c'],
  options: { ...STALL, partitions: 2 },
  faults: [{ do: 'crash', whom: 'a', at: '2s' }],
};

export const consumerRestart: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/consumer-restart',
  summary: 'A consumer restarts within its session and gets its partitions back without a rebalance.',
  teaches: 'Members are static (KIP-345), so a quick restart of one consumer does not interrupt the others.',
  options: STALL,
  until: '4s',
  clients: { ...producers, stop: '2s' },
  faults: [{ do: 'crash', whom: 'a', at: '1s', for: '50ms' }],
  properties: [never('there is no second rebalance', { mark: 'rebalanced', detail: { generation: 2 } })],
};

export const rebalanceTimeout: ScenarioDefinition = {
  ...idleConsumer,
  name: 'partitioned-log/rebalance-timeout',
  summary: 'A consumer crashes, and a second one crashes just before the rebalance. The third one gets all partitions.',
  teaches: 'A rebalance waits for every member that the coordinator takes for alive, but only for rebalanceMs.',
  until: '3s',
  clients: { ...producers, count: 2, stop: '1500ms' },
  faults: [
    { do: 'crash', whom: 'a', at: '500ms' },
    { do: 'crash', whom: 'b', at: '700ms' },
  ],
};

// -- Order --

const fifo = {
  property: 'uniform FIFO order',
  broadcast: { event: 'invoke', name: 'send' },
  deliver: { mark: 'effect' },
  message: 'value',
} as const satisfies NonNullable<ScenarioInput['properties']>[number];

export const orderOfAKey: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/order-of-a-key',
  summary: 'A producer sends records of one key, and a consumer gets them in the order in which they were sent.',
  teaches: 'Records of a key are in one partition, and a partition has an order.',
  nodes: [...CLUSTER, 'a'],
  options: { ...STALL, delivery: 'at-least-once', workMs: 60 },
  clients: { ...course.clients, count: 1, keys: 1, think: { exponential: { mean: '5ms' } } },
  properties: [fifo],
};

export const orderAcrossKeys: ScenarioDefinition = {
  ...orderOfAKey,
  name: 'partitioned-log/order-across-keys',
  summary: 'The same with records of several keys: the consumer gets some of them before earlier ones.',
  teaches: 'Between partitions there is no order. What must stay in order needs the same key.',
  clients: { ...orderOfAKey.clients!, keys: 6 },
  expects: { violation: 'uniform FIFO order' },
};

// -- Delivery --

/** Consumers crash now and then, and come back within their session. */
const crashes = [
  { do: 'crash', whom: { random: 1, of: ['a', 'b'] }, at: '500ms', for: '50ms', times: 20, every: '170ms' },
] as const satisfies ScenarioInput['faults'];

export const consumerCrash: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/consumer-crash',
  summary: 'Consumers crash again and again. Each record has its effect once.',
  teaches:
    'The effect of a record and the offset behind it are written in one step, as in a transaction of Kafka. With --bug ' +
    'commits-polled-records offsets run ahead of the work, and a crash skips records.',
  options: STALL,
  faults: crashes,
};

export const doubled: ScenarioDefinition = {
  ...consumerCrash,
  name: 'partitioned-log/at-least-once-doubles',
  summary: 'Consumers commit the offset after the effect, and crash between the two: the effect comes twice.',
  teaches:
    'This is at least once: nothing is lost, and some of it is done again. It is enough where doing it again does no harm.',
  options: { delivery: 'at-least-once' },
  faults: [{ do: 'crash', whom: 'subject', when: { mark: 'effect', nth: 5 }, for: '50ms', times: 5 }],
  expects: { violation: 'No Effect Twice' },
};

export const skipped: ScenarioDefinition = {
  ...consumerCrash,
  name: 'partitioned-log/at-most-once-skips',
  summary: 'Consumers commit the offset before they work on a record, and crash at work: the record has no effect.',
  teaches: 'This is at most once: nothing is done twice, and some of it never.',
  options: { delivery: 'at-most-once', promise: 'at-least-once' },
  expects: { violation: 'No Record Skipped' },
};

export const atMostOnce: ScenarioDefinition = {
  ...consumerCrash,
  name: 'partitioned-log/at-most-once',
  summary:
    'Consumers commit the offset before they work on a record, and crash again and again: no record has its effect twice.',
  teaches:
    'This scenario checks at-most-once delivery by its own promise. partitioned-log/at-most-once-skips shows the price.',
  options: { ...STALL, delivery: 'at-most-once', promise: 'at-most-once' },
};

export const workedTwice: ScenarioDefinition = {
  ...consumerCrash,
  name: 'partitioned-log/effectively-once-works-twice',
  summary: 'Consumers crash when they have processed a record, before they commit: another one processes it again.',
  teaches:
    'Effectively once speaks of the effect, which is written with the offset. The work itself is repeated, with all that it does outside, ' +
    'such as a letter that is posted.',
  faults: [{ do: 'crash', whom: 'subject', when: { mark: 'processed', nth: 5 }, for: '50ms', times: 5 }],
  properties: [
    {
      property: 'at most once',
      ...{ sent: { event: 'invoke', name: 'send' }, delivered: { mark: 'processed' }, message: 'value' },
    },
  ],
  expects: { violation: 'at most once' },
};

export const pausedConsumer: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/paused-consumer',
  summary: 'A consumer is frozen for longer than its session, and goes on as if its partitions were still its own.',
  teaches:
    'Its offsets are from an earlier generation, and the coordinator refuses them. With --bug ignores-generations it takes them, and ' +
    'records have their effect a second time.',
  options: { ...STALL, workMs: 20 },
  until: '9s',
  clients: { ...course.clients, stop: '7s' },
  faults: [{ do: 'pause', whom: { random: 1, of: ['a', 'b'] }, at: '700ms', for: '900ms', times: 7, every: '1s' }],
};

export const poison: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/poison',
  summary: 'No consumer can process some of the records. Each of them is tried three times, and then set aside.',
  teaches:
    'A partition is consumed in order, so a record that always fails would hold up all behind it. It goes to the dead-letter queue, ' +
    'where a person can look at it later.',
  options: STALL,
  clients: {
    ...course.clients,
    operations: [
      { request: 'send', weight: 9 },
      { request: 'send', args: { key: '$key', value: 'poison' } },
    ],
  },
};

// -- Speed --

export const slowConsumer: ScenarioDefinition = {
  ...course,
  name: 'partitioned-log/slow-consumer',
  summary:
    'Records come faster than consumers work. The backlog grows in the log, and is consumed when producers pause.',
  teaches:
    'A consumer asks for records when it has few left. So it is never flooded, and producers do not notice how far behind it is.',
  options: { ...STALL, workMs: 50 },
  until: '12s',
  clients: { ...course.clients, stop: '3s' },
};

export const tooSlowConsumer: ScenarioDefinition = {
  ...slowConsumer,
  name: 'partitioned-log/too-slow-consumer',
  summary: 'The same with logs that keep 10 records: old ones are deleted before the consumers get to them.',
  teaches:
    'The log is the only buffer, and it is finite. How long it keeps records is how far a consumer may lag behind.',
  options: { workMs: 50, retainedMax: 10 },
  expects: { violation: 'No Record Skipped' },
};
