import type { MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'one order with OM(1)',
  formula: '(n − 1)²',
  source: 'Lamport, Shostak and Pease 1982, section 3',
  predicted: (n) => (n - 1) * (n - 1),
  config: (n) => ({ nodes: n }),
};
