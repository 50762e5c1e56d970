import { freeze } from 'immer';
import { assert } from '../errors.js';
import type { Endpoint, EventId, PendingPlace } from './numbers.js';
import { Choices } from '../random/choices.js';
import { Clocks } from '../nodes/clock.js';
import type { SimulationConfig } from '../config.js';
import { ContentCopier } from '../content/content-copier.js';
import { Digest } from './digest.js';
import { CALL, PENDING, PendingEvents } from './events.js';
import type { Interner } from './interner.js';
import type { NetworkOptions } from '../network/links.js';
import { Network } from '../network/network.js';
import type { NodeTable } from '../nodes/nodes.js';
import { ContentWalker, locateProblem } from '../content/plain.js';
import type { Plain } from '../protocol/shape.js';
import { EventQueue } from './queue.js';
import { Recorder } from './recorder.js';
import type { Micros } from '../time.js';
import { NONE, TraceLog } from '../trace/log.js';

/** Totals that a summary shows. */
export interface Statistics {
  steps: number;
  sent: number;
  delivered: number;
  dropped: number;
  bytes: number;
  syncs: number;
}

/**
 * The parts that a whole run shares: the present instant, the pending events, the record of what happened, and the columns of nodes,
 * links and clocks. It schedules and records. The `Dispatcher` knows what each due event means.
 */
export class Kernel {
  private readonly instant = new Float64Array(1);
  readonly choices: Choices;
  readonly network: Network;
  readonly clocks: Clocks;
  readonly queue = new EventQueue();
  readonly pending: PendingEvents;
  readonly digest = new Digest();
  readonly trace: TraceLog | null;
  readonly recorder: Recorder;
  readonly notUnderstood = new Map<string, number>();
  readonly statistics: Statistics = { steps: 0, sent: 0, delivered: 0, dropped: 0, bytes: 0, syncs: 0 };
  /** The recorded speed: what leaves a node is frozen. */
  readonly recorded: boolean;
  /** Are states immutable values, so that each can be looked at, and returned to, later? */
  readonly valueStates: boolean;
  /** Do handlers work on drafts: of whole states, where those are values; else of durable ones, where a disk keeps images of them? */
  readonly drafts: boolean;
  /** Are messages numbered by link and type, so that a hand can name them? */
  readonly countsMessages: boolean;
  /** Of the configuration, which is slow to read in every step: each run's has another hidden class. */
  readonly bug: string | undefined;
  readonly syncsBeforeSend: boolean;
  readonly walker: ContentWalker | ContentCopier;
  /** The event whose step is under way; 0 between steps. */
  current = 0;

  constructor(
    readonly config: SimulationConfig,
    readonly nodes: NodeTable,
    readonly clientNames: string[],
    readonly types: Interner,
    readonly timerNames: Interner,
    network: NetworkOptions,
  ) {
    this.choices = new Choices(config.seed, config.choices, () => this.now);
    // The changes of a step can only be told where states are values.
    this.recorded = config.speed === 'recorded' || config.trace === 'states';
    this.valueStates = this.recorded || config.live === true;
    this.countsMessages = config.live === true || (config.interventions ?? []).some((one) => 'message' in one);
    const nameOf = (index: number): string => this.endpointName(index);
    const isTraced = (config.trace ?? 'off') !== 'off' || config.compare === true;
    this.trace = isTraced ? new TraceLog(nameOf, types) : null;
    this.recorder = new Recorder(config, this.digest, this.trace, types, nameOf, () => this.now);
    this.drafts = this.valueStates || config.disk !== undefined;
    this.bug = config.bug;
    this.syncsBeforeSend = config.disk?.syncBeforeSend !== false;
    this.walker =
      config.digest === 'header'
        ? new ContentCopier()
        : new ContentWalker(this.digest, this.drafts, this.trace?.tape ?? null, this.recorded);
    this.network = new Network(network, this.choices, nameOf, (type) => types.text(type));
    this.clocks = new Clocks(nodes.count, config.clocks ?? {}, this.choices, nameOf);
    // Events are hashed with the numbers of their names; so the names are hashed, each once.
    for (let i = 0; i < types.size; i++) this.digest.text(types.text(i));
    types.onNew = (text) => this.digest.text(text);
    this.pending = new PendingEvents(isTraced || config.live === true);
  }

  /** The present instant. */
  get now(): Micros {
    return this.instant[0]!;
  }

  /** The id of the last event. */
  get events(): number {
    return this.recorder.events;
  }

  endpointName(index: number): string {
    return index < this.nodes.count ? this.nodes.ids[index]! : this.clientNames[index - this.nodes.count]!;
  }

  /** Time moves on to the next instant at which something happens. */
  advance(to: Micros): void {
    assert(to > this.instant[0]!, 'time does not go on');
    this.instant[0] = to;
    this.digest.integer(to);
    if (this.trace !== null) this.trace.setTime(to);
  }

  /** Nothing more happens until then. */
  rest(until: Micros): void {
    this.instant[0] = until;
    if (this.trace !== null) this.trace.setTime(until);
  }

  /**
   * Schedules something of the engine's own.
   *
   * @param what one of `CALL`
   * @param endpoint the node or client that it is about, or `NONE`
   * @param operation a client's operation that it is about, and its attempt, or `NONE`
   */
  call(
    at: Micros,
    cause: EventId,
    what: number,
    endpoint: Endpoint,
    action: (event: EventId) => void,
    operation = NONE,
    attempt = NONE,
  ): void {
    const entry = this.pending.add(PENDING.call, endpoint, operation, what, attempt, cause, 0, action);
    this.queue.push(at, entry);
  }

  /**
   * Puts an event of a node that is paused or busy into the node's inbox.
   *
   * @returns false when the node is neither, and can take the event now
   */
  defer(node: Endpoint, entry: PendingPlace): boolean {
    if (this.nodes.paused[node] === 0) return false;
    (this.nodes.inboxes[node] ??= []).push(entry);
    return true;
  }

  /** Runs `action` now; on a node that is paused or busy, when its turn comes, unless the node crashes before that. */
  inTurn(node: Endpoint, cause: EventId, action: (cause: EventId) => void): void {
    if (this.nodes.paused[node] === 0) {
      action(cause);
      return;
    }
    const incarnation = this.nodes.incarnation[node];
    const late = (at: number): void => {
      if (this.nodes.incarnation[node] === incarnation) this.inTurn(node, at, action);
    };
    this.defer(node, this.pending.add(PENDING.call, node, NONE, CALL.turnComes, NONE, cause, 0, late));
  }

  /** Copies and hashes a content. `what` names it when it is no plain data. @param kind the same for contents that are likely to be alike */
  copy(value: unknown, kind: string, what: () => string): Plain {
    try {
      // A number below zero is no message's type: it only tells the walker which contents are alike.
      const copy = this.walker.copy(value, ~kind.length);
      return this.recorded ? freeze(copy, true) : copy;
    } catch (problem) {
      throw locateProblem(problem, value, what());
    }
  }

  hashState(value: unknown, what: () => string): void {
    try {
      this.walker.hash(value);
    } catch (problem) {
      throw locateProblem(problem, value, what());
    }
  }
}
