import { parseRef } from '../../../../engine/operations/request-ref.js';
import { isStale, messagesInFlight } from '../../../../engine/control/messages-in-flight.js';
import type { History, NodeId, Plain, Simulation } from '../../../../engine/index.js';
import { CALL, PENDING } from '../../../../engine/events/events.js';
import { STATUS } from '../../../../engine/nodes/nodes.js';
import type { System } from '../../../../engine/system.js';
import type { ClientsState, DelayedAttempt } from './clients.js';
import type { ConnectionStatus } from './connections.js';
import { deepCopy } from './deep-copy.js';
import type { Histories } from './monitors/history-monitor.js';
import type { InitialState } from './initial-state.js';
import type { ExploredModel } from './model.js';
import type { Envelope, NodeState, Timer } from './node-state.js';
import { pausedWorkloadOf } from './paused-workload.js';
import { notExplorable, type ClockOrigin, type PausedSetup } from './setup.js';
import { stepMessage } from './step.js';

/** The number of linearizations grows with the factorial of the number of operations without a known outcome. */
const PENDING_OPERATIONS_MAX = 5;

export function pausedSetup(simulation: Simulation): PausedSetup {
  const { system } = simulation;
  return { config: system.config, origin: clockOrigin(system), workload: pausedWorkloadOf(simulation) };
}

function clockOrigin({ kernel: { now, clocks }, nodes }: System): ClockOrigin {
  return { now, clocks: nodes.ids.map((_, i) => ({ monotonic: clocks.monotonic(i, now), wall: clocks.wall(i, now) })) };
}

/** Returns the nodes that have never started. */
export function unbornNodes({ nodes }: System): Set<NodeId> {
  return new Set(nodes.ids.filter((_, i) => nodes.status[i] === STATUS.unborn));
}

/**
 * Returns the current state of a run. Partitions, pauses and link faults are not part of it: exploration delays
 * messages and steps by any amount anyway.
 * @throws UsageError if the run is in a state that the model cannot represent
 */
export function pausedState(model: ExploredModel, simulation: Simulation): InitialState {
  const { system } = simulation;
  refuseUnsupported(simulation);
  if (system.nodes.byzantine.includes(1)) throw notExplorable('this run', 'twins and lies are not modelled');
  const { delayUsMax } = model.setup;
  const all = messagesInFlight(system)
    .filter((message) => !isStale(system, message))
    .sort((a, b) => a.number - b.number)
    .map(({ from, to, type, body }): Envelope => {
      const ends = { from: system.kernel.endpointName(from), to: system.kernel.endpointName(to) };
      return { ...ends, type, body: deepCopy(body), deadline: delayUsMax ?? Infinity };
    });
  const isNode = (name: string): boolean => system.nodes.index(name) >= 0;
  const replies = all.filter(({ to }) => !isNode(to));
  // The model has connections only between nodes.
  const requests = all.filter(({ from }) => model.setup.usesConnections && !isNode(from));
  const inFlight = all.filter((message) => !replies.includes(message) && !requests.includes(message));
  return {
    nodes: system.nodes.ids.map((_, i) => nodeState(model, system, i)),
    connections: connectionsOf(system),
    inFlight,
    clients: { ...clientsOf(model, simulation, replies), delayed: requests.map(delayedAttemptOf) },
    memories: simulation.invariantMemories(),
  };
}

function refuseUnsupported({ system, events, violations }: Simulation): void {
  const { nodes, kernel, config } = system;
  const refuse = (reason: string): never => {
    throw notExplorable(`the run from event ${events}`, reason);
  };
  if (events === 0) refuse('no node has started yet');
  if (violations.length > 0) refuse(`it has already violated ${violations[0]!.property}; choose an earlier event`);
  if (nodes.runtimes.some(({ protocol }) => protocol !== config.protocol))
    refuse('a node runs another protocol version');
  const isSyncing = nodes.disks.some((disk) => disk !== undefined && (disk.held.length > 0 || disk.disk.syncing));
  const urgent: readonly number[] = [CALL.resetIsNoticed, CALL.connectionIsNoticed, CALL.diskAnswers];
  const hasNotice = kernel.queue
    .list()
    .some(
      ({ item }) => kernel.pending.kindOf(item) === PENDING.call && urgent.includes(kernel.pending.subjectOf(item)),
    );
  if (isSyncing || hasNotice) refuse('a disk sync or a connection reset is in progress; choose another event');
}

