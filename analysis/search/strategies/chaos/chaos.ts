import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import type { Micros, OpeningPhase } from '../../../../engine/index.js';
import { copiesOf, protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import type { Scenario } from '../../../../harness/index.js';
import { faultPeriodOf, FEW_NODES, trafficOf } from '../../../../harness/swarm/plan-frame.js';
import { PlanRandom } from '../../../../harness/swarm/plan-random.js';
import { observe } from '../probes/observe.js';
import { horizonOf, aimedPlan } from '../probes/aimed-plan.js';
import { tiersOf, type Tier } from '../probes/tiers.js';
import type { Strategy } from '../strategy.js';
import { weightFor } from '../weight-for.js';
import { upheavals } from './upheavals.js';

/** Many changes of leader in one run, and restarts that overlap. It needs no roles, so it also suits programs. */
export const chaos: Strategy = {
  name: 'chaos',
  weight: (scenario) =>
    clustersOf(scenario).length > 0
      ? weightFor(scenario, { handlers: 1, programs: 1, peers: 3, handlerCluster: 3 })
      : 0,
  *propose(context) {
    const { scenario, seed } = context;
    const clusters = clustersOf(scenario);
    if (clusters.length === 0) return;
    const random = new PlanRandom(seed);
    const { nodes, families } = random.pick(clusters);
    const { timers, points, begin, roundTrip } = observe(context);
    const { isCostly = false } = nodeKindOf(scenario.protocol);
    const protocol = protocolOfNode(scenario.protocol, nodes[0]!);
    const period = Math.max(4 * roundTrip, drawPeriod(random, timers, faultPeriodOf(scenario).limit));
    const end = Math.min(horizonOf(scenario), begin + period * random.integer(8, isCostly ? 14 : 24));
    const isMember = (tier: Tier | undefined): boolean => tier !== undefined && nodes.includes(tier.nodes[0]!);
    const exchanged = points.filter(({ node, peer }) => isMember(node) && isMember(peer));
    const labels = exchanged.map(({ event, isSteady }) => ({ sent: event.sent!, isSteady }));
    // On a connection, loss only causes retransmissions, whose back-off outlasts the fault.
    const mayLose = nodeKindOf(protocol).declaresMessages && trafficOf({ ...scenario, protocol }).isDatagram;
    const faults = upheavals({ random, nodes, families, labels, begin, end, period, roundTrip, mayLose });
    if (faults.length === 0) return;
    yield { plan: aimedPlan(context, faults, end, drawLoad(random, scenario, period, roundTrip)) };
  },
};

/** Returns the sets of nodes that may have a leader, and may lose it. */
function clustersOf(scenario: Scenario): Tier[] {
  if (scenario.swarm?.faultsMax !== undefined || scenario.groupSize !== undefined) return [];
  const tiers = tiersOf(scenario);
  const large = tiers.filter(({ nodes }) => nodes.length >= FEW_NODES);
  // The members of a cluster may be a tier each, for example if each has its own main file.
  const isUniform = large.length === 0 && copiesOf(scenario).length === 1 && tiers.length >= FEW_NODES;
  const clusters = isUniform ? [{ ...tiers[0]!, nodes: tiers.flatMap(({ nodes }) => nodes) }] : large;
  return clusters.filter(({ families }) => families.includes('crash') || families.includes('partition'));
}

/**
 * Draws the time between upheavals, which should just allow an election and a few requests. The longest timer is
 * usually the election timeout. Code that counts ticks has no such timer, so the progress limit is the other guide.
 */
function drawPeriod(random: PlanRandom, timers: readonly Micros[], limit: Micros): Micros {
  const timeout = timers.findLast((delay) => delay <= limit && 20 * delay >= limit);
  return timeout !== undefined && random.chance(0.6)
    ? Math.min(Math.floor(limit), random.logUniform(timeout, 2.5 * timeout))
    : random.logUniform(limit / 5, limit);
}

/** Clients must give up on a deposed leader soon enough to reach its successor. */
function drawLoad(
  random: PlanRandom,
  { clients }: Scenario,
  period: Micros,
  roundTrip: Micros,
): Omit<OpeningPhase, 'until'> {
  const patience = Math.max(8 * roundTrip, random.logUniform(period / 8, period / 3));
  return {
    timeout: Math.min(patience, clients?.timeout ?? DEFAULT_TIMEOUT),
    think: { exponential: { mean: random.logUniform(period / 16, period / 3) } },
    ...(random.chance(0.6) && { keys: 1 }),
  };
}
