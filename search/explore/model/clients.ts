import { compareText } from '../../../checkers/values.js';
import { completionOf, valueOf } from '../../../engine/clients/jepsen-form.js';
import { isPlainRecord, keyOf } from '../../../engine/clients/operation-value.js';
import { formatRef, parseRef } from '../../../engine/clients/request-ref.js';
import type { Plain } from '../../../engine/index.js';
import type { ModelViolation } from './monitors/violation.js';
import type { ClientEvent, Histories, HistoryMonitor } from './monitors/history-monitor.js';
import type { Setup } from './setup.js';
import type { StepMessage, StepRequest } from './step.js';
import type { ModelRequests } from './workload.js';

/** An attempt of a request that a client can make next. */
export interface RequestAttempt extends StepRequest {
  /** The index of the request's template, or -1 for a request that a paused run had issued. */
  readonly template: number;
  /** The node to which the client was redirected. */
  readonly hint: string | null;
}

/** A request that has not completed. */
export interface OpenRequest extends RequestAttempt {
  readonly isWaiting: boolean;
  /** True if an earlier attempt may have taken effect. */
  readonly isUncertain: boolean;
}

export interface ModelClient {
  readonly name: string;
  readonly process: number;
  readonly sequence: number;
  readonly open: OpenRequest | null;
  /** The template that must come next, or -1 if the client is free to choose. */
  readonly next: number;
  readonly variables: Readonly<Record<string, Plain>>;
  /** The sequence numbers of the requests that have timed out. */
  readonly timedOut: readonly number[];
}

/** The state of all clients and of their history. It is immutable. */
export interface ClientsState {
  readonly clients: readonly ModelClient[];
  readonly issued: number;
  readonly nextUnique: number;
  readonly histories: Histories;
  /** The requests that are on their way, sorted by ref. They can still arrive after their clients have moved on. */
  readonly delayed: readonly RequestAttempt[];
  /** The replies that are on their way. */
  readonly replies: ReadonlySet<StepMessage>;
}

type Next = ClientsState | ModelViolation;

/** Added to a process number when its client gives up on a request, which retires the process. */
const PROCESS_STRIDE = 1_000_000;

/** The behaviour of clients, as functions from state to state. It follows the engine's `Clients`. */
export class ModelClients {
  readonly retries: boolean;
  /** True once a request has had a second reply, so that the order of replies can matter. */
  hasSecondReply = false;

  constructor(
    private readonly setup: Setup,
    private readonly workload: ModelRequests,
    private readonly monitor: HistoryMonitor,
  ) {
    this.retries = setup.config.clients?.retry === true;
  }

  newClient(name: string, process: number): ModelClient {
    const next = this.workload.templates.findIndex(({ client }) => client === name);
    return { name, process, sequence: 0, open: null, next, variables: {}, timedOut: [] };
  }

  /** Returns the attempts that clients can send next. */
  attempts(state: ClientsState): RequestAttempt[] {
    const repeated = state.clients.flatMap(({ open }): RequestAttempt[] => {
      if (open === null || !this.mayRepeat(open) || (open.isWaiting && !this.retries)) return [];
      const { client, sequence, attempt, name, args, template, hint } = open;
      return [{ client, sequence, attempt: attempt + 1, name, args, template, hint }];
    });
    return [...repeated, ...this.issuers(state).flatMap((client) => this.firstAttempts(state, client))];
  }

  /** Whether a client follows a redirect depends on its target policy, so the usual targets stay possible. */
  mayReach({ template, hint }: RequestAttempt, node: string): boolean {
    return hint === node || (this.workload.templates[template]?.targets.includes(node) ?? true);
  }

  /** Returns the body of the message that carries an attempt. */
  bodyOf(attempt: RequestAttempt): Plain {
    const { client, sequence, name, args } = attempt;
    return {
      ref: refOf(attempt),
      name,
      args,
      session: this.retries ? { client, sequence } : null,
    };
  }

