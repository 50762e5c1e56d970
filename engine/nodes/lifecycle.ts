import type { Endpoint, EventId, PendingIndex } from '../kernel/numbers.js';
import { DEFAULT_CHOICE } from '../random/choices.js';
import { compileDistribution, type Distribution, type Sampler } from '../random/distribution.js';
import type { DiskConfig, Durable } from './disk.js';
import { Disk } from './disk.js';
import { assert } from '../errors.js';
import { CALL, PENDING } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Connection } from '../network/connections.js';
import type { MessageSender } from '../network/message-sender.js';
import type { NodeTimers } from './node-timers.js';
import { HELD_UP, STATUS, type DiskState, type NodeTable } from './nodes.js';
import type { CrashScope } from '../programs/operating-system.js';
import type { Start, StartReason } from '../protocol/node.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import type { Plain } from '../protocol/shape.js';
import type { AnyHandler, Runtime } from '../protocol/runtime.js';
import type { StepRunner } from './step-runner.js';
import { US_PER_MS, type Micros } from '../time.js';
import { NONE } from '../trace/log.js';

const NOTICE: Micros = US_PER_MS;
const CRASH_REASONS = { process: 'process killed', machine: 'machine lost' } as const;
const FIRST: Start = { reason: 'first', damage: [] };

/** Manages the lifecycle of nodes (start, crash, restart, pause, slowdown and stop) and their disk syncs. */
export class Lifecycle {
  /** True if any node is slow, in which case `stepped` must be called after every step. */
  slows = false;
  private readonly nodes: NodeTable;
  private readonly processing = new Map<number, { readonly sampler: Sampler; readonly label: string }>();
  private readonly syncLatency: Sampler | null;
  private readonly slowSyncs = new Map<number, Sampler>();

  constructor(
    private readonly kernel: Kernel,
    private readonly steps: StepRunner,
    private readonly sender: MessageSender,
    private readonly timers: NodeTimers,
    /** Handles an event that waited in an inbox. */
    private readonly dispatch: (entry: PendingIndex) => void,
    private readonly disk: DiskConfig | undefined,
    private readonly notice: Micros = NOTICE,
  ) {
    this.nodes = kernel.nodes;
    this.syncLatency = disk?.syncLatency === undefined ? null : compileDistribution(disk.syncLatency);
    kernel.network.links.connections.supervisor = {
      up: (index) => this.isRunning(index),
      refused: (connection) => this.notifyReset(connection, kernel.events),
      gaveUp: (connection) => {
        this.notifyReset(connection, kernel.events);
        kernel.call(kernel.now + this.notice, kernel.events, CALL.resetIsNoticed, NONE, (cause) =>
          this.connectionsChanged(cause),
        );
      },
    };
  }

  /** Starts all nodes except the standby ones. Every node is up before any `onStart` handler runs. */
  startAll(standby: ReadonlySet<string>): void {
    const { nodes, kernel } = this;
    const events = new Int32Array(nodes.count);
    for (let i = 0; i < nodes.count; i++) if (!standby.has(nodes.ids[i]!)) events[i] = this.boot(i, FIRST, 0);
    for (let i = 0; i < nodes.count && !kernel.recorder.stopping; i++) {
      // Skip a node that a fault has crashed in the meantime.
      if (events[i] !== 0 && nodes.isUp(i) && nodes.incarnation[i] === 0) this.begin(i, events[i]!, FIRST);
    }
  }

  /** Starts a node, unless it is already running or has been stopped. */
  start(node: Endpoint, reason: StartReason, cause: EventId): void {
    const { nodes } = this;
    if (nodes.isUp(node) || nodes.status[node] === STATUS.left) return;
    const { disk } = nodes.disks[node] ?? {};
    const recovered = disk?.recover();
    if (recovered !== undefined) nodes.durables[node] = recovered.durable;
    if (reason === 'restart') this.kernel.clocks.restarted(node, this.kernel.now);
    const start: Start = { reason, damage: recovered?.damage ?? [] };
    this.begin(node, this.boot(node, start, cause), start);
  }

  /** Starts a standby node or a stopped node. */
  join(node: Endpoint, cause: EventId): void {
    const { nodes } = this;
    if (nodes.status[node] === STATUS.left) nodes.status[node] = STATUS.down;
    this.start(node, nodes.status[node] === STATUS.unborn ? 'first' : 'restart', cause);
  }

