import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a transaction with n participants commits and is forgotten',
  formula: '4n',
  source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.4',
  predicted: (n) => 4 * n,
  config: (n) => ({ nodes: n + 1, ...ask('begin', { no: [] }, 'n1') }),
};
