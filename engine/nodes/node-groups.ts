import type { ClientIndex, Endpoint } from '../kernel/numbers.js';

/**
 * A division of the nodes into consecutive groups, such as n1 to n3 and n4 to n6. Each group has its own members and
 * invariants. Most runs have a single group.
 */
export interface NodeGroups {
  readonly count: number;
  /** The number of groups over which the clients are spread. */
  readonly clientGroups: number;
  /** A twin belongs to the group of its original, but is outside its `range`. */
  of(node: Endpoint): number;
  ofClient(client: ClientIndex): number;
  /** Returns the half-open range of a group's node indices. */
  range(group: number): readonly [from: Endpoint, to: Endpoint];
}

/** Groups of one size. Each is an independent system, and clients are assigned to them round-robin. */
export class EqualGroups implements NodeGroups {
  readonly count: number;
  readonly clientGroups: number;

  constructor(
    private readonly nodes: number,
    private readonly size: number,
  ) {
    this.count = this.clientGroups = Math.ceil(nodes / size);
  }

  of(node: Endpoint): number {
    return this.count === 1 ? 0 : Math.floor((node % this.nodes) / this.size);
  }

  ofClient(client: ClientIndex): number {
    return client % this.count;
  }

  range(group: number): readonly [from: Endpoint, to: Endpoint] {
    return [group * this.size, Math.min((group + 1) * this.size, this.nodes)];
  }
}

/** The groups of a composed system: one for each copy of each part. All clients call the same group. */
export class PartGroups implements NodeGroups {
  readonly count: number;
  readonly clientGroups = 1;
  private readonly groupOf: readonly number[];
  private readonly ranges: (readonly [Endpoint, Endpoint])[] = [];

  constructor(
    sizes: readonly number[],
    private readonly entry: number,
  ) {
    this.count = sizes.length;
    this.groupOf = sizes.flatMap((size, group) => new Array<number>(size).fill(group));
    let from = 0;
    for (const size of sizes) this.ranges.push([from, (from += size)]);
    Object.freeze(this);
  }

  of(node: Endpoint): number {
    return this.groupOf[node % this.groupOf.length]!;
  }

  ofClient(): number {
    return this.entry;
  }

  range(group: number): readonly [from: Endpoint, to: Endpoint] {
    return this.ranges[group]!;
  }
}
