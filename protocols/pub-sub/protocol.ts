import { defineProtocol } from '../../engine/index.js';
import { declarationProblem, SETTINGS } from './declarations.js';
import { dispatch, onBackoffEnd, onOutcome } from './delivery.js';
import { onPublish } from './exchange.js';
import { invariants } from './invariants.js';
import { openQueues } from './queue.js';
import type { Broker, PubSub } from './shape.js';

export type { PubSub, PubSubOptions, QueueDeclaration } from './shape.js';

function thenDispatch<Args extends unknown[]>(handler: (node: Broker, ...args: Args) => void) {
  return (node: Broker, ...args: Args): void => {
    handler(node, ...args);
    dispatch(node);
  };
}

/** A message broker. Its exchange copies each message to the matching queues, which push it to other parts. */
export const pubSub = defineProtocol<PubSub>({
  name: 'pub-sub',
  source: 'AMQP 0-9-1, 2008, section 3.1; RabbitMQ’s priority, length limit and dead-letter extensions',
  summary: 'A broker with a fanout, direct or topic exchange, priority queues, prefetch, retries and dead letters.',
  // If the network duplicated a request, a full queue could reject one copy and later accept the other.
  faultModel: { disk: true, duplicates: false },
  options: {
    exchange: 'topic',
    queues: [],
    request: 'work',
    prefetch: 10,
    priorityMax: 9,
    lengthMax: 1_000,
    overflow: 'drop-head',
    timeoutMs: 1_000,
    attemptsMax: null,
    backoffPer: 'message',
    backoffMs: 100,
    backoffMsMax: 1_000,
    jitter: 'equal',
  },
  validOptions: {
    exchange: ['fanout', 'direct', 'topic'],
    queues: { expected: 'a list of queues', accepts: Array.isArray },
    ...SETTINGS,
  },
  optionsToTry: [{ prefetch: [1, 2] }, { backoffPer: ['message', 'queue'] }, { priorityMax: [0, 1] }],
  wiringConflict: (options, backends, nodes) => declarationProblem(options, backends('subscribers'), nodes),
  ports: { subscribers: { summary: 'the parts to which the queues deliver', many: true } },
  durable: () => ({ store: { lastId: 0, deliveries: 0, queues: new Map(), publishers: new Map() } }),
  volatile: () => ({ queues: new Map(), lastRouting: null }),
  onStart: thenDispatch(openQueues),
  requests: { publish: { key: 'string', value: 'any', 'priority?': 'number', 'mandatory?': 'boolean' } },
  onRequest: { publish: thenDispatch(onPublish) },
  onResult: { subscribers: thenDispatch(onOutcome) },
  onTimer: { backoff: thenDispatch(onBackoffEnd) },
  queueLength({ durable, volatile }) {
    let waiting = 0;
    for (const [name, { inFlight }] of volatile.queues)
      waiting += durable.store.queues.get(name)!.messages.length - inFlight.size;
    return waiting;
  },
  marks: ['published', 'unroutable', 'rejected', 'acknowledged', 'requeued', 'dead-lettered', 'dropped'],
  invariants,
  bugs: {
    'hash-needs-a-word': {
      summary: 'In a topic binding, # matches one or more words, so order.# misses the key order.',
      property: 'Correct Routing',
      source: 'cloudamqp/lavinmq issue 1607, 2026; fridujo/rabbitmq-mock issue 137, 2020',
      scenario: 'pub-sub/topics',
    },
    'credits-twice': {
      summary:
        'A message that uses up its attempts returns its prefetch credit twice: once as failed, once as removed.',
      property: 'Prefetch Limit',
      source: 'rabbitmq/rabbitmq-server pull request 5609, 2022',
      scenario: 'pub-sub/dead-letters',
    },
    'new-id-per-attempt': {
      summary: 'Each retry of a webhook carries a new delivery ID, so the receiver cannot recognize the duplicate.',
      property: 'Stable Delivery ID',
      source: 'alexfalkowski/go-service pull request 3077, 2026; liwala/ay-framework issue 252, 2026',
      scenario: 'pub-sub/webhooks',
    },
  },
});
