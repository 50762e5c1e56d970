import { kindOf } from '../../../engine/faults/fault.js';
import type { Fault, Micros } from '../../../engine/index.js';
import type { PartitionShape } from '../../../engine/network/partition.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { periodClustersOf } from '../../../harness/timeline/periods.js';
import type { TimedFault } from './nemesis/fault-schedule.js';

/** The periods of one kind of fault, in order and without overlap. Crashes and pauses have a lane for each node. */
export interface FaultLane {
  readonly kind: string;
  readonly node: string | null;
  readonly periods: readonly Period[];
}

/** The periods in which the network was partitioned in one way. */
export interface PartitionLane {
  /** Several shapes if the partition consists of one-way cuts. */
  readonly shapes: readonly PartitionShape[];
  readonly periods: readonly Period[];
}

const KINDS_BY_NODE: readonly string[] = ['crash', 'pause'];

/**
 * Returns the lanes of the nodes, followed by those of the other faults.
 *
 * @param faults in the order of their starts
 */
export function faultLanes(faults: readonly TimedFault[], nodes: readonly string[], until: Micros): FaultLane[] {
  const laneOf = (kind: string, node: string | null): FaultLane => {
    const relevant = faults.filter(
      ({ action }) => node === null || ('target' in action && [action.target].flat().includes(node)),
    );
    const own = relevant.filter(({ action }) => action.do === kind);
    const periods = own.map((fault) => ({ from: fault.from, to: fault.to ?? endOf(fault, relevant, until) }));
    return { kind, node, periods: periodClustersOf(periods).map(({ from, to }) => ({ from, to })) };
  };
  const otherKinds = [...new Set(faults.map(({ action }) => action.do))].filter(
    (kind) => !KINDS_BY_NODE.includes(kind),
  );
  const lanes = [
    ...KINDS_BY_NODE.flatMap((kind) => nodes.map((node) => laneOf(kind, node))),
    ...otherKinds.map((kind) => laneOf(kind, null)),
  ];
  return lanes.filter(({ periods }) => periods.length > 0);
}

/** Returns one lane for each distinct partition. Faults that begin and end together form one partition. */
export function partitionLanes(faults: readonly TimedFault[], until: Micros): PartitionLane[] {
  const cuts = faults.flatMap((fault) => {
    const action = fault.action as Fault;
    if (action.do !== 'partition') return [];
    return { shape: action.shape, period: { from: fault.from, to: fault.to ?? endOf(fault, faults, until) } };
  });
  const partitions = Array.from(Map.groupBy(cuts, ({ period }) => JSON.stringify(period)).values(), (together) => ({
    shapes: together.map(({ shape }) => shape),
    period: together[0]!.period,
  }));
  return Array.from(Map.groupBy(partitions, ({ shapes }) => JSON.stringify(shapes)).values(), (equal) => ({
    shapes: equal[0]!.shapes,
    periods: equal.map(({ period }) => period),
  }));
}

/** A fault without a length is instantaneous, or lasts until another undoes it, as `restart` undoes `crash`. */
function endOf({ from, action }: TimedFault, faults: readonly TimedFault[], until: Micros): Micros {
  const fault = action as Fault;
  if (kindOf(fault).lasts?.(fault) !== true) return from;
  const undoes = (later: Fault): boolean => kindOf(later).undoes?.(later, fault) === true;
  return faults.find((later) => later.from >= from && undoes(later.action as Fault))?.from ?? until;
}
