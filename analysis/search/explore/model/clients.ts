import { compareText } from '../../../../checkers/values.js';
import { completionOf, valueOf } from '../../../../engine/operations/jepsen-form.js';
import { isPlainRecord, keyOf } from '../../../../engine/operations/operation-value.js';
import { formatRef, parseRef } from '../../../../engine/operations/request-ref.js';
import { keyName } from '../../../../engine/clients/workload.js';
import type { Plain, RequestOutcome } from '../../../../engine/index.js';
import type { ModelViolation } from './monitors/violation.js';
import type { ClientEvent, Histories, HistoryMonitor } from './monitors/history-monitor.js';
import type { PausedClient } from './paused-workload.js';
import { isEmptyMemory, NO_MEMORY, withValue, type ClientMemory } from './client-memory.js';
import type { Setup } from './setup.js';
import type { StepMessage, StepRequest } from './step.js';
import type { ModelRequests } from './workload.js';
import { NOT_TAKEN, TIMED_OUT } from '../../../../engine/operations/is-served.js';
import { UNIQUE_LABEL } from '../../../../engine/sessions/session-draw.js';
import { withOutcome, type SessionTrail, type SessionTurn } from '../../../../engine/sessions/session-runner.js';

/** An attempt of a request that a client can make next. */
export interface RequestAttempt extends StepRequest {
  /** The index of the request's template. */
  readonly template: number;
  /** The node to which the client was redirected. */
  readonly hint: string | null;
  /** The attempts that a paused run had finished, which do not count towards the bound. */
  readonly earlierAttempts?: number;
  /** The steps in which the client's session has made the request, if it has. */
  readonly turn?: SessionTurn;
}

/** An attempt that is on its way. */
export interface DelayedAttempt extends RequestAttempt {
  /** The node to which it was sent. If absent, it can arrive at any node that the client may call. */
  readonly target?: string;
}

/** A request that has not completed. */
interface OpenRequest extends RequestAttempt {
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
  /** The template of the client's next entry in the script, or -1. */
  readonly entry: number;
  readonly memory: ClientMemory;
  /** The sequence numbers of the requests that have timed out. */
  readonly timedOut: readonly number[];
  /** The steps of the client's session up to its latest completed request, if there is one. */
  readonly trail?: SessionTrail;
}

