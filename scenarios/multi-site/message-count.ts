import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a write reaches n sites',
  formula: 'n − 1',
  source: 'by counting: one delta for each other site',
  predicted: (n) => n - 1,
  config: (n) => ({ nodes: n, ...ask('write', { key: 'x', value: 1 }, 'n1') }),
};
