import type { Fault } from '../../../../engine/index.js';
import { faultPeriodOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { crashOf } from '../probes/tiers.js';
import type { Schedule } from '../recipes/recipe.js';

const FAILURES_MAX = 3;

/**
 * Makes the disks slower than the network, and cuts the power of several nodes as one of them sends a message or records
 * a mark. A node that answers before its write is durable has then been believed, and still loses the write.
 */
export function losePendingWrites({ scenario, random, allowed, seen }: ProfiledFrame): Schedule | null {
  const points = seen.points.filter(({ node, outage }) => node?.families.includes('crash') === true && !outage);
  if (points.length === 0 || !allowed.disk) return null;
  const { begin, roundTrip } = seen;
  const { limit, last } = faultPeriodOf(scenario);
  const count = random.integer(1, FAILURES_MAX);
  const slot = Math.floor(Math.min(limit / 2, (last - begin) / count));
  if (slot <= roundTrip) return null;
  const faults = Array.from({ length: count }, (_, i): Fault => {
    const { event, node: tier } = random.pick(points);
    const { nodes } = tier!;
    const target = random.chance(0.5) ? nodes : random.sample(nodes, Math.floor(nodes.length / 2) + 1);
    const from = begin + i * slot;
    const when = { ...event, nth: random.integer(1, 4), from, until: from + slot - roundTrip };
    return { ...crashOf(scenario, target, 'machine'), when, for: roundTrip };
  });
  const disk = { syncLatency: { uniform: [roundTrip, 2 * roundTrip] } } as const;
  return { faults, settings: { disk }, end: begin + count * slot };
}
