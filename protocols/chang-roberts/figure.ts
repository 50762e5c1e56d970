import type { FigureOf } from '../parts/figure.js';
import type { ChangRoberts } from './shape.js';

/** Shows a node's number and the leader's number, if known. */
export const changRobertsFigure: FigureOf<ChangRoberts> = ({ durable: { identity }, volatile }) => ({
  facts: { number: identity, leader: volatile?.leader ?? null },
});
