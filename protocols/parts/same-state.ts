import { invariant, type Invariant, type NodeView } from '../../engine/index.js';
import { differingKey, type KeyValueDatum } from './key-value.js';
import { remember } from './maps.js';

type Data = ReadonlyMap<string, KeyValueDatum>;
type Position = number | string;

interface SameStateRule<P> extends Pick<Invariant<P>, 'says' | 'source' | 'disabled'> {
  /** The reason to report if no two states were compared. */
  readonly whyVacuous: string;
  /** A position at which all nodes start, so that a comparison there shows nothing. */
  readonly initialPosition?: Position;
  /** Returns the log position of the node's state, or null if the node has no state to compare. */
  positionOf(node: NodeView<P>): Position | null;
  dataOf(node: NodeView<P>): Data;
  /** Returns the violation message. `nodes` has the form `n1 and n2`. */
  describe(nodes: string, position: Position, key: string): string;
}

const REMEMBERED_STATES_MAX = 20;

/** Returns the invariant that replicas of a key-value store hold the same data at the same log position. */
export function sameStateAtPosition<P>(rule: SameStateRule<P>): Invariant<P> {
  const { whyVacuous, initialPosition, positionOf, dataOf, describe, ...description } = rule;
  return invariant({
    name: 'Same State',
    ...description,
    memory: () => ({
      first: new Map<Position, { readonly data: Data; readonly at: string }>(),
      latest: new Map<string, Position>(),
      hasCompared: false,
    }),
    vacuous: ({ hasCompared }) => (hasCompared ? null : whyVacuous),
    afterStep(memory, node) {
      const position = positionOf(node);
      if (position === null || memory.latest.get(node.id) === position) return null;
      memory.latest.set(node.id, position);
      const known = memory.first.get(position);
      if (known === undefined) {
        remember(memory.first, position, { data: new Map(dataOf(node)), at: node.id }, REMEMBERED_STATES_MAX);
        return null;
      }
      memory.hasCompared ||= position !== initialPosition;
      const key = differingKey(known.data, dataOf(node));
      return key === null ? null : describe(`${known.at} and ${node.id}`, position, key);
    },
  });
}
