import { messageQueue } from '../../../protocols/message-queue/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { course, crashesAfterEffect, crashesAtWork, producers } from './workload.js';

export const happyPath: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/happy-path',
  summary: 'Three producers, a queue, two consumers. Nothing fails, and each message takes effect once.',
  teaches:
    'A message is invisible while a consumer works on it, and leaves the queue when that consumer acknowledges it. ' +
    'The rest of the protocol is for consumers that do not.',
  properties: [
    {
      property: 'exactly once',
      sent: { mark: 'sent' },
      delivered: { mark: 'effect' },
      message: 'body',
      complete: true,
    },
  ],
};

export const consumerCrash: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/consumer-crash',
  summary:
    'Consumers crash in the middle of their work; their messages become visible again after a while, and are done ' +
    'then.',
  teaches:
    'The queue is not told that a consumer is gone; it waits for the acknowledgement until a time-out. With --bug ' +
    'acknowledges-before-processing the acknowledgement comes for work that was never done; with --bug ' +
    'redelivers-to-nobody the queue waits for ever.',
  faults: crashesAtWork,
};

export const atMostOnce: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/at-most-once',
  summary: 'The queue forgets each message when it delivers it. Consumers crash, and nothing is done twice.',
  teaches: 'At most once is easy: never repeat anything. message-queue/at-most-once-loses shows the price.',
  options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-most-once' },
  faults: [...crashesAtWork, ...crashesAfterEffect],
};

export const atMostOnceLoses: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/at-most-once-loses',
  summary:
    'The same queue, which forgets each message when it delivers it, judged by whether messages get lost: they do.',
  teaches: 'If a message leaves the queue before its effect, a crash of the consumer decides whether it ever has one.',
  options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-least-once' },
  faults: crashesAtWork,
  expects: { violation: 'no message is lost' },
};

const lost = { ...course, protocol: messageQueue, faults: crashesAfterEffect } as const;

export const lostAcknowledgement: ScenarioDefinition = {
  ...lost,
  name: 'message-queue/lost-acknowledgement',
  summary:
    'A consumer has done its work and crashes, its acknowledgement is lost: the message comes again, and is known.',
  teaches:
    'The queue cannot tell lost work from a lost acknowledgement, and so it repeats the message. The consumer can, if ' +
    'it noted the message in the same write as the effect. With --bug remembers-in-memory or remembers-later it does ' +
    'the work again.',
};

export const carelessConsumer: ScenarioDefinition = {
  ...lost,
  name: 'message-queue/careless-consumer',
  summary: 'The same, with a consumer that remembers nothing: the message takes effect twice.',
  teaches:
    'Exactly-once delivery does not exist. What exists is delivery at least once to a consumer that remembers what it ' +
    'has done.',
  options: { consumer: 'careless' },
  expects: { violation: 'at most once' },
};

export const atLeastOnce: ScenarioDefinition = {
  ...lost,
  name: 'message-queue/at-least-once',
  summary: 'The careless consumer again, judged by its own promise: that no message is lost.',
  teaches: 'If doing the work twice does no harm, no memory is needed.',
  options: { consumer: 'careless', promise: 'at-least-once' },
};

export const slowConsumer: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/slow-consumer',
  summary:
    'Consumers are frozen for longer than a message is invisible: it comes again while the first delivery still waits.',
  teaches:
    'A time-out is a guess. It may be wrong, and then two deliveries of one message are out at once, at the same consumer here.',
  faults: [{ do: 'pause', whom: { random: 1, of: ['a', 'b'] }, at: '500ms', for: '700ms', times: 4, every: '900ms' }],
};

export const slowWork: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/slow-work',
  summary:
    'Work takes 400 ms, and a message is invisible for 300: each acknowledgement comes when the other consumer has the message.',
  teaches:
    'Only the latest receipt deletes a message, as in Amazon SQS. So the time-out must be longer than the work: otherwise messages are ' +
    'done again and again, and none ever leaves the queue.',
  options: { consumer: 'careless', sticky: false, promise: 'at-least-once', visibilityMs: 300, workMs: 400 },
  clients: { ...producers, count: 1, operationsMax: 1 },
  expects: { violation: 'delivered in the end' },
};

export const twoMemories: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/two-memories',
  summary: 'Any consumer may get any message, and each remembers only its own work: two consumers do the same work.',
  teaches:
    'The memory must be where the effect is, and all consumers that may get the message must share it: one database, ' +
    'or always the same consumer for the same message, as in all other scenarios here.',
  options: { sticky: false },
  faults: [
    { do: 'pause', whom: 'subject', when: { mark: 'received', nth: 5 }, for: '700ms', times: 3, every: '900ms' },
  ],
  expects: { violation: 'at most once' },
};

export const queueCrash: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/queue-crash',
  summary: 'The queue itself crashes again and again, and forgets which consumer has which message.',
  teaches:
    'Messages that were invisible are visible again, so that many come twice. Messages and the last number are on ' +
    'disk: with --bug reuses-numbers a new message gets the number of an old one, and its consumer takes it for done.',
  disk: { syncLatency: { uniform: ['500us', '3ms'] }, loseUnsynced: true, torn: 0.3 },
  faults: [{ do: 'crash', whom: 'queue', at: '500ms', for: '60ms', times: 12, every: '290ms' }],
};

export const lostReplies: ScenarioDefinition = {
  ...course,
  protocol: messageQueue,
  name: 'message-queue/lost-replies',
  summary: 'Answers to producers get lost, so that they send the same again: the queue takes it once.',
  teaches:
    'A producer that gets no answer does not know whether the queue has its message. So it numbers its messages, and ' +
    'the queue remembers the last number of each producer. With --bug forgets-producers one message is taken twice.',
  faults: [{ do: 'link', from: 'queue', to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '3s' }],
};
