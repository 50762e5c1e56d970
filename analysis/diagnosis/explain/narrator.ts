import { hasFields } from '../../../engine/content/plain.js';
import { Handshakes, isHandshake } from './programs/handshakes.js';
import { logMessage } from './programs/log-message.js';
import { median } from '../../../harness/statistics.js';
import {
  applyChanges,
  formatDuration,
  type Micros,
  type Plain,
  type TraceEvent,
  type TraceLog,
} from '../../../engine/index.js';
import { shorten } from '../../../engine/content/format-plain.js';
import { APPLIED_MARK, RECENTLY_APPLIED } from '../../../engine/programs/applied-commands.js';
import { changesBetween } from '../../../engine/trace/changes.js';
import { printedLines } from '../../../engine/trace/console-output.js';
import { describeAtNode, lossInWords, markInWords } from '../event-in-words.js';
import { requestInWords, resultInWords, timeoutInWords } from './call-in-words.js';
import { mayEndCall, TracedCalls, type TracedCall } from './calls.js';
import { allChangesInWords, changesInWords } from './changes-in-words.js';
import type { StepSource } from './data-flow/source-position.js';
import { asked, completed, operation, reason, withShownInput } from './operation-in-words.js';
import { isHookMessage, isSocketPacket, packetInWords, segmentKey, sendOf } from './programs/packet-in-words.js';
import { inWords, isEmpty, repeats, valueInWords } from './words.js';

/** A description of one event in a trace. */
export interface PlacedEvent {
  /** The event's id in the trace. */
  readonly event: number;
  /** The virtual time, in microseconds. */
  readonly time: Micros;
  /** A one-line description. */
  readonly says: string;
}

/**
 * An event in a causal chain, with the details needed to draw it. Identical consecutive messages are merged into one
 * `ChainLink`.
 */
export interface ChainLink extends PlacedEvent {
  /** The nodes or clients at which the event happened; empty if it affects the whole system. */
  readonly at: readonly string[];
  /** The message that was delivered to those nodes, or lost on the way. */
  readonly message?: { readonly from: readonly string[]; readonly says: string; readonly isLost?: boolean };
  /** A description of the event's effects. */
  readonly did: string;
  /** The code that ran, if the event is a step of a node. */
  readonly source?: StepSource;
  /** If the link stands for several steps with the same content and effects, the ids of all of them. */
  readonly events?: readonly number[];
  /** If the failure lacks a client's value: the step's part in the life of that value. */
  readonly stage?: 'copy' | 'acknowledgement' | 'removal';
}

/** The run options that `Narrator` needs to describe state changes. */
export const WITH_STATES = { trace: 'states', executionMode: 'recorded' } as const;

/** A message is reported as delayed if its latency exceeds this multiple of the median. */
export const LATE_FACTOR = 4;
const OUTPUT_LINES_MAX = 2;
const OUTPUT_LENGTH_MAX = 100;
const PROGRAM_EFFECTS_MAX = 3;
const PROGRAM_CHANGE_LENGTH_MAX = 60;
const EXCEPTION_LENGTH_MAX = 160;

type EffectKind = 'marks' | 'changes' | 'statements' | 'printed' | 'notes' | 'exceptions';

export interface NarratorOptions {
  /** Steps to describe in full. The description lists every state change, or says that nothing changed. */
  readonly detailed?: ReadonlySet<number>;
  /** The message deliveries without which the failure would not occur. */
  readonly decisive?: ReadonlySet<number>;
  /** Timer events whose handler did not set the timer again. */
  readonly silent?: ReadonlySet<number>;
  /**
   * Given for a run of programs: the steps that ran their own code. Such a timer is described even if it had no visible
   * effect. Any change of exposed state is listed, up to a limit, because a program exposes only what matters.
   */
  readonly ownCode?: ReadonlySet<number>;
  /** In a run of programs, the step in which the failure showed. It is described even if it only changed a counter. */
  readonly failingStep?: number;
  /** Given for a library: formats a message of its hooks. The caller then also describes the applied commands. */
  readonly libraryMessage?: (sent: TraceEvent) => string;
  /** Phrases to add to the messages of certain deliveries. */
  readonly notes?: ReadonlyMap<number, string> | undefined;
  /** In a run of programs, the deliveries after which one read returned several packets, with their number. */
  readonly joinedReads?: ReadonlyMap<number, number>;
  /** The operations named in the violation, by the history `index` of their invocation. */
  readonly named?: ReadonlySet<number>;
}

