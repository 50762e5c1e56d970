import type { PlantedBug } from '../../engine/index.js';
import type { MessageQueue } from './shape.js';

/** Each planted bug changes one line of the protocol. */
export const bugs: { readonly [K in MessageQueue['bugs']]: PlantedBug } = {
  'acknowledges-before-processing': {
    summary: 'A consumer acknowledges a message before processing it (auto-ack).',
    property: 'no message is lost',
    source: 'AMQP 0-9-1, basic.consume: no-ack',
    scenario: 'message-queue/consumer-crash',
  },
  'removes-at-delivery': {
    summary: 'The queue deletes a message as soon as it delivers it.',
    property: 'no message is lost',
    source: 'Gray and Reuter 1993, chapter 10: a message is removed when its transaction commits',
    scenario: 'message-queue/consumer-crash',
  },
  'redelivers-to-nobody': {
    summary: 'A message stays invisible after its visibility timeout expires, so it is never redelivered.',
    property: 'delivered in the end',
    source: 'Amazon SQS, visibility timeout',
    scenario: 'message-queue/consumer-crash',
  },
  'remembers-in-memory': {
    summary:
      'A consumer keeps processed message IDs only in memory, so it processes a redelivered message again after a ' +
      'crash.',
    property: 'at most once',
    source: 'Helland 2012: idempotence requires a durable record of processed messages',
    scenario: 'message-queue/lost-acknowledgement',
  },
  'remembers-later': {
    summary: 'A consumer records a message as processed shortly after its effect, instead of in the same write.',
    property: 'at most once',
    source: 'Helland 2012: record the message in the same transaction as its effect',
    scenario: 'message-queue/lost-acknowledgement',
  },
  'forgets-producers': {
    summary: 'The queue does not deduplicate producer retries, so a retried message is enqueued twice.',
    property: 'at most once',
    source: 'Amazon SQS FIFO queues: message deduplication id',
    scenario: 'message-queue/lost-replies',
  },
  'reuses-numbers': {
    summary:
      'The queue persists its ID counter only once every eight messages and reuses IDs after a restart, so consumers ' +
      'discard new messages as duplicates.',
    property: 'no message is lost',
    source: 'Saltzer, Reed and Clark 1984: duplicates are detected by sequence number',
    scenario: 'message-queue/queue-crash',
  },
};