  /** Marks the node as up, without running `onStart`. */
  private boot(node: Endpoint, { reason, damage }: Start, cause: EventId): number {
    const { nodes, kernel } = this;
    const { protocol } = nodes.runtimes[node]!;
    if (nodes.durables[node] === undefined) {
      nodes.durables[node] = this.made(protocol, 'durable');
      if (this.disk !== undefined) nodes.disks[node] = idleState(new Disk(nodes.durables[node] as Durable));
    }
    nodes.volatiles[node] = this.made(protocol, 'volatile');
    nodes.status[node] = STATUS.up;
    nodes.haltedItself[node] = 0;
    this.steps.forgetRole(node);
    const event = kernel.recorder.recordStart(node, cause, reason, damage);
    this.connectionsChanged(event);
    return event;
  }

  /** Creates an initial state by calling the protocol's `durable()` or `volatile()`. */
  private made(protocol: AnyProtocol, half: 'durable' | 'volatile'): object {
    return this.kernel.nodes.code.call(`${protocol.name}'s ${half}()`, () => protocol[half]() as object);
  }

  private begin(node: Endpoint, event: EventId, start: Start): void {
    const { nodes, kernel } = this;
    const handler = (nodes.runtimes[node]!.protocol.onStart ?? nothing) as AnyHandler;
    this.steps.run(node, event, handler, start, undefined, kernel.types.index('onStart'));
  }

  /**
   * Crashes a node. It loses its volatile state, its timers and the messages that were waiting for a sync. Its disk may
   * lose unsynced writes.
   */
  crash(node: Endpoint, cause: EventId, kind: 'crash' | 'halt', given?: string, givenScope?: CrashScope): void {
    const { nodes, kernel } = this;
    if (!nodes.isUp(node)) return;
    const os = this.osOn(node);
    // A program that exits or is upgraded, which is when a reason is given, leaves its machine running.
    const scope = givenScope ?? (given === undefined ? os?.crashScope(node) : os && 'process') ?? 'machine';
    const why = given ?? (os === null ? undefined : CRASH_REASONS[scope]);
    const state = nodes.disks[node];
    let lost = 0;
    if (state !== undefined) {
      lost = state.disk.crash(scope === 'process' ? { loseUnsynced: false } : this.disk!, this.draw(node));
      nodes.disks[node] = idleState(state.disk);
      // Reset the durable state to what actually reached the disk.
      nodes.durables[node] = state.disk.content;
    }
    nodes.status[node] = STATUS.down;
    nodes.incarnation[node]!++;
    nodes.paused[node] = 0;
    nodes.volatiles[node] = {};
    this.timers.cancelAll(node);
    this.dropInbox(node);
    for (const entry of kernel.held.takeAll(node)) this.dispatch(entry);
    const { recorder } = kernel;
    const event =
      kind === 'crash' ? recorder.recordCrash(node, cause, lost, why) : recorder.recordHalt(node, cause, lost, why);
    os?.crashed(node, scope, event);
    kernel.calls?.crashed(node);
    kernel.boundaries?.measureQueue(node);
    this.connectionsChanged(event);
  }

  private osOn(node: Endpoint): Kernel['os'] {
    const { os } = this.kernel;
    return os?.runsOn(node) === true ? os : null;
  }

  /** Handles a call to `node.halt`. */
  halt(node: Endpoint, cause: EventId, reason: string): void {
    if (this.nodes.isUp(node)) this.nodes.haltedItself[node] = 1;
    this.crash(node, cause, 'halt', reason);
  }

  /** Wipes a node's disk, so that the node restarts with its initial durable state. */
  wipe(node: Endpoint, cause: EventId): void {
    const { nodes, kernel } = this;
    const fresh = this.made(nodes.runtimes[node]!.protocol, 'durable') as Durable;
    nodes.durables[node] = fresh;
    nodes.disks[node]?.disk.wipe(fresh);
    this.osOn(node)?.wiped(node);
    kernel.recorder.recordDisk(node, cause, 'wiped');
  }

  pause(node: Endpoint, cause: EventId): void {
    if (!this.nodes.isUp(node) || this.nodes.isPaused(node)) return;
    this.nodes.paused[node]! |= HELD_UP.paused;
    this.kernel.recorder.recordPause(node, cause);
  }

