import type { FigureOf } from '../parts/figure.js';
import type { Broadcast } from './protocol.js';

/** Shows the chat as a node's application sees it, coloured by author, and the posts that the node holds back. */
export const broadcastFigure: FigureOf<Broadcast> = ({ durable: { delivered, held } }) => ({
  facts: { holds: held.map(({ text }) => text).join(', ') || null },
  rows: [{ name: 'delivered', cells: delivered.map(({ text, author }) => ({ text, group: author, isFinal: true })) }],
});
