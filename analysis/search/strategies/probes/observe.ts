import { preparationEnd } from '../../../../engine/clients/client-phase.js';
import { patternOfFile } from '../../../../engine/faults/file-pattern.js';
import type { Fault, HostServices, Micros, TraceEvent } from '../../../../engine/index.js';
import { protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { faultPeriodOf, slowestRoundTrip, type Scenario } from '../../../../harness/search-entry.js';
import { planOf } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';
import { pointsOf, type Point, type Probe, type Sighting } from './points.js';
import { ProbeCache } from './probe-cache.js';
import { outagesOf, tiersOf, type Tier } from './tiers.js';

/** The facts that probe runs have shown about the code under test. */
export interface Observation {
  readonly tiers: readonly Tier[];
  readonly points: readonly Point[];
  /** The calls that change files, with one point for each kind of call and of file. */
  readonly diskPoints: readonly Point[];
  /** The distinct delays of the timers that nodes and clients have set, in ascending order. */
  readonly timers: readonly Micros[];
  /** The time at which the workload begins, and a time by which the system has started. */
  readonly begin: Micros;
  readonly settled: Micros;
  readonly roundTrip: Micros;
}

/** The largest number of nodes that one probe makes unavailable, one after another. */
export const VICTIMS_MAX = 4;
/** Delays within this factor count as one timer, because timeouts are often randomized. */
const JITTER = 1.4;
/** Packets that the kernel sends by itself, and calls that a message's point already covers. */
const IGNORED = new Set([
  'SYN-ACK',
  'handshake ACK',
  'RST',
  'FIN',
  'retransmission',
  'keep-alive',
  'connect',
  'send',
  'close',
]);

const observations = new ProbeCache(runProbes);

/** Runs the probes, once for each scenario and planted bug. Their seeds are fixed, so all workers observe the same. */
export function observe(context: SearchContext): Observation {
  return observations.get(context);
}

/** Each probe leaves the system alone for a third of its length, and then has outages of one kind. */
function runProbes(context: SearchContext): Observation {
  const { scenario } = context;
  const tiers = tiersOf(scenario);
  const { limit, last } = faultPeriodOf(scenario);
  const begin = Math.min(scenario.clients?.start ?? 0, last);
  // Programs take long to start, and most of their cost does not depend on the length of the run.
  const periodMax = nodeKindOf(scenario.protocol).hasProcesses === true ? Infinity : 2 * limit;
  const healthy = Math.floor(Math.min(last - begin, periodMax) / 3);
  const victims = [...tiers.map(({ nodes }) => nodes[0]!), ...tiers.flatMap(({ nodes }) => nodes.slice(1))].slice(
    0,
    VICTIMS_MAX,
  );
  const slot = Math.max(1, Math.floor((2 * healthy) / victims.length));
  const delays = new Set<Micros>();
  const probes = [0, 1].map((kind) => {
    const outages = victims.flatMap((node, i): Fault[] => {
      const action = outagesOf(scenario, node)[kind];
      return action === undefined ? [] : [{ ...action, at: begin + healthy + i * slot, for: Math.ceil(0.6 * slot) }];
    });
    return runProbe(context, tiers, outages, Math.max(1, begin + 3 * healthy), delays);
  });
  const [settled, roundTrip] = [begin + Math.floor(healthy / 2), slowestRoundTrip(scenario)];
  const timers = distinctDelays([...delays].filter((delay) => delay > roundTrip));
  const pointsWith = (hasFile: boolean): Point[] =>
    pointsOf(
      probes.map(({ outages, sightings }) => ({
        outages,
        sightings: sightings.filter(({ event }) => 'file' in event === hasFile),
      })),
      settled,
    );
  return { tiers, points: pointsWith(false), diskPoints: pointsWith(true), timers, begin, settled, roundTrip };
}

function runProbe(
  { scenario, probe }: SearchContext,
  tiers: readonly Tier[],
  outages: readonly Fault[],
  until: Micros,
  delays: Set<Micros>,
): Probe {
  const tierOf = new Map<unknown, Tier>(tiers.flatMap((tier) => tier.nodes.map((node) => [node, tier] as const)));
  const sightings: Sighting[] = [];
  const hooks: HostServices = {
    onTimerSet: (_node, _name, delay) => void delays.add(delay),
    onSystemCall(node, systemCall, time, file) {
      const where = { node: tierOf.get(node), peer: undefined, isOnConnection: false, time };
      if (!IGNORED.has(systemCall)) sightings.push({ event: { systemCall }, ...where });
      if (file !== undefined) sightings.push({ event: { systemCall, file: patternOfFile(file) }, ...where });
    },
  };
  const plan = planOf(scenario, { faults: outages, until });
  for (const event of probe(plan, hooks).result.trace!.events(['send', 'mark'])) {
    const { kind, name, time } = event;
    const [node, peer] = [tierOf.get(event.node), tierOf.get(event.peer)];
    if (kind === 'mark') sightings.push({ event: { mark: name! }, node, peer, isOnConnection: false, time });
    else if (!IGNORED.has(name!)) {
      const isOnConnection = isTcp(event) || (node !== undefined && node === peer && hasConnections(scenario, node));
      sightings.push({ event: { sent: name! }, node, peer, isOnConnection, time });
    }
  }
  const from = preparationEnd(scenario.clients);
  return {
    outages,
    sightings: sightings.filter(({ node, peer, time }) => (node ?? peer) !== undefined && time >= from),
  };
}

function isTcp({ body }: TraceEvent): boolean {
  return (body as { readonly via?: unknown } | null | undefined)?.via === 'tcp';
}

function hasConnections({ network, protocol }: Scenario, { nodes }: Tier): boolean {
  return (network?.transport ?? protocolOfNode(protocol, nodes[0]!).transport) === 'connection';
}

/** Keeps the longest of each group of similar delays. */
export function distinctDelays(delays: readonly Micros[]): Micros[] {
  const kept: Micros[] = [];
  for (const delay of delays.toSorted((a, b) => b - a)) if (JITTER * delay < (kept[0] ?? Infinity)) kept.unshift(delay);
  return kept;
}
