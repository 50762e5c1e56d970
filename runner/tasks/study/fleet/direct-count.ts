import { setImmediate } from 'node:timers/promises';
import { countEach, groupBy } from '../../../../collections/maps.js';
import type { Micros } from '../../../../engine/index.js';
import { countGroup, type Connected, type GroupCount } from '../../../../failure-logs/fleet/count-group.js';
import { outagesOf, type Member } from '../../../../failure-logs/fleet/membership.js';
import { mean, sumOf } from '../../../../harness/statistics.js';
import type { Task } from '../../task.js';
import { zoneOf, type Deployment } from './deployment.js';
import type { QuorumRule } from './protocol-traits.js';
import type { DirectCount, PlacementCount } from './replay.js';
import { placementCount } from './trace-plan.js';

/** The count runs in the main thread, which must report progress and notice an interruption. */
const PLACEMENTS_PER_TURN = 100;

type SetCount = QuorumRule & GroupCount;

export async function countPlacements(
  deployment: Deployment,
  sets: readonly QuorumRule[],
  { signal, progress }: Pick<Task, 'signal' | 'progress'>,
): Promise<DirectCount> {
  const total = sets.length === 0 ? 0 : placementCount(deployment.plan);
  const groups = new Set(sets.map(({ group }) => group)).size;
  const placements: PlacementCount[] = [];
  const lossLengths = new Map<Micros, number>();
  while (placements.length < total && !signal.aborted) {
    const members = deployment.membersOf(placements.length + 1);
    const counts = countSets(deployment, members, sets);
    for (const { losses, share } of counts) {
      for (const { from, to } of losses) {
        const length = Number((to - from).toPrecision(3));
        lossLengths.set(length, (lossLengths.get(length) ?? 0) + share / groups / total);
      }
    }
    const done = placements.push(summarize(deployment, members, counts));
    if (done % PLACEMENTS_PER_TURN !== 0) continue;
    progress({ stage: 'study', done, total, text: `${done} of ${total} placements counted` });
    await setImmediate();
  }
  return { until: deployment.fleet.until, placements, lossLengths, possibleLoss: possibleLoss(deployment, sets) };
}

/** Follows each replica set of one placement through the trace. */
export function countSets(deployment: Deployment, members: readonly Member[], sets: readonly QuorumRule[]): SetCount[] {
  return sets.map((set) => {
    const own = members.filter(({ position }) => set.positions.includes(position));
    return { ...set, ...countGroup(own, deployment.fleet.until, set.quorum, connectedIn(deployment, own)) };
  });
}

function summarize(deployment: Deployment, members: readonly Member[], counts: readonly SetCount[]): PlacementCount {
  const groups = Array.from(groupBy(counts, ({ group }) => group).values(), (own) => ({
    downtime: sumOf(own, ({ share, downtime }) => share * downtime),
    outages: sumOf(own, ({ share, losses }) => share * losses.length),
  }));
  const lossTimes = deployment.options.means === 'wipe' ? counts.flatMap(({ dataLostAt }) => dataLostAt ?? []) : [];
  return {
    downtime: mean(groups.map(({ downtime }) => downtime)),
    outages: mean(groups.map(({ outages }) => outages)),
    ...(groups.length > 1 && { groups }),
    dataLostAt: lossTimes.length === 0 ? null : Math.min(...lossTimes),
    faults: sumOf(members, (member) => outagesOf(member).length),
    replacements: members.length - deployment.nodes,
  };
}

/** If a quorum is lost when k machines are down, no loss outlasts the kth longest outage of distinct machines by much. */
function possibleLoss({ fleet, options }: Deployment, sets: readonly QuorumRule[]): Micros {
  if (options.means === 'slow') return 0;
  const tolerated = Math.min(...sets.map(({ positions, quorum }) => positions.length - quorum));
  const longest = fleet.machines.map(({ outages }) =>
    outages.reduce((most, { from, to, share }) => (share < 1 ? most : Math.max(most, to - from)), 0),
  );
  return longest.sort((a, b) => b - a)[options.means === 'zone' ? 0 : Math.max(0, tolerated)] ?? 0;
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