  resume(node: Endpoint, cause: EventId): void {
    if (!this.nodes.isPaused(node)) return;
    this.nodes.paused[node]! &= ~HELD_UP.paused;
    this.kernel.recorder.recordResume(node, cause);
    this.drain(node);
  }

  /** Sets how long each of the node's handlers takes. Null makes them instantaneous again. */
  setProcessing(node: Endpoint, distribution: Distribution | null): void {
    if (distribution === null) this.processing.delete(node);
    else this.processing.set(node, { sampler: compileDistribution(distribution), label: 'node.processing' });
    this.slows = this.processing.size > 0;
  }

  setSlowSync(node: Endpoint, distribution: Distribution | null): void {
    if (distribution === null) this.slowSyncs.delete(node);
    else this.slowSyncs.set(node, compileDistribution(distribution));
  }

  /** Stops a node. Only a `start` fault can bring it back. */
  leave(node: Endpoint, cause: EventId): void {
    this.crash(node, cause, 'halt', 'stopped');
    this.nodes.status[node] = STATUS.left;
  }

  /** Restarts a node with new options or a new protocol version. */
  upgrade(node: Endpoint, runtime: Runtime | null, options: object | null, cause: EventId): void {
    const wasUp = this.nodes.isUp(node);
    this.crash(node, cause, 'crash', 'upgrade');
    if (runtime !== null) this.nodes.runtimes[node] = runtime;
    const { protocol } = this.nodes.runtimes[node]!;
    // Options that are new in this version take their default values.
    this.nodes.options[node] = { ...(protocol.options as object), ...this.nodes.options[node], ...options };
    if (wasUp) this.start(node, 'upgrade', cause);
  }

  /** Called after every step. Marks a slow node as busy for its processing time. */
  stepped(node: Endpoint, event: EventId): void {
    const slow = this.processing.get(node);
    if (slow === undefined || !this.nodes.isUp(node)) return;
    this.nodes.paused[node]! |= HELD_UP.busy;
    const takes = slow.sampler.sample(this.draw(node)(slow.label, slow.sampler.dull));
    this.push(PENDING.wake, node, event, this.kernel.now + takes);
  }

  /** Ends a node's busy period. */
  wake(node: Endpoint, incarnation: number): void {
    if (this.nodes.incarnation[node] !== incarnation) return;
    this.nodes.paused[node]! &= ~HELD_UP.busy;
    this.drain(node);
  }

  /** Handles a call to `node.sync`. The token is passed to `onDisk` when the sync completes. */
  requestSync(node: Endpoint, token: Plain, event: EventId): void {
    const state = this.nodes.disks[node];
    if (this.kernel.held.isHolding) return this.holdSync(node, token, event);
    if (state === undefined) {
      // Without a simulated disk, everything is synced immediately.
      this.answerSync(node, 'synced', token, undefined, event);
      return;
    }
    state.tokens.push(token);
    this.needSync(node, this.kernel.events);
  }

  /** A held sync covers exactly the writes that were made before it was requested. */
  private holdSync(node: Endpoint, token: Plain, event: EventId): void {
    const state = this.nodes.disks[node];
    const written = state?.written ?? 0;
    this.kernel.held.add(node, NONE, event, (at) => {
      if (state !== undefined && !state.disk.syncing) {
        state.disk.beginSync(state.written - written);
        state.disk.endSync(false);
        state.synced = Math.max(state.synced, written);
      }
      this.notifySync(node, 'synced', token, undefined, at);
    });
  }

  /**
   * Reports the result of a sync that takes no time. The result is delivered in a separate step, because the step that
   * requested the sync is still running.
   */
  private answerSync(
    node: Endpoint,
    how: 'synced' | 'failed',
    token: Plain,
    error: string | undefined,
    cause: EventId,
  ): void {
    const { kernel, nodes } = this;
    const incarnation = nodes.incarnation[node];
    kernel.call(kernel.now, cause, CALL.diskAnswers, node, (at) => {
      if (nodes.incarnation[node] === incarnation) this.notifySync(node, how, token, error, at);
    });
  }

  /** Starts a sync of the unsynced writes, unless one is already running. */
  needSync(node: Endpoint, cause: EventId): void {
    const state = this.nodes.disks[node];
    if (state === undefined || state.disk.syncing || !this.nodes.isUp(node)) return;
    if (!state.disk.dirty && state.tokens.length === 0) return;
    if (state.disk.full) {
      this.refuseSync(node, state, cause);
      return;
    }
    state.disk.beginSync();
    state.covering = state.written;
    state.coveredTokens = state.tokens;
    state.tokens = [];
    this.push(PENDING.sync, node, cause, this.kernel.now + (this.syncTime(node) ?? 0));
  }

