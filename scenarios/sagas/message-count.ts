import { ask, type MessageCount } from '../shared/message-count.js';

export const messageCount: MessageCount = {
  what: 'an order is paid, reserved and confirmed',
  formula: '4',
  source: 'by counting: one round trip to each of two services',
  predicted: () => 4,
  config: () => ({
    nodes: ['orders', 'payment', 'stock', 'view'],
    options: { refusedPayments: 0 },
    ...ask('order', { item: 'x', amount: 1 }, 'orders'),
  }),
  counted: ['Do', 'Done'],
};
