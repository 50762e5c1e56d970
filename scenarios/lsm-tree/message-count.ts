import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a write on one node, including client messages',
  formula: '2',
  source: 'one request and its reply',
  predicted: () => 2,
  config: () => ({ nodes: 1, ...ask('write', { key: 'x', value: 1 }, 'n1') }),
  counted: ['request:write', 'reply:ok'],
};
