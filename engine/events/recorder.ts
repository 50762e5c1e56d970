import { partOfNode } from '../layout/parts-of.js';
import type { Endpoint, EventId, InternedString } from '../kernel/numbers.js';
import type { ObservedEvent, SimulationConfig } from '../config.js';
import { assert, type ProtocolFault, textOfThrown } from '../../base/errors.js';
import type { Digest } from '../content/digest.js';
import type { Interner } from '../kernel/interner.js';
import type { HistoryEvent } from '../history.js';
import type { Damage, StartReason } from '../protocol/node.js';
import type { Plain, Writable } from '../protocol/shape.js';
import type { StackFrame } from '../../base/stack-frames.js';
import { protocolFramesOf } from '../protocol-frames.js';
import type { Micros } from '../time.js';
import { KIND, KINDS, NONE, taped as tapedAt, type TraceLog, why as whyOf } from '../trace/log.js';
import { OBSERVED_KINDS, type Violation } from '../trace/record.js';
import { StopMark } from './stop-mark.js';

/**
 * A callback that receives every event if the fault plan has triggers. Its arguments are numbers, encoded in the same
 * way as the columns of the trace.
 */
export type EventWatcher = (
  kind: number,
  node: Endpoint,
  peer: Endpoint,
  name: InternedString,
  event: EventId,
  cause: EventId,
  body: Plain,
) => void;

/** For each event kind, true if events of that kind are passed to the observer. */
const IS_OBSERVED = KINDS.map((kind) => (OBSERVED_KINDS as readonly string[]).includes(kind));
const IS_OPERATION = KINDS.map((kind) => ['invoke', 'ok', 'fail', 'info'].includes(kind));

/** The fields of an event other than its kind, node and cause. Omitted numbers default to `NONE`. */
interface Columns {
  readonly peer?: Endpoint;
  readonly message?: number;
  /** The index of an interned string. */
  readonly name?: InternedString;
  readonly body?: Plain;
  /** The index of the interned string that gives the event's reason. */
  readonly why?: number;
}

/** The point at which a message was dropped. */
export const LOST_WHEN = { sent: 0, delivered: 1 } as const;

/** Identifies a message in events: its endpoints, its interned type and its number. */
export interface MessageIds {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly type: InternedString;
  readonly message: number;
}

/**
 * Assigns each event an id and adds it to the digest and, in a traced run, to the trace. It also notifies observers and
 * fault triggers. There is one method per event kind. Each method returns the event's id, which later events use as
 * their `cause`.
 */
export class Recorder {
  /** The number of events so far, which is also the id of the last one. */
  events = 0;
  readonly violations: Violation[] = [];
  /** The number of times that each mark was recorded, by name. */
  readonly marks = new Map<string, number>();
  /** For each crash that has undone steps, the event of the first of them. */
  readonly undoneSteps = new Map<EventId, EventId>();
  /** True if the run must end after the current event. */
  stopping = false;
  /** True if the run is ending because an observer returned `'stop'`. */
  stopped = false;
  isReopened = false;
  /** Null unless the run has a `stopAt`. */
  readonly stopMark: StopMark | null;
  private readonly compare: boolean;
  private observer: SimulationConfig['observer'];
  private isObserved: readonly boolean[];
  private watcher: EventWatcher | null = null;
  /** True if there is a watcher or an observer, or if digests are stored for comparison. */
  private hasListeners: boolean;

  constructor(
    private readonly config: SimulationConfig,
    private readonly digest: Digest,
    readonly trace: TraceLog | null,
    private readonly types: Interner,
    private readonly endpointName: (index: number) => string,
    private readonly now: () => Micros,
  ) {
    this.compare = config.compare === true;
    this.stopMark = config.stopAt === undefined ? null : new StopMark(config.stopAt, () => this.stopAtMark());
    this.observer = config.observer;
    this.isObserved = config.observesOnlyOperations === true ? IS_OPERATION : IS_OBSERVED;
    this.hasListeners = this.compare || config.observer !== undefined;
  }

