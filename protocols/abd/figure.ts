import type { FigureOf } from '../parts/figure.js';
import { showValue } from '../parts/values.js';
import type { Abd } from './shape.js';
import { showTag } from './tag.js';

/** Shows a node's registers with their tags, and its operations in progress. */
export const abdFigure: FigureOf<Abd> = ({ durable: { registers }, volatile }) => {
  const operations = [...(volatile?.operations.values() ?? [])];
  const doing = operations.map(
    ({ kind, key, phase, repliers }) => `${kind} ${key}: ${phase}, ${repliers.length} replies`,
  );
  const cells = [...registers].map(([key, { tag, value }]) => ({
    text: `${key}=${showValue(value)}`,
    group: showTag(tag),
    isFinal: true,
  }));
  return { facts: { doing: doing.length === 0 ? null : doing.join('; ') }, rows: [{ cells }] };
};
