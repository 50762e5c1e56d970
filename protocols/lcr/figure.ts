import type { FigureOf } from '../parts/figure.js';
import type { Lcr } from './shape.js';

/** Shows a node's UID and the leader's UID, if known. */
export const lcrFigure: FigureOf<Lcr> = ({ durable: { identity }, volatile }) => ({
  facts: { UID: identity, leader: volatile?.leader ?? null },
});
