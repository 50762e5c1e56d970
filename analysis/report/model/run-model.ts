import { median } from '../../../harness/statistics.js';
import type { TraceEvent, RecordedViolation } from '../../../engine/index.js';
import type { PageRecord } from '../embed/embed-run.js';
import { Background } from './background.js';
import { causalChain } from './causes.js';
import { counterexampleOperations, markedOperations, readEvidence } from './evidence.js';
import { findFaults, stackBands, type FaultBand } from './faults.js';
import { firstAbove } from './interval-index.js';
import { findLaneSpans, type LaneSpans } from './lane-spans.js';
import { pairMessages, type Messages } from './messages.js';
import { NodeStates } from './node-states.js';
import { findOperations, type OperationSpan } from './operations.js';
import { copiesByNode, measuredParts, type MeasuredPart, type PartCopy } from './parts.js';
import { roleStyles, type RoleStyle } from './role-style.js';
import { detailedStory, type StoryItem } from './story.js';

/** A run, indexed for drawing. Positions are indices into `events`; -1 means before the first event. */
export interface RunModel {
  readonly record: PageRecord;
  readonly events: readonly TraceEvent[];
  /** Event times in microseconds, in ascending order. */
  readonly times: Float64Array;
  /** The time of the last event or the end of the run, whichever is later. */
  readonly endTime: number;
  /** In a composed system, the nodes are in the order of the request path. */
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  /** The parts of a composed system, in the order of the request path. Empty for any other run. */
  readonly parts: readonly MeasuredPart[];
  /** The copy of a part to which each node belongs. */
  readonly copies: ReadonlyMap<string, PartCopy>;
  readonly messages: Messages;
  readonly background: Background;
  /** The typical message latency in microseconds: the median over the first delivered messages. */
  readonly flightUs: number;
  readonly states: NodeStates;
  readonly hasStates: boolean;
  readonly faults: readonly FaultBand[];
  readonly faultRows: readonly number[];
  readonly lanes: ReadonlyMap<string, LaneSpans>;
  readonly operations: readonly OperationSpan[];
  readonly marked: ReadonlySet<number>;
  /** The `marked` operations, and the others that prove them inconsistent. */
  readonly counterexample: ReadonlySet<number>;
  /**
   * `marksAt` holds the positions of mark events, and `marksAndTimersAt` the positions of mark and timer events. Both
   * are precomputed, so that drawing a whole run does not scan every event in each frame.
   */
  readonly marksAt: readonly number[];
  readonly marksAndTimersAt: readonly number[];
  readonly story: readonly StoryItem[];
  readonly roles: ReadonlyMap<string, RoleStyle>;
  /** The name that a node's protocol has for a leadership period: term, ballot, epoch or view. */
  termNameOf(node: string): string;
  /** The position of the event with this id. */
  positionOf(id: number): number | undefined;
  /** The position of the last event at or before `time`, or -1 if there is none. */
  lastAt(time: number): number;
  /** The time of the event at a position, or `endTime` if the position is past the last event. */
  timeOf(at: number): number;
  chainOf(at: number): readonly number[];
  /** The position of the event at which a violation becomes visible. */
  placeOf(violation: RecordedViolation): number;
}

export function buildRunModel(record: PageRecord): RunModel {
  const { events, header, footer } = record;
  const times = new Float64Array(events.map((event) => event.time));
  const positionOf = positionsIn(events);
  const endTime = Math.max(times.at(-1) ?? 0, footer.virtualTimeUs, 1);
  const clients = new Set(header.clients);
  const copies = copiesByNode(header.layout);
  const nodes = copies.size > 0 ? [...copies.keys()] : header.nodes.filter((node) => !clients.has(node));
  const messages = pairMessages(events);
  const faults = findFaults(events);
  const roles = roleStyles(
    events.filter(({ role }) => role !== undefined).map(({ role }) => role!.name),
    header.roles,
  );
  const marksAndTimersAt: number[] = [];
  events.forEach(({ kind }, at) => {
    if (kind === 'mark' || kind === 'timer') marksAndTimersAt.push(at);
  });
  const timeOf = (at: number): number => (at < 0 ? 0 : at >= times.length ? endTime : (times[at] ?? endTime));
  const lastAt = (time: number): number => firstAbove(times, time) - 1;
  const termNameOf = (node: string): string => (copies.get(node)?.part ?? record.about ?? header).termName ?? 'term';
  const operations = findOperations(record.history, events);
  const placeOf = (violation: RecordedViolation): number => {
    const noticed = violation.event === undefined ? undefined : positionOf(violation.event);
    if (noticed !== undefined) return noticed;
    // A contradiction does not exist until the last of its operations has returned. For example, the evidence for a
    // stale read lists the missed write first, but only the read's response shows the violation.
    const named = new Set(readEvidence(violation.evidence).operations);
    const involved = operations.filter(({ invoke }) => named.has(invoke));
    const last = involved.reduce((most, { endsAt }) => (endsAt < events.length ? Math.max(most, endsAt) : most), -1);
    if (involved.length > 0) return last >= 0 ? last : involved[0]!.beginsAt;
    return violation.time === undefined ? events.length - 1 : Math.max(0, lastAt(violation.time));
  };
  const marked = markedOperations(footer);
  const findDecisive = (): ReadonlySet<number> => {
    const responses = operations.filter(({ invoke }) => marked.has(invoke)).map(({ endsAt }) => endsAt);
    const ends = [...footer.violations.map(placeOf), ...responses];
    return new Set(ends.flatMap((at) => causalChain(events, positionOf, messages.sends, at, Infinity)));
  };
  return {
    record,
    events,
    times,
    endTime,
    nodes,
    clients: header.clients,
    parts: measuredParts(header.layout, footer.parts),
    copies,
    messages,
    background: new Background({ events, messages, positionOf }, findDecisive),
    flightUs: medianFlight(messages, timeOf),
    states: new NodeStates(events, nodes),
    hasStates: header.level === 'states',
    faults,
    faultRows: stackBands(faults),
    lanes: findLaneSpans(events, nodes),
    operations,
    marked,
    counterexample: counterexampleOperations(footer),
    marksAt: marksAndTimersAt.filter((at) => events[at]!.kind === 'mark'),
    marksAndTimersAt,
    story: detailedStory({ record, roles, termNameOf, positionOf, placeOf, lastAt }),
    placeOf,
    roles,
    termNameOf,
    positionOf,
    lastAt,
    timeOf,
    chainOf: (at) => causalChain(events, positionOf, messages.sends, at),
  };
}

/** Events are numbered from 1, so a table is needed only if some of them were skipped or reordered. */
function positionsIn(events: readonly TraceEvent[]): RunModel['positionOf'] {
  if (events.every(({ id }, at) => id === at + 1)) return (id) => (events[id - 1] === undefined ? undefined : id - 1);
  const positions = new Map(events.map(({ id }, at) => [id, at]));
  return (id) => positions.get(id);
}

function medianFlight(messages: Messages, timeOf: (at: number) => number): number {
  const flights = messages.legs
    .slice(0, 2_000)
    .filter((leg) => leg.outcome === 'delivered')
    .map((leg) => timeOf(leg.endedAt) - timeOf(leg.sentAt));
  return flights.length === 0 ? 10_000 : median(flights);
}
