/*
 * Finds the events at which a run leaves the fault model that its protocol declares, so that the visualizer can tell
 * an audience which assumption no longer holds.
 */
import { isRecord } from '../../../base/objects.js';
import { identityOf } from '../../../engine/layout/twin-names.js';
import { quorumSize, type FaultFamily } from '../../../engine/protocol/fault-model.js';
import type { AnyProtocol, FaultNote, TraceEvent, TraceLog } from '../../../engine/index.js';
import { partOfNode, protocolOfNode } from '../../../engine/layout/parts-of.js';
import { optionsOfPart } from '../../../engine/layout/system-protocol.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { LOST_BY_INTERVENTION } from '../../../engine/trace/record.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { swarmFamilies } from '../../../harness/schema/swarm-families.js';
import { byzantineLimits } from '../../../harness/swarm/byzantine-limits.js';
import { subject, type Assumption } from '../../../protocols/parts/narration.js';

/** An event that breaks an assumption of a protocol. */
export interface Departure {
  readonly event: number;
  readonly assumption: Assumption;
  /** A node of the cluster whose protocol makes the assumption. */
  readonly node: string;
  /** The fault and the assumption, as a sentence without a full stop. */
  readonly says: string;
  /** The possible consequence in any protocol. A protocol's narration may have a more precise one. */
  readonly consequence: string;
}

/** The nodes that run one protocol together, the faults that they tolerate, and their faults so far. */
interface Cluster {
  readonly protocol: AnyProtocol;
  readonly nodes: readonly string[];
  readonly options: object;
  readonly families: ReadonlySet<FaultFamily>;
  readonly duplicates: boolean;
  readonly byzantineMax: number;
  readonly byzantine: Set<string>;
  readonly crashed: Set<string>;
}

/** An event, as seen by one cluster. */
interface Incident extends Partial<Pick<FaultNote, 'family' | 'action' | 'manualKind'>> {
  readonly event: TraceEvent;
  /** The nodes of the cluster that the event concerns. */
  readonly nodes: readonly string[];
  /** True if the node is down, and does not start again in this run. */
  readonly staysDown: (node: string) => boolean;
  /**
   * True if a request that begins after the event succeeds. Crashes then count as tolerated, because a model states the
   * worst case, and knows nothing of a failover that an option enables or of a reconfiguration.
   */
  readonly isServedLater: boolean;
  /** True if any request begins after the event. */
  readonly isAskedLater: boolean;
}

interface Rule {
  /** Returns the fault and the assumption that it breaks, or false if the incident is within the model. */
  broken(incident: Incident, cluster: Cluster): readonly [fault: string, assumed: string] | false;
  readonly consequence: string;
}