  private stopAtMark(): boolean {
    if (this.isReopened || this.now() > this.config.until) return false;
    return (this.stopping = true);
  }

  /** True if anything reads the notes of faults. */
  get readsFaults(): boolean {
    return this.trace !== null || (this.config.observer !== undefined && this.isObserved[KIND.fault]!);
  }

  /** Registers a watcher for all subsequent events. */
  watch(watcher: EventWatcher): void {
    this.watcher = watcher;
    this.hasListeners = true;
  }

  /** Allows events after the end of the run, and shows them to `observer` in place of the run's own. */
  reopen(observer?: SimulationConfig['observer']): void {
    this.stopping = this.stopped = false;
    this.observer = observer;
    this.isObserved = IS_OBSERVED;
    this.hasListeners ||= observer !== undefined;
    this.isReopened = true;
  }

  // Node lifecycle.

  recordStart(node: Endpoint, cause: EventId, reason: StartReason | 'twin', damage: readonly Damage[]): EventId {
    const body = damage.length === 0 ? undefined : (damage as unknown as Plain);
    return this.add(KIND.start, node, cause, { body, why: this.types.index(reason) });
  }

  /** @param lost the number of unsynced writes that were lost */
  recordCrash(node: Endpoint, cause: EventId, lost: number, reason: string | undefined): EventId {
    this.stopMark?.noteEvent('crash');
    return this.add(KIND.crash, node, cause, this.ending(lost, reason));
  }

  /**
   * Records that a node halted itself or was stopped.
   * @param lost the number of unsynced writes that were lost
   */
  recordHalt(node: Endpoint, cause: EventId, lost: number, reason: string | undefined): EventId {
    return this.add(KIND.halt, node, cause, this.ending(lost, reason));
  }

  /** Declares that the next event, which is a crash or a halt, undoes its node's steps from this one on. */
  undoStepsFrom(step: EventId): void {
    this.undoneSteps.set(this.events + 1, step);
  }

  private ending(lost: number, reason: string | undefined): Columns {
    return {
      body: lost === 0 ? undefined : lost,
      why: reason === undefined ? NONE : this.types.index(reason),
    };
  }

  recordPause(node: Endpoint, cause: EventId): EventId {
    return this.add(KIND.pause, node, cause, {});
  }

  recordResume(node: Endpoint, cause: EventId): EventId {
    return this.add(KIND.resume, node, cause, {});
  }

  // Messages.

  /**
   * @param taped the offset of the serialized message in the trace's content buffer, or `NONE` to store `body` directly
   */
  recordSend(
    from: Endpoint,
    to: Endpoint,
    type: InternedString,
    message: number,
    cause: EventId,
    body: Plain,
    taped: number,
  ): number {
    if (this.trace !== null || this.hasListeners)
      return this.append(KIND.send, from, cause, to, message, type, body, taped);
    return this.count(KIND.send, from, cause, to, message, type, NONE);
  }

  /** True if the trace or the observer may keep the body of a message. */
  get showsMessages(): boolean {
    return this.trace !== null || (this.observer !== undefined && this.isObserved[KIND.send] === true);
  }

  recordDeliver(from: Endpoint, to: Endpoint, type: InternedString, message: number, cause: EventId): number {
    if (this.trace !== null || this.hasListeners)
      return this.append(KIND.deliver, to, cause, from, message, type, undefined);
    return this.count(KIND.deliver, to, cause, from, message, type, NONE);
  }

  recordDuplicate({ from, to, type, message }: MessageIds, cause: EventId): number {
    return this.append(KIND.duplicate, from, cause, to, message, type, undefined);
  }

  /** @param body the message content as the receiver will get it */
  recordCorrupt({ from, to, type, message }: MessageIds, cause: EventId, body: Plain, reason?: 'lie'): number {
    const why = reason === undefined ? NONE : this.types.index(reason);
    return this.add(KIND.corrupt, from, cause, { peer: to, message, name: type, body, why });
  }

