import type { Distribution, Fault } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { faultPeriodOf } from '../../../../harness/search-entry.js';
import { withTail } from '../additions/late-messages.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { mayBeDuplicated } from '../probes/points.js';
import type { Schedule } from '../recipes/recipe.js';

/** The length of the faults, in the scenario's round trips. */
const ROUND_TRIPS = 100;
const OPERATIONS_MAX = { costly: 120, cheap: 500 };

/**
 * Makes most messages of one label late, and all others a hundred times faster than usual. Many whole rounds then
 * overtake a late message before any timeout expires, which no delay on the scenario's own network could achieve.
 */
export function lateLabel({ scenario, random, allowed, seen, context: { turn } }: ProfiledFrame): Schedule | null {
  const { points, begin, roundTrip } = seen;
  const exchanged = points.filter(({ event, node, peer }) => event.sent !== undefined && node && peer);
  if (exchanged.length === 0 || !allowed.families.includes('link')) return null;
  const point = exchanged[turn % exchanged.length]!;
  const [from, to] = [point.node!.nodes, point.peer!.nodes];
  const { limit, last } = faultPeriodOf(scenario);
  const { hasProcesses = false, isCostly } = nodeKindOf(scenario.protocol);
  const delayMax = Math.ceil(Math.min(limit / 2, random.logUniform(4 * roundTrip, 16 * roundTrip)));
  const end = Math.min(last, begin + Math.max(ROUND_TRIPS * roundTrip, hasProcesses ? Math.floor(limit) : 0));
  const period = { at: begin, for: end - begin - delayMax };
  if (period.for <= 0) return null;
  const fast: Distribution = { uniform: [1, Math.ceil(roundTrip / 100)] };
  const late = {
    latency: withTail(fast, random.pick([70, 90]), { uniform: [0, delayMax] }),
    ...(mayBeDuplicated(scenario, point) && random.chance(0.7) && { duplicate: 0.6 }),
  };
  const faults: Fault[] = [
    { do: 'link', rule: { latency: fast }, ...period },
    { do: 'link', from, to, types: [point.event.sent!], rule: late, ...period },
  ];
  // One node reaches only a bare quorum, so that a single receiver's mistake decides.
  const [sender, ...receivers] = random.shuffled(to);
  const unreached = receivers.slice(0, Math.floor((to.length - 1) / 2));
  if (unreached.length > 0 && !point.isOnConnection && random.chance(0.7))
    faults.push({ do: 'link', from: sender!, to: unreached, rule: { loss: 1 }, ...period });
  const extraClients = random.integer(1, 4);
  const clients = (scenario.clients?.count ?? 0) + extraClients;
  const thinkMin = (clients * period.for) / OPERATIONS_MAX[isCostly ? 'costly' : 'cheap'];
  const mean = Math.ceil(Math.max(thinkMin, roundTrip / 2));
  return { faults, end, load: { extraClients, think: { exponential: { mean } }, keys: 1 } };
}
