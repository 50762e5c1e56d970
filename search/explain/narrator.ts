import {
  applyChanges,
  formatDuration,
  type Micros,
  type Plain,
  type TraceEvent,
  type TraceLog,
} from '../../engine/index.js';
import { changesBetween } from '../../engine/trace/changes.js';
import { allChangesInWords, changesInWords } from './changes-in-words.js';
import { inWords, isEmpty, repeats, valueInWords } from './words.js';

/** An event in words. */
export interface PlacedEvent {
  readonly event: number;
  readonly time: Micros;
  readonly says: string;
}

/** An event in the parts that a diagram needs. Equal messages that arrive side by side are one. */
export interface ChainLink extends PlacedEvent {
  /** The nodes or clients where it happened; none for the whole system. */
  readonly at: readonly string[];
  /** The message that arrived there, or was lost on its way there. */
  readonly message?: { readonly from: readonly string[]; readonly says: string; readonly isLost?: boolean };
  /** What was done there. */
  readonly did: string;
}

/** A run needs these options for its steps to be told. */
export const WITH_STATES = { trace: 'states', speed: 'recorded' } as const;

/** A message that takes longer than so many of the usual ones is late. */
const LATE = 4;

export interface TellerOptions {
  /** Steps of which all is told that they changed, and also that they changed nothing. */
  readonly wholly?: ReadonlySet<number>;
  /** Messages without any one of which it would not have failed. */
  readonly decisive?: ReadonlySet<number>;
  /** Timers that were not set again. */
  readonly silent?: ReadonlySet<number>;
  /** Operations that the violation names, by the `index` of their invocations. */
  readonly named?: ReadonlySet<number>;
}

/** Puts the events of a run into words: messages with their content, and what each step did in the words of its protocol. */
export class Teller {
  /** Marks, and messages that the network doubled, by the step that they belong to. */
  private readonly marks = new Map<number, string[]>();
  private readonly changes = new Map<number, readonly string[]>();
  /** Steps that sent, marked or scheduled something. */
  private readonly effective = new Set<number>();
  /** Operations by their answers. */
  private readonly answered = new Map<number, number>();
  private readonly usual: Micros;

  /** @param told the events that will be asked for; the changes of states are gathered for these alone */
  constructor(
    private readonly trace: TraceLog,
    told: ReadonlySet<number>,
    private readonly options: TellerOptions = {},
  ) {
    if (options.wholly !== undefined)
      for (const { cause } of trace.events(['send', 'mark', 'timer', 'sync'])) this.effective.add(cause);
    this.gatherMarks();
    if (options.named !== undefined) this.gatherAnswers();
    this.gatherChanges(told);
    const times = [...told].map((id) => this.timeOnTheWay(trace.event(id)) ?? 0);
    const some = times.filter((time) => time > 0).sort((a, b) => a - b);
    this.usual = some[some.length >> 1] ?? 0;
  }

  private gatherMarks(): void {
    const add = (step: number, says: string): unknown => this.marks.set(step, [...(this.marks.get(step) ?? []), says]);
    for (const mark of this.trace.events(['mark'])) add(mark.cause, markInWords(mark));
    const doubled = new Map<string, { readonly step: number; readonly name: string; readonly peers: string[] }>();
    for (const { cause, name = '', peer } of this.trace.events(['duplicate'])) {
      const step = this.trace.event(cause).cause;
      const peers = doubled.get(`${step} ${name}`)?.peers ?? [];
      doubled.set(`${step} ${name}`, { step, name, peers: [...peers, peer!] });
    }
    for (const { step, name, peers } of doubled.values()) add(step, `its ${name} will reach ${peers.join(', ')} twice`);
  }

  private gatherAnswers(): void {
    const asked = new Map<string, number>();
    for (const { id, kind, node, body } of this.trace.events(['invoke', 'ok'])) {
      if (kind === 'invoke') asked.set(node!, (body as { readonly index: number }).index);
      else this.answered.set(id, asked.get(node!)!);
    }
  }

  private gatherChanges(told: ReadonlySet<number>): void {
    const states = new Map<string, Plain>();
    if (![...told].some((id) => this.trace.event(id).changes !== undefined)) return;
    const last = Math.max(...told);
    for (const { id, kind, node, changes } of this.trace.events(['start', 'deliver', 'timer', 'sync', 'connection'])) {
      if (id > last) return;
      if (changes === undefined || node === null) continue;
      const before = states.get(node);
      const after = applyChanges(before, changes);
      states.set(node, after);
      if (!told.has(id) || before === undefined) continue;
      // Who starts again tells its whole state: of interest is what its disk has lost.
      const lost = kind === 'start' ? changesBetween(before, after).filter(({ path }) => path[0] === 'durable') : null;
      const step = { changes: lost ?? changes, before, after, marked: this.marks.get(id)?.join(' ') };
      const message = this.message(this.trace.event(id))?.says ?? '';
      const isAll = lost === null && this.isWholly(id);
      this.changes.set(
        id,
        isAll ? allChangesInWords({ ...step, message, isTimer: kind === 'timer' }) : changesInWords(step),
      );
    }
  }

  private isWholly(id: number): boolean {
    return this.options.wholly?.has(id) === true || this.options.decisive?.has(id) === true;
  }

  private timeOnTheWay({ kind, cause, time }: TraceEvent): Micros | null {
    return kind === 'deliver' ? time - this.trace.event(cause).time : null;
  }

