import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import {
  BLOCKED,
  NONE,
  VIOLATED,
  type StatePart,
  type Read,
  type Refutation,
  type Update,
} from '../transition-system.js';
import { ModelClients, refOf, type DelayedAttempt, type RequestAttempt, type ClientsState } from './clients.js';
import type { Cause, ModelContext, NodeMove } from './context.js';
import { encode } from './encoding.js';
import { FieldRules } from './field-rules.js';
import type { ModelViolation } from './monitors/violation.js';
import type { HistoryMonitor } from './monitors/history-monitor.js';
import { NEW_REQUESTS } from './mailboxes.js';
import type { ModelNetwork } from './network.js';
import type { NodeState } from './node-state.js';
import type { PartTable } from './parts.js';
import { silentStep, stepMessage, type StepAction, type StepMessage, type StepRequest } from './step.js';
import type { ModelRequests } from './workload.js';

interface Context extends ModelContext {
  readonly nodes: ModelContext['nodes'] & { readonly states: PartTable<NodeState> };
  readonly network: ModelNetwork;
  readonly workload: ModelRequests;
  readonly history: HistoryMonitor;
}

/**
 * The requests that clients can send to one node. A move has only one receiver, so each node has a slot with its offer.
 * An offer is a function of the clients' state, and therefore adds no states.
 */
interface Offer {
  readonly node: string;
  readonly attempts: readonly RequestAttempt[];
  /** The requests that have been sent and can arrive at this node. */
  readonly delayed: readonly RequestAttempt[];
}

/**
 * The name of the reduction by which a reply is not delayed unless that can matter. It holds while no request gets a
 * second reply: a client that would time out during the delay can as well time out just before the reply is sent.
 */
const SINGLE_REPLIES = 'one reply to each request';

/** The moves of the clients. A request or a reply arrives either within the step that sends it, or in any later one. */
export class ClientMoves {
  readonly behaviour: ModelClients;
  private readonly states: PartTable<ClientsState>;
  private readonly offers: PartTable<Offer>;
  private readonly slot: number = NONE;
  private readonly refresh: Update[] = [];
  private readonly delaysAllReplies: boolean;

  constructor(private readonly model: Context) {
    const { setup, parts, operations, workload, history } = model;
    this.behaviour = new ModelClients(setup, workload, history);
    const mayRetry = this.behaviour.retries && setup.bounds.attempts > 1;
    this.delaysAllReplies = mayRetry || model.reductions.refuted.includes(SINGLE_REPLIES);
    this.states = parts.define<ClientsState>({
      name: 'clients',
      encode: (state) => encode(state, FieldRules.UNORDERED),
      moves: (state) => [...this.timeouts(state), ...this.lateReplies(state), ...this.delayedRequests(state)],
    });
    this.offers = parts.define<Offer>({
      name: 'offer',
      encode: (offer) => encode(offer),
      receiver: ({ node, attempts, delayed }) =>
        attempts.length + delayed.length > 0 ? setup.nodes.index(node) : NONE,
      deliveries: ({ node, attempts, delayed }, part, receiver) => [
        ...attempts.flatMap((one) => this.arrive(one, node, receiver, this.request(one, node, part))),
        ...delayed.flatMap((one) => this.arrive(one, node, receiver, this.lateRequest(one, node, part))),
      ],
    });
    if (setup.origin === null && !workload.hasRequests) return;
    this.slot = operations.newSlot();
    const offer = (part: StatePart, read: Read): StatePart => this.offerOf(read(this.slot), this.offers.get(part).node);
    this.refresh = setup.nodes.ids.map(() => operations.update(operations.newSlot(), 'offer', offer));
  }

  get refutation(): Refutation | undefined {
    if (this.delaysAllReplies || !this.behaviour.hasSecondReply) return undefined;
    return { reductions: [SINGLE_REPLIES], reason: 'a request gets a second reply' };
  }

  /** Fills in the clients' slots. */
  initialize(row: StatePart[], state: ClientsState): void {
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
    return [...updates, ...this.refresh, ...this.model.network.mailboxes.replied()];
  }

  /** Returns the updates that put replies on their way. */
  delay(replies: readonly StepMessage[]): Update[] {
    const guard = this.delaysAllReplies && this.slot !== NONE ? [] : [this.model.network.mailboxes.anyWaiting];
    if (this.slot === NONE) return guard;
    const updates = replies.map(stepMessage).map((reply) =>
      this.update(`delay ${encode(reply)}`, (state) => {
        const isNew = ![...state.replies].some((other) => encode(other) === encode(reply));
        return isNew && this.behaviour.awaits(state, reply)
          ? { ...state, replies: new Set([...state.replies, reply]) }
          : state;
      }),
    );
    return [...guard, ...updates];
  }

  /** Describes a request that is waiting for its reply, and that no retry can help, if there is one. */
  waiting(row: readonly StatePart[]): string | undefined {
    if (this.slot === NONE) return undefined;
    const { clients } = this.states.get(row[this.slot]!);
    const open = clients.find((client) => client.open?.isWaiting && !this.retryHasEffect(client.open, row))?.open;
    return open ? `${open.client} waits forever for the reply to ${open.name}` : undefined;
  }