/** Describes the events of a run: messages with their content, and each step's marks and state changes. */
export class Narrator {
  /** Descriptions of marks and duplicated messages, keyed by the id of the step that produced them. */
  private readonly marks = new Map<number, string[]>();
  private readonly changes = new Map<number, readonly string[]>();
  /** Steps that sent a message, recorded a mark, set a timer or started a disk sync. */
  private readonly effective = new Set<number>();
  /** Maps the id of a response event to the history index of its invocation. */
  private readonly responses = new Map<number, number>();
  /** In a run of programs, the deliveries of messages that had already been delivered. */
  private readonly secondDeliveries = new Set<number>();
  /** In a run of programs, the time at which each TCP segment was first sent. */
  private readonly firstAttempts = new Map<string | undefined, Micros>();
  /** In a run of programs, how a process failed, by the id of its last step. */
  private readonly exceptions = new Map<number, string>();
  private readonly usual: Micros;
  private invocations: readonly TraceEvent[] | undefined;
  private handshakes: Handshakes | undefined;
  private calls: TracedCalls | undefined;

  /** @param ids the events that will be described; state changes are collected only for these */
  constructor(
    private readonly trace: TraceLog,
    ids: ReadonlySet<number>,
    private readonly options: NarratorOptions = {},
  ) {
    if (options.detailed !== undefined)
      for (const { cause } of trace.events(['send', 'mark', 'timer', 'sync'])) this.effective.add(cause);
    this.gatherMarks();
    if (options.named !== undefined) this.gatherResponses();
    if (options.ownCode !== undefined) this.gatherRepeats();
    if (options.ownCode !== undefined) this.gatherExceptions();
    this.gatherChanges(ids);
    // Few messages of programs are selected, and the delayed ones may be half of them.
    const sample =
      options.ownCode === undefined ? [...ids].map((id) => trace.event(id)) : [...trace.events(['deliver'])];
    const times = sample.map((event) => this.latencyOf(event) ?? 0);
    const latencies = times.filter((time) => time > 0);
    this.usual = latencies.length === 0 ? 0 : median(latencies);
  }

  private gatherMarks(): void {
    const add = (step: number, says: string): unknown => this.marks.set(step, [...(this.marks.get(step) ?? []), says]);
    for (const mark of this.trace.events(['mark']))
      if (mark.name !== APPLIED_MARK || this.options.libraryMessage === undefined) add(mark.cause, markInWords(mark));
    const duplicated = new Map<string, { readonly step: number; readonly name: string; readonly peers: string[] }>();
    for (const { cause, name = '', peer } of this.trace.events(['duplicate'])) {
      const step = this.trace.event(cause).cause;
      const peers = duplicated.get(`${step} ${name}`)?.peers ?? [];
      duplicated.set(`${step} ${name}`, { step, name, peers: [...peers, peer!] });
    }
    for (const { step, name, peers } of duplicated.values())
      add(step, `its ${name} to ${peers.join(', ')} is duplicated`);
  }

  private gatherRepeats(): void {
    for (const sent of this.trace.events(['send'])) {
      const key = segmentKey(sent);
      if (key !== undefined && !this.firstAttempts.has(key)) this.firstAttempts.set(key, sent.time);
    }
    const delivered = new Set<number>();
    for (const { id, cause } of this.trace.events(['deliver'])) {
      if (delivered.has(cause)) this.secondDeliveries.add(id);
      delivered.add(cause);
    }
  }

  private gatherExceptions(): void {
    for (const { cause, body } of this.trace.events(['violation'])) {
      const { thrown, failure } = (body ?? {}) as { readonly thrown?: string; readonly failure?: string };
      const says = thrown === undefined ? failure : `throws ${thrown}`;
      if (says !== undefined) this.exceptions.set(cause, shorten(says.split('\n')[0]!, EXCEPTION_LENGTH_MAX));
    }
  }

  private gatherResponses(): void {
    const asked = new Map<string, number>();
    for (const { id, kind, node, body } of this.trace.events(['invoke', 'ok'])) {
      if (kind === 'invoke') asked.set(node!, (body as { readonly index: number }).index);
      else this.responses.set(id, asked.get(node!)!);
    }
  }