const RULES: Readonly<Record<Assumption, Rule>> = {
  honesty: {
    broken(incident, { protocol, byzantine, byzantineMax, nodes }) {
      if (!makesByzantine(incident, byzantineMax) || byzantine.size <= byzantineMax) return false;
      const fault = `${subject([...byzantine], 'is', 'are')} Byzantine`;
      if (protocol.faultModel?.byzantine === undefined) return [fault, 'every node follows its rules'];
      if (byzantineMax === 0) return [fault, `all nodes are honest if there are only ${nodes.length}`];
      return [`${fault} or wiped`, `at most ${byzantineMax} of ${nodes.length} nodes can be faulty`];
    },
    consequence: 'The honest nodes may reach wrong or conflicting results',
  },
  durability: {
    broken: ({ event, nodes }, { protocol, byzantineMax }) =>
      isWipe(event) &&
      byzantineMax === 0 &&
      hasDurableState(protocol) && [`${nodes[0]} has lost its disk`, 'synced data survives a crash'],
    consequence: 'The node has forgotten what it stored and promised, so data may be lost, or a decision reversed',
  },
  'no-crash': {
    broken: ({ event, nodes }, { families }) =>
      event.kind === 'crash' && !families.has('crash') && [`${nodes[0]} has crashed`, 'no node crashes'],
    consequence: 'The others may wait for it forever, or reach a wrong result without it',
  },
  'surviving-majority': {
    broken: ({ event, isServedLater }, { protocol, crashed, nodes }) =>
      event.kind === 'crash' &&
      !isServedLater &&
      protocol.faultModel?.survivable === true &&
      2 * crashed.size >= nodes.length && [
        `${subject([...crashed], 'is', 'are')} down at the same time`,
        'a majority always keeps its state in memory',
      ],
    consequence: 'Too few nodes remain to recover from, so a restart may not bring the service back',
  },
  restart: {
    broken({ event, staysDown, isAskedLater, isServedLater }, cluster) {
      if (event.kind !== 'crash' || !staysDown(event.node!) || isServedLater) return false;
      const [gone, goneMax] = [[...cluster.crashed].filter(staysDown), permanentCrashesMax(cluster)];
      // Three-phase commit finishes its transactions without a crashed node. Only new ones need it.
      if (goneMax === 0 && !isAskedLater) return false;
      const assumed =
        goneMax === 0 ? 'a crashed node restarts' : `at most ${goneMax} of ${cluster.nodes.length} nodes fail`;
      return gone.length > goneMax && [`${subject(gone, 'stays', 'stay')} down`, assumed];
    },
    consequence: 'New requests may wait or fail until a restart',
  },
  delivery: {
    broken({ event, family, action, nodes }, { families }) {
      const assumed = 'every message arrives';
      if (action?.do === 'partition') return !families.has(family as FaultFamily) && ['Links have been cut', assumed];
      // A lost request of a client does not count, and neither does a loss that another fault explains.
      const isLoss = event.kind === 'drop' && nodes.length === 2 && LOSS_REASONS.has(event.why ?? 'lost');
      return isLoss && !families.has('link') && ['A message is lost', assumed];
    },
    consequence: 'Nodes may wait for a lost message forever, or act without it and disagree',
  },
  'single-delivery': {
    broken: ({ event }, { duplicates }) =>
      event.kind === 'duplicate' && !duplicates && ['A message is duplicated', 'no message arrives twice'],
    consequence: 'The two copies may be handled separately, with different outcomes',
  },
  timing: {
    broken({ action, manualKind, nodes }, { families }) {
      // A protocol that tolerates pauses cannot depend on the latency of a message either.
      if (families.has('pause')) return false;
      const assumed = 'messages are delivered and handled within a known time';
      if (action?.do === 'pause') return [`${subject(nodes, 'has', 'have')} been paused`, assumed];
      const isHeld = action?.do === 'link' && action.rule.hold === true;
      return (isHeld || manualKind === 'delay') && !families.has('link') && ['A message is delayed', assumed];
    },
    consequence: 'A late message looks like a missing one, so nodes may act without it and disagree',
  },
  clocks: {
    broken({ action, manualKind, nodes }, { families }) {
      if (families.has('clock')) return false;
      const assumed = 'clocks and timers are accurate';
      if (manualKind === 'timeout' || manualKind === 'expire')
        return [`A timer of ${nodes[0]} has fired early`, assumed];
      // Drift does not count, because the model does not say how much of it the protocol allows for.
      return action?.do === 'clock' && action.jump !== undefined && [`The clock of ${nodes[0]} has jumped`, assumed];
    },
    consequence: 'Any lease, round or timeout that depends on them may end at the wrong time',
  },
};

const LOSS_REASONS: ReadonlySet<string> = new Set(['lost', LOST_BY_INTERVENTION]);
const DEPARTURES_MAX = 50;

/** Returns the departures of a run in order, without repetitions. The run must have a trace. */
export function findDepartures({ scenario, result: { trace, ending } }: ScenarioRun): Departure[] {
  if (trace === null) return [];
  const clusters = clustersOf(scenario);
  const lastStarts = new Map([...trace.events(['start'])].map(({ node, id }) => [node, id]));
  const last = lastRequests(trace);
  const found = new Map<string, Departure>();
  for (const event of trace.events(['fault', 'crash', 'start', 'disk', 'drop', 'duplicate'])) {
    if (found.size >= DEPARTURES_MAX) break;
    if (event.kind === 'fault' && event.name !== 'begin') continue;
    const note = event.kind === 'fault' ? faultNoteOf(event) : { nodes: [event.node ?? '', event.peer ?? ''] };
    const named = new Set(note.nodes.map(identityOf));
    // A run that was cut short may have ended before a planned restart.
    const staysDown = (node: string): boolean => ending === 'finished' && (lastStarts.get(node) ?? 0) < event.id;
    for (const cluster of clusters) {
      const nodes = cluster.nodes.filter((node) => named.has(node));
      if (nodes.length === 0) continue;
      const incident = {
        ...note,
        event,
        nodes,
        staysDown,
        isAskedLater: last.invoked > event.id,
        isServedLater: last.served > event.id,
      };
      recordFaulty(incident, cluster);
      const departure = departureAt(incident, cluster, scenario);
      if (departure !== undefined && !found.has(departure.says)) found.set(departure.says, departure);
    }
  }
  return [...found.values()];
}

