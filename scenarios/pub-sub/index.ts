import { appServer } from '../../protocols/app-server/protocol.js';
import { idempotency } from '../../protocols/idempotency/protocol.js';
import { pubSub } from '../../protocols/pub-sub/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { rateLimiter } from '../../protocols/rate-limiter/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { priorities } from './experiments/priorities.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { stormy } from './stormy.js';
import { publish, series } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type Property = NonNullable<SystemDefinition['properties']>[number];

/** Requires that the subscriber of a queue has acknowledged every confirmed message by the end of the run. */
function allAcknowledged(queue: string): Property {
  return {
    property: 'at least once',
    name: `${queue} acknowledges every message`,
    sent: { event: 'ok', name: 'publish' },
    delivered: { mark: 'acknowledged', detail: { queue } },
    message: 'value',
    complete: true,
  };
}

/** A campaign of 30 messages is followed by a one-time password, for a provider that sends 20 messages per second. */
const passwordAfterCampaign = {
  network: { latency: '1ms' },
  script: [...series(30, 'bulk', 0, 3), publish(200, 'otp', 4711, 9, 'c2')],
  properties: [
    {
      property: 'leadsTo',
      name: 'the password is sent within 250 ms',
      when: { event: 'invoke', node: 'c2' },
      then: { mark: 'acknowledged', detail: { key: 'otp' } },
      within: '250ms',
    },
  ],
  until: '2500ms',
} satisfies Partial<SystemDefinition>;

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    name: 'pub-sub/topics',
    summary: 'A topic exchange copies each event to the queues whose patterns match its routing key.',
    teaches:
      'In a binding, * matches one word and # matches zero or more. The publisher does not know who subscribes. With ' +
      '--bug hash-needs-a-word, order.# misses the key order, and the publisher gets a confirmation all the same.',
    parts: {
      broker: {
        protocol: pubSub,
        uses: { subscribers: ['billing', 'mailer', 'audit'] },
        options: {
          queues: [
            { name: 'orders', to: 'billing', bindings: ['order.#'] },
            { name: 'emails', to: 'mailer', bindings: ['*.created', '#.paid'] },
            { name: 'audit', to: 'audit', bindings: ['#'], request: 'append' },
          ],
        },
      },
      billing: { protocol: appServer },
      mailer: { protocol: appServer },
      audit: { protocol: raft },
    },
    script: ['order.created', 'user.created', 'order.eu.paid', 'order', 'user.eu.created'].map((key, i) =>
      publish(500 + 100 * i, key, i + 1),
    ),
    properties: [allAcknowledged('audit')],
    until: '1500ms',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'pub-sub/slow-subscriber',
    summary: 'A fanout exchange feeds a fast and a slow subscriber. Only the slow one’s queue grows and overflows.',
    teaches:
      'Messages arrive at 40 per second and the slow subscriber handles 10, so its queue grows by 30 per second and ' +
      'is full after one second. From then on it drops its oldest messages, three in four. With --set ' +
      'parts.broker.options.overflow=reject-publish, it refuses the newest ones instead.',
    parts: {
      broker: {
        protocol: pubSub,
        uses: { subscribers: ['fast', 'slow'] },
        options: { exchange: 'fanout', prefetch: 2, lengthMax: 30 },
      },
      fast: { protocol: appServer, options: { threads: 1, serviceMs: 5, serviceTimes: 'constant' } },
      slow: { protocol: appServer, options: { threads: 1, serviceMs: 100, serviceTimes: 'constant' } },
    },
    network: { latency: '1ms' },
    script: series(80, 'price', 0, 25),
    properties: [
      allAcknowledged('fast'),
      {
        property: 'always',
        name: 'fast drops nothing',
        holds: { not: { mark: 'dropped', detail: { queue: 'fast' } } },
      },
    ],
    until: '2100ms',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'pub-sub/dead-letters',
    summary: 'A subscriber fails every delivery. After three attempts, each message moves to a dead-letter queue.',
    teaches:
      'Without a limit on attempts, a requeued message returns to the head of its queue forever. Here a store ' +
      'archives the dead letters. With --bug credits-twice, each dead letter raises the prefetch limit by one.',
    parts: {
      broker: {
        protocol: pubSub,
        uses: { subscribers: ['worker', 'archive'] },
        options: {
          exchange: 'direct',
          queues: [
            { name: 'jobs', to: 'worker', prefetch: 2, attemptsMax: 3, backoffMs: 0, deadLetterTo: 'dead' },
            { name: 'dead', to: 'archive', request: 'append' },
          ],
        },
      },
      worker: { protocol: appServer, options: { serviceMs: 50, serviceTimes: 'constant', errorFraction: 1 } },
      archive: { protocol: raft },
    },
    script: series(6, 'jobs', 500, 25),
    properties: [allAcknowledged('dead')],
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'pub-sub/webhooks',
    summary: 'A webhook endpoint’s replies are lost for a second. Retries back off, and each event takes effect once.',
    teaches:
      'The broker cannot tell a lost request from a lost reply, so it delivers at least once. Every attempt carries ' +
      'the same delivery ID, by which the endpoint recognizes duplicates. With --bug new-id-per-attempt, it cannot.',
    parts: {
      broker: { protocol: pubSub, uses: { subscribers: 'endpoint' }, options: { request: 'append', timeoutMs: 100 } },
      endpoint: { protocol: idempotency, uses: { backend: 'ledger' } },
      ledger: { protocol: raft },
    },
    script: series(5, 'payments', 500, 200),
    faults: [{ do: 'link', from: 'endpoint', to: 'broker', rule: { loss: 1 }, at: '650ms', for: '1s' }],
    properties: [allAcknowledged('endpoint')],
    until: '3s',
  },
  {
    ...passwordAfterCampaign,
    name: 'pub-sub/rate-limited-provider',
    summary: 'A provider refuses messages above its rate limit. A one-time password overtakes the bulk messages.',
    teaches:
      'Each refusal pauses the whole queue, so the backlog stays at the broker, where priorities apply. With --set ' +
      'parts.broker.options.priorityMax=0, the password waits for the whole campaign.',
    parts: {
      broker: {
        protocol: pubSub,
        uses: { subscribers: 'provider' },
        options: { prefetch: 1, backoffPer: 'queue', backoffMs: 50, jitter: 'none' },
      },
      provider: { protocol: rateLimiter, uses: { backend: 'sms' }, options: { limit: 20, burst: 1 } },
      sms: { protocol: appServer, options: { serviceMs: 1, serviceTimes: 'constant' } },
    },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...passwordAfterCampaign,
    name: 'pub-sub/large-prefetch',
    summary:
      'With a large prefetch, the whole campaign waits at the provider, and an urgent message cannot overtake it.',
    teaches:
      'Priorities order only the messages that are still at the broker. This provider queues what exceeds its rate ' +
      'limit, first in, first out. With --set parts.broker.options.prefetch=1, the password is sent in time.',
    parts: {
      broker: { protocol: pubSub, uses: { subscribers: 'provider' }, options: { prefetch: 50, timeoutMs: 5_000 } },
      provider: {
        protocol: rateLimiter,
        uses: { backend: 'sms' },
        options: { algorithm: 'leaky-bucket', limit: 20, queueMax: 50 },
      },
      sms: { protocol: appServer, options: { serviceMs: 1, serviceTimes: 'constant' } },
    },
    expects: { violation: 'the password is sent within 250 ms' },
    swarm: NO_ADDED_FAULTS,
  },
  stormy,
  priorities,
];