  /** True if the client retries and some node would react. The bound on attempts does not apply, as to a real client. */
  private retryHasEffect(open: RequestAttempt, row: readonly StatePart[]): boolean {
    if (!this.behaviour.retries) return false;
    const retry = { ...open, attempt: open.attempt + 1 };
    return this.model.setup.nodes.ids.some((target, slot) => {
      if (!this.model.workload.mayReach(retry, target)) return false;
      const cause = { action: { kind: 'request', target, ...requestOf(retry) }, guards: [], source: NONE } as const;
      return this.arrive(retry, target, row[slot]!, cause).some(
        ({ receiver, step, outcome }) => receiver !== row[slot] || step.sent.length > 0 || outcome !== undefined,
      );
    });
  }

  private offerOf(part: StatePart, node: string): StatePart {
    const { workload } = this.model;
    const state = this.states.get(part);
    const reaches = (attempt: DelayedAttempt): boolean =>
      attempt.target === undefined ? workload.mayReach(attempt, node) : attempt.target === node;
    return this.offers.intern({
      node,
      attempts: this.behaviour.attempts(state).filter((attempt) => !this.followsRoles(attempt) && reaches(attempt)),
      delayed: state.delayed.filter(reaches),
    });
  }

  /** Such an attempt is always sent in a step of its own, because the roles may change before it arrives. */
  private followsRoles(attempt: RequestAttempt): boolean {
    const { workload } = this.model;
    return workload.targets.followsRoles && workload.isByPolicy(attempt);
  }

  /** Blocks a step unless the client's selector chooses this node in the present state. */
  private selects(client: string, node: string): Update {
    const { workload, nodes, parts, operations } = this.model;
    const isSelected = (read: Read): boolean => {
      const stateOf = (index: number): NodeState => nodes.states.get(read(index));
      const haveStarted = operations.nodeSlots.every((index) => stateOf(index).status !== 'new');
      return haveStarted && workload.targets.of(client, stateOf).includes(node);
    };
    return operations.update(this.refresh[0]!.slot, `${client} selects ${node}`, (part, read) =>
      parts.merges.observe(() => 'role', read, isSelected, String) ? part : BLOCKED,
    );
  }

  private update(key: string, change: (state: ClientsState) => ClientsState | ModelViolation): Update {
    return this.model.operations.update(this.slot, key, (part) => {
      const next = change(this.states.get(part));
      return 'property' in next ? next : this.states.intern(next);
    });
  }

  private arrive(attempt: RequestAttempt, target: string, receiver: StatePart, cause: Cause): NodeMove[] {
    const body = this.behaviour.bodyOf(attempt);
    const message = { from: attempt.client, to: target, type: REQUEST_PREFIX + attempt.name, body, deadline: Infinity };
    return this.model.nodes.receive(message, receiver, cause);
  }

  private request(attempt: RequestAttempt, target: string, source: StatePart): Cause {
    const send = this.update(`send ${encode(attempt)}`, (state) => this.behaviour.send(state, attempt));
    return {
      action: { kind: 'request', target, ...requestOf(attempt) },
      guards: [this.model.network.mailboxes.guard(target, NEW_REQUESTS), send, ...this.refresh],
      source,
      scheduling: { optional: true },
    };
  }

  private lateRequest(attempt: RequestAttempt, target: string, source: StatePart): Cause {
    const ref = refOf(attempt);
    const take = this.update(`take ${ref}`, (state) => ({
      ...state,
      delayed: state.delayed.filter((one) => refOf(one) !== ref),
    }));
    return {
      action: { kind: 'late-request', target, ...requestOf(attempt) },
      guards: [this.model.network.mailboxes.guard(target, ref), take, ...this.refresh],
      source,
      scheduling: this.model.fairness('deliver', ref),
    };
  }

  private delayedRequests(state: ClientsState): NodeMove[] {
    const { behaviour } = this;
    const issue = (attempt: DelayedAttempt, guards: readonly Update[]): NodeMove => {
      const updates = [...guards, ...this.model.network.mailboxes.requested(refOf(attempt))];
      const next = behaviour.sendDelayed(state, attempt);
      return { ...this.moveTo(state, next, { kind: 'issue', ...requestOf(attempt) }, updates), optional: true };
    };
    return behaviour.attempts(state).flatMap((attempt) => {
      if (!this.followsRoles(attempt)) return behaviour.mayBeOvertaken(state, attempt) ? [issue(attempt, [])] : [];
      return this.model.setup.nodes.ids.map((target) =>
        issue({ ...attempt, target }, [this.selects(attempt.client, target)]),
      );
    });
  }

  private lateReplies(state: ClientsState): NodeMove[] {
    return [...state.replies].map((message) => {
      const replies = new Set([...state.replies].filter((other) => other !== message));
      const next = this.behaviour.receive({ ...state, replies }, message);
      const move = this.moveTo(state, next, { kind: 'late-reply', message }, this.model.network.mailboxes.replied());
      return { ...move, ...this.model.fairness('deliver', encode(message)) };
    });
  }

  private timeouts(state: ClientsState): NodeMove[] {
    return this.behaviour.impatient(state).map((client) => {
      const next = this.behaviour.timeOut(state, client);
      return { ...this.moveTo(state, next, { kind: 'client-timeout', client: client.name }, []), optional: true };
    });
  }

  private moveTo(
    state: ClientsState,
    next: ClientsState | ModelViolation,
    action: StepAction,
    updates: readonly Update[],
  ): NodeMove {
    const move = { step: silentStep(action), updates: [...updates, ...this.refresh] };
    if ('property' in next) return { ...move, source: this.states.intern(state), outcome: VIOLATED, violation: next };
    return { ...move, source: this.states.intern(next) };
  }
}

function requestOf({ client, sequence, attempt, name, args, turn }: RequestAttempt): StepRequest {
  return { client, sequence, attempt, name, args, ...(turn && { session: turn.choices }) };
}
