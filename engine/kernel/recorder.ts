import type { Endpoint, EventId, TextNumber } from './numbers.js';
import type { ObservedEvent, SimulationConfig } from '../config.js';
import { assert } from '../errors.js';
import type { Digest } from './digest.js';
import type { Interner } from './interner.js';
import type { HistoryEvent } from '../history.js';
import type { Damage, StartReason } from '../protocol/node.js';
import type { Plain, Writable } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { KIND, KINDS, NONE, taped as tapedAt, type TraceLog, why as whyOf } from '../trace/log.js';
import { OBSERVED_KINDS, type Violation } from '../trace/record.js';

/** Told of every event where a fault of the plan waits for one. Numbers as in the columns of the trace. */
export type EventWatcher = (kind: number, node: Endpoint, peer: Endpoint, name: TextNumber, event: EventId) => void;

/** By the number of a kind. */
const IS_OBSERVED = KINDS.map((kind) => (OBSERVED_KINDS as readonly string[]).includes(kind));

/** The columns of an event besides its kind, node and cause; what an event leaves out is `NONE`, or no body. */
interface Columns {
  readonly peer?: Endpoint;
  readonly message?: number;
  /** Number of a text among the types. */
  readonly name?: TextNumber;
  readonly body?: Plain;
  /** Where the body is on the trace's tape, if it is there. */
  readonly taped?: number;
  /** Number of the text that gives the reason. */
  readonly why?: number;
  readonly place?: number;
}

/** Where a message was lost. */
export const LOST_WHEN = { sent: 0, delivered: 1 } as const;

/** A message as its events name it: indices of both ends, the number of its type, and its own number. */
export interface MessageIds {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly type: TextNumber;
  readonly message: number;
}

/**
 * Gives every event its number and adds it to the digest and, where there is one, to the trace; one method a kind of event.
 * Observers and faults that wait for an event are told from here. Each method returns the event's id, which is the `cause` of what
 * follows from it.
 */
export class Recorder {
  /** Events so far; the id of the last one. */
  events = 0;
  readonly violations: Violation[] = [];
  /** How often protocol code came by each of its marks. */
  readonly marks = new Map<string, number>();
  /** Is the run to end after this event? */
  stopping = false;
  /** Did an observer ask for that? */
  stopped = false;
  private readonly compare: boolean;
  private readonly observer: SimulationConfig['observer'];
  private watcher: EventWatcher | null = null;
  /** Must anybody be told of events: a watcher, an observer, a comparison? */
  private isHeard: boolean;

  constructor(
    private readonly config: SimulationConfig,
    private readonly digest: Digest,
    readonly trace: TraceLog | null,
    private readonly types: Interner,
    private readonly endpointName: (index: number) => string,
    private readonly now: () => Micros,
  ) {
    this.compare = config.compare === true;
    this.observer = config.observer;
    this.isHeard = this.compare || config.observer !== undefined;
  }

  /** Has `watcher` told of every event from now on. */
  watch(watcher: EventWatcher): void {
    this.watcher = watcher;
    this.isHeard = true;
  }

  // Lives of nodes.

  recordStart(node: Endpoint, cause: EventId, reason: StartReason, damage: readonly Damage[]): EventId {
    const body = damage.length === 0 ? undefined : (damage as unknown as Plain);
    return this.add(KIND.start, node, cause, { body, why: this.types.index(reason) });
  }

  /** @param lost how many unsynced writes the disk lost */
  recordCrash(node: Endpoint, cause: EventId, lost: number, reason: string | undefined): EventId {
    return this.add(KIND.crash, node, cause, this.ending(lost, reason));
  }

