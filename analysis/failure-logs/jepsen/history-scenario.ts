import { UsageError, type AnyProtocol, type Micros } from '../../../engine/index.js';
import type { History } from '../../../engine/history.js';
import type { ScenarioInput } from '../../../harness/index.js';
import type { TimedRequest } from '../../../harness/run/requests.js';
import { clientScript, type Asked } from './client-script.js';
import { faultLanes, partitionLanes, type FaultLane, type PartitionLane } from './fault-lanes.js';
import { membersAfter, membershipOf } from './membership-script.js';
import { nemesisFaults, type NemesisFaults, type Untranslated } from './nemesis-faults.js';
import type { TimedFault, Translation } from './nemesis/fault-schedule.js';
import { recordedRequests } from './recorded-requests.js';

type Faults = NonNullable<ScenarioInput['faults']>;
type Script = NonNullable<ScenarioInput['script']>;

/** The size of Jepsen's default cluster. */
const USUAL_NODE_COUNT = 5;

export interface HistoryReplayOptions {
  /** The names of the nodes in the history that are mapped to n1, n2, and so on. Default: all nodes, sorted by name. */
  readonly nodes?: readonly string[];
  /** The least number of nodes. Default: five, unless the history shows how many it had. */
  readonly count?: number;
  /** The start of the window to replay, in microseconds since the start of the history. */
  readonly from: Micros;
  /** The length of the window, in microseconds. */
  readonly length: Micros;
  /** The speed-up factor. */
  readonly speed: number;
  readonly protocol: AnyProtocol;
}

/** A history's nemesis faults and client operations, with their original order and timing. All times are the scenario's. */
export interface RelivedHistory {
  readonly faults: Faults;
  readonly script: Script;
  readonly membership: RelivedMembership;
  readonly nodeCount: number;
  /** Pairs of simulated and original node names. */
  readonly nodes: readonly (readonly [simulated: string, recorded: string])[];
  /** The number of the nemesis's operations with each fate. */
  readonly nemesis: Readonly<Record<'replayed' | 'withoutEffect' | 'skipped', number>>;
  /** The events that could not be translated. */
  readonly untold: readonly Untranslated[];
  /** The number of times that the nemesis found a node down that it had not stopped. */
  readonly unexplainedStarts: number;
  readonly lanes: readonly FaultLane[];
  readonly partitions: readonly PartitionLane[];
  /** The requests of all clients in the history, including those that cannot be replayed. */
  readonly recorded: readonly TimedRequest[];
  /** The numbers of operations and clients in the window, including those that cannot be replayed. */
  readonly invoked: { readonly operations: number; readonly clients: number };
}

interface RelivedMembership {
  /** The administrator's requests. */
  readonly requests: readonly Omit<Script[number], 'client'>[];
  readonly times: readonly Micros[];
  /** The nodes that are not members at first, and the protocol's options that say so, if it has any. */
  readonly outsiders: readonly string[];
  readonly options: Readonly<Record<string, string[]>> | undefined;
}

/** The replayed part of a history. */
class Window {
  readonly end: Micros;

  constructor(
    readonly begin: Micros,
    length: Micros,
    readonly speed: number,
  ) {
    this.end = begin + length;
  }

  has(time: Micros): boolean {
    return time >= this.begin && time <= this.end;
  }

  /** Converts a time of the history to the scenario's, limited to the window. */
  placed(time: Micros): Micros {
    return Math.round((Math.min(Math.max(time, this.begin), this.end) - this.begin) / this.speed);
  }
}

function timeText(time: Micros): string {
  return `${time / 1_000} ms`;
}

export function scenarioOfHistory(history: History, options: HistoryReplayOptions): RelivedHistory {
  const { protocol } = options;
  const window = new Window(options.from, options.length, options.speed);
  const nemesis = nemesisFaults(history, membershipOf(protocol) ? null : `${protocol.name} cannot change its members`);
  const clients = clientScript(history, protocol);
  const names =
    options.nodes ?? usualNames([...nemesis.nodes, ...nemesis.timedFaults.flatMap(({ action }) => nodesIn(action))]);
  const leastCount = options.count ?? (options.nodes !== undefined || nemesis.namesAllNodes ? 0 : USUAL_NODE_COUNT);
  const cluster = Array.from({ length: Math.max(leastCount, names.length) }, (_, index) => `n${index + 1}`);
  const simulated = new Map(names.map((name, index) => [name, cluster[index]!]));
  const faults = nemesis.timedFaults
    .toSorted((a, b) => a.from - b.from)
    .filter((fault) => window.has(fault.from) || isActiveAt(window.begin, fault))
    .map((fault) => ({ ...fault, action: renamed(fault.action, simulated) as TimedFault['action'] }));
  const placed = faults.map((fault) => placedFault(fault, window));
  const invoked = clients.invoked.filter(({ time }) => window.has(time));
  const isInside = ({ at }: { readonly at: number }): boolean => window.has(history[at]!.time);
  const countOf = (kind: Translation['kind']): number =>
    nemesis.translations.filter((fate) => fate.kind === kind && isInside(fate)).length;
  return {
    faults: faults.map((fault) => scenarioFault(fault, window)),
    script: scriptIn(clients.asked, window),
    invoked: { operations: invoked.length, clients: new Set(invoked.map(({ client }) => client)).size },
    membership: membershipIn(nemesis, window, protocol, cluster, simulated),
    nodeCount: cluster.length,
    nodes: [...simulated].map(([recorded, name]) => [name, recorded]),
    nemesis: { replayed: countOf('replayed'), withoutEffect: countOf('no effect'), skipped: countOf('skipped') },
    untold: [...nemesis.untold, ...clients.untold].filter(isInside).sort((a, b) => a.at - b.at),
    unexplainedStarts: nemesis.unexplainedStarts.filter((time) => window.has(time)).length,
    lanes: faultLanes(placed, cluster, window.placed(window.end)),
    partitions: partitionLanes(placed, window.placed(window.end)),
    recorded: recordedRequests(history)
      .filter(({ from, to }) => from <= window.end && to >= window.begin)
      .map((request) => ({ ...request, from: window.placed(request.from), to: window.placed(request.to) })),
  };
}