  private gatherChanges(ids: ReadonlySet<number>): void {
    const states = new Map<string, Plain>();
    if (![...ids].some((id) => this.trace.event(id).changes !== undefined)) return;
    const last = Math.max(...ids);
    for (const { id, kind, node, changes } of this.trace.events(['start', 'deliver', 'timer', 'sync', 'connection'])) {
      if (id > last) return;
      if (changes === undefined || node === null) continue;
      const before = states.get(node);
      const after = applyChanges(before, changes);
      states.set(node, after);
      if (!ids.has(id) || before === undefined) continue;
      // A restart event records the node's whole state, but only the changes to durable state that the crash caused are
      // worth reporting.
      const lost = kind === 'start' ? changesBetween(before, after).filter(({ path }) => path[0] === 'durable') : null;
      const shown = lost ?? changes.filter(({ path }) => path[1] !== RECENTLY_APPLIED);
      const step = { changes: shown, before, after, marked: this.marks.get(id)?.join(' ') };
      const message = this.message(this.trace.event(id))?.says ?? '';
      const isAll = lost === null && (this.isDetailed(id) || this.options.ownCode !== undefined);
      const words = isAll
        ? allChangesInWords({ ...step, message, isTimer: kind === 'timer' && this.hidesCounters(id) })
        : changesInWords(step);
      this.changes.set(
        id,
        this.options.ownCode === undefined
          ? words
          : firstFew(
              words.map((one) => shorten(one, PROGRAM_CHANGE_LENGTH_MAX)),
              'changes',
            ),
      );
    }
  }

  /** Returns the call between parts that a reply or a timeout belongs to. The trace is indexed only if it has calls. */
  private callOf(event: TraceEvent): TracedCall | undefined {
    return mayEndCall(event) ? (this.calls ??= new TracedCalls(this.trace)).of(event.id) : undefined;
  }

  /** The counters that a timer advances are routine, except for the term of a library. */
  private hidesCounters(id: number): boolean {
    return id !== this.options.failingStep && this.options.libraryMessage === undefined;
  }

  private isDetailed(id: number): boolean {
    return this.options.detailed?.has(id) === true || this.options.decisive?.has(id) === true;
  }

  /** Returns the time since a delivered message was sent. For a retransmission, that is the first attempt. */
  private latencyOf({ kind, cause, time }: TraceEvent): Micros | null {
    if (kind !== 'deliver') return null;
    const sent = this.trace.event(cause);
    return time - (this.firstAttempts.get(segmentKey(sent)) ?? sent.time);
  }

  /** Describes the marks, changes, statements, output and exception of a step. */
  effectsOf(event: TraceEvent): string[] {
    return Object.values(this.effectsByKind(event)).flat();
  }

  effectsByKind(event: TraceEvent): Readonly<Record<EffectKind, readonly string[]>> {
    const { id } = event;
    const marks = this.marks.get(id) ?? [];
    return {
      marks: this.options.ownCode === undefined ? marks : firstFew(marks, 'marks'),
      changes: this.changes.get(id) ?? [],
      statements: statementsInWords(event),
      printed: printedInWords(event),
      notes: notesInWords(event),
      exceptions: this.exceptions.has(id) ? [this.exceptions.get(id)!] : [],
    };
  }

  /** Describes the event with this id. Returns null if there is nothing worth reporting. */
  describe(id: number, effects = this.effectsOf(this.trace.event(id))): ChainLink | null {
    const event = this.trace.event(id);
    const { time } = event;
    const node = event.kind === 'drop' ? this.trace.event(event.cause).peer! : event.node;
    const did = effects.join('; ') || this.noEffectText(event);
    const at = node === null ? [] : [node];
    const message = this.message(event);
    // A message that a node sends to itself is worth reporting only if it has an effect.
    if (did === '' && message?.from[0] === node) return null;
    if (message !== null) return linkOf({ event: id, time, at, message, did });
    const happened = this.happened(event);
    const isNotable =
      event.kind !== 'timer' || this.options.ownCode?.has(id) === true || this.callOf(event) !== undefined;
    if (did === '' && (happened === null || !isNotable)) return null;
    return linkOf({
      event: id,
      time,
      at,
      did: [happened, did].filter((part) => part !== null && part !== '').join('; '),
    });
  }

