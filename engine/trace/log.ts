import type { Restorable } from '../nodes/memento.js';
import type { Interner } from '../kernel/interner.js';
import type { Role } from '../protocol/protocol.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { ContentTape } from './content-tape.js';
import type { DecodedMessage } from './decoded-message.js';
import { withLastCopied } from './growing-list.js';
import type { Change, TimerChange, TraceEvent, TraceKind } from './record.js';
import type { ProgramEffects, TracedFile, TracedStatement } from './program-effects.js';

/**
 * Event kinds by number, as stored in the trace and hashed into the digest. Only append to this list, because digests
 * depend on the order.
 */
export const KINDS = [
  'start',
  'crash',
  'halt',
  'pause',
  'resume',
  'send',
  'duplicate',
  'corrupt',
  'deliver',
  'drop',
  'timer',
  'sync',
  'disk',
  'connection',
  'invoke',
  'ok',
  'fail',
  'info',
  'mark',
  'fault',
  'violation',
] as const satisfies readonly TraceKind[];

export const KIND = Object.fromEntries(KINDS.map((kind, i) => [kind, i])) as Readonly<Record<TraceKind, number>>;

/** A sentinel for a missing endpoint, message number or name. */
export const NONE = -1;

const PLACES = ['sending', 'delivery'] as const;
/** A chunk holds 2^CHUNK_BITS events. */
const CHUNK_BITS = 10;
const CHUNK_EVENTS = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_EVENTS - 1;
/**
 * Each event takes seven 32-bit words: its kind, drop location and name (packed together); node; peer; cause; message
 * number; the low half of its time; and a detail word (see `IS_WHY`).
 */
const WORDS = 7;
const KIND_BITS = 5;
const KIND_MASK = (1 << KIND_BITS) - 1;
const PLACE_BITS = 2;
const PLACE_MASK = (1 << PLACE_BITS) - 1;
const NAME_SHIFT = KIND_BITS + PLACE_BITS;

const TWO_TO_32 = 4_294_967_296;
const TWO_TO_MINUS_32 = 1 / TWO_TO_32;

/**
 * A flag in the low bit of an event's detail word. If the flag is set, the word holds the index of an interned reason
 * string. Otherwise it holds the offset of the event's body in the content buffer. No event has both a reason and a
 * buffered body.
 */
const IS_WHY = 1;

/** Encodes an interned reason as a detail word. */
export function why(reason: number): number {
  return (reason << 1) | IS_WHY;
}

/** Encodes an offset in the content buffer as a detail word. `NONE` is returned unchanged. */
export function taped(at: number): number {
  return at === NONE ? NONE : at << 1;
}

/** A block of consecutive events. Rare fields are stored in maps keyed by event id. */
interface Chunk {
  readonly words: Int32Array;
  /** The event bodies that are not serialized in the content buffer. */
  readonly bodies: Map<number, Plain>;
  /** Text that is not part of the digest: violation messages, and the reasons given with marks. */
  readonly explanations: Map<number, string>;
  readonly details: Map<number, { changes: readonly Change[]; role?: Role }>;
  readonly timers: Map<number, readonly TimerChange[]>;
  readonly outputs: Map<number, string>;
  readonly effects: Map<number, { files?: TracedFile[]; statements?: TracedStatement[]; notes?: string[] }>;
  readonly decoded: Map<number, readonly DecodedMessage[]>;
  /** The two 32-bit halves of the digest after each event, if `compare` is set. */
  readonly lanes: number[];
}

function emptyChunk(): Chunk {
  return {
    words: new Int32Array(CHUNK_EVENTS * WORDS),
    bodies: new Map(),
    explanations: new Map(),
    details: new Map(),
    timers: new Map(),
    outputs: new Map(),
    effects: new Map(),
    decoded: new Map(),
    lanes: [],
  };
}

function copyOf({ words, bodies, explanations, details, timers, outputs, effects, decoded, lanes }: Chunk): Chunk {
  return {
    words: words.slice(),
    bodies: new Map(bodies),
    explanations: new Map(explanations),
    details: new Map(details),
    timers: new Map(timers),
    outputs: new Map(outputs),
    effects: new Map(effects),
    decoded: new Map(decoded),
    lanes: [...lanes],
  };
}

