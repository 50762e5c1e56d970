import type { Client } from '../../../../engine/clients/open-operation.js';
import { CALL, CALL_DESCRIPTIONS } from '../../../../engine/events/events.js';
import {
  choiceKey,
  seconds,
  toJson,
  UsageError,
  type HandAction,
  type Micros,
  type PendingLook,
  type Plain,
  type Simulation,
} from '../../../../engine/index.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { awaitedEvents } from '../../../../harness/search-entry.js';
import { refOf } from '../model/clients.js';
import { SURVIVORS, type PathStep, type StepMessage, type StepRequest } from '../model/step.js';

/** Longer than any counterexample, so that no message arrives and no client times out by itself. */
export const NEVER: Micros = seconds(3_600);

export type TimerStep = Extract<PathStep, { readonly kind: 'timer' }>;

/** Decides when the steps of a path happen on the engine. */
export interface Pacing {
  /** Returns the time of a step, or null to take it without letting time pass. */
  timeOf(index: number): Micros | null;
  /**
   * With `wait`, a timer step waits until the timer is due. Otherwise an intervention fires the timer, and with
   * `advance` another first sets the node's manual clock to the time at which it is due.
   */
  readonly timers: 'wait' | 'fire' | 'advance';
  /** Called after each step. */
  readonly observe?: (simulation: Simulation) => void;
}

/**
 * Takes the steps of a path on a live run, by means of interventions.
 *
 * @returns null if every step was possible or a violation ended the run; otherwise, the first step that was not
 */
export function followSteps(simulation: Simulation, steps: readonly PathStep[], pacing: Pacing): string | null {
  const follower = new Follower(simulation, pacing);
  if (needsHolding(simulation, steps)) follower.hold();
  for (const [index, step] of steps.entries()) {
    try {
      follower.take(step, index, steps.slice(index + 1));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return simulation.violations.length > 0 ? null : `step ${index + 1} (${step.kind}): ${error.message}`;
    }
    pacing.observe?.(simulation);
  }
  return null;
}

/**
 * Returns the overrides that make the handlers' random choices those of the path.
 *
 * @param drawn the number of choices that each stream has made before the path begins, by the stream's name
 */
export function choiceOverrides(
  steps: readonly PathStep[],
  drawn: ReadonlyMap<string, number>,
): Record<string, number> {
  const counts = new Map(drawn);
  const overrides: Record<string, number> = {};
  for (const step of steps) {
    for (const { label, draw } of step.choices) {
      const [name, node] = [label === SURVIVORS ? label : `node.${label}`, nodeOf(step)!];
      const count = (counts.get(`${name} ${node}`) ?? 0) + 1;
      counts.set(`${name} ${node}`, count);
      overrides[choiceKey(name, node, count)] = draw;
    }
  }
  return overrides;
}

/** Returns the name under which `pendingEvents` lists the timer of a step. */
export function pendingName({ name, key }: TimerStep): string {
  return key === undefined ? `timer ${name}` : `timer ${name} ${key}`;
}

/** Returns the node whose handler a step runs, if any. */
export function nodeOf(step: PathStep): string | undefined {
  return 'node' in step ? step.node : 'message' in step ? step.message.to : 'target' in step ? step.target : undefined;
}

/** True if the path has local events, which the engine would otherwise run at once. */
function needsHolding({ system }: Simulation, steps: readonly PathStep[]): boolean {
  const { onDisk, onConnection } = system.config.protocol;
  const sendsToItself = steps.some(({ sent }) => sent.some(({ from, to }) => from === to));
  return sendsToItself || onDisk !== undefined || onConnection !== undefined;
}

class Follower {
  /** The engine's names for the requests that are delayed, by their refs in the model. */
  private readonly delayed = new Map<string, string>();
  /** The partitions that keep connections closed until the path reopens them. */
  private readonly closed = new Set<string>();

  constructor(
    private readonly simulation: Simulation,
    private readonly pacing: Pacing,
  ) {}

  /** Holds the local events for the whole run or, in a run that continues by itself, for the present instant. */
  hold(): void {
    const { simulation } = this;
    simulation.intervene({ do: 'hold', until: this.isTimed ? NEVER : simulation.now });
  }

  take(step: PathStep, index: number, later: readonly PathStep[]): void {
    const { simulation, pacing } = this;
    const time =
      step.kind === 'timer' && pacing.timers === 'wait'
        ? (this.pendingTimer(step)?.time ?? null)
        : pacing.timeOf(index);
    if (time !== null) simulation.goTo({ time: Math.max(time, simulation.now) });
    this.perform(step, later);
    const replies = step.delaysReplies === true ? [] : step.sent.filter(({ type }) => type.startsWith('reply:'));
    for (const reply of replies) this.deliverReply(reply, later);
    this.settle();
  }