/** The state of all clients and of their history. It is immutable. */
export interface ClientsState {
  readonly clients: readonly ModelClient[];
  readonly issued: number;
  readonly nextUnique: number;
  readonly histories: Histories;
  /** The requests that are on their way, sorted by ref. They can still arrive after their clients have moved on. */
  readonly delayed: readonly DelayedAttempt[];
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
    const entry = this.workload.nextEntry(name);
    return { name, process, sequence: 0, open: null, next: -1, entry, memory: NO_MEMORY, timedOut: [] };
  }

  /** Returns a client as a paused run has left it. */
  resumedClient({ name, process, sequence, open, memory, trail }: PausedClient): ModelClient {
    const { open: template, next } = this.workload.positions.get(name)!;
    const client = {
      ...this.newClient(name, process),
      sequence,
      next,
      memory: this.relevant(memory),
      ...(trail && { trail }),
    };
    if (open === undefined) return client;
    const { attempt, args, waiting: isWaiting, unknownAttempts, operation } = open.state;
    const { turn } = operation;
    const request = { client: name, sequence: open.state.sequence, attempt, name: open.request, args, template };
    const earlierAttempts = isWaiting ? attempt - 1 : attempt;
    return {
      ...client,
      open: {
        ...request,
        ...(turn && { turn }),
        earlierAttempts,
        isWaiting,
        isUncertain: unknownAttempts > 0,
        hint: open.hint,
      },
    };
  }

  /** Returns the attempts that clients can send next. */
  attempts(state: ClientsState): RequestAttempt[] {
    const repeated = state.clients.flatMap(({ open }): RequestAttempt[] => {
      if (open === null || !this.mayRepeat(open) || (open.isWaiting && !this.retries)) return [];
      const { isWaiting: _, isUncertain: __, ...previous } = open;
      return [{ ...previous, attempt: previous.attempt + 1 }];
    });
    return [...repeated, ...this.issuers(state).flatMap((client) => this.firstAttempts(state, client))];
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
    const { workload } = this;
    const { template } = attempt;
    const { keep } = workload.templates[template]!;
    const { memory } = before;
    const issuer = {
      ...client,
      entry: template === before.entry ? workload.nextEntry(before.name, template) : before.entry,
      memory: keep === undefined ? memory : { ...memory, kept: withValue(memory.kept, keep, null) },
    };
    const uniques = attempt.turn?.choices[UNIQUE_LABEL]?.length ?? workload.arguments.uniquesIn(template);
    const nextUnique = state.nextUnique + uniques;
    return this.record({ ...state, issued: state.issued + 1, nextUnique }, issuer, issuer, { type: 'invoke' });
  }

  /** Sends an attempt that does not arrive yet. */
  sendDelayed(state: ClientsState, attempt: DelayedAttempt): Next {
    const { target: _, ...sent } = attempt;
    const delayed = [...state.delayed, attempt].sort((a, b) => compareText(refOf(a), refOf(b)));
    return this.send({ ...state, delayed }, sent);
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
    const { kinds } = this.workload;
    const idleKinds = this.issuers(state).map(({ name }) => kinds.get(name));
    const isReplaceable = (client: ModelClient): boolean =>
      !this.hasMemory(client) &&
      this.following(client, 'info') < 0 &&
      this.following(client, 'fail') < 0 &&
      idleKinds.includes(kinds.get(client.name));
    return busy.filter((client) => client.entry >= 0 || (kinds.has(client.name) && !isReplaceable(client)));
  }

  timeOut(state: ClientsState, client: ModelClient): Next {
    const { isWaiting, isUncertain, sequence } = client.open!;
    return this.close(
      state,
      { ...client, timedOut: [...client.timedOut, sequence] },
      { type: isWaiting || isUncertain ? 'info' : 'fail', error: 'timed out' },
    );
  }

  private mayRepeat({ attempt, earlierAttempts = 0 }: RequestAttempt): boolean {
    return attempt - earlierAttempts < this.setup.bounds.attempts;
  }

  /** Returns the clients that may issue the next request. Of clients that are interchangeable, one is enough. */
  private issuers({ clients, issued }: ClientsState): ModelClient[] {
    if (issued >= this.setup.bounds.requests) return [];
    const idle = clients.filter(({ open }) => open === null);
    const { kinds, hasSession } = this.workload;
    const isDistinct = (client: ModelClient): boolean =>
      client.entry >= 0 || (kinds.has(client.name) && (hasSession || (client.sequence > 0 && this.hasMemory(client))));
    const alike = idle.filter((client) => kinds.has(client.name) && !isDistinct(client));
    const freshFirst = [
      ...alike.filter(({ sequence }) => sequence === 0),
      ...alike.filter(({ sequence }) => sequence > 0),
    ];
    const isFirstOfKind = (client: ModelClient): boolean =>
      client === freshFirst.find(({ name }) => kinds.get(name) === kinds.get(client.name));
    return [...idle.filter(isDistinct), ...freshFirst.filter(isFirstOfKind)];
  }

  /** True if it matters to a client's next request, or to the nodes, that this client has made earlier ones. */
  private hasMemory({ next, memory }: ModelClient): boolean {
    if (this.workload.hasSession) return true;
    return this.retries || next >= 0 || !isEmptyMemory(memory) || this.workload.arguments.uses('$client');
  }

  private firstAttempts({ nextUnique }: ClientsState, issuer: ModelClient): RequestAttempt[] {
    const { templates, arguments: requestArguments, sessions } = this.workload;
    const { name: client, sequence, memory, trail = null } = issuer;
    return this.nextTemplates(issuer).flatMap((template): RequestAttempt[] => {
      const first = {
        client,
        sequence: sequence + 1,
        attempt: 1,
        name: templates[template]!.name,
        template,
        hint: null,
      };
      if (templates[template]!.session !== undefined) {
        const turns = sessions.turns(templates[template]!, client, trail, nextUnique);
        return turns.map((turn) => ({ ...first, name: turn.request, args: turn.args, turn }));
      }
      return requestArguments.of(template, client, nextUnique, memory).map((args) => ({ ...first, args }));
    });
  }

  /** An entry of the script may become due at any time. Once it is queued, the client sends it first. */
  private nextTemplates({ name, next, entry }: ModelClient): number[] {
    if (this.workload.templates[entry]?.kind === 'queued') return [entry];
    const generated = next >= 0 ? [next] : this.workload.choicesOf(name);
    return entry >= 0 ? [...generated, entry] : generated;
  }

  private succeed(state: ClientsState, client: ModelClient, result: Plain): Next {
    const { args, name, template } = client.open!;
    const completion = { ...completionOf(args, valueOf(args), result), reply: result ?? null };
    const { type, value } = completion;
    if (type === 'fail') return this.close(state, client, completion);
    let { seen, contexts, kept } = client.memory;
    const key = keyOf(args);
    const { keep } = this.workload.templates[template]!;
    const { isKeyless } = this.workload.arguments;
    if ((key !== undefined || isKeyless) && name !== 'append')
      seen = withValue(seen, isKeyless ? keyName(0) : String(key), (Array.isArray(value) ? value[1] : value) as Plain);
    if (key !== undefined && isPlainRecord(result) && 'context' in result)
      contexts = withValue(contexts, String(key), result['context']);
    if (keep !== undefined && result !== false) kept = withValue(kept, keep, result);
    const next = this.following(client, result === false ? 'fail' : 'ok');
    const memory = this.relevant({ seen, contexts, kept });
    return this.record(state, client, { ...client, open: null, next, memory }, completion);
  }

  /** Drops the values that no request uses, because they would only tell equivalent states apart. */
  private relevant({ seen, contexts, kept }: ClientMemory): ClientMemory {
    const used = this.workload.arguments;
    return { seen: used.uses('$seen') ? seen : {}, contexts: used.uses('$context') ? contexts : {}, kept };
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
  private following({ open, next }: ModelClient, outcome: ClientEvent['type']): number {
    const { template } = open!;
    const { kind, sequels } = this.workload.templates[template]!;
    // A request of the script does not interrupt an operation.
    if (kind !== 'choose' && kind !== 'sequel') return next;
    const distance = sequels[outcome];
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
    const { turn } = open!;
    const hasEnded = turn !== undefined && outcome.type !== 'invoke';
    const trail = hasEnded && { trail: withOutcome(turn.trail, sessionOutcome(outcome)) };
    const failure = trail && this.workload.sessions.failureAfter(after.name, trail.trail, state.nextUnique);
    if (failure) return failure;
    const next = withClient({ ...state, ...result }, { ...after, ...trail });
    return { ...next, replies: new Set([...next.replies].filter((reply) => this.awaits(next, reply))) };
  }
}

function sessionOutcome({ type, reply, error = '' }: Partial<ClientEvent>): RequestOutcome {
  if (type === 'ok' || reply === false) return { outcome: 'ok', value: reply as Plain };
  // The engine reports a timeout only if some node may have taken the request.
  return type === 'info'
    ? { outcome: 'unknown', reason: error }
    : { outcome: 'failed', reason: error === TIMED_OUT ? NOT_TAKEN : error };
}

export function refOf({ client, sequence, attempt }: StepRequest): string {
  return formatRef(client, sequence, attempt);
}

function withClient(state: ClientsState, client: ModelClient): ClientsState {
  return { ...state, clients: state.clients.map((other) => (other.name === client.name ? client : other)) };
}
