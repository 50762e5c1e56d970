import { falling, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'a worst-case election, including the announcement',
  formula: 'n(n + 1)/2 + n',
  source: 'Lynch 1996, LCR',
  predicted: (n) => (n * (n + 1)) / 2 + n,
  config: (n) => ({ nodes: n, options: { identities: falling(n), roundMs: 10 } }),
};
