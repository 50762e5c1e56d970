import type { FigureOf } from '../parts/figure.js';
import { showValue } from '../parts/values.js';
import type { MessageQueue } from './shape.js';

/** Shows the queue's messages (dashed if delivered but not acknowledged), and each consumer's backlog and progress. */
export const messageQueueFigure: FigureOf<MessageQueue> = ({ durable: { queue, database }, volatile }) => {
  const waiting = queue.messages.map(({ id, body, receives }) => ({
    text: showValue(body),
    group: receives,
    isFinal: volatile !== null && !volatile.queue.invisible.has(id),
  }));
  const backlog = (volatile?.consumer.backlog ?? []).map(({ body }) => ({ text: showValue(body) }));
  return {
    facts: { done: database.effects === 0 ? null : database.effects, 'last processed': database.last },
    rows: [{ cells: [...waiting, ...backlog] }],
  };
};
