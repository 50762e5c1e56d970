import type { Micros } from '../../../../engine/index.js';
import { protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import {
  descriptionOf,
  faultPeriodOf,
  nodesOf,
  PlanRandom,
  shortestWorkTime,
  trafficOf,
} from '../../../../harness/search-entry.js';
import { linksOf, TIMEOUTS_PER_LIMIT } from '../frame.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { horizonOf } from '../horizon.js';
import { afterOwnTimeline } from '../plan-of.js';
import { observe } from '../probes/observe.js';
import type { Point } from '../probes/points.js';
import { drawTimeout } from '../probes/reaction-times.js';
import { clustersOf } from '../probes/tiers.js';
import { drawSmallEnvironment } from '../small-environment.js';
import type { SearchContext } from '../strategy.js';

/** Returns the fields that it changes in a frame. */
export type FrameRule = (frame: ProfiledFrame) => Partial<ProfiledFrame>;

/** Returns the frame of the whole scenario as it is written. It takes no random draw. */
export function profiledFrame(context: SearchContext, key: string): ProfiledFrame {
  const { scenario } = context;
  const seen = observe(context);
  const { limit, last } = faultPeriodOf(scenario);
  const nodes = nodesOf(scenario);
  return {
    context,
    scenario,
    key,
    random: new PlanRandom(key),
    seen,
    environment: {},
    allowed: descriptionOf(scenario).faults,
    nodes,
    ...trafficAmong(context, nodes, seen.points),
    begin: seen.begin,
    end: last,
    roundTrip: seen.roundTrip,
    ...timeScalesOf(Math.ceil(limit / TIMEOUTS_PER_LIMIT)),
    workTime: shortestWorkTime(scenario),
  };
}

function trafficAmong(
  { scenario }: SearchContext,
  nodes: readonly string[],
  points: readonly Point[],
): Pick<ProfiledFrame, 'labels' | 'isDatagram' | 'delayMax' | 'leaderLabel' | 'recoveryLabels' | 'steadyLabels'> {
  const protocol = protocolOfNode(scenario.protocol, nodes[0]!);
  const { hasProcesses = false, declaresMessages } = nodeKindOf(protocol);
  const exchanged = points.filter(({ node, peer }) =>
    [node, peer].every((tier) => tier && nodes.includes(tier.nodes[0]!)),
  );
  // The packets of processes are datagrams to the engine, but TCP hides their loss, duplication and reordering.
  const usesTcp = hasProcesses && exchanged.some(({ isOnConnection }) => isOnConnection);
  const own = { ...scenario, protocol };
  const labels = labelsOf(exchanged);
  const healthyLabels = labelsOf(exchanged.filter(({ outage }) => outage === undefined));
  const steady = exchanged.filter(({ isSteady }) => isSteady);
  return {
    ...linksOf(own, trafficOf(own).isDatagram && !usesTcp),
    ...(!declaresMessages && { labels }),
    leaderLabel: descriptionOf(scenario).hasWorkload ? 'reply:ok' : (labelsOf(steady)[0] ?? '*'),
    recoveryLabels: labels.filter((label) => !healthyLabels.includes(label)),
    steadyLabels: steady.flatMap(({ times, event }) => (event.sent === undefined ? [] : [[times.length, event.sent]])),
  };
}

function labelsOf(points: readonly Point[]): string[] {
  return points.flatMap(({ event }) => event.sent ?? []);
}

export function timeScalesOf(timeout: Micros): Pick<ProfiledFrame, 'timeout' | 'longest'> {
  return { timeout, longest: TIMEOUTS_PER_LIMIT * timeout };
}

/** Varies the options, and often shrinks the cluster to three nodes. */
export const fewerNodes: FrameRule = ({ context, key, random, nodes }) => {
  const environment = drawSmallEnvironment(context, key, random);
  return { environment, nodes: nodes.slice(0, environment.nodes) };
};

/** Confines the faults to one of the system's clusters. */
export const oneCluster: FrameRule = ({ context, scenario, random, allowed, seen }) => {
  const { nodes, families } = random.pick(clustersOf(scenario));
  return {
    nodes,
    ...(nodes.length < nodesOf(scenario).length && { hasOtherNodes: true }),
    allowed: { ...allowed, families },
    ...trafficAmong(context, nodes, seen.points),
  };
};

/** Usually takes the timeout from the nodes' reactions to an outage, which needs further profiling runs. */
export const byReactions: FrameRule = ({ context, scenario, random, roundTrip }) =>
  timeScalesOf(Math.max(4 * roundTrip, drawTimeout(context, random, faultPeriodOf(scenario).limit)));

/**
 * Takes a timeout that just allows an election and a few requests. The longest timer is usually the election timeout.
 * Code that counts ticks has no such timer, so the progress limit is the other guide.
 */
export const byLongestTimer: FrameRule = ({ scenario, random, roundTrip, seen }) => {
  const { limit } = faultPeriodOf(scenario);
  const timer = seen.timers.findLast((delay) => delay <= limit && 20 * delay >= limit);
  const timeout =
    timer !== undefined && random.chance(0.6)
      ? Math.min(Math.floor(limit), random.logUniform(timer, 2.5 * timer))
      : random.logUniform(limit / 5, limit);
  return timeScalesOf(Math.max(4 * roundTrip, timeout));
};

/** Lasts for several periods of any timer. It favours the longer ones, which are usually timeouts rather than heartbeats. */
export const byAnyTimer: FrameRule = ({ scenario, random, begin, roundTrip, seen: { points, timers } }) => {
  const { limit, last } = faultPeriodOf(scenario);
  const fitting = timers.filter((delay) => delay <= limit / 2);
  // A failure detector may count several ticks of a short timer, and set no timer of its own.
  if (fitting.length > 0 && fitting.at(-1)! < limit / 8) fitting.push(3 * fitting.at(-1)!);
  const timer = random.weighted([[0.2, 4 * roundTrip], ...fitting.map((delay, i) => [i + 1, delay] as const)]);
  // Nodes that fall silent, as in single-decree Paxos, have done their work within a few round trips.
  const messages = points.filter(({ node, peer }) => node && peer);
  const isBrief = messages.length > 0 && !messages.some(({ isSteady }) => isSteady) && random.chance(0.8);
  const length = isBrief
    ? random.logUniform(6 * roundTrip, 30 * roundTrip)
    : Math.max(limit / 2, timer * random.integer(5, 10));
  const end = Math.max(begin + 1, Math.floor(Math.min(last, begin + length)));
  return { end, ...timeScalesOf(Math.ceil(Math.min(timer, (end - begin) / 4))) };
};

/** Without faults, no timeout expires, so the time scale is that of about ten requests in a row. */
export const byRequests: FrameRule = ({ roundTrip }) => timeScalesOf(40 * roundTrip);

/** On a slow network, an exchange of messages takes a good part of a period, so a fault often falls into it. */
export const slowNetwork: FrameRule = ({ random, allowed, timeout, roundTrip }) => {
  const fraction = allowed.families.includes('link') ? random.pick([0, 0, 0, 1 / 8, 1 / 3]) : 0;
  return { roundTrip: Math.ceil(Math.max(roundTrip, fraction * timeout)) };
};

/**
 * Lets the faults last for this many timeouts. If the scenario's own timeline is longer, half of the runs have their faults
 * at its end, and the others in an earlier part.
 */
export function lasting(min: number, max: number): FrameRule {
  return ({ scenario, random, begin, timeout }) => {
    const horizon = horizonOf(scenario);
    const end = Math.max(begin + 1, Math.min(horizon, begin + timeout * random.integer(min, max)));
    // An ending may wait two timeouts for its trigger.
    const slack = Math.min(horizon - 2 * timeout, afterOwnTimeline(scenario, end)) - end;
    const delay = slack <= 0 ? 0 : random.pick([slack, random.integer(0, slack)]);
    return { begin: begin + delay, end: end + delay };
  };
}

/** Lets the faults last for at least a third of the scenario, so that logs and files have time to fill. */
export const muchOfTheRun: FrameRule = ({ scenario, random, begin, end, timeout }) => {
  const length = Math.max(random.logUniform((end - begin) / 3, end - begin), 6 * timeout);
  return { end: Math.max(begin + 1, Math.min(horizonOf(scenario), begin + length)) };
};
