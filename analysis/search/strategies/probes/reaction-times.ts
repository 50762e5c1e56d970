import type { Micros, TraceEvent } from '../../../../engine/index.js';
import { faultPeriodOf, type PlanRandom } from '../../../../harness/search-entry.js';
import { horizonOf, mayVaryLoad } from '../horizon.js';
import { planOf } from '../plan-of.js';
import { withoutRareRequests } from '../recipes/request-weights.js';
import { runsLibrary } from '../seeds-of.js';
import type { SearchContext } from '../strategy.js';
import { distinctDelays, observe, VICTIMS_MAX } from './observe.js';
import { ProbeCache } from './probe-cache.js';
import { outagesOf } from './tiers.js';

/** Later reactions to one outage are mostly consequences of the first. */
const REACTIONS_MAX = 2;

const known = new ProbeCache(measure);

/**
 * Returns the times that the other nodes take to react to the loss of a node, in ascending order. Timers do not show
 * them: a master may tick every 40 ms, and replace a server once its last heartbeat is 400 ms old.
 */
function reactionTimes(context: SearchContext): readonly Micros[] {
  return known.get(context);
}

/** Prefers the longer reactions, which are failovers rather than retries. The probes may also have missed a timeout. */
export function drawTimeout(context: SearchContext, random: PlanRandom, limit: Micros): Micros {
  const reactions = reactionTimes(context);
  // The long timers of a library are left to `outlast`.
  const timerMax = runsLibrary(context.scenario) ? limit : horizonOf(context.scenario);
  const timers = observe(context).timers.filter((delay) => delay <= timerMax);
  return random.weighted<() => Micros>([
    [reactions.length > 0 ? 7 : 0, () => random.weighted(reactions.map((delay) => [delay, delay]))],
    [timers.length > 0 ? 1 : 0, () => random.pick(timers)],
    [2, () => random.logUniform(limit / 10, limit / 3)],
  ])();
}

function measure(context: SearchContext): Micros[] {
  const { tiers } = observe(context);
  const victims = tiers.flatMap(({ nodes }) => nodes).slice(0, VICTIMS_MAX);
  return distinctDelays(
    victims.flatMap((victim) => distinctDelays(reactionsTo(context, victim)).slice(0, REACTIONS_MAX)),
  );
}

/** A reaction is a node's first mark or message to a node, of a kind that it did not show before the outage. */
function reactionsTo(context: SearchContext, victim: string): Micros[] {
  const { scenario, probe } = context;
  const { tiers, begin, roundTrip } = observe(context);
  const [outage] = outagesOf(scenario, victim);
  if (outage === undefined) return [];
  const limit = Math.ceil(faultPeriodOf(scenario).limit);
  const at = begin + limit;
  const until = at + limit;
  // The first messages of a rare request would look like a slow reaction.
  const weights = mayVaryLoad(scenario) && withoutRareRequests(scenario);
  const load = weights && { clients: { opening: { until, weights } } };
  const trace = probe(planOf(scenario, { faults: [{ ...outage, at }], until, ...load })).result.trace!;
  const nodes = new Set<unknown>(tiers.flatMap((tier) => tier.nodes));
  const isAmongNodes = ({ kind, node, peer }: TraceEvent): boolean =>
    nodes.has(node) && (kind !== 'send' || nodes.has(peer));
  const usual = new Set<string>();
  const delays: Micros[] = [];
  for (const event of trace.events(['send', 'mark'])) {
    const { kind, node, name, time } = event;
    // The first election is not usual behaviour.
    if (time < at - limit / 2 || !isAmongNodes(event)) continue;
    const key = `${kind} ${node} ${name}`;
    if (time > at + 2 * roundTrip && !usual.has(key)) delays.push(time - at);
    usual.add(key);
  }
  return delays;
}