  /**
   * Returns a phrase saying that a step had no effect, if the reader would have expected one. Otherwise returns an
   * empty string.
   */
  private noEffectText({ id, kind, changes, name = '' }: TraceEvent): string {
    if (this.options.silent?.has(id) === true) return 'nothing changes, and the timer is not set again';
    const isIdle = kind === 'deliver' && changes === undefined && !this.effective.has(id);
    return this.options.detailed?.has(id) === true && isIdle && !name.startsWith('reply:') ? 'nothing changes' : '';
  }

  private message(event: TraceEvent): NonNullable<ChainLink['message']> | null {
    const { id, kind, cause, name = '', peer, body } = event;
    // The client of a program gets its result from its own function, and not from a reply.
    if (kind === 'ok' && peer !== undefined) {
      const number = this.responses.get(id) ?? -1;
      const which = this.options.named?.has(number) === true ? ` to T${number}` : '';
      const reply = this.trace.event(cause);
      const invocation = withShownInput(this.invocationOf(event));
      const hasInput = invocation['value'] !== null && !Array.isArray(invocation['args']);
      const says = `response${which}: ${operation(hasInput ? invocation : body)}`;
      return { from: [reply.peer ?? ''], says: says + this.missingResult(reply, says) };
    }
    if (kind === 'drop') {
      const sent = this.trace.event(cause);
      return { from: [sent.node!], says: `${this.contentOf(sent)}, ${lossInWords(event)}`, isLost: true };
    }
    const call = name === 'reply:redirect' ? undefined : this.callOf(event);
    if (kind !== 'deliver' || (name.startsWith('reply:') && call === undefined)) return null;
    const content = call ? resultInWords(call, event, this.trace) : this.contentOf(sendOf(event, this.trace));
    return { from: [peer!], says: [content, ...this.deliveryNotes(event)].join(', ') };
  }

  private contentOf(sent: TraceEvent): string {
    if (isHandshake(sent)) this.handshakes ??= new Handshakes(this.trace.events(['send']));
    return this.handshakes?.nameOf(sent) ?? sentInWords(sent, this.options);
  }

  /** Lists what was unusual about a delivery, such as `2 s in flight` or `duplicate`. */
  private deliveryNotes(delivery: TraceEvent): string[] {
    const { id } = delivery;
    const took = this.latencyOf(delivery)!;
    const packets = this.options.joinedReads?.get(id);
    const notes: string[] = [];
    if (packets !== undefined) notes.push(`one read returns ${packets} packets`);
    if (took > LATE_FACTOR * this.usual) notes.push(`${formatDuration(took)} in flight`);
    if (this.options.decisive?.has(id) === true) notes.push('decisive');
    if (this.secondDeliveries.has(id)) notes.push('duplicate');
    if (this.options.notes?.has(id) === true) notes.push(this.options.notes.get(id)!);
    return notes;
  }

  /**
   * Returns a suffix that states the actual result of an operation, unless the description already includes that
   * result. For example, `propose = a` may have returned `b`.
   */
  private missingResult({ kind, cause }: TraceEvent, text: string): string {
    const { result } = (kind === 'deliver' ? this.trace.event(cause).body : {}) as { readonly result?: Plain };
    return isEmpty(result) || result === true || repeats(text, result) ? '' : `, returned ${valueInWords(result)}`;
  }

  /** Returns the invocation of an operation that has ended, which has its arguments. */
  private invocationOf({ id, node, body }: TraceEvent): Plain {
    const { process } = body as { readonly process: number };
    const isOwn = (one: TraceEvent): boolean =>
      one.id < id && one.node === node && (one.body as { readonly process: number }).process === process;
    return (this.invocations ??= [...this.trace.events(['invoke'])]).findLast(isOwn)?.body ?? body;
  }

  /** A program's durable state is opaque, so its term is the only sign of what it has restored. */
  private restoredTerm({ role }: TraceEvent): string {
    return this.options.ownCode !== undefined && typeof role?.term === 'number' ? ` in term ${role.term}` : '';
  }