  /** @returns null where there is nothing to say */
  tell(id: number): ChainLink | null {
    const event = this.trace.event(id);
    const { time } = event;
    const node = event.kind === 'drop' ? this.trace.event(event.cause).peer! : event.node;
    const did = [...(this.marks.get(id) ?? []), ...(this.changes.get(id) ?? [])].join('; ') || this.idleness(event);
    const at = node === null ? [] : [node];
    const message = this.message(event);
    // What a node tells itself is only of interest where it does something.
    if (did === '' && message?.from[0] === node) return null;
    if (message !== null) return linkOf({ event: id, time, at, message, did });
    const happened = this.happened(event);
    if (did === '' && (happened === null || event.kind === 'timer')) return null;
    return linkOf({
      event: id,
      time,
      at,
      did: [happened, did].filter((part) => part !== null && part !== '').join('; '),
    });
  }

  /** Where something should have happened, it matters that nothing did. */
  private idleness({ id, kind, changes, name = '' }: TraceEvent): string {
    if (this.options.silent?.has(id) === true) return 'nothing changes, and it is not set again';
    const isIdle = kind === 'deliver' && changes === undefined && !this.effective.has(id);
    return this.options.wholly?.has(id) === true && isIdle && !name.startsWith('reply:') ? 'nothing changes' : '';
  }

  private message(event: TraceEvent): NonNullable<ChainLink['message']> | null {
    const { id, kind, cause, name = '', peer, body } = event;
    if (kind === 'ok') {
      const number = this.answered.get(id) ?? -1;
      const which = this.options.named?.has(number) === true ? ` to T${number}` : '';
      const reply = this.trace.event(cause);
      const says = `answer${which}: ${operation(body)}`;
      return { from: [reply.peer ?? ''], says: says + this.untoldResult(reply, says) };
    }
    if (kind === 'drop') {
      const sent = this.trace.event(cause);
      return { from: [sent.node!], says: `${contentInWords(name, sent.body)}, lost`, isLost: true };
    }
    if (kind !== 'deliver' || name.startsWith('reply:')) return null;
    const took = this.timeOnTheWay(event)!;
    const late = took > LATE * this.usual ? `, ${formatDuration(took)} on its way` : '';
    const decisive = this.options.decisive?.has(id) === true ? ', decisive' : '';
    return { from: [peer!], says: contentInWords(name, this.trace.event(cause).body) + late + decisive };
  }

  /** Some histories record only the request's value: they say `propose = a` when the node answered b. This adds the answer. */
  private untoldResult({ kind, cause }: TraceEvent, told: string): string {
    const { result } = (kind === 'deliver' ? this.trace.event(cause).body : {}) as { readonly result?: Plain };
    return isEmpty(result) || result === true || repeats(told, result)
      ? ''
      : `, with the result ${valueInWords(result)}`;
  }

  private happened({ kind, name = '', why = '', body }: TraceEvent): string | null {
    switch (kind) {
      case 'timer':
        return inWords(`timer ${name}`, body);
      case 'fault':
        return `${why}${name === 'end' ? ' is over' : ''}`;
      case 'invoke':
        return `asks for ${asked(body)}`;
      case 'fail':
        return `${asked(body)} fails${reason(body)}`;
      case 'info':
        return `no answer to ${asked(body)}`;
      case 'start':
        return why === 'first' ? null : 'starts again';
      case 'halt':
        return `stops: ${why}`;
      default:
        return null;
    }
  }
}

export function linkOf(parts: Omit<ChainLink, 'says'>): ChainLink {
  const { at, message, did } = parts;
  const names = at.join(', ');
  const told = did === '' || names === '' ? did : `${names}: ${did}`;
  const says =
    message === undefined
      ? told
      : `${message.from.join(', ')} → ${names}  ${message.says}${did === '' ? '' : `; ${told}`}`;
  return { ...parts, says };
}

/** One event. If there is nothing to say of it, as of the end of a sync, its cause is told. */
export function stepInWords(trace: TraceLog, event: number): PlacedEvent | null {
  const { kind, time, node, name, body } = trace.event(event);
  for (let id = event; id > 0; id = trace.event(id).cause) {
    const told = new Set([id]);
    const words = new Teller(trace, told).tell(id) ?? new Teller(trace, told, { wholly: told }).tell(id);
    if (words !== null) return { event, time, says: id === event ? words.says : `it follows from ${words.says}` };
    if (kind === 'timer') return { event, time, says: `${node}: ${inWords(`timer ${name}`, body)}` };
    if (kind === 'start') return { event, time, says: `${node}: starts` };
  }
  return null;
}

export function markInWords({ name = '', body, why }: TraceEvent): string {
  const says = inWords(name.replaceAll('-', ' '), body);
  return why === undefined || says.includes(why) ? says : `${says}: ${why}`;
}

/** A message with its content; a client's request as the operation that it asks for. */
export function contentInWords(name: string, content: Plain): string {
  if (name.startsWith('reply:')) return inWords(name === 'reply:redirect' ? 'redirect' : 'answer', content);
  const [, request] = /^request:(.*)$/.exec(name) ?? [];
  if (request === undefined) return inWords(name, content);
  const args = valueInWords((content as { args: Plain }).args);
  return args === '{}' ? request : `${request} ${args}`.trimEnd();
}

/** An operation without its answer: `write x = 1`, `read x`. */
function asked(body: Plain): string {
  const { value, ...rest } = body as Readonly<Record<string, Plain>>;
  return operation(value === null ? rest : { ...rest, value: value! });
}

function reason(body: Plain): string {
  const { error } = body as Readonly<Record<string, Plain>>;
  return error === undefined ? '' : `: ${valueInWords(error)}`;
}

/** An operation as a client sees it: `read x = 1`. */
function operation(body: Plain): string {
  const { f, key, value } = body as Readonly<Record<string, Plain>>;
  const what = [f, key].filter((part) => part !== undefined).map(valueInWords);
  return value === undefined ? what.join(' ') : `${what.join(' ')} = ${valueInWords(value)}`;
}
