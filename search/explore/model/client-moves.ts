import { freeze } from 'immer';
import { REQUEST_PREFIX } from '../../../engine/protocol/runtime.js';
import { NONE, VIOLATED, type Move, type Part, type Read, type Update } from '../transition-system.js';
import { Clients, type Attempt, type ClientsState } from './clients.js';
import type { ModelContext, NodeMove } from './context.js';
import { encode } from './encoding.js';
import { FieldRules } from './field-rules.js';
import type { ModelViolation } from './handler-runner.js';
import type { HistoryMonitor } from './history-monitor.js';
import type { Network } from './network.js';
import type { PartTable } from './parts.js';
import { silentStep, stepMessage, type Step, type StepMessage } from './step.js';
import type { Workload } from './workload.js';

interface Context extends ModelContext {
  readonly network: Network;
  readonly workload: Workload;
  readonly history: HistoryMonitor;
}

/**
 * The requests that clients can send to one node. A move has only one receiver, so each node has a slot with its offer.
 * An offer is a function of the clients' state, and therefore adds no states.
 */
interface Offer {
  readonly node: string;
  readonly attempts: readonly Attempt[];
}

/** The moves of the clients. A request reaches its node, and a reply its client, within one step. */
export class ClientMoves {
  readonly behaviour: Clients;
  private readonly states: PartTable<ClientsState>;
  private readonly offers: PartTable<Offer>;
  private readonly slot: number = NONE;
  private readonly refresh: Update[] = [];

  constructor(private readonly model: Context) {
    const { setup, parts, operations, workload, history } = model;
    this.behaviour = new Clients(setup, workload, history);
    this.states = parts.define<ClientsState>({
      name: 'clients',
      encode: (state) => encode(state, FieldRules.NONE, false),
      moves: (state) => this.timeouts(state),
    });
    this.offers = parts.define<Offer>({
      name: 'offer',
      encode,
      receiver: ({ node, attempts }) => (attempts.length > 0 ? setup.nodes.index(node) : NONE),
      deliveries: ({ node, attempts }, part, receiver) =>
        attempts.flatMap((one) => this.request(one, node, part, receiver)),
    });
    if (setup.origin === null && (workload.templates.length === 0 || setup.bounds.requests === 0)) return;
    this.slot = operations.newSlot();
    const offer = (part: Part, read: Read): Part => this.offerOf(read(this.slot), this.offers.get(part).node);
    this.refresh = setup.nodes.ids.map(() => operations.update(operations.newSlot(), 'offer', offer));
  }

  /** Fills in the clients' slots. */
  initialize(row: Part[], state: ClientsState): void {
    if (this.slot === NONE) return;
    const part = (row[this.slot] = this.states.intern(state));
    this.refresh.forEach(({ slot }, i) => (row[slot] = this.offerOf(part, this.model.setup.nodes.ids[i]!)));
  }

  /** Returns the updates that pass replies to their clients. */
  receive(replies: readonly StepMessage[]): Update[] {
    if (this.slot === NONE || replies.length === 0) return [];
    const updates = replies
      .map(stepMessage)
      .map((reply) =>
        this.update(`reply ${encode([reply.type, reply.body])}`, (state) => this.behaviour.receive(state, reply)),
      );
    return [...updates, ...this.refresh];
  }

  /** Describes a request that is waiting for its reply, if there is one. */
  waiting(row: readonly Part[]): string | undefined {
    if (this.slot === NONE) return undefined;
    const open = this.states.get(row[this.slot]!).clients.find((client) => client.open?.isWaiting)?.open;
    return open ? `${open.client} waits forever for the reply to ${open.name}` : undefined;
  }

  private offerOf(state: Part, node: string): Part {
    return this.offers.intern({ node, attempts: this.behaviour.attempts(this.states.get(state), node) });
  }

  private update(key: string, change: (state: ClientsState) => ClientsState | ModelViolation): Update {
    return this.model.operations.update(this.slot, key, (part) => {
      const next = change(this.states.get(part));
      return 'property' in next ? next : this.states.intern(next);
    });
  }

  private request(attempt: Attempt, target: string, source: Part, receiver: Part): Move<Step>[] {
    const { client, name, args } = attempt;
    const body = freeze(this.behaviour.bodyOf(attempt), true);
    const message = { from: client, to: target, type: REQUEST_PREFIX + name, body, deadline: Infinity };
    const send = this.update(`send ${encode(attempt)}`, (state) => this.behaviour.send(state, attempt));
    return this.model.nodes.receive(message, receiver, {
      action: { kind: 'request', client, target, name, args, attempt: attempt.attempt },
      guards: [...this.model.network.gate, send, ...this.refresh],
      source,
      scheduling: { optional: true },
    });
  }

  private timeouts(state: ClientsState): NodeMove[] {
    return this.behaviour.impatient(state).map((client) => {
      const next = this.behaviour.timeOut(state, client);
      const step = silentStep({ kind: 'client-timeout', client: client.name });
      const move = { step, updates: [...this.model.network.gate, ...this.refresh], optional: true };
      if ('property' in next) return { ...move, source: this.states.intern(state), outcome: VIOLATED, violation: next };
      return { ...move, source: this.states.intern(next) };
    });
  }
}
