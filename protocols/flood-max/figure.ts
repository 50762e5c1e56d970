import type { FigureOf } from '../parts/figure.js';
import type { FloodMax } from './shape.js';

/** Shows a node's UID and the largest UID it has seen. */
export const floodMaxFigure: FigureOf<FloodMax> = ({ durable: { identity }, volatile }) => ({
  facts: {
    UID: identity,
    'largest UID': volatile?.maxUid ?? null,
    round: volatile?.roundsDone ?? null,
    leader: volatile?.leader ?? null,
  },
});
