import type { Micros } from '../time.js';
import type { NodeId } from './shape.js';

/** The nodes that the faults have left able to elect a leader, or the reason why no election can be expected. */
export type Electorate =
  | {
      readonly kind: 'able';
      readonly nodes: readonly NodeId[];
      /** The condition of each other node, such as `down` or `cut off`. */
      readonly absent: ReadonlyMap<string, string>;
      /** The time at which the last fault began or ended. */
      readonly quietSince: Micros;
      /** The end of the run. The clock stops at the last event, which is much earlier if the nodes have fallen silent. */
      readonly until: Micros;
    }
  | { readonly kind: 'unable'; readonly reason: string };

/** The facts about one group of nodes that a check of elections needs, and that the nodes' states lack. */
export interface ElectionFacts {
  /** @param names the nodes that take part in elections. Default: all except services. */
  electorate(names?: readonly string[]): Electorate;
  /** Returns the `members` of a running node's position, if it has any. */
  membersKnownTo(node: NodeId): readonly string[] | undefined;
}
