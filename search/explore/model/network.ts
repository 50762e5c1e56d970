import type { NodeId, Plain } from '../../../engine/index.js';
import { BLOCKED, NONE, type Move, type Part, type Read, type Update } from '../transition-system.js';
import {
  afterCrash,
  afterRestart,
  afterSend,
  connectionBetween,
  endsOf,
  toggled,
  type Connection,
  type Connections,
  type Notice,
} from './connections.js';
import type { ModelContext } from './context.js';
import { encode } from './encoding.js';
import { FieldRules } from './field-rules.js';
import { encodeEnvelope, type Envelope } from './node-state.js';
import { cutBy } from './operations.js';
import type { PartTable } from './parts.js';
import { silentStep, stepMessage, type Step } from './step.js';

/** One direction of a connection. */
interface Link {
  readonly from: string;
  readonly to: string;
  readonly queue: readonly Envelope[];
}

/** The effects of a step on the network. */
export interface NetworkEffects {
  readonly node: NodeId;
  readonly messages: readonly Envelope[];
  readonly syncs: readonly Plain[];
  readonly status: 'stops' | 'restarts' | null;
}

/** Datagrams in flight, connections, and the events that the engine passes to nodes without delay. */
export class Network {
  readonly datagrams: PartTable<Envelope>;
  readonly links: PartTable<Link>;
  /** Blocks a step while a node has yet to handle a notice. */
  readonly gate: readonly Update[];
  private readonly connections: PartTable<Connections>;
  private readonly slot: number;
  private readonly linkSlots: { readonly from: NodeId; readonly to: NodeId; readonly slot: number }[] = [];

  constructor(private readonly model: ModelContext) {
    const { setup, parts, operations } = model;
    const { nodes } = setup;
    this.datagrams = parts.define<Envelope>({
      name: 'datagram',
      encode: (message) => encodeEnvelope(setup, message),
      moves: (message, part) => this.datagramFaults(message, part),
      receiver: ({ to }) => nodes.index(to),
      deliveries: (message, _, receiver) => model.nodes.deliver(message, receiver, NONE),
    });
    this.links = parts.define<Link>({
      name: 'link',
      encode: ({ from, to, queue }) => [encode([from, to]), ...queue.map((one) => encodeEnvelope(setup, one))].join(),
      receiver: ({ to, queue }) => (queue.length > 0 ? nodes.index(to) : NONE),
      deliveries: (link, _, receiver) =>
        model.nodes.deliver(link.queue[0]!, receiver, this.links.intern({ ...link, queue: link.queue.slice(1) })),
    });
    this.connections = parts.define<Connections>({
      name: 'connections',
      encode: ({ all, down, notices }) => encode([all, down], FieldRules.NONE, false) + encode(notices),
      moves: (state) => (state.notices.length > 0 ? [] : [...state.all].flatMap((one) => this.toggles(state, one))),
      receiver: ({ notices: [first] }) => (first === undefined ? NONE : nodes.index(first.node)),
      deliveries: (state, _, receiver) =>
        model.nodes.notify(
          state.notices[0]!,
          receiver,
          this.connections.intern({ ...state, notices: state.notices.slice(1) }),
        ),
    });
    this.slot = operations.newSlot();
    const isIdle = (part: Part): number => (this.connections.get(part).notices.length > 0 ? BLOCKED : part);
    this.gate = [operations.update(this.slot, 'gate', isIdle)];
    if (!setup.usesConnections) return;
    for (const from of nodes.ids)
      for (const to of nodes.ids.filter((id) => id !== from))
        this.linkSlots.push({ from, to, slot: operations.newSlot() });
  }

  /** Fills in this network's slots. */
  initialize(row: Part[], connections: Connections, inFlight: readonly Envelope[]): void {
    row[this.slot] = this.connections.intern(connections);
    for (const { from, to, slot } of this.linkSlots)
      row[slot] = this.links.intern({ from, to, queue: inFlight.filter((one) => one.from === from && one.to === to) });
  }

  effectsOf(effects: NetworkEffects): { updates: Update[]; sends: Part[] } {
    const { node, status } = effects;
    const messages = effects.messages.filter(({ to }) => to !== node);
    const { usesConnections } = this.model.setup;
    const sends = usesConnections ? [] : messages.map((message) => this.datagrams.intern(message));
    const updates = [
      ...this.statusUpdates(effects),
      ...(usesConnections ? messages.map((message) => this.append(message)) : []),
      ...(status === 'stops' ? this.clear((from, to) => from === node || to === node) : []),
    ];
    return { updates, sends };
  }

