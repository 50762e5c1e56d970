import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { baseScenario, crashesAfterEffect, crashesAtWork, producers } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const lost = { ...baseScenario, faults: crashesAfterEffect } as const;

export const scenarios: readonly ScenarioDefinition[] = [
  {
    ...baseScenario,
    name: 'message-queue/happy-path',
    summary: 'Three producers, a queue and two consumers, with no faults. Each message takes effect exactly once.',
    teaches:
      'A message is invisible while a consumer processes it, and is deleted when the consumer acknowledges it. The ' +
      'rest of the protocol handles missing acknowledgements.',
    properties: [
      {
        property: 'exactly once',
        sent: { mark: 'sent' },
        delivered: { mark: 'effect' },
        message: 'body',
        complete: true,
      },
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'message-queue/consumer-crash',
    summary:
      'Consumers crash while processing messages. Those messages are redelivered after the visibility timeout and ' +
      'processed again.',
    teaches:
      'The queue is not notified of a crash; it only notices that an acknowledgement has timed out. With ' +
      '--bug acknowledges-before-processing, work that was never done is acknowledged. With ' +
      '--bug redelivers-to-nobody, the queue waits forever.',
    faults: crashesAtWork,
  },
  {
    ...lost,
    name: 'message-queue/lost-acknowledgement',
    summary:
      'A consumer crashes after processing a message, and its acknowledgement is lost. After restarting, it ignores ' +
      'the duplicate.',
    teaches:
      'The queue cannot distinguish lost work from a lost acknowledgement, so it redelivers the message. The ' +
      'consumer can tell the difference, provided that it recorded the message ID in the same write as the effect. ' +
      'With --bug remembers-in-memory or --bug remembers-later, it processes the message again.',
  },
  {
    ...lost,
    name: 'message-queue/careless-consumer',
    summary: 'An acknowledgement is lost and the consumer does not deduplicate, so the message takes effect twice.',
    teaches:
      'Exactly-once delivery is impossible. Exactly-once processing needs at-least-once delivery to an idempotent ' +
      'consumer.',
    options: { consumer: 'careless' },
    expects: { violation: 'at most once' },
  },
  {
    ...lost,
    name: 'message-queue/at-least-once',
    summary: 'A consumer that does not deduplicate still provides at-least-once processing: no message is lost.',
    teaches: 'If processing a message twice is harmless, the consumer needs no deduplication state.',
    options: { consumer: 'careless', promise: 'at-least-once' },
  },
  {
    ...baseScenario,
    name: 'message-queue/at-most-once',
    summary: 'The queue deletes each message on delivery. Consumers crash, and no message is processed twice.',
    teaches:
      'At-most-once delivery only requires never retrying. The cost is lost messages; see ' +
      'message-queue/at-most-once-loses.',
    options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-most-once' },
    faults: [...crashesAtWork, ...crashesAfterEffect],
  },
  {
    ...baseScenario,
    name: 'message-queue/at-most-once-loses',
    summary: 'The queue deletes each message on delivery, so messages are lost when a consumer crashes.',
    teaches:
      'If the queue deletes a message on delivery and the consumer crashes before processing it, the message is lost.',
    options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-least-once' },
    faults: crashesAtWork,
    expects: { violation: 'no message is lost' },
  },
  {
    ...baseScenario,
    name: 'message-queue/slow-consumer',
    summary:
      'Consumers pause for longer than the visibility timeout, so a message is redelivered before its first delivery ' +
      'is processed.',
    teaches:
      'A timeout is only a guess that a consumer has failed. When the guess is wrong, two deliveries of one message ' +
      'are outstanding at the same time. Here both go to the same consumer.',
    faults: [
      { do: 'pause', target: { random: 1, of: ['a', 'b'] }, at: '500ms', for: '700ms', times: 4, every: '900ms' },
    ],
  },
  {
    ...baseScenario,
    name: 'message-queue/slow-work',
    summary:
      'Processing takes 400 ms but the visibility timeout is 300 ms, so every acknowledgement arrives after a ' +
      'redelivery.',
    teaches:
      'Only the latest receipt can delete a message; in Amazon SQS, an older one may or may not. ' +
      'The visibility timeout must therefore exceed ' +
      'the processing time. Otherwise messages are processed repeatedly and never leave the queue.',
    options: { consumer: 'careless', sticky: false, promise: 'at-least-once', visibilityMs: 300, workMs: 400 },
    clients: { ...producers, count: 1, operationsMax: 1 },
    expects: { violation: 'delivered in the end' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'message-queue/two-memories',
    summary:
      'Any consumer may receive any message, but consumers do not share their deduplication state, so two of them ' +
      'process the same message.',
    teaches:
      'Deduplication state must be stored with the effect and shared by every consumer that may get the message. Use ' +
      'one database, or always route a message to the same consumer, as the other scenarios do.',
    options: { sticky: false },
    faults: [{ do: 'pause', target: 'subject', when: { mark: 'received', nth: 5 }, for: '700ms', times: 3 }],
    expects: { violation: 'at most once' },
  },
  {
    ...baseScenario,
    name: 'message-queue/queue-crash',
    summary: 'The queue crashes repeatedly and forgets which messages are being processed.',
    teaches:
      'After a restart, messages that were being processed become visible again, so many are delivered twice. ' +
      'Messages and the last ID are kept on disk. With --bug reuses-numbers, a new message gets an old ID and is ' +
      'discarded as a duplicate.',
    disk: { syncLatency: { uniform: ['500us', '3ms'] }, loseUnsynced: true, torn: 0.3 },
    faults: [{ do: 'crash', target: 'queue', at: '500ms', for: '60ms', times: 12, every: '290ms' }],
  },
  {
    ...baseScenario,
    name: 'message-queue/lost-replies',
    summary: 'Replies to producers are lost, so producers retry. The queue stores each message only once.',
    teaches:
      'A producer that gets no reply cannot know whether its message was stored. It therefore numbers its messages, ' +
      'and the queue remembers each producer’s last number. With --bug forgets-producers, a retried message is ' +
      'enqueued twice.',
    faults: [{ do: 'link', from: 'queue', to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '3s' }],
  },
];
