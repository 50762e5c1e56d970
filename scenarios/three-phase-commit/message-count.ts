import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a transaction with n participants commits',
  formula: '5n',
  source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.5',
  predicted: (n) => 5 * n,
  config: (n) => ({ nodes: n + 1, ...ask('begin', { no: [] }, 'n1') }),
  counted: ['VoteReq', 'Yes', 'PreCommit', 'Ack', 'Commit'],
};
