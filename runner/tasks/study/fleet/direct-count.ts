import { setImmediate } from 'node:timers/promises';
import { countEach, groupBy } from '../../../../collections/maps.js';
import { countGroup, type Connected } from '../../../../failure-logs/fleet/count-group.js';
import type { Member } from '../../../../failure-logs/fleet/membership.js';
import { mean } from '../../../../harness/statistics.js';
import type { Task } from '../../task.js';
import { zoneOf, type Deployment } from './deployment.js';
import type { PlacementCount } from './replay.js';
import { placementCount } from './trace-plan.js';

/** The count runs in the main thread, which must report progress and notice an interruption. */
const PLACEMENTS_PER_TURN = 100;

/** @param quorums the size of each group's quorum */
export async function countPlacements(
  deployment: Deployment,
  quorums: readonly number[],
  { signal, progress }: Task,
): Promise<PlacementCount[]> {
  const total = placementCount(deployment.plan);
  const counts: PlacementCount[] = [];
  while (counts.length < total && !signal.aborted) {
    const done = counts.push(countPlacement(deployment, deployment.membersOf(counts.length + 1), quorums));
    if (done % PLACEMENTS_PER_TURN !== 0) continue;
    progress({ stage: 'study', done, total, text: `${done} of ${total} placements counted` });
    await setImmediate();
  }
  return counts;
}

function countPlacement(
  deployment: Deployment,
  members: readonly Member[],
  quorums: readonly number[],
): PlacementCount {
  const { until } = deployment.fleet;
  const groups = groupBy(members, ({ position }) => Math.floor(position / deployment.groupSize));
  const counts = Array.from(groups, ([group, own]) =>
    countGroup(own, until, quorums[group]!, connectedIn(deployment, own)),
  );
  const losses = deployment.options.means === 'wipe' ? counts.flatMap(({ dataLostAt }) => dataLostAt ?? []) : [];
  return {
    until,
    downtime: mean(counts.map(({ downtime }) => downtime)),
    outages: mean(counts.map(({ outages }) => outages)),
    dataLostAt: losses.length === 0 ? null : Math.min(...losses),
    replacements: members.length - deployment.nodes,
  };
}

function connectedIn(deployment: Deployment, members: readonly Member[]): Connected {
  const { means } = deployment.options;
  const zones = new Map(members.map((member) => [member.position, zoneOf(deployment, member)]));
  const { size } = zones;
  if (means === 'slow') return () => size;
  // An isolated node still runs, and may be a quorum on its own.
  if (means === 'partition') return (down) => Math.max(1, size - down.size);
  if (means !== 'zone') return (down) => size - down.size;
  const zoneSizes = countEach(zones.values());
  return (down) => {
    const isolated = new Set(Array.from(down, (position) => zones.get(position)));
    const sizes = Array.from(isolated, (zone) => zoneSizes.get(zone) ?? 0);
    return Math.max(
      sizes.reduce((rest, count) => rest - count, size),
      ...sizes,
    );
  };
}