function nodeState({ setup }: ExploredModel, { nodes, kernel, timers }: System, index: number): NodeState {
  const { pending, now, clocks } = kernel;
  const entries = [...kernel.queue.list().map(({ item }) => item), ...(nodes.inboxes[index] ?? [])];
  const running = entries.flatMap((entry): Timer[] => {
    const timer =
      pending.kindOf(entry) === PENDING.timer && pending.nodeOf(entry) === index ? timers.look(entry) : null;
    if (timer === null) return [];
    const left = clocks.areManual
      ? timer.due - clocks.monotonic(index, now)
      : clocks.monotonic(index, timer.due) - clocks.monotonic(index, now);
    return [{ name: timer.name, key: timer.key, payload: deepCopy(timer.payload), due: Math.max(0, left) }];
  });
  const status = nodes.isUp(index) ? 'up' : nodes.status[index] === STATUS.down ? 'down' : 'standby';
  const durable = deepCopy(nodes.durables[index] ?? setup.protocol.durable());
  return {
    id: nodes.ids[index]!,
    status,
    incarnation: nodes.incarnation[index]!,
    durable,
    volatile: deepCopy(nodes.volatiles[index] ?? {}),
    timers: running,
    beforeWrites: [],
    syncs: [],
    elapsed: 0,
  };
}

function connectionsOf({ nodes, kernel }: System): ConnectionStatus {
  const found = nodes.ids.flatMap((_, a) => nodes.ids.map((__, b) => kernel.network.links.look(a, b).connection));
  const all = [...new Set(found)].flatMap((one) =>
    one === null || one.a === one.b
      ? []
      : [{ ends: new Set([nodes.ids[one.a]!, nodes.ids[one.b]!]), isOpen: one.open }],
  );
  return { all: new Set(all), down: new Set(nodes.ids.filter((_, i) => !nodes.isUp(i))) };
}

function clientsOf(model: ExploredModel, { history }: Simulation, replies: readonly Envelope[]): ClientsState {
  const { behaviour } = model.clients;
  const known = model.setup.pausedWorkload!.clients.map((client) => behaviour.resumedClient(client));
  const processes =
    1 +
    Math.max(
      known.length,
      ...history.map(({ process }) => Number(process) || 0),
      ...known.map(({ process }) => process),
    );
  const added = model.workload.clients.filter((name) => !known.some((client) => client.name === name));
  const clients = [...known, ...added.map((name, i) => behaviour.newClient(name, processes + i))];
  const numbers = history.flatMap(({ value }) => [value].flat(3).filter((one) => typeof one === 'number'));
  const nextUnique = 1 + numbers.reduce((highest, one) => Math.max(highest, Math.ceil(one)), 0);
  const histories = historiesOf(model, history);
  const state: ClientsState = { clients, issued: 0, nextUnique, histories, delayed: [], replies: new Set() };
  return { ...state, replies: new Set(replies.map(stepMessage).filter((reply) => behaviour.awaits(state, reply))) };
}

function delayedAttemptOf({ from: client, to: target, body }: Envelope): DelayedAttempt {
  const { ref, name, args } = body as { readonly ref: string; readonly name: string; readonly args: Plain };
  const [sequence, attempt] = parseRef(ref);
  return { client, sequence, attempt, name, args, target, template: -1, hint: null };
}

/** Feeds the monitor the history of the keys that can still be accessed. */
function historiesOf({ history: monitor, workload }: ExploredModel, history: History): Histories {
  let histories: Histories = {};
  for (const { index: _, time: __, node: ___, ...event } of history) {
    if (event.key !== undefined && !workload.mayAccess(event.key)) continue;
    const next = monitor.record(histories, event);
    if ('property' in next)
      throw notExplorable('the run', `its history already violates ${next.property}; choose an earlier event`);
    ({ histories } = next);
    if (
      Object.values(histories).every(({ open, abandoned }) => open.length + abandoned.length <= PENDING_OPERATIONS_MAX)
    )
      continue;
    monitor.check!.skipped = `more than ${PENDING_OPERATIONS_MAX} operations on one key have no known outcome`;
    return {};
  }
  return histories;
}
