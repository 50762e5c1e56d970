import type { Change, Micros, Plain, Role, TraceEvent, TraceKind } from '../../engine/index.js';
import { isMessage, type EventContent } from '../../report/embed/packed-events.js';
import { decodePlain } from './decode.js';

/** So many pieces stay parsed. */
const PARSED_MAX = 8;

/** The contents of a piece of the run, as text until somebody looks at one of them. */
export class EventContents {
  private static readonly recent: EventContents[] = [];
  private parsed: readonly EventContent[] | null = null;

  constructor(private readonly text: string) {}

  at(index: number): EventContent {
    return (this.parsed ??= this.parse())[index] ?? {};
  }

  private parse(): readonly EventContent[] {
    const { recent } = EventContents;
    if (recent.push(this) > PARSED_MAX) recent.shift()!.parsed = null;
    const contents = JSON.parse(this.text) as readonly EventContent[];
    // Few runs have maps and sets.
    return this.text.includes('"#') ? (decodePlain(contents) as readonly EventContent[]) : contents;
  }
}

/** An event whose content stays packed until somebody looks at it. */
export class PackedEvent implements TraceEvent {
  readonly id: number;
  readonly time: Micros;
  readonly kind: TraceKind;
  readonly node: string | null;
  readonly cause: number;
  readonly peer?: string;
  readonly msg?: number;
  readonly name?: string;
  readonly why?: string;
  readonly place?: 'sending' | 'delivery';
  readonly role?: Role;
  private readonly own: Plain;

  constructor(
    { id, time, kind, node, cause, peer, msg, name, why, place, role, body }: TraceEvent,
    private readonly contents: EventContents,
    private readonly index: number,
  ) {
    this.id = id;
    this.time = time;
    this.kind = kind;
    this.node = node;
    this.cause = cause;
    if (peer !== undefined) this.peer = peer;
    if (msg !== undefined) this.msg = msg;
    if (name !== undefined) this.name = name;
    if (why !== undefined) this.why = why;
    if (place !== undefined) this.place = place;
    if (role !== undefined) this.role = role;
    this.own = body;
  }

  get body(): Plain {
    return isMessage(this) ? this.contents.at(this.index).body : this.own;
  }

  get changes(): readonly Change[] {
    // Undefined where it is absent, as the interface has it; a getter cannot be absent itself.
    return this.contents.at(this.index).changes!;
  }

  /** A page that is saved with its run has the event alone, and not the whole piece that it came in. */
  toJSON(): object {
    const { contents: _, index: __, own: ___, ...outline } = this;
    return { ...outline, body: this.body, changes: this.changes };
  }
}
