import type { PlantedBug } from '../../engine/index.js';
import type { Sagas } from './shape.js';

export const bugs: { readonly [K in Sagas['bugs']]: PlantedBug } = {
  'compensates-again': {
    summary: 'A compensation is not idempotent, so retrying it after a lost acknowledgement refunds twice.',
    property: 'Nothing Is Made Or Lost',
    source: 'Microsoft, Cloud Design Patterns, Compensating Transaction: a step may run again, and must be idempotent',
    scenario: 'sagas/repeated-refund',
  },
  'forgets-early-undo': {
    summary: 'A compensation that arrives before its step is ignored, so the step runs afterwards and is never undone.',
    property: 'Nothing Is Made Or Lost',
    source: 'Microsoft, Cloud Design Patterns, Saga: with choreography, events can arrive in any order',
    scenario: 'sagas/early-compensation',
  },
  'confirms-early': {
    summary: 'An order is confirmed as soon as it is paid, although the stock reservation may still fail.',
    property: 'All Or Nothing',
    source: 'Richardson, Microservices Patterns, 9.2.2: a saga can fail until its pivot transaction commits',
    scenario: 'sagas/sold-out',
  },
  'orders-again': {
    summary: 'The orders service does not deduplicate retries, so a retried order starts a second saga.',
    property: 'No Order Twice',
    source: 'Helland 2012: requests are retried and must be idempotent',
    scenario: 'sagas/repeated-order',
  },
  'counts-again': {
    summary: 'The view reapplies events that it has already applied.',
    property: 'The View Is A Replay',
    source: 'Microsoft, Cloud Design Patterns, Idempotent Consumer',
    scenario: 'sagas/replay',
  },
};