/** The events of a run, stored compactly at 28 bytes each. `event` and `events` convert them to objects on demand. */
export class TraceLog implements Restorable {
  private chunks: Chunk[] = [];
  private latest = emptyChunk();
  /**
   * The current time, split into two 32-bit halves. Each event stores only the low half. Whenever the high half
   * changes, `highs` records its new value and the first event to which it applies.
   */
  private timeLow = 0;
  private timeHigh = 0;
  private highs: { readonly from: number; readonly high: number }[] = [];
  /** The number of events. */
  length = 0;

  constructor(
    private readonly endpointName: (index: number) => string,
    private readonly interner: Interner,
    /** Called only when a send event is read, so that a run does not pay for it. */
    private readonly isBackground: (sender: string, type: string, message: Plain) => boolean = () => false,
    /** Stores the contents of messages. */
    readonly tape = new ContentTape(),
  ) {}

  /** Sets the time for subsequent events. */
  setTime(time: Micros): void {
    this.timeLow = time | 0;
    const high = Math.floor(time * TWO_TO_MINUS_32);
    if (high === this.timeHigh) return;
    this.timeHigh = high;
    this.highs.push({ from: this.length + 1, high });
  }

  /**
   * Adds an event, whose id is the new `length`.
   * @param detail the result of `why` or `taped`, or `NONE`
   */
  add(
    kind: number,
    node: number,
    cause: number,
    peer: number,
    message: number,
    name: number,
    detail: number,
    place: number,
  ): void {
    const at = this.length++ & CHUNK_MASK;
    if (at === 0) this.chunks.push((this.latest = emptyChunk()));
    const { words } = this.latest;
    const first = at * WORDS;
    words[first] = ((name + 1) << NAME_SHIFT) | ((place + 1) << KIND_BITS) | kind;
    words[first + 1] = node;
    words[first + 2] = peer;
    words[first + 3] = cause;
    words[first + 4] = message;
    words[first + 5] = this.timeLow;
    words[first + 6] = detail;
  }

  /** Sets the body of the last event. Used for bodies that are not serialized in the content buffer. */
  addBody(body: Plain): void {
    this.latest.bodies.set(this.length, body);
  }

  /** Sets the `why` of the last event to a string that is not part of the digest. */
  addExplanation(why: string): void {
    this.latest.explanations.set(this.length, why);
  }

  /** Attaches a step's state changes, and the node's new role if it changed, to an event. */
  detail(id: number, changes: readonly Change[], role?: Role): void {
    this.chunkOf(id).details.set(id, role === undefined ? { changes } : { changes, role });
  }

  /** Records that the step that an event began set or cancelled a timer. */
  addTimer(id: number, change: TimerChange): void {
    const { timers } = this.chunkOf(id);
    timers.set(id, [...(timers.get(id) ?? []), change]);
  }

  get hasOutput(): boolean {
    return this.chunks.some(({ outputs }) => outputs.size > 0);
  }

  /** Appends to the console output of the step that an event began. */
  addOutput(id: number, text: string): void {
    // A state initializer runs before the first event.
    if (id === 0) return;
    const { outputs } = this.chunkOf(id);
    outputs.set(id, (outputs.get(id) ?? '') + text);
  }

  /** Adds to the effects of a program in the step or the crash that an event began. */
  addEffects(id: number, { files = [], statements = [], notes = [] }: ProgramEffects): void {
    const { effects } = this.chunkOf(id);
    const all = effects.get(id) ?? {};
    for (const file of files) (all.files ??= []).push(file);
    for (const statement of statements) (all.statements ??= []).push(statement);
    for (const note of notes) (all.notes ??= []).push(note);
    effects.set(id, all);
  }

  /** Attaches the messages in a program's packet to its `send` event. */
  addDecoded(id: number, messages: readonly DecodedMessage[]): void {
    this.chunkOf(id).decoded.set(id, messages);
  }

  /** Stores the digest's state after the last event, for `firstDifference`. */
  addLanes(high: number, low: number): void {
    this.latest.lanes.push(high, low);
  }

  /**
   * Returns the id of the first event at which two runs differ, or null if they are identical. Both runs must have been
   * configured with `compare: true`.
   */
  firstDifference(other: TraceLog): number | null {
    const length = Math.min(this.length, other.length);
    for (let id = 1; id <= length; id++) if (!sameLanes(this.chunkOf(id), other.chunkOf(id), id)) return id;
    return this.length === other.length ? null : length + 1;
  }

