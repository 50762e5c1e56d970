import { ask, nodesOf, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'acquire, read, write, release',
  formula: '7',
  source: 'by counting: three round trips and a release',
  predicted: () => 7,
  config: (n) => ({ nodes: ['lock', 'storage', ...nodesOf(n)], ...ask('add', {}, 'n1') }),
};