  private happened(event: TraceEvent): string | null {
    const { kind, cause, why, body } = event;
    const call = kind === 'timer' ? this.callOf(event) : undefined;
    if (call !== undefined) return timeoutInWords(call);
    if (kind === 'info' && cause > 0 && this.trace.event(cause).name === 'reply:unknown')
      return `is told that ${asked(this.invocationOf(event))} may or may not have taken effect${reason(body)}`;
    switch (kind) {
      case 'timer':
      case 'crash':
      case 'halt':
      case 'fault':
        return describeAtNode(event);
      case 'ok':
        return `completes ${completed(this.invocationOf(event), body)}`;
      case 'invoke':
        return `invokes ${asked(body)}`;
      case 'fail':
        return `${asked(this.invocationOf(event))} fails${reason(body)}`;
      case 'info':
        return `no response to ${asked(this.invocationOf(event))}${(body as { readonly error?: string }).error === 'timed out' ? '' : reason(body)}`;
      case 'start':
        return why === 'first' ? null : describeAtNode(event) + this.restoredTerm(event);
      default:
        return null;
    }
  }
}

export function linkOf(parts: Omit<ChainLink, 'says'>): ChainLink {
  const { at, message, did } = parts;
  const names = at.join(', ');
  const effects = did === '' || names === '' ? did : `${names}: ${did}`;
  const says =
    message === undefined
      ? effects
      : `${message.from.join(', ')} → ${names}  ${message.says}${did === '' ? '' : `; ${effects}`}`;
  return { ...parts, says };
}

/**
 * Describes one event. If there is nothing to say about the event itself, as with the completion of a disk sync,
 * describes its cause instead.
 */
export function stepInWords(trace: TraceLog, event: number): PlacedEvent | null {
  const step = trace.event(event);
  const { kind, time, node } = step;
  for (let id = event; id > 0; id = trace.event(id).cause) {
    const ids = new Set([id]);
    const words = new Narrator(trace, ids).describe(id) ?? new Narrator(trace, ids, { detailed: ids }).describe(id);
    if (words !== null) return { event, time, says: id === event ? words.says : `caused by ${words.says}` };
    if (kind === 'timer' || kind === 'start') return { event, time, says: `${node}: ${describeAtNode(step)}` };
  }
  return null;
}

/** Shortens a list of a program's effects. One step can process a whole backlog, or change a whole database. */
function firstFew(effects: readonly string[], noun: string): readonly string[] {
  const rest = effects.length - PROGRAM_EFFECTS_MAX;
  return rest > 1 ? [...effects.slice(0, PROGRAM_EFFECTS_MAX), `${rest} more ${noun}`] : effects;
}

function statementsInWords({ statements = [] }: TraceEvent): readonly string[] {
  return firstFew(
    statements.map(({ text, result }) => `runs ${text} → ${result}`),
    'statements',
  );
}

/** Quotes the first lines that a program printed in a step. */
function printedInWords(event: TraceEvent): string[] {
  const lines = printedLines(event).filter((line) => line.trim() !== '');
  const shown = lines
    .slice(0, OUTPUT_LINES_MAX)
    .map((line) => JSON.stringify(shorten(logMessage(line), OUTPUT_LENGTH_MAX)));
  return lines.length === 0 ? [] : [`prints ${shown.join(', ')}${lines.length > shown.length ? ', …' : ''}`];
}

/** The runtime's notes on a crash say what it has interrupted and lost. */
function notesInWords({ kind, notes = [] }: TraceEvent): readonly string[] {
  return kind === 'crash' ? notes : firstFew(notes, 'notes');
}

const REPLY_NAMES: Readonly<Record<string, string>> = {
  'reply:redirect': 'redirect',
  'reply:fail': 'rejection',
  'reply:unknown': 'unknown outcome',
};

function sentInWords(sent: TraceEvent, { libraryMessage }: NarratorOptions): string {
  if (libraryMessage !== undefined && isHookMessage(sent.body)) return libraryMessage(sent);
  return isSocketPacket(sent.body) ? packetInWords(sent) : contentInWords(sent.name ?? '', sent.body);
}

/** Formats a message with its content. A client request is shown as the operation it invokes. */
export function contentInWords(name: string, content: Plain): string {
  if (name.startsWith('reply:')) return inWords(REPLY_NAMES[name] ?? 'response', content);
  if (hasFields(content) && content['via'] === 'maelstrom') return inWords(name, content['body']);
  return name.startsWith('request:') ? requestInWords(name, content) : inWords(name, content);
}
