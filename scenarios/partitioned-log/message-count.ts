import { ask, nodesOf, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a record is committed on n brokers',
  formula: '2(n − 1)',
  source: 'by counting: each follower receives the record and fetches the next',
  predicted: (n) => 2 * (n - 1),
  config: (n) => ({
    nodes: ['ctrl', ...nodesOf(n)],
    options: { brokers: n, partitions: 1, fetchMs: 60_000, lagMs: 60_000 },
    ...ask('send', { key: 'x', value: 1 }, 'n1'),
  }),
};