  /** Returns the event with this one-based id. */
  event(id: number): TraceEvent {
    const chunk = this.chunkOf(id);
    const at = (id - 1) & CHUNK_MASK;
    const word = (i: number): number => chunk.words[at * WORDS + i]!;
    const [what, node, peer, message, detail] = [word(0), word(1), word(2), word(4), word(6)];
    const name = (what >>> NAME_SHIFT) - 1;
    const place = ((what >> KIND_BITS) & PLACE_MASK) - 1;
    const reason = detail !== NONE && (detail & IS_WHY) !== 0 ? detail >> 1 : NONE;
    const output = chunk.outputs.get(id);
    const decoded = chunk.decoded.get(id);
    const explanation = chunk.explanations.get(id);
    const body = detail === NONE || reason !== NONE ? chunk.bodies.get(id) : this.tape.read(detail >> 1);
    const timers = chunk.timers.get(id);
    const kind = KINDS[what & KIND_MASK]!;
    const isBackground = kind === 'send' && this.isBackground(this.endpointName(node), this.interner.text(name), body);
    return {
      id,
      time: this.highAt(id) * TWO_TO_32 + (word(5) >>> 0),
      kind,
      node: node === NONE ? null : this.endpointName(node),
      cause: word(3),
      ...(peer === NONE ? {} : { peer: this.endpointName(peer) }),
      ...(message === NONE ? {} : { msg: message }),
      ...(name === NONE ? {} : { name: this.interner.text(name) }),
      ...(body === undefined ? {} : { body }),
      ...(reason === NONE ? {} : { why: this.interner.text(reason) }),
      ...(explanation === undefined ? {} : { why: explanation }),
      ...(place === NONE ? {} : { place: PLACES[place]! }),
      ...(isBackground && { background: true }),
      ...chunk.details.get(id),
      ...(timers === undefined ? {} : { timers }),
      ...(output === undefined ? {} : { output }),
      ...chunk.effects.get(id),
      ...(decoded === undefined ? {} : { decoded }),
    };
  }

  /** Returns the high half of an event's time, which is 0 for the first 71 minutes. */
  private highAt(id: number): number {
    let last = this.highs.length - 1;
    while (last >= 0 && this.highs[last]!.from > id) last--;
    return last < 0 ? 0 : this.highs[last]!.high;
  }

  /**
   * Yields all events, or only those of the given kinds. Filtering here avoids creating objects for unwanted events.
   */
  *events(kinds?: readonly TraceKind[]): Generator<TraceEvent> {
    const wanted = kinds === undefined ? null : new Set(kinds.map((kind) => KIND[kind]));
    for (let id = 1; id <= this.length; id++) {
      if (wanted === null || wanted.has(this.kindOf(id))) yield this.event(id);
    }
  }

  private kindOf(id: number): number {
    return this.chunkOf(id).words[((id - 1) & CHUNK_MASK) * WORDS]! & KIND_MASK;
  }

  /** Returns a snapshot of the log that resolves names with the given function and interner. */
  copy(endpointName = this.endpointName, interner = this.interner): TraceLog {
    const copy = new TraceLog(endpointName, interner, this.isBackground, this.tape.copy());
    copy.length = this.length;
    copy.timeLow = this.timeLow;
    copy.timeHigh = this.timeHigh;
    copy.highs = [...this.highs];
    copy.chunks = withLastCopied(this.chunks, copyOf);
    copy.latest = copy.chunks.at(-1) ?? copy.latest;
    return copy;
  }

  save(): () => void {
    const past = this.copy();
    return () => this.become(past.copy());
  }

  private become({ length, timeLow, timeHigh, highs, chunks, latest, tape }: TraceLog): void {
    this.length = length;
    this.timeLow = timeLow;
    this.timeHigh = timeHigh;
    this.highs = highs;
    this.chunks = chunks;
    this.latest = latest;
    this.tape.become(tape);
  }

  private chunkOf(id: number): Chunk {
    return this.chunks[(id - 1) >> CHUNK_BITS]!;
  }
}

function sameLanes({ lanes }: Chunk, { lanes: others }: Chunk, id: number): boolean {
  const first = 2 * ((id - 1) & CHUNK_MASK);
  return lanes[first] === others[first] && lanes[first + 1] === others[first + 1];
}
