import type { FigureOf } from '../parts/figure.js';
import type { Bully } from './shape.js';

/** Shows a node's status, its coordinator, and the nodes that it has halted. */
export const bullyFigure: FigureOf<Bully> = ({ volatile }) => ({
  facts:
    volatile === null
      ? {}
      : {
          status: volatile.s,
          coordinator: volatile.c,
          'halted by': volatile.s === 'Normal' ? null : volatile.h,
          'halted nodes': volatile.up.length === 0 ? null : volatile.up.join(' '),
        },
});
