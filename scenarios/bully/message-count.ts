import type { SimulationInput } from '../../engine/index.js';
import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'textbook variant: the highest node is down and the lowest starts',
  formula: '(n − 1)² + (n − 2)',
  source: 'Garcia-Molina 1982, worst case of the textbook variant',
  predicted: (n) => (n - 1) * (n - 1) + (n - 2),
  config: (n) => ({
    nodes: n,
    options: { variant: 'textbook', electsAtStart: false, checkMs: 5000, repairedAfterMs: 10 },
    faults: [{ do: 'crash', target: `n${n}`, at: 0 }] as NonNullable<SimulationInput['faults']>,
    ...ask('elect', {}, 'n1'),
  }),
};