  /**
   * Records a dropped message. The event belongs to the sender if the message was dropped on sending, and to the
   * receiver if it was dropped on arrival.
   */
  recordDrop({ from, to, type, message }: MessageIds, cause: EventId, reason: string, place: number): number {
    const [node, peer] = place === LOST_WHEN.sent ? [from, to] : [to, from];
    return this.append(KIND.drop, node, cause, peer, message, type, undefined, NONE, this.types.index(reason), place);
  }

  recordConnection(node: Endpoint, peer: Endpoint, cause: EventId, what: 'reset' | 'open'): EventId {
    return this.add(KIND.connection, node, cause, { peer, name: this.types.index(what) });
  }

  // Timers and disks.

  /** @param name the interned name of the timer */
  recordTimer(node: Endpoint, cause: EventId, name: InternedString, key: string | undefined): EventId {
    return this.append(KIND.timer, node, cause, NONE, NONE, name, key);
  }

  /** @param handler the interned name of the handler being notified, or `NONE` for the sync itself */
  recordSync(node: Endpoint, cause: EventId, handler = NONE): EventId {
    return this.append(KIND.sync, node, cause, NONE, NONE, handler, undefined);
  }

  /**
   * Records the effect of a disk fault on a node.
   * @param how `wiped`, `corrupt`, `full`, …
   */
  recordDisk(node: Endpoint, cause: EventId, how: string, reason?: string): EventId {
    // Intern `reason` before `how`. Strings are numbered in order of first use, so changing this order would change the
    // digest.
    const why = reason === undefined ? NONE : this.types.index(reason);
    return this.add(KIND.disk, node, cause, { name: this.types.index(how), why });
  }

  // Clients, marks, faults and violations.

  /**
   * Records a history event.
   * @param node the node that replied, or `NONE`
   */
  recordOperation(client: number, node: Endpoint, cause: EventId, event: HistoryEvent): EventId {
    return this.append(
      KIND[event.type],
      client,
      cause,
      node,
      NONE,
      this.types.index(event.f),
      event as unknown as Plain,
    );
  }

  /**
   * Records a call to `node.mark`.
   * @param taped the offset of the serialized `detail` in the trace's content buffer
   * @param why an explanation for readers of the trace; it is not part of the digest
   */
  recordMark(node: Endpoint, cause: EventId, name: string, detail: Plain, taped: number, why?: string): EventId {
    this.marks.set(name, (this.marks.get(name) ?? 0) + 1);
    const event = this.append(KIND.mark, node, cause, NONE, NONE, this.types.index(name), detail, taped);
    if (why !== undefined) this.trace?.addExplanation(why);
    this.stopMark?.noteMark(name);
    return event;
  }

  recordFault(phase: 'begin' | 'end' | 'skipped', cause: EventId, sentence: string, note: Plain): EventId {
    if (phase === 'begin') this.stopMark?.noteEvent('fault');
    const columns = { name: this.types.index(phase), body: note, why: this.types.index(sentence) };
    return this.add(KIND.fault, NONE, cause, columns);
  }

  /**
   * Records a violation and ends the run after this event, unless `continueAfterViolation` is set. The digest covers
   * the property, the node and the time. It does not cover the message, so messages can be reworded freely.
   *
   * @param node the node at which the violation was detected, or `NONE`
   */
  recordViolation(
    property: string,
    message: string,
    node: Endpoint,
    cause: EventId,
    stack: readonly StackFrame[] = [],
    part = node === NONE ? undefined : partOfNode(this.config.protocol, this.endpointName(node))?.name,
  ): EventId {
    const name = this.types.index(property);
    const event = this.add(KIND.violation, node, cause, { name });
    this.trace?.addExplanation(message);
    const where = { ...(node !== NONE && { node: this.endpointName(node) }), ...(part !== undefined && { part }) };
    const origin = { time: this.now(), ...where, event, ...(stack.length > 0 && { stack }) };
    this.violations.push({ kind: 'safety', property, message, ...origin });
    if (this.config.continueAfterViolation !== true) this.stopping = true;
    return event;
  }

