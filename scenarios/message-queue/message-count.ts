import { ask, nodesOf, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a queued message is processed',
  formula: '2',
  source: 'delivery and acknowledgement',
  predicted: () => 2,
  config: (n) => ({ nodes: ['queue', ...nodesOf(n - 1)], ...ask('send', { body: 1 }, 'queue') }),
  counted: ['Deliver', 'Ack'],
};
