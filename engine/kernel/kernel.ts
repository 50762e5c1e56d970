import { assert } from '../../base/errors.js';
import type { ConfigurationFacts } from '../protocol/configuration.js';
import type { Endpoint, EventId, PendingIndex } from './numbers.js';
import { Choices } from '../random/choices.js';
import { mayDraftOnlyDurable } from '../layout/unshared-states.js';
import { Clocks } from '../nodes/clock.js';
import { setupEnd, type SimulationConfig } from '../config.js';
import { ContentCopier, REQUEST_SITE } from '../content/content-copier.js';
import { Digest } from '../content/digest.js';
import { CALL, PENDING, PendingEvents } from '../events/events.js';
import type { Interner } from './interner.js';
import type { NetworkOptions } from '../network/links.js';
import { Network } from '../network/network.js';
import { ReplicaPositions } from '../nodes/replica-positions.js';
import { HeldEvents } from '../nodes/held-events.js';
import type { NodeTable } from '../nodes/nodes.js';
import { ContentWalker, locateProblem } from '../content/content-walker.js';
import { Boundaries } from '../parts/boundaries.js';
import type { CallHooks } from '../parts/call-hooks.js';
import { Cpus } from '../parts/cpus.js';
import type { OsHooks } from '../programs/os-hooks.js';
import type { Plain } from '../protocol/shape.js';
import { EventQueue } from '../events/queue.js';
import { Recorder } from '../events/recorder.js';
import type { Micros } from '../time.js';
import { isDeclaredBackground } from '../events/background.js';
import { NONE, TraceLog } from '../trace/log.js';
import type { RequestFates } from '../clients/request-fates.js';

/** Totals for a run: handler steps, messages sent, delivered and dropped, bytes sent, and disk syncs. */
export interface Statistics {
  steps: number;
  sent: number;
  delivered: number;
  dropped: number;
  bytes: number;
  syncs: number;
}

/**
 * The state shared by a whole run: the current time, the pending events, the recorder, and the tables of nodes, links
 * and clocks. The kernel schedules and records events, and the `Dispatcher` executes them.
 */
export class Kernel {
  private readonly instant = new Float64Array(1);
  readonly choices: Choices;
  readonly network: Network;
  readonly clocks: Clocks;
  readonly queue = new EventQueue();
  readonly pending: PendingEvents;
  readonly held = new HeldEvents(this);
  readonly positions = new ReplicaPositions(this);
  /** Set if the run has `membership`. */
  configurations: ConfigurationFacts | null = null;
  /** The end of the run. It is later than `config.until` in overtime. */
  until: Micros;
  readonly digest = new Digest();
  readonly trace: TraceLog | null;
  readonly recorder: Recorder;
  readonly notUnderstood = new Map<string, number>();
  /** The labels of the packets that programs have sent. */
  readonly labels = new Set<string>();
  /** The reason for each property that a machine or a client has reported as not checked. */
  readonly reportedNotChecked = new Map<string, string>();
  /** The versions of the real software that programs have used, by name. */
  readonly versions = new Map<string, string>();
  /** The refs of the unknown outcomes that handlers of messages or requests have sent, until a client gets them. */
  readonly declinedRefs = new Set<string>();
  /** Null unless `recordsFates` is set. */
  fates: RequestFates | null = null;
  readonly statistics: Statistics = { steps: 0, sent: 0, delivered: 0, dropped: 0, bytes: 0, syncs: 0 };
  /** True if states are immutable values that can be inspected and restored later. */
  readonly valueStates: boolean;
  /**
   * True if handlers modify copy-on-write drafts. If `valueStates` is set, the whole state is drafted. Otherwise only
   * the durable state is, so that the simulated disk can keep earlier versions.
   */
  readonly drafts: boolean;
  /** True if messages are numbered per link and type, so that interventions can name them. */
  readonly countsMessages: boolean;
  /**
   * Copied from the configuration for speed. Reading the configuration object on every step would be slow, because its
   * V8 hidden class differs between runs.
   */
  readonly syncsBeforeSend: boolean;
  /** The time at which the set-up phase ends, or 0 if there is none. */
  readonly setupEnd: Micros;
  readonly walker: ContentWalker | ContentCopier;
  /** The event whose step is running, or 0 between steps. */
  current = 0;
  /** The latest delivery of a message that its receiver has not sent itself. */
  networkArrival = -1;
  /** Set if the kind of any node has an operating system. */
  os: OsHooks | null = null;
  /** These two are set if the system is composed of parts. */
  readonly boundaries: Boundaries | null;
  calls: CallHooks | null = null;
  /** Set if any part has a finite CPU. */
  readonly cpus: Cpus | null;