  /** Draws the duration of a sync, or returns null if neither the configuration nor a fault sets one. */
  syncTime(node: Endpoint): Micros | null {
    const sampler = this.slowSyncs.get(node) ?? this.syncLatency;
    return sampler && sampler.sample(this.draw(node)('disk.sync', sampler.dull));
  }

  /** Completes the running sync and sends the messages that were waiting for it. */
  synced(node: Endpoint, incarnation: number, cause: EventId): void {
    const { nodes, kernel } = this;
    if (nodes.incarnation[node] !== incarnation || !nodes.isUp(node)) return;
    const state = nodes.disks[node]!;
    assert(state.disk.syncing && state.covering <= state.written, 'a completed sync covers more than was written');
    const lying = this.disk!.lyingSync ?? 0;
    const lies = lying > 0 && this.draw(node)('disk.lie', DEFAULT_CHOICE.last) < lying;
    state.disk.endSync(lies);
    state.synced = state.covering;
    kernel.statistics.syncs++;
    const event = kernel.recorder.recordSync(node, cause);
    const waiting = state.held.findIndex((outbox) => outbox.write > state.synced);
    const ready = state.held.splice(0, waiting < 0 ? state.held.length : waiting);
    if (ready.length > 0) {
      kernel.inTurn(node, event, () => {
        for (const outbox of ready) for (const send of outbox.sends) this.sender.sendSynced(node, send, outbox.event);
      });
    }
    const tokens = state.coveredTokens;
    state.coveredTokens = [];
    for (const token of tokens) this.notifySync(node, 'synced', token, undefined, event);
    if (nodes.disks[node] !== state) return;
    if (state.held.length > 0 || state.tokens.length > 0 || this.owes(node, state)) this.needSync(node, event);
  }

  /** Calls the protocol's `onDisk` handler with the result of a sync. */
  private notifySync(
    node: Endpoint,
    how: 'synced' | 'failed',
    token: Plain,
    error: string | undefined,
    cause: EventId,
  ): void {
    const { kernel, nodes } = this;
    kernel.inTurn(node, cause, (at) => {
      const handlers = nodes.runtimes[node]!.protocol.onDisk;
      if (!nodes.isUp(node) || handlers === undefined) return;
      const name = kernel.types.index(`onDisk.${how}`);
      const event = kernel.recorder.recordSync(node, at, name);
      this.steps.run(node, event, handlers[how] as AnyHandler, token, error, name);
    });
  }

  /** Damages a node's disk; see `Disk.spoil`. */
  spoil(
    node: Endpoint,
    how: 'corrupt' | 'misdirected' | 'unreadable',
    noticed: boolean,
    cause: EventId,
    field?: string,
  ): boolean {
    const { kernel } = this;
    const state = this.nodes.disks[node];
    if (state === undefined) return false;
    const os = this.osOn(node);
    const what = os === null ? state.disk.spoil(how, noticed, this.draw(node), field) : os.damage(node, how, field);
    if (!this.nodes.isUp(node)) this.nodes.durables[node] = state.disk.content;
    kernel.recorder.recordDisk(node, cause, how, what ?? 'nothing there to damage');
    return what !== null;
  }

  setFull(node: Endpoint, full: boolean, cause: EventId): void {
    const state = this.nodes.disks[node];
    if (state === undefined) return;
    state.disk.full = full;
    this.kernel.recorder.recordDisk(node, cause, full ? 'full' : 'has room again');
  }

  /**
   * Updates connections after a crash, a start, a partition or a heal, and notifies both ends of each reset or
   * reconnection.
   */
  connectionsChanged(cause: EventId): void {
    this.kernel.network.links.connections.update(
      (connection) => this.notifyReset(connection, cause),
      (connection) => {
        // Wait until both ends have noticed the reset, so that neither confuses the new connection with the old one.
        this.kernel.call(this.kernel.now + this.notice, cause, CALL.connectionOpens, connection.a, () =>
          this.open(connection, cause),
        );
      },
    );
  }

