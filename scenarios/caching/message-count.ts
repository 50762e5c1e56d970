import { ask, nodesOf, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a read that misses the cache',
  formula: '6',
  source: 'by counting: three round trips, the last of which fills the cache',
  predicted: () => 6,
  config: (n) => ({ nodes: ['cache', 'store', ...nodesOf(n)], ...ask('read', { key: 'x' }, 'n1') }),
};
