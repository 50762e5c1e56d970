import type { ScenarioInput } from '../../harness/schema/schema.js';
import { CLUSTER, never, scriptedSetup, producers } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Four seconds of traffic, followed by enough time to consume the backlog. */
const baseScenario = {
  nodes: [...CLUSTER, 'a', 'b'],
  until: '7s',
  clients: { ...producers, stop: '4s' },
} as const satisfies Partial<ScenarioInput>;

/** The faults in these scenarios end at least this long before the end of the run. */
const STALL = { stallMsMax: 1_400 };

// -- Partition assignment --

export const takesOver: ScenarioInput = {
  ...baseScenario,
  ...scriptedSetup,
  name: 'partitioned-log/next-consumer',
  summary: 'A consumer crashes after processing offset 3, and another consumer resumes at offset 4.',
  teaches:
    'The coordinator stores the committed offset of each partition. When a consumer’s session times out, its ' +
    'partitions are reassigned, and the new owners resume from those offsets.',
  nodes: [...CLUSTER, 'a', 'b'],
  options: { ...scriptedSetup.options, workMs: 40 },
  until: '3s',
  clients: { ...producers, operationsMax: 10 },
  faults: [{ do: 'crash', target: 'a', when: { mark: 'effect', nth: 4 } }],
};

export const idleConsumer: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/idle-consumer',
  summary: 'With two partitions and three consumers, the third consumer is idle until another one crashes.',
  teaches:
    'Within a group, a partition has only one consumer at a time, so extra consumers are just standbys. Higher ' +
    'throughput requires more partitions.',
  nodes: [...CLUSTER, 'a', 'b', 'c'],
  options: { ...STALL, partitions: 2 },
  faults: [{ do: 'crash', target: 'a', at: '2s' }],
};

export const consumerRestart: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/consumer-restart',
  summary: 'A consumer restarts within its session timeout and gets its partitions back without a rebalance.',
  teaches:
    'The group uses static membership (KIP-345), so a quick restart of one consumer does not interrupt the others.',
  options: STALL,
  until: '4s',
  clients: { ...producers, stop: '2s' },
  faults: [{ do: 'crash', target: 'a', at: '1s', for: '50ms' }],
  properties: [never('there is no second rebalance', { mark: 'rebalanced', detail: { generation: 2 } })],
};

export const rebalanceTimeout: ScenarioInput = {
  ...idleConsumer,
  name: 'partitioned-log/rebalance-timeout',
  summary:
    'One consumer crashes, and a second crashes just before the rebalance. The third consumer gets all partitions.',
  teaches: 'A rebalance waits for every member that the coordinator considers alive, but gives up after `rebalanceMs`.',
  until: '3s',
  clients: { ...producers, count: 2, stop: '1500ms' },
  faults: [
    { do: 'crash', target: 'a', at: '500ms' },
    { do: 'crash', target: 'b', at: '700ms' },
  ],
};

// -- Order --

const fifo = {
  property: 'uniform FIFO order',
  broadcast: { event: 'invoke', name: 'send' },
  deliver: { mark: 'effect' },
  message: 'value',
} as const satisfies NonNullable<ScenarioInput['properties']>[number];

export const orderOfAKey: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/order-of-a-key',
  summary:
    'A producer sends records with a single key, and a consumer receives them in the order in which they were sent.',
  teaches: 'All records with the same key go to the same partition, and each partition is totally ordered.',
  nodes: [...CLUSTER, 'a'],
  options: { ...STALL, delivery: 'at-least-once', workMs: 60 },
  clients: { ...baseScenario.clients, count: 1, keys: 1, think: { exponential: { mean: '5ms' } } },
  properties: [fifo],
  swarm: NO_ADDED_FAULTS,
};

export const orderAcrossKeys: ScenarioInput = {
  ...orderOfAKey,
  name: 'partitioned-log/order-across-keys',
  summary: 'A producer sends records with several keys, and the consumer receives some of them out of order.',
  teaches: 'There is no ordering across partitions. Records that must stay in order need the same key.',
  clients: { ...orderOfAKey.clients!, keys: 6 },
  expects: { violation: 'uniform FIFO order' },
  swarm: NO_ADDED_FAULTS,
};

// -- Delivery --

/** Consumers crash periodically and restart before their session times out. */
const crashes = [
  { do: 'crash', target: { random: 1, of: ['a', 'b'] }, at: '500ms', for: '50ms', times: 20, every: '170ms' },
] as const satisfies ScenarioInput['faults'];