function isActiveAt(time: Micros, fault: TimedFault): boolean {
  return fault.from < time && (fault.to ?? Infinity) > time && isLasting(fault);
}

function scenarioFault({ from, to, action, every }: TimedFault, window: Window): Faults[number] {
  const at = window.placed(from);
  const length = window.placed(to ?? window.end) - at;
  const again = every === undefined ? {} : { every: timeText(every), times: Math.ceil(length / every) || 1 };
  const over = every !== undefined || to === null || to > window.end ? {} : { for: timeText(length) };
  return { ...action, at: timeText(at), ...again, ...over } as unknown as Faults[number];
}

function placedFault({ action, from, to }: TimedFault, window: Window): TimedFault {
  return { action, from: window.placed(from), to: to === null ? null : window.placed(to) };
}

function scriptIn(asked: readonly Asked[], window: Window): Script {
  return asked
    .filter(({ time }) => window.has(time))
    .map(({ time, ...operation }) => ({ at: timeText(window.placed(time)), ...operation })) as Script;
}

function membershipIn(
  nemesis: NemesisFaults,
  window: Window,
  protocol: AnyProtocol,
  cluster: readonly string[],
  names: ReadonlyMap<string, string>,
): RelivedMembership {
  const membership = membershipOf(protocol);
  if (membership === null) return { requests: [], times: [], outsiders: [], options: undefined };
  const changes = nemesis.changes
    .filter(({ time }) => time <= window.end)
    .map((change) => ({ ...change, node: withRenamedNodes(change.node, names) as string }));
  let members = cluster.filter((node) => !nemesis.outsiders.some((outsider) => names.get(outsider) === node));
  for (const change of changes) if (!window.has(change.time)) members = membersAfter(cluster, members, change);
  const first = members;
  const inside = changes.filter(({ time }) => window.has(time));
  const requests = inside.map((change) => {
    members = membersAfter(cluster, members, change);
    return { at: timeText(window.placed(change.time)), ...membership.requestFor(change, members) };
  });
  const outsiders = cluster.filter((node) => !first.includes(node));
  const { membersOption } = membership;
  return {
    requests: requests as RelivedMembership['requests'],
    times: inside.map(({ time }) => window.placed(time)),
    outsiders,
    options: outsiders.length === 0 || membersOption === undefined ? undefined : { [membersOption]: first },
  };
}

/**
 * True if the fault has a duration. A clock jump is instantaneous, so a jump that happened before the replayed window
 * is not replayed.
 */
function isLasting({ action }: TimedFault): boolean {
  return action.do !== 'clock' || action.driftPpm !== undefined;
}

/**
 * Returns the history's node names in the order in which they are mapped to n1, n2, … If the names already have that
 * form, they are kept, and any gaps in the numbering are filled. Otherwise the names are sorted.
 */
function usualNames(named: readonly string[]): readonly string[] {
  const names = [...new Set(named)].filter((name) => !isClient(name));
  const numbers = names.map((name) => Number(/^n([1-9]\d?)$/.exec(name)?.[1]));
  if (numbers.some(Number.isNaN)) return names.sort();
  return Array.from({ length: Math.max(0, ...numbers) }, (_, place) => `n${place + 1}`);
}

function isClient(name: string): boolean {
  return /^c\d+$/.test(name);
}

/** The fields of a fault that can contain node names. */
const NODE_FIELDS = ['target', 'from', 'to', 'shape'] as const;

function nodesIn(action: object): readonly string[] {
  return NODE_FIELDS.flatMap((place) => stringsIn((action as Readonly<Record<string, unknown>>)[place]));
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

function renamed(action: object, names: ReadonlyMap<string, string>): object {
  const parts = Object.entries(action).map(([part, value]) => {
    const isPlace = (NODE_FIELDS as readonly string[]).includes(part);
    return [part, isPlace ? withRenamedNodes(value, names) : (value as unknown)];
  });
  return Object.fromEntries(parts) as object;
}

function withRenamedNodes(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') {
    const name = isClient(value) ? value : names.get(value);
    if (name === undefined) throw new UsageError('record', `--nodes must include ${value}, because a fault affects it`);
    return name;
  }
  if (Array.isArray(value)) return value.map((item) => withRenamedNodes(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withRenamedNodes(item, names)]));
}