/** Returns the ids of the latest `invoke` event, and of the latest one whose request has succeeded, or 0. */
function lastRequests(trace: TraceLog): { readonly invoked: number; readonly served: number } {
  const invocations = new Map<string | null, number>();
  const last = { invoked: 0, served: 0 };
  for (const event of trace.events(['invoke', 'ok'])) {
    if (event.kind === 'invoke') {
      invocations.set(event.node, event.id);
      last.invoked = event.id;
    } else if (!isAborted(event, trace)) last.served = Math.max(last.served, invocations.get(event.node) ?? 0);
  }
  return last;
}

/** True if an operation has completed with the reply `abort`, which atomic commitment gives if a node is missing. */
function isAborted({ cause }: TraceEvent, trace: TraceLog): boolean {
  const sentBy = cause > 0 ? trace.event(cause).cause : 0;
  const reply = sentBy > 0 ? trace.event(sentBy).body : undefined;
  return isRecord(reply) && reply['result'] === 'abort';
}

function departureAt(incident: Incident, cluster: Cluster, scenario: Scenario): Departure | undefined {
  const node = incident.nodes[0]!;
  for (const [assumption, { broken, consequence }] of Object.entries(RULES) as [Assumption, Rule][]) {
    const clauses = broken(incident, cluster);
    if (clauses === false) continue;
    const part = partOfNode(scenario.protocol, node);
    const says = `${clauses[0]}, but the ${part ? `part ${part.name}` : 'protocol'} assumes that ${clauses[1]}`;
    return { event: incident.event.id, assumption, node, says, consequence };
  }
  return undefined;
}

function recordFaulty(incident: Incident, { byzantine, byzantineMax, crashed }: Cluster): void {
  const { event, nodes } = incident;
  if (makesByzantine(incident, byzantineMax)) for (const node of nodes) byzantine.add(node);
  // The crash of a twin leaves the original running.
  if (event.kind === 'crash' && event.node === nodes[0]) crashed.add(event.node);
  if (event.kind === 'start') crashed.delete(event.node!);
}

/** A node that has forgotten its votes can contradict them, so a protocol that tolerates lies counts it as a liar. */
function makesByzantine({ family, event }: Incident, byzantineMax: number): boolean {
  return family === 'byzantine' || (byzantineMax > 0 && isWipe(event));
}

/** False for a diskless protocol, and for programs, which declare nothing about their files. */
function hasDurableState(protocol: AnyProtocol): boolean {
  return Object.keys(protocol.durable() as object).length > 0;
}

function isWipe({ kind, name }: TraceEvent): boolean {
  return kind === 'disk' && name === 'wiped';
}

/** Returns the number of nodes that may stay down for good. It is unlimited if the model does not state one. */
function permanentCrashesMax({ protocol: { faultModel }, nodes, options }: Cluster): number {
  // With a predicate, it depends on which nodes are down.
  if (faultModel?.isQuorum !== undefined) return Infinity;
  if (faultModel?.quorum !== undefined) return nodes.length - quorumSize(faultModel, nodes.length, options);
  return faultModel?.permanent === false ? 0 : Infinity;
}

/** A scenario's `swarm` can widen the model. If it lists fewer faults, that only focuses the search. */
function clustersOf(scenario: Scenario): Cluster[] {
  const { swarm = {}, options: given = {} } = scenario;
  return byzantineLimits(scenario).map(({ nodes, tolerated }) => {
    const protocol = protocolOfNode(scenario.protocol, nodes[0]!);
    const model = protocol.faultModel ?? {};
    const ofPart = optionsOfPart(partOfNode(scenario.protocol, nodes[0]!)?.name ?? '', given);
    const options = { ...(protocol.options as object), ...given, ...ofPart };
    const families = [...swarmFamilies(model), ...(model.optionalFamilies?.(options) ?? []), ...(swarm.families ?? [])];
    return {
      protocol,
      nodes,
      options,
      families: new Set(families),
      duplicates: swarm.duplicates === true || model.duplicates !== false,
      byzantineMax: tolerated,
      byzantine: new Set(),
      crashed: new Set(),
    };
  });
}