export const consumerCrash: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/consumer-crash',
  summary: 'Consumers crash repeatedly, and each record still takes effect exactly once.',
  teaches:
    'A record’s effect and its offset are written atomically, as in a Kafka transaction. With ' +
    '--bug commits-polled-records, offsets run ahead of processing, and a crash skips records.',
  options: STALL,
  faults: crashes,
};

export const doubled: ScenarioInput = {
  ...consumerCrash,
  name: 'partitioned-log/at-least-once-doubles',
  summary: 'Consumers commit the offset after the effect. A crash between the two makes the record take effect twice.',
  teaches:
    'This is at-least-once delivery: no record is lost, but some are processed again. It is sufficient if processing ' +
    'is idempotent.',
  options: { delivery: 'at-least-once' },
  faults: [{ do: 'crash', target: 'subject', when: { mark: 'effect', nth: 5 }, for: '50ms', times: 5 }],
  expects: { violation: 'No Effect Twice' },
};

export const skipped: ScenarioInput = {
  ...consumerCrash,
  name: 'partitioned-log/at-most-once-skips',
  summary: 'Consumers commit the offset before processing a record. A crash during processing skips the record.',
  teaches: 'This is at-most-once delivery: no record is processed twice, but some are never processed.',
  options: { delivery: 'at-most-once', promise: 'at-least-once' },
  expects: { violation: 'No Record Skipped' },
};

export const atMostOnce: ScenarioInput = {
  ...consumerCrash,
  name: 'partitioned-log/at-most-once',
  summary: 'Consumers commit the offset before processing a record and crash repeatedly. No record takes effect twice.',
  teaches:
    'This scenario checks only the at-most-once guarantee. Records may be skipped; see ' +
    'partitioned-log/at-most-once-skips.',
  options: { ...STALL, delivery: 'at-most-once', promise: 'at-most-once' },
};

export const workedTwice: ScenarioInput = {
  ...consumerCrash,
  name: 'partitioned-log/effectively-once-works-twice',
  summary: 'Consumers crash after processing a record but before committing it, so the record is processed again.',
  teaches:
    'Effectively-once delivery covers only the effect that is written with the offset. The processing itself is ' +
    'repeated, including any external side effects such as sending an email.',
  faults: [{ do: 'crash', target: 'subject', when: { mark: 'processed', nth: 5 }, for: '50ms', times: 5 }],
  properties: [
    {
      property: 'at most once',
      sent: { event: 'invoke', name: 'send' },
      delivered: { mark: 'processed' },
      message: 'value',
    },
  ],
  expects: { violation: 'at most once' },
};

export const pausedConsumer: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/paused-consumer',
  summary:
    'A consumer pauses for longer than its session timeout, and then continues as if it still owned its partitions.',
  teaches:
    'The consumer’s commits belong to an earlier generation, so the coordinator rejects them. With ' +
    '--bug ignores-generations, it accepts them and records take effect twice.',
  options: { ...STALL, workMs: 20 },
  until: '9s',
  clients: { ...baseScenario.clients, stop: '7s' },
  faults: [{ do: 'pause', target: { random: 1, of: ['a', 'b'] }, at: '700ms', for: '900ms', times: 7, every: '1s' }],
};

export const poison: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/poison',
  summary: 'Some records cannot be processed. Each is attempted three times and then moved to the dead-letter queue.',
  teaches:
    'A partition is consumed in order, so a record that always fails would block all later records. Moving it to a ' +
    'dead-letter queue lets consumption continue and lets an operator inspect it later.',
  options: STALL,
  clients: {
    ...baseScenario.clients,
    operations: [
      { request: 'send', weight: 9 },
      { request: 'send', args: { key: '$key', value: 'poison' } },
    ],
  },
};

// -- Slow consumers --

export const slowConsumer: ScenarioInput = {
  ...baseScenario,
  name: 'partitioned-log/slow-consumer',
  summary:
    'Records arrive faster than consumers process them. The backlog grows in the log and drains when the producers ' +
    'stop.',
  teaches:
    'A consumer polls only when its buffer is running low, so it is never overloaded, and its lag does not affect ' +
    'producers.',
  options: { ...STALL, workMs: 50 },
  until: '12s',
  clients: { ...baseScenario.clients, stop: '3s' },
};

export const tooSlowConsumer: ScenarioInput = {
  ...slowConsumer,
  name: 'partitioned-log/too-slow-consumer',
  summary:
    'Slow consumers read from logs that retain only 10 records, so records are deleted before they are consumed.',
  teaches: 'The log is the only buffer, and it is finite. The retention limit determines how far a consumer may lag.',
  options: { workMs: 50, retainedMax: 10 },
  expects: { violation: 'No Record Skipped' },
  swarm: NO_ADDED_FAULTS,
};