  /** True if time passes between the steps. */
  private get isTimed(): boolean {
    return this.pacing.timeOf(0) !== null;
  }

  private perform(step: PathStep, later: readonly PathStep[]): void {
    switch (step.kind) {
      case 'deliver':
      case 'lose':
        return this.act({ do: step.kind, message: this.nameOf(step.message) });
      case 'duplicate':
        return this.act({ do: 'double', message: this.nameOf(step.message) });
      case 'timer':
        return this.fire(step);
      case 'request':
        return this.act({ do: 'deliver', message: this.send(step, step.target) });
      case 'issue':
        return this.issue(step, later);
      case 'late-request':
        return this.act({ do: 'deliver', message: this.delayed.get(refOf(step)) ?? this.sentByRun(step) });
      case 'late-reply':
        return this.deliverReply(step.message, later);
      case 'connection':
        return this.act({ do: 'release', node: step.node, peer: step.peer });
      case 'synced':
        return this.act({ do: 'release', node: step.node });
      case 'client-timeout':
        return this.act({ do: 'give-up', client: step.client });
      case 'crash':
        return this.act({ do: 'crash', target: step.node });
      case 'restart':
        return this.restart(step.node);
      case 'reset':
        return this.close(...step.nodes);
      case 'reopen':
        return this.reopen(...step.nodes);
      case 'tick':
        if (this.pacing.timers === 'wait') return;
        for (const { id } of this.simulation.world.nodes) this.act({ do: 'advance', node: id, by: step.byUs });
        return;
      // The engine takes this step by itself.
      case 'start':
    }
  }

  private fire(step: TimerStep): void {
    const { node, name, key } = step;
    const { timers } = this.pacing;
    if (timers === 'wait') return;
    const leftUs = (): Micros =>
      (this.pendingTimer(step)?.onClock ?? 0) - (this.simulation.clock(node)?.monotonic ?? 0);
    const by = timers === 'advance' ? leftUs() : step.advanceUs;
    if (by > 0) this.act({ do: 'advance', node, by });
    this.act({ do: 'timeout', node, timer: name, ...(key !== undefined && { key }) });
  }

  /** Sends a request to the node at which it arrives later in the path, or to any node if it never does. */
  private issue(request: StepRequest, later: readonly PathStep[]): void {
    const ref = refOf(request);
    const arrival = later.find((step) => step.kind === 'late-request' && refOf(step) === ref);
    this.delayed.set(
      ref,
      this.send(request, arrival === undefined ? this.simulation.system.nodes.ids[0]! : nodeOf(arrival)!),
    );
  }

  /** @returns the name of the message */
  private send(request: StepRequest, target: string): string {
    const { client, name, args, session, attempt } = request;
    if (attempt > 1) this.act({ do: 'retry', client, target });
    else if (this.letsRunSend(request)) this.reroute(request, target);
    else
      this.act({
        do: 'request',
        client,
        target,
        request: name,
        ...(session === undefined ? args !== undefined && { args: toJson(args) as Plain } : { session }),
      });
    return this.inFlight(client, target, REQUEST_PREFIX + name).at(-1)!.what;
  }

  /** A run that is continued sends its queued requests by itself. Returns true once it has sent this one. */
  private letsRunSend({ client, sequence }: StepRequest): boolean {
    const { simulation } = this;
    const clients: readonly Client[] = simulation.system.clients['clients'];
    const own = clients.find(({ name }) => name === client);
    if (own === undefined) return false;
    const hasEventNow = (): boolean => simulation.pendingEvents()[0]?.time === simulation.now;
    while (own.sequence < sequence && own.queue.length > 0 && hasEventNow() && simulation.step());
    return own.open.has(sequence);
  }

  /** Replaces a request that the run has sent to another node than the path does. */
  private reroute(request: StepRequest, target: string): void {
    const { client } = request;
    const sent = this.sentByRun(request);
    if (sent.startsWith(`${client}>${target} `)) return;
    this.act({ do: 'lose', message: sent });
    this.act({ do: 'retry', client, target });
  }

