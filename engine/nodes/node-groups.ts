import type { ClientIndex, Endpoint } from '../kernel/numbers.js';

/**
 * Divides the nodes into consecutive groups, such as n1 to n3 and n4 to n6. Each group is an independent system, like a
 * shard of a large store. Most runs have a single group.
 */
export class NodeGroups {
  readonly count: number;

  constructor(
    private readonly nodes: number,
    private readonly size: number,
  ) {
    this.count = Math.ceil(nodes / size);
  }

  of(node: Endpoint): number {
    return this.count === 1 ? 0 : Math.floor(node / this.size);
  }

  /** Returns the group of a client. Clients are assigned to groups round-robin. */
  ofClient(client: ClientIndex): number {
    return client % this.count;
  }

  /** Returns the half-open range of a group's node indices. */
  range(group: number): readonly [from: Endpoint, to: Endpoint] {
    return [group * this.size, Math.min((group + 1) * this.size, this.nodes)];
  }
}
