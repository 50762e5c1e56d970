import type { MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a round of pull gossip in which nothing has changed',
  formula: 'n',
  source: 'Demers et al. 1987, section 1.3: every node asks one partner',
  predicted: (n) => n,
  config: (n) => ({ nodes: n, options: { style: 'pull', roundMs: 2_000, staggered: false } }),
};
