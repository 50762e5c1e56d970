import { getOrInsert } from '../../../base/maps.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import { firstIndex } from '../first-index.js';
import type { FleetMachine } from './fleet.js';

/** Returns a machine with the outages that it would have had if it had been in certain states while it was unobserved. */
export type GapAssumption = (machine: FleetMachine) => FleetMachine;

/** True if a machine or link with these outages is taken to be down throughout a gap, and false if it is taken to be up. */
type IsDownInGap = (outages: readonly Period[], gap: Period) => boolean;

export const wasLastSeenDown: IsDownInGap = (outages, gap) => {
  const outage = outages[firstIndex(outages, ({ to }) => to >= gap.from)];
  return outage !== undefined && outage.from < gap.from;
};

function assuming(isDown: IsDownInGap): GapAssumption {
  // Thousands of placements share their machines.
  const known = new WeakMap<FleetMachine, FleetMachine>();
  const changed = (machine: FleetMachine): FleetMachine => {
    const { outages, unobserved = [] } = machine;
    if (unobserved.length === 0) return machine;
    const complete = outages.filter(({ share }) => share === 1);
    // Only complete outages cost a quorum or cause a replacement. Those that touch must be one, or a policy's clock would restart.
    const down = unitedPeriods([
      ...periodsWithout(complete, unobserved),
      ...unobserved.filter((gap) => isDown(complete, gap)),
    ]);
    return { ...machine, outages: down.map((period) => ({ ...period, share: 1 })) };
  };
  return (machine) => getOrInsert(known, machine, () => changed(machine));
}

export const upInGaps: GapAssumption = assuming(() => false);

export const downInGaps: GapAssumption = assuming(() => true);

/** Each machine stays as it was last seen. */
export const unchangedInGaps: GapAssumption = assuming(wasLastSeenDown);