  /** Returns the name of a request that a continued run has sent by itself. */
  private sentByRun(request: StepRequest): string {
    const ref = refOf(request);
    const sent = awaitedEvents(this.simulation).find(
      ({ what, body }) => what.startsWith(`${request.client}>`) && (body as { readonly ref?: string }).ref === ref,
    );
    if (sent === undefined) throw new UsageError('no-effect', `the request ${ref} is not in flight`);
    return sent.what;
  }

  private deliverReply(reply: StepMessage, later: readonly PathStep[]): void {
    const client = reply.to;
    this.act({ do: 'deliver', message: this.nameOf(reply) });
    // The engine's client would try again by itself, whereas the model's does so only in a later step.
    const isAboutToRetry = this.simulation.pendingEvents().some(({ at, what }) => at === client && what === ASKS_AGAIN);
    const next = later.find((step) =>
      step.kind === 'late-reply'
        ? step.message.to === client
        : 'client' in step && step.client === client && step.kind !== 'late-request',
    );
    const isContinued = next !== undefined && !('attempt' in next && next.attempt === 1);
    if (reply.type !== 'reply:ok' && isAboutToRetry && !isContinued) this.act({ do: 'give-up', client });
  }

  private restart(node: string): void {
    const peers = this.simulation.world.nodes.filter(({ id }) => id !== node);
    for (const { id } of peers) if (this.simulation.link(node, id).connected !== null) this.close(node, id);
    // Unlike `restart`, this does not crash a running node, so the earlier crash remains a necessary part of the repro.
    this.act({ do: 'start', target: node });
  }

  private close(a: string, b: string): void {
    const name = connectionName(a, b);
    if (!this.closed.has(name)) this.act({ do: 'partition', shape: { groups: [a, b] }, name });
    this.closed.add(name);
  }

  private reopen(a: string, b: string): void {
    const name = connectionName(a, b);
    if (this.closed.delete(name)) this.act({ do: 'heal', name });
  }

  /** Lets disks and connections finish the work that a step started, up to the events that are held. */
  private settle(): void {
    const { simulation } = this;
    const { isHolding } = simulation.system.kernel.held;
    for (;;) {
      const next = simulation
        .pendingEvents()
        .find(({ kind, what }) => (kind === 'disk' || kind === 'connection') && !(isHolding && HELD.includes(what)));
      if (next === undefined || next.time === null) return;
      // Going to the present time would also run the events that are held until then.
      if (!(this.isTimed ? simulation.goTo({ time: next.time }) : simulation.step())) return;
    }
  }

  private act(action: HandAction): void {
    const { simulation } = this;
    // This positions the intervention by time, so that the shrinker can remove earlier ones without moving it.
    if (this.isTimed) simulation.goTo({ time: simulation.now });
    simulation.intervene(action);
  }

  private pendingTimer(step: TimerStep): PendingLook | undefined {
    const what = pendingName(step);
    return this.simulation.pendingEvents().find((one) => one.at === step.node && one.what === what);
  }

  /**
   * Finds the engine's name for a message of the model. The bodies can differ in timestamps and in the fields that a
   * protocol declares as ignored or as sets, so the most similar message counts, and the oldest among equals.
   */
  private nameOf({ from, to, type, body }: StepMessage): string {
    const wanted = leavesOf(body);
    const similarity = (one: PendingLook): number => {
      const own = leavesOf(one.body);
      return 2 * [...own].filter((leaf) => wanted.has(leaf)).length - own.size;
    };
    return this.inFlight(from, to, type).reduce((best, one) => (similarity(one) > similarity(best) ? one : best)).what;
  }

  /** Returns the messages of one type on one link, oldest first. There is at least one. */
  private inFlight(from: string, to: string, type: string): PendingLook[] {
    const prefix = `${from}>${to} ${type}#`;
    const found = awaitedEvents(this.simulation).filter(({ what }) => what.startsWith(prefix));
    if (found.length === 0) throw new UsageError('no-effect', `no ${type} from ${from} to ${to} is in flight`);
    return found.sort((a, b) => a.cause - b.cause);
  }
}

const HELD = [CALL_DESCRIPTIONS[CALL.diskAnswers], CALL_DESCRIPTIONS[CALL.connectionIsNoticed]];
const ASKS_AGAIN = CALL_DESCRIPTIONS[CALL.clientAsksAgain];

function connectionName(a: string, b: string): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}

/** Returns each primitive value in plain data, together with its path. */
function leavesOf(body: Plain): Set<string> {
  const leaves = (value: unknown, path: string): string[] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, part]) => leaves(part, `${path}.${key}`))
      : [`${path}=${String(value)}`];
  return new Set(leaves(toJson(body), ''));
}
