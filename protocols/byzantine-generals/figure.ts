import type { FigureOf } from '../parts/figure.js';
import type { ByzantineGenerals } from './protocol.js';

/** Shows each order that a general has heard, with the path that it took. */
export const byzantineGeneralsFigure: FigureOf<ByzantineGenerals> = ({ volatile }) => ({
  facts: { decision: volatile?.decision ?? null },
  rows: [
    {
      name: 'heard',
      cells: Array.from(volatile?.heard ?? [], ([path, order]) => ({ text: String(order), group: path })),
    },
  ],
});
