import { getOrInsert } from '../../base/maps.js';
import { keyOf } from '../../engine/operations/operation-value.js';
import { keyName } from '../../engine/clients/workload.js';
import { UsageError, type NodeId } from '../../engine/index.js';
import { pow } from '../../engine/random/math.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { workloadRequests } from '../../engine/operations/workload-requests.js';

/** The nodes that store some of the keys of a group. */
export interface ReplicaSet {
  readonly group: number;
  /** The indices of the nodes, in ascending order. */
  readonly positions: readonly number[];
  /** The fraction of the group's requests that are for these keys. */
  readonly share: number;
}

/** Further keys hardly change the shares of the replica sets. */
export const KEYS_MAX = 10_000;

/** Finds the nodes that store the keys of a scenario's workload, from the protocol's `faultModel.replicas`. */
export class ReplicaSets {
  private readonly names: readonly NodeId[];
  /** The positions of the nodes in each group. */
  private readonly groups: readonly (readonly number[])[];

  constructor(private readonly scenario: Scenario) {
    this.names = nodesOf(scenario) as readonly NodeId[];
    const positions = this.names.map((_, position) => position);
    const { groupSize = positions.length } = scenario;
    this.groups = Array.from({ length: Math.ceil(positions.length / groupSize) }, (_, group) =>
      positions.slice(group * groupSize, (group + 1) * groupSize),
    );
  }

  /** One set for each group, with all of its nodes. */
  get wholeGroups(): ReplicaSet[] {
    return this.groups.map((positions, group) => ({ group, positions, share: 1 }));
  }

  /** Returns the distinct sets, or null if the protocol places keys and the workload does not draw them all from `$key`. */
  ofWorkload(): ReplicaSet[] | null {
    const { protocol } = this.scenario;
    if (protocol.faultModel?.replicas === undefined) return this.wholeGroups;
    const requests = workloadRequests(this.scenario);
    if (requests.some(({ args }) => args !== undefined && keyOf(args) !== '$key')) return null;
    return this.groups.flatMap((_, group) => this.ofGroup(group));
  }

  /** @throws UsageError if `faultModel.replicas` does not return members of the group */
  positionsOf(key: string, group: number): readonly number[] {
    const { protocol, options } = this.scenario;
    const positions = this.groups[group]!;
    const members = positions.map((position) => this.names[position]!);
    const replicas: unknown = protocol.faultModel?.replicas?.(key, members, {
      ...(protocol.options as object),
      ...options,
    });
    if (Array.isArray(replicas) && replicas.length > 0 && replicas.every((node: NodeId) => members.includes(node)))
      return positions.filter((position) => replicas.includes(this.names[position]));
    const expected = `a list with some of ${members.join(', ')}`;
    const got = `${JSON.stringify(replicas)} for the key ${JSON.stringify(key)}`;
    throw new UsageError('fault-model', `${protocol.name}'s faultModel.replicas: expected ${expected}, got ${got}`);
  }

  private ofGroup(group: number): ReplicaSet[] {
    const { keys = 1, skew = 0 } = this.scenario.clients ?? {};
    // With several groups, the workload appends the name of the group's first node to each key.
    const suffix = this.groups.length === 1 ? '' : `@${this.names[this.groups[group]![0]!]!}`;
    const sets = new Map<string, { readonly positions: readonly number[]; weight: number }>();
    let total = 0;
    for (let index = 0; index < Math.min(keys, KEYS_MAX); index++) {
      const positions = this.positionsOf(keyName(index) + suffix, group);
      const weight = 1 / pow(index + 1, skew);
      getOrInsert(sets, positions.join(), () => ({ positions, weight: 0 })).weight += weight;
      total += weight;
    }
    return Array.from(sets.values(), ({ positions, weight }) => ({ group, positions, share: weight / total }));
  }
}