  send(state: ClientsState, attempt: RequestAttempt): Next {
    const before = state.clients.find(({ name }) => name === attempt.client)!;
    const isUncertain = before.open !== null && (before.open.isUncertain || before.open.isWaiting);
    const client = {
      ...before,
      sequence: attempt.sequence,
      open: { ...attempt, isWaiting: true, isUncertain, hint: null },
    };
    if (attempt.attempt > 1) return withClient(state, client);
    const nextUnique = state.nextUnique + this.workload.uniquesIn(this.workload.templates[attempt.template]!);
    return this.record({ ...state, issued: state.issued + 1, nextUnique }, client, client, { type: 'invoke' });
  }

  /** Sends an attempt that does not arrive yet. */
  sendDelayed(state: ClientsState, attempt: RequestAttempt): Next {
    const delayed = [...state.delayed, attempt].sort((a, b) => compareText(refOf(a), refOf(b)));
    return this.send({ ...state, delayed }, attempt);
  }

  /** True if delaying an attempt can change the order of arrivals, because clients may send something after it. */
  mayBeOvertaken({ issued }: ClientsState, attempt: RequestAttempt): boolean {
    const requestsLeft = this.setup.bounds.requests - issued - (attempt.attempt === 1 ? 1 : 0);
    return requestsLeft > 0 || (this.retries && this.mayRepeat(attempt));
  }

  /** True if the reply can still have an effect on its client. */
  awaits({ clients }: ClientsState, { to, body }: StepMessage): boolean {
    return clients.find(({ name }) => name === to)?.open?.sequence === parseRef((body as { ref: string }).ref)[0];
  }

  receive(state: ClientsState, { to, type, body }: StepMessage): Next {
    const reply = body as { ref: string; result: Plain; reason: string; to: string | null };
    const [sequence, attempt] = parseRef(reply.ref);
    const client = state.clients.find(({ name }) => name === to);
    const open = client?.open?.sequence === sequence ? client.open : null;
    const isFirst = open === null ? client?.timedOut.includes(sequence) : attempt === open.attempt && open.isWaiting;
    this.hasSecondReply ||= isFirst !== true;
    if (client === undefined || open === null) return state;
    if (type === 'reply:ok') return this.succeed(state, client, reply.result);
    if (isFirst !== true) return state;
    const isUncertain = open.isUncertain || type === 'reply:unknown';
    const repeats = this.mayRepeat(open) && (type === 'reply:redirect' || (type === 'reply:unknown' && this.retries));
    if (repeats)
      return withClient(state, { ...client, open: { ...open, isWaiting: false, isUncertain, hint: reply.to ?? null } });
    return this.close(state, client, { type: isUncertain ? 'info' : 'fail', error: reply.reason ?? 'no node took it' });
  }

  /**
   * Returns the clients whose timeout is worth exploring. A request that stays open has the same meaning in a history
   * as one that timed out, so a timeout matters only if the client is needed for a further request.
   */
  impatient(state: ClientsState): ModelClient[] {
    if (state.issued >= this.setup.bounds.requests) return [];
    const busy = state.clients.filter(({ open }) => open !== null);
    if (this.workload.isScript) return busy.filter((client) => this.following(client, 'info') >= 0);
    const isNeeded = (client: ModelClient): boolean =>
      this.hasMemory(client) || this.following(client, 'info') >= 0 || this.following(client, 'fail') >= 0;
    return this.issuers(state).length > 0 ? busy.filter(isNeeded) : busy;
  }

  timeOut(state: ClientsState, client: ModelClient): Next {
    const { isWaiting, isUncertain, sequence } = client.open!;
    return this.close(
      state,
      { ...client, timedOut: [...client.timedOut, sequence] },
      { type: isWaiting || isUncertain ? 'info' : 'fail', error: 'timed out' },
    );
  }

  private mayRepeat({ attempt }: RequestAttempt): boolean {
    return attempt < this.setup.bounds.attempts;
  }