  /** Returns the effects that block a tick while a message is due. */
  deadlines(now: number): Pick<Move<Step>, 'eachMessage'> & { updates: Update[] } {
    const { operations, setup } = this.model;
    if (setup.delayUsMax === null) return { updates: [] };
    const isDue = ({ deadline }: Envelope): boolean => deadline <= now;
    const link = operations.intern(`link due ${now}`, (part) =>
      this.links.get(part).queue.some(isDue) ? BLOCKED : part,
    );
    return {
      updates: this.linkSlots.map(({ slot }) => ({ slot, operation: link })),
      eachMessage: operations.intern(`due ${now}`, (part) => (isDue(this.datagrams.get(part)) ? BLOCKED : part)),
    };
  }

  private statusUpdates({ node, messages, syncs, status }: NetworkEffects): Update[] {
    const { setup, operations } = this.model;
    const peers = messages.flatMap(({ to }) => (to === node ? [] : (to as NodeId)));
    const receivers = setup.usesConnections ? [...new Set(peers)] : [];
    const notices: Notice[] = [
      ...messages.filter(({ to }) => to === node).map((message) => ({ node, event: 'message', message }) as const),
      ...syncs.map((token) => ({ node, event: 'synced', token }) as const),
    ];
    if (receivers.length === 0 && notices.length === 0 && status === null) return [];
    const update = operations.update(this.slot, `status ${encode([node, receivers, notices, status])}`, (part) => {
      let state = this.connections.get(part);
      if (status === 'restarts') state = afterRestart(state, node);
      state = { ...state, notices: [...state.notices, ...notices] };
      for (const to of receivers) state = afterSend(setup, state, node, to);
      return this.connections.intern(status === 'stops' ? afterCrash(setup, state, node) : state);
    });
    return [update];
  }

  private append(message: Envelope): Update {
    const { setup, operations } = this.model;
    const { from, to, slot } = this.linkSlots.find((link) => link.from === message.from && link.to === message.to)!;
    const effect = (part: Part, read: Read): number => {
      if (!connectionBetween(this.connections.get(read(this.slot)), from, to)!.isOpen) return part;
      const link = this.links.get(part);
      if (link.queue.length >= setup.bounds.messages) return cutBy('messages');
      return this.links.intern({ ...link, queue: [...link.queue, message] });
    };
    return operations.update(slot, `append ${encodeEnvelope(setup, message)}`, effect);
  }

  private clear(isAffected: (from: NodeId, to: NodeId) => boolean): Update[] {
    const operation = this.model.operations.intern('clear', (part) =>
      this.links.intern({ ...this.links.get(part), queue: [] }),
    );
    return this.linkSlots.filter(({ from, to }) => isAffected(from, to)).map(({ slot }) => ({ slot, operation }));
  }

  private toggles(state: Connections, connection: Connection): Move<Step>[] {
    const { setup, budget } = this.model;
    const nodes = endsOf(setup, connection);
    const [a, b] = nodes;
    if (connection.isOpen ? !budget.allows('reset') : state.down.has(a) || state.down.has(b)) return [];
    const source = this.connections.intern(toggled(setup, state, connection));
    if (!connection.isOpen)
      return [{ step: silentStep({ kind: 'reopen', nodes }), source, ...this.model.repair('reopen', nodes.join()) }];
    const cleared = this.clear((from, to) => connection.ends.has(from) && connection.ends.has(to));
    return [
      { step: silentStep({ kind: 'reset', nodes }), source, updates: [budget.fault, ...cleared], optional: true },
    ];
  }

  private datagramFaults(envelope: Envelope, part: Part): Move<Step>[] {
    const { budget } = this.model;
    const message = stepMessage(envelope);
    const fault = { updates: [...this.gate, budget.fault], optional: true };
    const moves: Move<Step>[] = [];
    if (budget.allows('lose')) moves.push({ step: silentStep({ kind: 'lose', message }), source: NONE, ...fault });
    if (budget.allows('duplicate'))
      moves.push({ step: silentStep({ kind: 'duplicate', message }), source: part, sends: [part], ...fault });
    return moves;
  }
}