  constructor(
    readonly config: SimulationConfig,
    readonly nodes: NodeTable,
    readonly clientNames: string[],
    readonly types: Interner,
    readonly timerNames: Interner,
    network: NetworkOptions,
  ) {
    this.until = config.until;
    this.choices = new Choices(config.seed, config.choices, () => this.now);
    // State changes can be traced only if states are immutable values.
    const isRecorded = config.executionMode === 'recorded' || config.trace === 'states';
    this.valueStates = isRecorded || config.live === true || needsWholeDrafts(config);
    this.countsMessages = config.live === true || (config.interventions ?? []).some((one) => 'message' in one);
    const nameOf = (index: number): string => this.endpointName(index);
    const isTraced = (config.trace ?? 'off') !== 'off' || config.compare === true;
    this.trace = isTraced ? new TraceLog(nameOf, types, isDeclaredBackground.bind(null, config.protocol)) : null;
    this.recorder = new Recorder(config, this.digest, this.trace, types, nameOf, () => this.now);
    this.drafts = this.valueStates || config.disk !== undefined;
    this.syncsBeforeSend = config.disk?.syncBeforeSend !== false;
    this.setupEnd = setupEnd(config);
    this.walker =
      config.digest === 'header'
        ? new ContentCopier()
        : new ContentWalker(this.digest, this.drafts, this.trace?.tape ?? null, isRecorded);
    this.network = new Network(network, this.choices, nameOf, types);
    this.clocks = new Clocks(nodes.count, config.clocks ?? {}, this.choices, nameOf);
    // When an event is hashed, only the index of its name goes into the digest. The text of each name is therefore
    // hashed separately, once, when the name is first interned.
    for (let i = 0; i < types.size; i++) this.digest.text(types.text(i));
    types.watch((text) => this.digest.text(text));
    this.pending = new PendingEvents(isTraced || config.live === true);
    const { system } = config.protocol;
    this.cpus = system?.parts.some(({ cpu }) => cpu) ? new Cpus(system, nodes, this.choices) : null;
    this.boundaries = system === undefined ? null : new Boundaries(system, config, nodes, this.cpus, () => this.now);
  }

  /** Schedules an event of the given `PENDING` kind for the current incarnation of a node. */
  pushForNode(kind: number, node: Endpoint, cause: EventId, at: Micros): void {
    this.queue.push(
      at,
      this.pending.add(kind, node, NONE, NONE, NONE, cause, this.nodes.incarnation[node]!, undefined),
    );
  }

  /** Returns a function that draws from a node's random streams. */
  drawAt(node: Endpoint): (label: string, defaultDraw: number) => number {
    const { choices } = this;
    return (label, defaultDraw) => choices.draw(choices.sharedStream(label, this.nodes.ids[node]!, defaultDraw));
  }

  /** The current virtual time. */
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

  /** Advances time to the next instant at which an event happens. */
  advance(to: Micros): void {
    assert(to > this.instant[0]!, 'time must advance');
    this.instant[0] = to;
    this.digest.integer(to);
    if (this.trace !== null) this.trace.setTime(to);
  }

  /** Advances time to the end of the run, without affecting the digest. */
  rest(until: Micros): void {
    this.instant[0] = until;
    if (this.trace !== null) this.trace.setTime(until);
  }

  /**
   * Schedules an internal callback.
   * @param what one of `CALL`
   * @param endpoint the node or client concerned, or `NONE`
   * @param operation the sequence number of the client operation or the call concerned, or `NONE`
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
   * Moves an event to the node's inbox if the node is paused or busy.
   * @returns false if the node can handle the event now
   */
  defer(node: Endpoint, entry: PendingIndex): boolean {
    if (this.nodes.paused[node] === 0 || this.os?.postpone(node, entry) === false) return false;
    (this.nodes.inboxes[node] ??= []).push(entry);
    this.boundaries?.measureQueue(node);
    return true;
  }

  /**
   * Runs `action` now, or queues it if the node is paused or busy. A queued action is dropped if the node crashes.
   * @param peer for the notice of a connection, its other end
   */
  inTurn(node: Endpoint, cause: EventId, action: (cause: EventId) => void, peer = NONE): void {
    if (this.nodes.paused[node] === 0) {
      action(cause);
      return;
    }
    const incarnation = this.nodes.incarnation[node];
    const late = (at: number): void => {
      if (this.nodes.incarnation[node] === incarnation) this.inTurn(node, at, action, peer);
    };
    this.defer(node, this.pending.add(PENDING.call, node, NONE, CALL.turnComes, peer, cause, 0, late));
  }

  /**
   * Copies and hashes a value.
   * @param kind an optimization hint: values with a similar structure should use the same string
   * @param what describes the value in the error that is thrown if it is not plain data
   */
  copy(value: unknown, kind: string | typeof REQUEST_SITE, what: () => string): Plain {
    try {
      // Pass a negative number, so that the walker uses it only as an optimization hint and not as a message type.
      return this.walker.copy(value, kind === REQUEST_SITE ? kind : ~kind.length);
    } catch (problem) {
      throw locateProblem(problem, value, what());
    }
  }

  /** Records a mark with a copy of its detail. */
  mark(endpoint: Endpoint, cause: EventId, name: string, detail: Plain, why?: string): void {
    const isEmpty = detail === undefined;
    const taped = isEmpty ? NONE : (this.walker.tape?.length ?? NONE);
    const copy = isEmpty ? undefined : this.copy(detail, name, () => `${this.endpointName(endpoint)}'s mark ${name}`);
    this.recorder.recordMark(endpoint, cause, name, copy, taped, why);
  }

  hashState(value: unknown, what: () => string): void {
    try {
      this.walker.hash(value);
    } catch (problem) {
      throw locateProblem(problem, value, what());
    }
  }
}

function needsWholeDrafts({ disk, protocol }: SimulationConfig): boolean {
  return disk !== undefined && !mayDraftOnlyDurable(protocol);
}
