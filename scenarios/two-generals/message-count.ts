import type { MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'an order and two acknowledgements, n messengers each',
  formula: '3n',
  source: 'by counting',
  predicted: (n) => 3 * n,
  config: (n) => ({ nodes: ['a', 'b'], options: { messengers: n, acknowledgements: 2 } }),
};