  private open(connection: Connection, cause: EventId): void {
    if (!this.kernel.network.links.connections.open(connection)) return;
    const { a, b } = connection;
    this.notifyEnd(a, b, 'open', cause);
    this.notifyEnd(b, a, 'open', cause);
  }

  private isRunning(index: number): boolean {
    return index >= this.nodes.count || this.nodes.isUp(index);
  }

  /**
   * Notifies both ends of a connection reset after the `notice` delay. A node that has crashed in the meantime is
   * skipped, because after a restart it knows nothing about the old connection.
   */
  private notifyReset(connection: Connection, cause: EventId): void {
    const { kernel, nodes } = this;
    const ends = [
      [connection.a, connection.b],
      [connection.b, connection.a],
    ] as const;
    const incarnations = ends.map(([node]) => (nodes.isUp(node) ? nodes.incarnation[node] : -1));
    const { epoch } = connection;
    kernel.call(kernel.now + this.notice, cause, CALL.resetIsNoticed, connection.a, () => {
      ends.forEach(([node, peer], i) => {
        const heard = (): void => kernel.network.links.connections.heard(connection, node, epoch);
        if (nodes.incarnation[node] === incarnations[i]) this.notifyEnd(node, peer, 'reset', cause, heard);
      });
    });
  }

  /** @param first called just before the node handles the notice */
  private notifyEnd(node: Endpoint, peer: Endpoint, what: 'reset' | 'open', cause: EventId, first = nothing): void {
    const { kernel, nodes } = this;
    const handler = nodes.runtimes[node]!.protocol.onConnection?.[what] as AnyHandler | undefined;
    const notify = (at: EventId): void => {
      first();
      if (!nodes.isUp(node)) return;
      const event = kernel.recorder.recordConnection(node, peer, at, what);
      if (handler === undefined) return;
      this.steps.run(node, event, handler, nodes.ids[peer], undefined, kernel.types.index(`onConnection.${what}`));
    };
    if (handler !== undefined && kernel.held.isHolding && nodes.isUp(node)) kernel.held.add(node, peer, cause, notify);
    else kernel.inTurn(node, cause, notify);
  }

  /**
   * Handles a sync on a full disk. If the protocol has `onDisk` handlers, it is told that the sync failed. Otherwise
   * the node halts, because it can no longer guarantee durability.
   */
  private refuseSync(node: Endpoint, state: DiskState, cause: EventId): void {
    const tokens = state.tokens;
    state.tokens = [];
    if (this.nodes.runtimes[node]!.drivesDisk) {
      for (const token of tokens) this.answerSync(node, 'failed', token, 'full', cause);
    } else {
      this.crash(node, cause, 'halt', 'the disk is full');
    }
  }

  /** True if the node has unsynced writes and the engine, rather than the protocol, is responsible for syncing them. */
  private owes(node: Endpoint, state: DiskState): boolean {
    return !this.nodes.runtimes[node]!.drivesDisk && state.synced < state.written;
  }

  /** Handles the events in the node's inbox, until the node is paused or busy again. */
  private drain(node: Endpoint): void {
    // Look the inbox up on each iteration, because a crash removes it.
    while (this.nodes.paused[node] === 0 && !this.kernel.recorder.stopping) {
      const entry = this.nodes.inboxes[node]?.shift();
      if (entry === undefined) return;
      this.dispatch(entry);
    }
  }

  private dropInbox(node: Endpoint): void {
    const inbox = this.nodes.inboxes[node];
    if (inbox === undefined) return;
    this.nodes.inboxes[node] = undefined;
    // The node is already marked as down, so dispatching a message records it as dropped ("receiver is down").
    for (const entry of inbox) this.dispatch(entry);
  }

  private push(kind: number, node: Endpoint, cause: EventId, at: Micros): void {
    const { kernel } = this;
    const entry = kernel.pending.add(kind, node, NONE, NONE, NONE, cause, this.nodes.incarnation[node]!, undefined);
    kernel.queue.push(at, entry);
  }

  private draw(node: Endpoint): (label: string, dull: number) => number {
    const { choices } = this.kernel;
    return (label, dull) => choices.draw(choices.sharedStream(label, this.nodes.ids[node]!, dull));
  }
}

function idleState(disk: Disk): DiskState {
  return { disk, written: 0, synced: 0, covering: 0, held: [], tokens: [], coveredTokens: [] };
}

function nothing(): void {
  // The default of a handler or a callback.
}
