import type { Operation } from '../history/operation.js';
import type { AnyModel, OperationRule, Monitor, MonitorVerdict } from '../models/model.js';
import { ValueMap } from '../value-map.js';
import { sortedBy } from './sorted-by.js';

/** The write of a value and all reads of it. */
export interface Cluster {
  /** Undefined for the initial value, and for a value that was read but never written. */
  write: Operation | undefined;
  readonly reads: Operation[];
  /** `first` is the operation in the cluster that returned first, and `last` is the operation that was invoked last. */
  first: Operation | undefined;
  last: Operation | undefined;
  firstReturn: number;
  lastCall: number;
}

/**
 * Checks a register in which every value is written at most once, in O(n log n) time (Gibbons and Korach, "Testing
 * shared memories", 1997).
 *
 * Consider the write and all reads of one value. If one of these operations returns before another is invoked, the
 * register must hold the value from the first return to the last invocation. This interval is the value's *forward
 * zone*, and no two forward zones may overlap. For example, if `write 1` returns at time 2 and `read → 1` is invoked at
 * time 5, no other write can take effect between 2 and 5. If instead all the operations overlap, the register only
 * needs to hold the value for one instant between the last invocation and the first return. This interval is the
 * value's *backward zone*, and it must not lie entirely inside a forward zone. The initial value is treated as written
 * before all operations.
 *
 * The monitor works for any model whose operations declare `reads` or `writes`. An indeterminate write is treated as
 * returning last if its value was read, and is dropped otherwise.
 */
export const registerMonitor: Monitor = {
  name: 'register',
  judge(model, operations, cut) {
    const clusters = clustersOf(model, operations, cut);
    if (clusters === undefined) return undefined;
    const kept = clusters.filter((cluster) => cluster.first !== undefined);
    return unexplainedValue(clusters[0] as Cluster, kept) ?? inOrderOfZones(kept);
  },
};

function clustersOf(model: AnyModel, operations: readonly Operation[], cut: number): Cluster[] | undefined {
  // The initial value precedes all operations and needs no write.
  const clusters = [newCluster()];
  const ofValue = new ValueMap<Cluster>();
  ofValue.set(model.init(operations[0]?.key), clusters[0] as Cluster);
  let f: string | undefined;
  let rule: OperationRule<unknown> | undefined;
  for (const operation of operations) {
    if (operation.f !== f) rule = model.rule((f = operation.f));
    if (rule === undefined) return undefined;
    const returned = operation.return <= cut ? operation.return : Infinity;
    const pure = typeof rule.pure === 'function' ? rule.pure(operation) : rule.pure === true;
    if (pure && returned === Infinity) continue;
    const reads = rule.reads?.(operation);
    const value = pure ? reads : rule.writes?.(operation);
    if (value === undefined || (!pure && reads !== undefined)) return undefined;
    let cluster = ofValue.get(value);
    if (cluster === undefined) {
      cluster = newCluster();
      clusters.push(cluster);
      ofValue.set(value, cluster);
    }
    if (pure) cluster.reads.push(operation);
    else if (cluster.write !== undefined || cluster === clusters[0]) return undefined;
    else cluster.write = operation;
    widen(cluster, operation, returned);
  }
  const initial = clusters[0] as Cluster;
  initial.firstReturn = -1;
  // Drop indeterminate writes that no read observed, since they may never have taken effect.
  return clusters.filter((cluster) => cluster === initial || cluster.firstReturn !== Infinity);
}

export function newCluster(): Cluster {
  return { write: undefined, reads: [], first: undefined, last: undefined, firstReturn: Infinity, lastCall: -1 };
}

/** Updates the cluster's first return and last invocation to account for another operation. */
export function widen(cluster: Cluster, operation: Operation, returned: number): void {
  if (cluster.first === undefined || returned < cluster.firstReturn) cluster.first = operation;
  if (cluster.last === undefined || operation.call > cluster.lastCall) cluster.last = operation;
  cluster.firstReturn = Math.min(cluster.firstReturn, returned);
  cluster.lastCall = Math.max(cluster.lastCall, operation.call);
}

/** Finds a value that was read but never written, or read before its write was invoked. */
function unexplainedValue(initial: Cluster, clusters: readonly Cluster[]): MonitorVerdict | undefined {
  for (const cluster of clusters) {
    if (cluster === initial) continue;
    if (cluster.write === undefined) return { verdict: 'violation', part: [cluster.reads[0] as Operation] };
    if (cluster.firstReturn < cluster.write.call) {
      return { verdict: 'violation', part: [cluster.first as Operation, cluster.write] };
    }
  }
  return undefined;
}

/** Orders the clusters by their zones (see `registerMonitor`), keeping the operations on each value together. */
export function inOrderOfZones(clusters: readonly Cluster[]): MonitorVerdict {
  const begin = ({ firstReturn, lastCall }: Cluster): number => Math.min(firstReturn, lastCall) + 1;
  const end = ({ firstReturn, lastCall }: Cluster): number => Math.max(firstReturn, lastCall);
  const isForward = ({ firstReturn, lastCall }: Cluster): boolean => firstReturn < lastCall;
  const order: Operation[] = [];
  let forward: Cluster | undefined;
  // Process the zones in order of their start. A backward zone that starts inside a forward zone and extends beyond it
  // is ordered immediately after the forward zone.
  for (const i of sortedBy(clusters.length, (c) => begin(clusters[c] as Cluster))) {
    const cluster = clusters[i] as Cluster;
    const inside = forward !== undefined && begin(cluster) < end(forward) + 1;
    if (inside && (isForward(cluster) || end(cluster) < end(forward as Cluster))) {
      return { verdict: 'violation', part: [...witnesses(forward as Cluster), ...witnesses(cluster)] };
    }
    if (isForward(cluster)) forward = cluster;
    if (cluster.write !== undefined) order.push(cluster.write);
    for (const read of cluster.reads) order.push(read);
  }
  return { verdict: 'ok', order };
}

/**
 * Returns the operations that determine when the register must hold a value: the write, the first operation to return
 * and the last operation to be invoked.
 */
function witnesses({ write, first, last }: Cluster): Operation[] {
  return [...new Set([write, first, last])].filter((operation) => operation !== undefined);
}
