import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a value is chosen and acceptors notify every learner',
  formula: '(n − 1)(n + 3)',
  source: 'Lamport 2001, 2.2 and 2.3',
  predicted: (n) => 3 * (n - 1) + n * (n - 1),
  config: (n) => ({ nodes: n, ...ask('propose', { value: 'a' }, 'n1') }),
};