  /** Records the violation of a check that is made when the run ends. */
  recordFinalViolation(property: string, message: string, part: string | undefined): void {
    this.recordViolation(property, message, NONE, this.events, [], part);
    this.violations.push({ ...this.violations.pop()!, kind: 'final-state' });
  }

  /**
   * Records the violation for an error that was caught from protocol code, with that code's stack frames. The event's
   * body has the exception. Neither is part of the digest.
   */
  recordThrown(fault: ProtocolFault, node: Endpoint, cause: EventId, message = fault.message): EventId {
    const { host } = this.config;
    const frames = fault.frames ?? protocolFramesOf('cause' in fault ? fault.cause : fault);
    const stack = frames.map((frame) => host?.locate?.(frame) ?? frame);
    const { details = [], origin = { event: cause, time: this.now() } } = fault;
    const event = this.recordViolation(fault.property, message, node, origin.event, stack);
    this.violations.push({ ...this.violations.pop()!, time: origin.time, ...(details.length > 0 && { details }) });
    this.trace?.addBody('cause' in fault ? { thrown: textOfThrown(fault.cause) } : { failure: fault.message });
    return event;
  }

  // Shared helpers.

  private add(kind: number, node: Endpoint, cause: EventId, columns: Columns): number {
    const { peer = NONE, message = NONE, name = NONE, body, why = NONE } = columns;
    return this.append(kind, node, cause, peer, message, name, body, NONE, why);
  }

  /**
   * The frequent events call this directly, because reading `Columns` objects of many shapes is slow.
   * @param taped the offset of the serialized body in the trace's content buffer, if the body is stored there
   */
  private append(
    kind: number,
    node: Endpoint,
    cause: EventId,
    peer: Endpoint,
    message: number,
    name: InternedString,
    body: Plain,
    taped = NONE,
    why = NONE,
    place = NONE,
  ): number {
    const id = this.count(kind, node, cause, peer, message, name, why);
    if (this.trace !== null) {
      this.trace.add(kind, node, cause, peer, message, name, why === NONE ? tapedAt(taped) : whyOf(why), place);
      if (body !== undefined && taped === NONE) this.trace.addBody(body);
    }
    if (this.hasListeners) this.notify(id, cause, kind, node, peer, name, body);
    return id;
  }

  /** Numbers an event and adds it to the digest. Without a trace or a listener, nothing else has to be done. */
  private count(
    kind: number,
    node: Endpoint,
    cause: EventId,
    peer: Endpoint,
    message: number,
    name: InternedString,
    why: number,
  ): EventId {
    const id = ++this.events;
    assert(cause < id, 'an event was caused by a later one');
    // Each field has its own multiplier, so small differences in two fields cannot cancel out.
    this.digest.pair(
      ((node << 5) | kind) ^ Math.imul(name + 1, 0x9e3779b1),
      peer ^ Math.imul(message + 1, 0x85ebca6b) ^ Math.imul(why + 1, 0xc2b2ae35),
    );
    return id;
  }

  private notify(
    id: number,
    cause: EventId,
    kind: number,
    node: Endpoint,
    peer: Endpoint,
    name: InternedString,
    body: Plain,
  ): void {
    if (this.compare) this.trace!.addLanes(...this.digest.lanes);
    if (this.watcher !== null) this.watcher(kind, node, peer, name, id, cause, body);
    if (this.observer !== undefined && this.isObserved[kind]!) this.observe(id, kind, node, name, body);
  }

  private observe(id: number, kind: number, node: Endpoint, name: InternedString, body: Plain): void {
    const seen: Writable<ObservedEvent> = {
      id,
      time: this.now(),
      kind: KINDS[kind]!,
      node: node === NONE ? null : this.endpointName(node),
    };
    if (name !== NONE) seen.name = this.types.text(name);
    if (body !== undefined) seen.body = body;
    if (this.undoneSteps.size > 0 && this.undoneSteps.has(id)) seen.undoesFrom = this.undoneSteps.get(id)!;
    if (this.observer!(seen) === 'stop') this.stopping = this.stopped = true;
  }
}