  /** The node stopped itself, or was stopped. @param lost how many unsynced writes the disk lost */
  recordHalt(node: Endpoint, cause: EventId, lost: number, reason: string | undefined): EventId {
    return this.add(KIND.halt, node, cause, this.ending(lost, reason));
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

  /** @param taped where the content is on the trace's tape; `NONE`: the trace keeps `body` itself */
  recordSend({ from, to, type, message }: MessageIds, cause: EventId, body: Plain, taped: number): number {
    if (taped === NONE && this.trace !== null)
      return this.add(KIND.send, from, cause, { peer: to, message, name: type, body });
    return this.addMessage(KIND.send, from, cause, to, message, type, taped);
  }

  recordDeliver({ from, to, type, message }: MessageIds, cause: EventId): number {
    return this.addMessage(KIND.deliver, to, cause, from, message, type, NONE);
  }

  /** The network makes a second copy. */
  recordDuplicate({ from, to, type, message }: MessageIds, cause: EventId): number {
    return this.add(KIND.duplicate, from, cause, { peer: to, message, name: type });
  }

  /** @param body the content that will arrive */
  recordCorrupt({ from, to, type, message }: MessageIds, cause: EventId, body: Plain): number {
    return this.add(KIND.corrupt, from, cause, { peer: to, message, name: type, body });
  }

  /** A loss belongs to the sender where it was judged at sending, and to the receiver where it was judged on arrival. */
  recordDrop({ from, to, type, message }: MessageIds, cause: EventId, reason: string, place: number): number {
    const isAtSender = place === LOST_WHEN.sent;
    const columns = { peer: isAtSender ? to : from, message, name: type, why: this.types.index(reason), place };
    return this.add(KIND.drop, isAtSender ? from : to, cause, columns);
  }

  recordConnection(node: Endpoint, peer: Endpoint, cause: EventId, what: 'reset' | 'open'): EventId {
    return this.add(KIND.connection, node, cause, { peer, name: this.types.index(what) });
  }

  // Timers and disks.

  /** @param name number of the timer's name among the types */
  recordTimer(node: Endpoint, cause: EventId, name: TextNumber, key: string | undefined): EventId {
    return this.add(KIND.timer, node, cause, { name, body: key });
  }

  /** @param handler number of the name of the handler that is told of it; `NONE` for the sync itself */
  recordSync(node: Endpoint, cause: EventId, handler = NONE): EventId {
    return this.add(KIND.sync, node, cause, { name: handler });
  }

  /** A disk fault acted on a node. @param how `wiped`, `corrupt`, `full`, … */
  recordDisk(node: Endpoint, cause: EventId, how: string, reason?: string): EventId {
    // The reason first: texts are numbered as they are met, and digests depend on that.
    const why = reason === undefined ? NONE : this.types.index(reason);
    return this.add(KIND.disk, node, cause, { name: this.types.index(how), why });
  }

  // Clients, protocol code, faults, properties.

  /** What a client sees. @param node the one that answered, or `NONE` */
  recordOperation(client: number, node: Endpoint, cause: EventId, event: HistoryEvent): EventId {
    const columns = { peer: node, name: this.types.index(event.f), body: event as unknown as Plain };
    return this.add(KIND[event.type], client, cause, columns);
  }

  /**
   * @param taped where the detail is on the trace's tape
   * @param why is for readers alone, and in no digest
   */
  recordMark(node: Endpoint, cause: EventId, name: string, detail: Plain, taped: number, why?: string): EventId {
    this.marks.set(name, (this.marks.get(name) ?? 0) + 1);
    const event = this.add(KIND.mark, node, cause, { name: this.types.index(name), body: detail, taped });
    if (why !== undefined) this.trace?.addExplanation(why);
    return event;
  }

  recordFault(phase: 'begin' | 'end' | 'skipped', cause: EventId, sentence: string, note: Plain): EventId {
    const columns = { name: this.types.index(phase), body: note, why: this.types.index(sentence) };
    return this.add(KIND.fault, NONE, cause, columns);
  }

  /**
   * Records a violation and ends the run after this event, unless `continueAfterViolation` is set. The digest covers
   * the property, the node and the time. It does not cover the message, so messages can be reworded freely.
   *
   * @param node the node at which the violation was detected, or `NONE`
   */
  recordViolation(property: string, message: string, node: Endpoint, cause: EventId): EventId {
    const name = this.types.index(property);
    const legacyMessage = this.config.legacyMessages?.[this.violations.length];
    const why = legacyMessage === undefined ? NONE : this.types.index(legacyMessage);
    const event = this.add(KIND.violation, node, cause, { name, why });
    this.trace?.addExplanation(message);
    const where = node === NONE ? {} : { node: this.endpointName(node) };
    this.violations.push({ property, message, time: this.now(), ...where, event });
    if (this.config.continueAfterViolation !== true) this.stopping = true;
    return event;
  }

  // The columns behind them.

  private add(kind: number, node: Endpoint, cause: EventId, columns: Columns): number {
    const { peer = NONE, message = NONE, name = NONE, body, taped = NONE, why = NONE, place = NONE } = columns;
    const id = ++this.events;
    assert(cause < id, 'an event was caused by a later one');
    // Each part has its own multiplier, so that no two that differ a little can stand for one another.
    this.digest.pair(
      ((node << 5) | kind) ^ Math.imul(name + 1, 0x9e3779b1),
      peer ^ Math.imul(message + 1, 0x85ebca6b) ^ Math.imul(why + 1, 0xc2b2ae35),
    );
    if (this.trace !== null) {
      this.trace.add(kind, node, cause, peer, message, name, why === NONE ? tapedAt(taped) : whyOf(why), place);
      if (body !== undefined && taped === NONE) this.trace.addBody(body);
    }
    if (this.isHeard) this.tell(id, kind, node, peer, name, body);
    return id;
  }

  /** `add` for the two commonest events: columns as arguments cost less than an object. */
  private addMessage(
    kind: number,
    node: Endpoint,
    cause: EventId,
    peer: Endpoint,
    message: number,
    name: TextNumber,
    taped: number,
  ): number {
    const id = ++this.events;
    assert(cause < id, 'an event was caused by a later one');
    this.digest.pair(((node << 5) | kind) ^ Math.imul(name + 1, 0x9e3779b1), peer ^ Math.imul(message + 1, 0x85ebca6b));
    if (this.trace !== null) this.trace.add(kind, node, cause, peer, message, name, tapedAt(taped), NONE);
    if (this.isHeard) this.tell(id, kind, node, peer, name, undefined);
    return id;
  }

  private tell(id: number, kind: number, node: Endpoint, peer: Endpoint, name: TextNumber, body: Plain): void {
    if (this.compare) this.trace!.addLanes(...this.digest.lanes);
    if (this.watcher !== null) this.watcher(kind, node, peer, name, id);
    if (this.observer !== undefined && IS_OBSERVED[kind]!) this.observe(id, kind, node, name, body);
  }

  private observe(id: number, kind: number, node: Endpoint, name: TextNumber, body: Plain): void {
    const seen: Writable<ObservedEvent> = {
      id,
      time: this.now(),
      kind: KINDS[kind]!,
      node: node === NONE ? null : this.endpointName(node),
    };
    if (name !== NONE) seen.name = this.types.text(name);
    if (body !== undefined) seen.body = body;
    if (this.observer!(seen) === 'stop') this.stopping = this.stopped = true;
  }
}
