import type { ClientIndex, Endpoint, EventId } from '../kernel/numbers.js';
import { plainly } from '../argument-errors.js';
import { DULL, toInteger } from '../random/choices.js';
import { ClientHistory } from './client-history.js';
import { ClientTargets } from './client-targets.js';
import type { ClientsConfig, ScriptedOperation } from '../config.js';
import { compileDistribution, type Sampler } from '../random/distribution.js';
import { assert, UsageError } from '../errors.js';
import type { HistoryEvent, Value } from '../history.js';
import { CALL } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import { ln } from '../random/math.js';
import type { MessageSender } from '../network/message-sender.js';
import type { Client, Open } from './open-operation.js';
import { isRecord, keyOf, valueOf } from './operation-value.js';
import type { Plain, Session } from '../protocol/shape.js';
import { REQUEST_PREFIX } from '../protocol/runtime.js';
import { US_PER_SECOND, type Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import { MISMATCH } from './is-served.js';
import { Workload, type Operation } from './workload.js';

const TIMEOUT: Micros = US_PER_SECOND;
const ATTEMPT_TIMEOUT: Micros = 200_000;
/** Between being sent away and asking the next node. */
const PAUSE_MIN: Micros = 2_000;
const PAUSE_MAX: Micros = 20_000;
/** An operation that names no node. */
const BY_POLICY: readonly number[] = [];

/**
 * The client processes of a run, and the history of their operations. A process has one open operation; when its outcome stays
 * unknown the process retires and a new one takes its place, as in Jepsen.
 */
export class Clients {
  readonly seen: ClientHistory;
  private readonly clients: Client[];
  private readonly workload: Workload;
  private readonly targets: ClientTargets;
  private readonly think: Sampler;
  private processes: number;
  private issued = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly sender: MessageSender,
    private readonly config: ClientsConfig,
    script: readonly ScriptedOperation[],
    private readonly until: Micros,
    zones: Readonly<Record<string, readonly string[]>>,
  ) {
    this.seen = new ClientHistory(kernel);
    this.targets = new ClientTargets(kernel, config.target ?? 'leader', zones);
    const isOpen = kernel.config.live === true || (kernel.config.interventions ?? []).length > 0;
    this.workload = new Workload(config, kernel.nodes, kernel.choices, kernel.config.protocol, script, isOpen);
    this.think = compileDistribution(config.think ?? { exponential: { mean: 50_000 } });
    this.processes = kernel.clientNames.length;
    this.clients = kernel.clientNames.map(newClient);
    for (const operation of script) this.schedule(operation);
    if (config.operations.length > 0) this.begin();
  }

  /** What the clients have seen so far. */
  get history(): readonly HistoryEvent[] {
    return this.seen.toArray();
  }

  /** A reply has reached a client. */
  receive(index: ClientIndex, type: string, body: Plain, from: Endpoint, event: EventId): void {
    const client = this.clients[index]!;
    const { ref } = body as { readonly ref: string };
    const [sequence, attempt] = parseRef(ref);
    const open = client.open.get(sequence);
    if (open === undefined) return;
    if (type === 'reply:ok') {
      client.leader = from;
      this.succeed(open, (body as { readonly result: Plain }).result, from, event);
    } else if (attempt === open.attempt && open.waiting) {
      open.waiting = false;
      if (type === 'reply:fail') {
        const reason = (body as { readonly reason: string }).reason;
        // An earlier attempt of unknown fate may still have its effect.
        if (open.doubtful > 0) this.giveUp(open, reason, event);
        else this.close(open, 'fail', null, from, event, reason);
      } else {
        const to = (body as { readonly to: string | null }).to;
        client.leader = to === null ? NONE : this.kernel.nodes.index(to);
        this.pauseThenAsk(open, event);
      }
    }
  }

  /**
   * A client asks something now; one that waits for an answer does so when it has it.
   *
   * @throws UsageError for a request that no node takes, a client or a node that does not exist
   */
  askNow({ client, request, args, target }: Omit<ScriptedOperation, 'at'>): void {
    const { onRequest } = this.kernel.config.protocol;
    if (!Object.hasOwn(onRequest, request)) {
      const known = Object.keys(onRequest).join(', ') || 'none';
      throw new UsageError(
        'unknown-request',
        `no node takes the request ${JSON.stringify(request)}`,
        `known: ${known}`,
      );
    }
    const next = `c${this.clients.length + 1}`;
    if (client === next) this.join(next);
    const index = this.indexOf(client);
    const asked = { client, request, at: this.kernel.now };
    this.enqueue(index, {
      ...asked,
      ...(args === undefined ? {} : { args }),
      ...(target === undefined ? {} : { target }),
    });
    this.nextOfScript(index, 0);
  }

  /** One more client than the run began with. */
  private join(name: string): void {
    this.kernel.clientNames.push(name);
    this.clients.push(newClient(name, this.processes++));
  }

  /** Is the answer to this attempt of an operation still awaited? @param attempt `NONE`: to any of its attempts */
  awaits(client: ClientIndex, operation: number, attempt: number): boolean {
    const open = this.clients[client]!.open.get(operation);
    return open !== undefined && (attempt === NONE || open.attempt === attempt);
  }

  /** @param client its index, or `NONE` */
  private later(at: Micros, cause: EventId, what: number, client: ClientIndex, action: (event: EventId) => void): void {
    this.kernel.call(at, cause, what, client === NONE ? NONE : this.kernel.nodes.count + client, action);
  }

  /** For something that is moot once the operation is answered, or asked again. */
  private laterFor(open: Open, at: Micros, cause: EventId, what: number, action: (event: EventId) => void): void {
    const attempt = what === CALL.clientGivesUp ? NONE : open.attempt;
    this.kernel.call(at, cause, what, this.kernel.nodes.count + open.client, action, open.sequence, attempt);
  }

  private schedule(scripted: ScriptedOperation): void {
    const index = this.indexOf(scripted.client);
    this.targetsOf(scripted);
    this.later(scripted.at, 0, CALL.clientAsks, index, (event) => {
      this.enqueue(index, scripted);
      this.nextOfScript(index, event);
    });
  }

  /** A client has one open operation: a scripted one that comes too early waits. */
  private enqueue(index: ClientIndex, scripted: ScriptedOperation): void {
    const client = this.clients[index]!;
    const operation = this.workload.scripted(scripted, client.name);
    client.queue.push({ operation, targets: this.targetsOf(scripted) });
  }

  private indexOf(client: string): number {
    const { clientNames } = this.kernel;
    const index = clientNames.indexOf(client);
    if (index >= 0) return index;
    throw new UsageError(
      'unknown-client',
      `the script names the client ${JSON.stringify(client)}`,
      `clients: ${clientNames.join(', ') || 'none'}`,
    );
  }

  private targetsOf({ target }: ScriptedOperation): readonly number[] {
    if (target === undefined) return BY_POLICY;
    return [target].flat().map((name) => {
      const index = this.kernel.nodes.index(name);
      if (index >= 0) return index;
      throw new UsageError('unknown-node', `the script asks the node ${JSON.stringify(name)}, which does not exist`);
    });
  }

  private nextOfScript(index: ClientIndex, event: EventId): void {
    const client = this.clients[index]!;
    if (client.open.size > 0) return;
    const next = client.queue.shift();
    if (next !== undefined) this.invoke(index, client.process, next.operation, next.targets, event);
  }

  private begin(): void {
    const start = this.config.start ?? 0;
    if (this.config.rate !== undefined) {
      this.later(start + this.untilArrival(), 0, CALL.clientAsks, NONE, (event) => this.arrive(event));
      return;
    }
    for (let i = 0; i < this.config.count; i++) this.plan(i, start, 0);
  }

  /** Plans a client's next operation of the closed loop. Those that only the script names have none. */
  private plan(index: ClientIndex, from: Micros, cause: EventId): void {
    const client = this.clients[index]!;
    if (client.thinking || index >= this.config.count) return;
    client.thinking = true;
    this.later(from + this.thinkTime(client), cause, CALL.clientAsks, index, (event) => this.generate(index, event));
  }

  private get closing(): Micros {
    return this.config.stop ?? this.until;
  }

  private mayIssue(): boolean {
    return this.kernel.now < this.closing && this.issued < (this.config.operationsMax ?? Infinity);
  }

  /** Closed loop: the client's next operation. */
  private generate(index: ClientIndex, event: EventId): void {
    const client = this.clients[index]!;
    client.thinking = false;
    if (!this.mayIssue() || client.open.size > 0) return;
    const next = this.workload.next(client.name);
    if (next !== null) this.invoke(index, client.process, next, BY_POLICY, event);
  }

  /** Open loop: operations come whether or not earlier ones have ended, each in a process that is free. */
  private arrive(event: EventId): void {
    if (!this.mayIssue()) return;
    const index = this.issued % this.config.count;
    const client = this.clients[index]!;
    const process = client.open.size === 0 ? client.process : this.processes++;
    this.invoke(index, process, this.workload.next(client.name)!, BY_POLICY, event);
    this.later(this.kernel.now + this.untilArrival(), event, CALL.clientAsks, NONE, (next) => this.arrive(next));
  }

  private invoke(
    index: ClientIndex,
    process: number,
    operation: Operation,
    targets: readonly number[],
    cause: EventId,
  ): void {
    const client = this.clients[index]!;
    this.issued++;
    const args = this.workload.argumentsOf(operation, client.name);
    const open: Open = {
      client: index,
      process,
      operation,
      args,
      value: valueOf(args),
      key: keyOf(args),
      sequence: ++client.sequence,
      deadline: this.kernel.now + (this.config.timeout ?? TIMEOUT),
      targets,
      beside: process !== client.process,
      attempt: 0,
      doubtful: 0,
      waiting: false,
      asked: NONE,
      result: undefined,
    };
    client.open.set(open.sequence, open);
    const event = this.seen.note(open, 'invoke', open.value, NONE, cause);
    this.laterFor(open, open.deadline, event, CALL.clientGivesUp, (late) => this.expire(open, late));
    this.ask(open, event);
    // Where clients look for a leader, the first node that they ask says little.
    this.seen.writeDown(open, targets !== BY_POLICY || (this.config.target ?? 'leader') !== 'leader');
  }

  private ask(open: Open, cause: EventId): void {
    const client = this.clients[open.client]!;
    const { kernel } = this;
    open.attempt++;
    open.waiting = true;
    const { targets } = open;
    open.asked =
      targets.length === 0 ? this.target(open, client.leader) : targets[Math.min(open.attempt, targets.length) - 1]!;
    const { args, operation } = open;
    const { request } = operation;
    const session = this.config.retry === true ? this.session(open, client) : null;
    const ref = `${client.name}#${open.sequence}.${open.attempt}`;
    const taped = kernel.walker.tape?.length ?? NONE;
    const body = plainly(() =>
      kernel.copy({ ref, name: request, args, session }, request, () => `the request ${request}`),
    );
    const type = kernel.types.index(REQUEST_PREFIX + request);
    this.sender.send(kernel.nodes.count + open.client, open.asked, type, body, taped, ref.length + 16, cause);
    if (this.config.retry === true) {
      const attempt = open.attempt;
      const at = kernel.now + (this.config.attemptTimeout ?? ATTEMPT_TIMEOUT);
      this.laterFor(open, at, cause, CALL.clientAsksAgain, (event) => {
        if (!this.isOpen(open) || open.attempt !== attempt || !open.waiting) return;
        open.waiting = false;
        open.doubtful++;
        client.leader = NONE;
        this.ask(open, event);
      });
    }
  }

  /** An idempotency key. Operations that overlap are of different sessions: within one they come in order. */
  private session(open: Open, client: Client): Session {
    return { client: open.beside ? `${client.name}/${open.process}` : client.name, sequence: open.sequence };
  }

  /** Sent away: asks elsewhere after a short pause, as long as there is time. */
  private pauseThenAsk(open: Open, cause: EventId): void {
    const client = this.clients[open.client]!;
    const pause = toInteger(this.draw('client.pause', client.name), PAUSE_MIN, PAUSE_MAX);
    this.laterFor(open, this.kernel.now + pause, cause, CALL.clientAsksAgain, (event) => {
      if (this.isOpen(open) && !open.waiting) this.ask(open, event);
    });
  }

  private target({ client, attempt, asked }: Open, leader: number): number {
    const draw = (): number => this.draw('client.target', this.clients[client]!.name);
    return this.targets.target({ client, attempt, asked, leader }, draw);
  }

  private succeed(open: Open, result: Plain, from: Endpoint, event: EventId): void {
    const { key, value: asked } = open;
    const { request } = open.operation;
    open.result = result;
    if (result === false && Array.isArray(asked)) {
      // A compare-and-set that found another value has failed, in Jepsen's sense.
      this.close(open, 'fail', asked, from, event, MISMATCH);
      return;
    }
    // A list of steps is a transaction: its result is the same list with the values that its reads found.
    const value = asked === null || Array.isArray(open.args) ? (result as Value) : asked;
    if (key !== undefined && isRecord(result) && 'context' in result) {
      this.workload.told(this.clients[open.client]!.name, key as Plain, result['context']);
    }
    if (key !== undefined && request !== 'append') {
      this.workload.sees(
        this.clients[open.client]!.name,
        key as Plain,
        (Array.isArray(value) ? value[1] : value) as Plain,
      );
    }
    this.close(open, 'ok', value, from, event);
  }

  /** The time for an operation is up. */
  private expire(open: Open, event: EventId): void {
    if (!this.isOpen(open)) return;
    if (open.waiting || open.doubtful > 0) this.giveUp(open, 'timed out', event);
    else this.close(open, 'fail', open.value, NONE, event, 'no node took it');
  }

  /** The outcome stays unknown. The process never acts again. */
  private giveUp(open: Open, error: string, event: EventId): void {
    const client = this.clients[open.client]!;
    if (client.process === open.process) client.process = this.processes++;
    client.leader = NONE;
    this.close(open, 'info', open.value, NONE, event, error);
  }

  private close(
    open: Open,
    type: 'ok' | 'fail' | 'info',
    value: Value,
    from: Endpoint,
    cause: EventId,
    error?: string,
  ): void {
    const client = this.clients[open.client]!;
    assert(client.open.delete(open.sequence), 'an operation ends twice');
    this.workload.ended(open.operation, client.name, type, open.result);
    const event = this.seen.note(open, type, value, from, cause, error);
    if (client.queue.length > 0) {
      this.later(this.kernel.now, event, CALL.clientAsks, open.client, (at) => this.nextOfScript(open.client, at));
    } else if (this.config.operations.length > 0 && this.config.rate === undefined) {
      this.plan(open.client, this.kernel.now, event);
    }
  }

  private isOpen(open: Open): boolean {
    return this.clients[open.client]!.open.get(open.sequence) === open;
  }

  private thinkTime(client: Client): Micros {
    const think = this.workload.pause(client.name) ?? this.think;
    return think.sample(this.draw('client.think', client.name));
  }

  /** Arrivals of an open loop are a Poisson process. */
  private untilArrival(): Micros {
    const u = this.draw('client.arrival', '');
    return Math.round((-ln(1 - u) * US_PER_SECOND) / this.config.rate!);
  }

  private draw(label: string, scope: string): number {
    const { choices } = this.kernel;
    return choices.draw(choices.sharedStream(label, scope, DULL.middle));
  }
}

function newClient(name: string, process: number): Client {
  return { name, queue: [], process, sequence: 0, leader: NONE, open: new Map(), thinking: false };
}

function parseRef(ref: string): readonly [sequence: number, attempt: number] {
  const hash = ref.indexOf('#');
  const dot = ref.indexOf('.', hash);
  return [Number(ref.slice(hash + 1, dot)), Number(ref.slice(dot + 1))];
}
