import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a transaction on one node, including client messages',
  formula: '2',
  source: 'one request and its reply',
  predicted: () => 2,
  config: () => ({ nodes: 1, ...ask('txn', [['r', 'x', null]], 'n1') }),
  counted: ['request:txn', 'reply:ok'],
};
