import type { Node, ValidOptions } from '../../engine/index.js';

/** The options that give each node a unique numeric identity for leader election. */
export interface Numbering {
  /** Whether identities ascend or descend in member order, or are drawn at random by each node. Default `random`. */
  placement: 'ascending' | 'descending' | 'random';
  /** Explicit identities, in member order. If this list is not empty, `placement` is ignored. Default `[]`. */
  identities: readonly number[];
}

export const validNumbering: ValidOptions<Numbering> = {
  placement: ['ascending', 'descending', 'random'],
  // Duplicate identities are allowed, so that the scenario `chang-roberts/equal-numbers` can show how they break an
  // election.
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
