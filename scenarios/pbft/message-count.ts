import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'one write',
  formula: '2n(n − 1)',
  source: 'Castro and Liskov 1999, figure 1',
  predicted: (n) => 2 * n * (n - 1),
  config: (n) => ({ nodes: n, options: { statusMs: 60_000 }, ...ask('write', { key: 'x', value: 1 }, 'n1') }),
};
