import type { NodeId } from '../../../../engine/index.js';
import { NONE, type StatePart } from '../transition-system.js';
import type { ClientsState } from './clients.js';
import type { ConnectionStatus } from './connections.js';
import type { ExploredModel } from './model.js';
import type { Envelope, NodeState } from './node-state.js';

/** The contents of a model's initial state. */
export interface InitialState {
  readonly nodes: readonly NodeState[];
  readonly connections: ConnectionStatus;
  readonly inFlight: readonly Envelope[];
  readonly clients: ClientsState;
  /** The invariants' memories by name, or undefined for new ones. */
  readonly memories: ReadonlyMap<string, unknown> | undefined;
}

/** Returns the state before any node has started. */
export function freshState({ setup, workload, nodes: moves, clients: { behaviour } }: ExploredModel): InitialState {
  const { config, nodes } = setup;
  const standby = new Set(config.standby as readonly NodeId[] | undefined);
  const clients = workload.clients.map((name, i) => behaviour.newClient(name, i));
  return {
    nodes: nodes.ids.map((id) => {
      const status = standby.has(id) ? 'standby' : 'new';
      const [durable, volatile] = [moves.fresh('durable'), moves.fresh('volatile')];
      return { id, status, incarnation: 0, durable, volatile, timers: [], beforeWrites: [], syncs: [], elapsed: 0 };
    }),
    connections: { all: new Set(), down: standby },
    inFlight: [],
    clients: { clients, issued: 0, nextUnique: 1, histories: {}, delayed: [], replies: new Set() },
    memories: undefined,
  };
}

/** Returns the part in each slot, followed by the datagrams in flight. */
export function initialRow(
  model: ExploredModel,
  { nodes, connections, inFlight, clients, memories }: InitialState,
): StatePart[] {
  const { budget, network, invariants, clock } = model;
  const row = nodes.map((state) => model.nodes.states.intern(state));
  row[budget.slot] = budget.unspent(nodes.every(({ status }) => status !== 'new'));
  const datagrams = network.initialize(row, connections, inFlight);
  model.clients.initialize(row, clients);
  if (invariants.slot !== NONE) row[invariants.slot] = invariants.initial(memories);
  if (clock !== null) row[clock.slot] = clock.table.intern(0);
  return [...row, ...datagrams];
}

/** Starts all nodes within the initial state, if that involves no choice, datagram or violation. */
export function withSilentStarts(
  { parts, operations }: ExploredModel,
  unstarted: readonly StatePart[],
): readonly StatePart[] {
  const row = [...unstarted];
  for (const node of operations.nodeSlots) {
    const starts = parts.moves(row[node]!);
    const [start] = starts;
    if (start?.step.kind !== 'start') continue;
    if (starts.length > 1 || start.outcome !== undefined || start.step.sent.length > 0) return unstarted;
    row[node] = start.source;
    for (const { slot, operation } of start.updates ?? []) {
      const next = operations.all[operation]!(row[slot]!, (other) => row[other]!);
      if (typeof next !== 'number' || next < 0) return unstarted;
      row[slot] = next;
    }
  }
  return row;
}
