import { kindOf } from '../../engine/faults/fault.js';
import { hasTarget, targetOf } from '../../engine/faults/target-key.js';
import type { Fault, Micros } from '../../engine/index.js';
import type { Period } from '../../harness/check/service-sample.js';
import { clustersOf } from '../../harness/timeline/periods.js';
import type { TimedFault } from './nemesis/fault-schedule.js';

/** The periods of one kind of fault, in order and without overlap. Crashes and pauses have a lane for each node. */
export interface FaultLane {
  readonly kind: string;
  readonly node: string | null;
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
      ({ action }) => node === null || (hasTarget(action) && [targetOf(action)].flat().includes(node)),
    );
    const own = relevant.filter(({ action }) => action.do === kind);
    const periods = own.map((fault) => ({ from: fault.from, to: fault.to ?? endOf(fault, relevant, until) }));
    return { kind, node, periods: clustersOf(periods).map(({ from, to }) => ({ from, to })) };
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

/** A fault without a length is instantaneous, or lasts until another undoes it, as `restart` undoes `crash`. */
function endOf({ from, action }: TimedFault, faults: readonly TimedFault[], until: Micros): Micros {
  const fault = action as Fault;
  if (kindOf(fault).lasts?.(fault) !== true) return from;
  const undoes = (later: Fault): boolean => kindOf(later).undoes?.(later, fault) === true;
  return faults.find((later) => later.from >= from && undoes(later.action as Fault))?.from ?? until;
}
