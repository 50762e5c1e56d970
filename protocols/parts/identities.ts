import type { Node, ValidOptions } from '../../engine/index.js';

/** The options that assign each node its unique number in an election. */
export interface Numbering {
  /** Whether identities ascend or descend in member order, or are drawn at random by each node. */
  placement: 'ascending' | 'descending' | 'random';
  /** Explicit identities, in member order. If this list is not empty, `placement` is ignored. */
  identities: readonly number[];
}

export const validNumbering: ValidOptions<Numbering> = {
  placement: ['ascending', 'descending', 'random'],
  // Equal numbers are allowed: chang-roberts/equal-numbers shows what they break.
  identities: {
    expected: 'a list of numbers',
    accepts: (value) => Array.isArray(value) && value.every(Number.isFinite),
  },
};

const DRAWN_MAX = 1_073_741_823;

/** Returns this node's identity. The papers assume unique identities, so random ones also encode the node's index. */
export function identityOf({
  id,
  members,
  random,
  options: { placement, identities },
}: Pick<Node, 'id' | 'members' | 'random'> & { readonly options: Numbering }): number {
  const position = members.indexOf(id);
  if (identities.length > 0) return identities[position] ?? -position;
  if (placement === 'ascending') return position + 1;
  if (placement === 'descending') return members.length - position;
  return random.integer('identity', 0, DRAWN_MAX) * members.length + position;
}
