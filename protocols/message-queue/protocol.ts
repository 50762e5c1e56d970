import { defineProtocol } from '../../engine/index.js';
import {
  CONSUMER_CALL_OPTIONS,
  CONSUMER_CALL_RULES,
  CONSUMER_PORTS,
  consumerResults,
  consumerWiringConflict,
} from '../parts/consumer-calls.js';
import { bugs } from './bugs.js';
import { startConsumer, onAttemptEnded, onDeliver, onPollTimer, onWorkDone, rememberLate } from './consumer.js';
import { invariants } from './invariants.js';
import { onAck, onPoll, onSend, onVisible, openQueue } from './queue.js';
import type { MessageQueue } from './shape.js';

export type { MessageQueue } from './shape.js';

/** A single-node message queue with visibility timeouts, redelivery and idempotent consumers. */
export const messageQueue = defineProtocol<MessageQueue>({
  name: 'message-queue',
  faultModel: { disk: true },
  source: 'Gray and Reuter 1993; Helland 2012; Saltzer, Reed and Clark 1984',
  summary: 'A message queue with acknowledgements, redelivery and idempotent consumers.',
  // Consumers rely on ordered delivery to know which messages can no longer be redelivered.
  transport: 'connection',
  options: {
    delivery: 'at-least-once',
    consumer: 'idempotent',
    sticky: true,
    visibilityMs: 300,
    workMs: 20,
    pollMs: 25,
    lengthMax: 200,
    promise: 'exactly-once',
    settles: true,
    ...CONSUMER_CALL_OPTIONS,
  },
  validOptions: {
    delivery: ['at-least-once', 'at-most-once'],
    consumer: ['idempotent', 'careless'],
    visibilityMs: { min: 0 },
    workMs: { min: 0 },
    pollMs: { above: 0 },
    lengthMax: { min: 1, integer: true },
    promise: ['exactly-once', 'at-least-once', 'at-most-once'],
    ...CONSUMER_CALL_RULES,
  },
  ports: CONSUMER_PORTS,
  wiringConflict: ({ request }, backends, nodes) => consumerWiringConflict(request, backends, nodes, 2),
  durable: () => ({
    queue: { lastId: 0, messages: [], taken: {} },
    database: { effects: 0, last: null, seen: [] },
  }),
  volatile: () => ({ queue: { invisible: new Set(), removed: null }, consumer: { backlog: [], seen: [] } }),

  onStart(node) {
    if (node.backends('backend').length > 0) node.volatile.hasBackend = true;
    if (node.id === node.members[0]) openQueue(node);
    else startConsumer(node);
  },
  requests: { send: { value: 'any' }, publish: { key: 'string', value: 'any' } },
  onRequest: { send: onSend, publish: onSend },
  onMessage: {
    Poll: (node, _, from) => onPoll(node, from),
    Deliver: (node, { delivery }) => onDeliver(node, delivery),
    Ack: (node, ack) => onAck(node, ack),
  },
  onTimer: {
    poll: onPollTimer,
    work: onWorkDone,
    visible: onVisible,
    remember: rememberLate,
  },
  onResult: consumerResults(onAttemptEnded),
  queueLength: ({ durable }) => durable.queue.messages.length,
  background: { Poll: true },
  roles: ['queue', 'consumer'],
  marks: ['done-before', 'effect', 'late-acknowledgement', 'received', 'sent', 'visible-again'],
  role: ({ id, members }) => ({ name: id === members[0] ? 'queue' : 'consumer' }),
  invariants,
  bugs,
});
