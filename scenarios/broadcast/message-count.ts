import type { MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'one reliable broadcast',
  formula: '(n − 1)²',
  source: 'by counting',
  predicted: (n) => (n - 1) * (n - 1),
  config: (n) => ({ nodes: n, options: { order: 'reliable', chat: [{ author: 'n1', atMs: 1000, text: 'Hello' }] } }),
};
