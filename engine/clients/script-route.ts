import { UsageError } from '../../base/errors.js';
import type { Kernel } from '../kernel/kernel.js';
import { copiesOf } from '../layout/parts-of.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import { NONE } from '../trace/log.js';
import { toInteger } from '../random/choices.js';
import type { PlannedRequest } from './workload.js';

/** The destination of a client's operation. */
export interface Route {
  /** The node to contact on each successive attempt. If the list is empty, the target policy chooses the node. */
  readonly targets: readonly number[];
  /** In a composed system, the group that receives the operation; `NONE` for the client's own group. */
  readonly group: number;
  /** True if the first of `targets` follows the last. Otherwise all further attempts go to the last. */
  readonly isCyclic?: true;
}

/** Leaves the choice of node to the workload's target policy. */
export const BY_POLICY: Route = Object.freeze({ targets: [], group: NONE });

/**
 * Finds the destination of a scripted operation. In a composed system, the target may name a part or a copy. Without a
 * target, a request that the clients' part does not handle goes to the first part that does.
 *
 * @throws UsageError if the target is unknown
 */
export function routeOf(
  { nodes, config }: Kernel,
  { request, target }: Pick<PlannedRequest, 'request' | 'target'>,
): Route {
  const copies = copiesOf(config);
  if (target === undefined) {
    const entry = nodes.groups.ofClient(0);
    if (copies.length === 1 || copies[entry]!.requests.includes(request)) return BY_POLICY;
    // The functions of a client program are known only once it runs.
    if (nodeKindOf(nodes.runtimes[nodes.groups.range(entry)[0]]!.protocol).client !== undefined) return BY_POLICY;
    return { targets: [], group: copies.findIndex(({ requests }) => requests.includes(request)) };
  }
  const group = copies.findIndex(({ name }) => name === target);
  if (group >= 0) return { targets: [], group };
  const targets = (typeof target === 'string' ? [target] : target).map((name) => {
    const index = nodes.index(name);
    if (index >= 0) return index;
    throw new UsageError('unknown-node', `the script sends a request to the unknown node ${JSON.stringify(name)}`);
  });
  return { targets, group: copies.length === 0 ? NONE : nodes.groups.of(targets[0]!) };
}

/**
 * Finds the destination of a request of the workload.
 *
 * @param draw returns a number in [0, 1); called only if the request has several targets
 */
export function routeAmong(kernel: Kernel, operation: PlannedRequest, draw: () => number): Route {
  const { targets, group } = routeOf(kernel, operation);
  if (targets.length === 0) return group === NONE ? BY_POLICY : { targets, group };
  const first = targets.length === 1 ? 0 : toInteger(draw(), 0, targets.length - 1);
  return { targets: [...targets.slice(first), ...targets.slice(0, first)], group, isCyclic: true };
}

/** Returns the node for an attempt, which counts from 1, or undefined if the target policy chooses it. */
export function targetOn({ targets, isCyclic }: Route, attempt: number): number | undefined {
  if (targets.length === 0) return undefined;
  return targets[isCyclic === true ? (attempt - 1) % targets.length : Math.min(attempt, targets.length) - 1];
}