  /** Returns the clients that may issue the next request. Of clients that are interchangeable, one is enough. */
  private issuers({ clients, issued }: ClientsState): ModelClient[] {
    if (issued >= this.setup.bounds.requests) return [];
    const idle = clients.filter(({ open }) => open === null);
    if (this.workload.isScript) return idle.filter(({ next }) => next >= 0);
    const [fresh, used] = [idle.filter(({ sequence }) => sequence === 0), idle.filter(({ sequence }) => sequence > 0)];
    const hasMemory = (client: ModelClient): boolean => this.hasMemory(client);
    return [...used.filter(hasMemory), ...[...fresh, ...used.filter((client) => !hasMemory(client))].slice(0, 1)];
  }

  private hasMemory({ next, variables }: ModelClient): boolean {
    return this.retries || next >= 0 || Object.keys(variables).length > 0;
  }

  private firstAttempts(
    { nextUnique }: ClientsState,
    { name: client, sequence, next, variables }: ModelClient,
  ): RequestAttempt[] {
    return this.workload.templates.flatMap((one, template) => {
      if (next >= 0 ? template !== next : !one.isFirst) return [];
      const first = { client, sequence: sequence + 1, attempt: 1, name: one.name, template, hint: null };
      return this.workload.argumentsOf(one, nextUnique, variables).map((args) => ({ ...first, args }));
    });
  }

  private succeed(state: ClientsState, client: ModelClient, result: Plain): Next {
    const { args, name, template } = client.open!;
    const completion = { ...completionOf(args, valueOf(args), result), reply: result ?? null };
    const { type, value } = completion;
    if (type === 'fail') return this.close(state, client, completion);
    const learned: Record<string, Plain> = { [`$${this.workload.templates[template]?.keep}`]: result };
    if ((keyOf(args) !== undefined || this.workload.isKeyless) && name !== 'append')
      learned['$seen'] = (Array.isArray(value) ? value[1] : value) as Plain;
    if (keyOf(args) !== undefined && isPlainRecord(result) && 'context' in result)
      learned['$context'] = result['context'];
    const kept = Object.entries({ ...client.variables, ...learned }).filter(
      ([variable, item]) => item !== null && this.workload.remembered.includes(variable),
    );
    const next = this.following(client, result === false ? 'fail' : 'ok');
    return this.record(state, client, { ...client, open: null, next, variables: Object.fromEntries(kept) }, completion);
  }

  private close(state: ClientsState, client: ModelClient, outcome: Pick<ClientEvent, 'type' | 'error'>): Next {
    const process = client.process + (outcome.type === 'info' ? PROCESS_STRIDE : 0);
    return this.record(
      state,
      client,
      { ...client, process, open: null, next: this.following(client, outcome.type) },
      outcome,
    );
  }

  /** Returns the template that must follow the client's open request, or -1. */
  private following({ name, open, next }: ModelClient, outcome: ClientEvent['type']): number {
    const { templates, isScript } = this.workload;
    const { template } = open!;
    if (template < 0) return next;
    if (isScript) return templates.findIndex(({ client }, i) => i > template && client === name);
    const distance = templates[template]!.sequels[outcome];
    return distance === undefined ? -1 : template + distance;
  }

  private record(
    state: ClientsState,
    { process, open }: ModelClient,
    after: ModelClient,
    outcome: Pick<ClientEvent, 'type'> & Partial<ClientEvent>,
  ): Next {
    const key = keyOf(open!.args);
    const value = 'value' in outcome ? (outcome.value ?? null) : valueOf(open!.args);
    const event = { ...outcome, process, f: open!.name, value, args: open!.args };
    const result = this.monitor.record(state.histories, key === undefined ? event : { ...event, key });
    if ('property' in result) return result;
    const next = withClient({ ...state, ...result }, after);
    return { ...next, replies: new Set([...next.replies].filter((reply) => this.awaits(next, reply))) };
  }
}

export function refOf({ client, sequence, attempt }: StepRequest): string {
  return formatRef(client, sequence, attempt);
}

function withClient(state: ClientsState, client: ModelClient): ClientsState {
  return { ...state, clients: state.clients.map((other) => (other.name === client.name ? client : other)) };
}
