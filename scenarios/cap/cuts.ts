import { US_PER_SECOND, type Micros } from '../../engine/time.js';

/** The duration of a partition. That of a protocol that is no store is longer if its service cannot be measured sooner. */
export const CUT_DURATION: Micros = 25 * US_PER_SECOND;

/**
 * The kinds of partition. They are measured separately, because a store's behaviour depends on which side has the
 * majority and the leader.
 */
export const CUTS = ['majority and minority', 'leader in the minority', 'halves', 'one-way', 'bridge'] as const;
/** A scenario's nodes may have different jobs, so each of its sites is also isolated, in a run of its own. */
export const EACH_ALONE = 'each site alone';
export type CutName = (typeof CUTS)[number] | typeof EACH_ALONE;

/** True if the first side of this kind of partition is a majority, and the second a minority. */
export function hasMinority({ cut }: { readonly cut: string }): boolean {
  return cut !== 'halves' && cut !== 'bridge';
}

/** True if this kind of partition splits the nodes into two sides between which no message passes. */
export function isComplete({ cut }: { readonly cut: string }): boolean {
  return cut !== 'one-way' && cut !== 'bridge';
}

/** A concrete partition. Nodes are identified by index. */
export interface Cut {
  readonly name: CutName;
  readonly nodes: number;
  /**
   * The nodes on each side of the partition. A node listed on both sides acts as a bridge. In a one-way partition,
   * messages from the first side to the second are dropped.
   */
  readonly sides: readonly (readonly number[])[];
  readonly oneWay: boolean;
}

const NODES = 5;

/** @param leader the index of the leader just before the partition, or -1 for a leaderless store; or the site to isolate */
export function cutOf(name: CutName, leader: number, nodes: number = nodesFor(name)): Cut {
  const all = Array.from({ length: nodes }, (_, i) => i);
  const others = all.filter((node) => node !== leader);
  const without = (side: readonly number[]): number[] => all.filter((node) => !side.includes(node));
  const few = Math.max(1, Math.floor((nodes - 1) / 2));
  const minority = others.slice(0, few);
  const withLeader = (leader < 0 ? others : [leader, ...others]).slice(0, few);
  switch (name) {
    case 'majority and minority':
      return { name, nodes, sides: [without(minority), minority], oneWay: false };
    case 'leader in the minority':
      return { name, nodes, sides: [without(withLeader), withLeader], oneWay: false };
    case EACH_ALONE:
      return { name, nodes, sides: [others, [leader]], oneWay: false };
    case 'halves':
      return { name, nodes, sides: [all.slice(0, nodes / 2), all.slice(nodes / 2)], oneWay: false };
    case 'one-way':
      // The minority, which includes the leader, receives nothing from the majority. The leader can still send.
      return { name, nodes, sides: [without(withLeader), withLeader], oneWay: true };
    case 'bridge': {
      const bridge = others.at(-1)!;
      const rest = all.filter((node) => node !== bridge);
      const half = Math.floor(rest.length / 2);
      return {
        name,
        nodes,
        sides: [
          [...rest.slice(0, half), bridge],
          [...rest.slice(half), bridge],
        ],
        oneWay: false,
      };
    }
  }
}

export function sidesText(sides: readonly (readonly string[])[], oneWay: boolean): string {
  const [first, second] = sides.map((side) => `{${side.join(' ')}}`);
  return oneWay ? `${first} → ${second} cut` : `${first} | ${second}`;
}

export function nodesFor(name: CutName): number {
  return name === 'halves' ? 4 : NODES;
}
