/*
 * The words for each kind of event, which reports, the explorer, timelines, exports and the visualizer share. They add
 * what only they know, such as the effects of a step. Scripts have their own words, because users store that output.
 */
import { isRecord } from '../../base/objects.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import type { Plain, TraceEvent } from '../../engine/index.js';
import { identityOf } from '../../engine/layout/twin-names.js';
import { TERMINATION_SIGNAL } from '../../engine/nodes/signals.js';
import { TIMEOUT_PREFIX } from '../../engine/protocol/runtime.js';
import { LOST_BY_INTERVENTION } from '../../engine/trace/record.js';
import { faultEventInWords } from './explain/partition-in-words.js';
import { inWords } from './explain/words.js';

/** An event that need not have a place in a trace, such as a step of the explorer. */
type EventOutline = Omit<TraceEvent, 'id' | 'time' | 'cause'>;

/** The description of an event without its node, such as `restarts` or `timer election fires`. */
interface Happening {
  readonly text: string;
  /** The characters between the node and `text` in a sentence, or null if `text` is a sentence already. */
  readonly joint: ' ' | '’s ' | ': ' | null;
}

const byNode = (text: string): Happening => ({ text, joint: ' ' });
const ofNode = (text: string): Happening => ({ text, joint: '’s ' });
const atNode = (text: string): Happening => ({ text, joint: ': ' });
const sentence = (text: string): Happening => ({ text, joint: null });

/** The words of an event, with defaults for the fields that it lacks. */
interface Words {
  readonly node: string;
  readonly peer: string;
  readonly name: string;
  /** The reason after a colon, or an empty string. */
  readonly because: string;
}

const HAPPENINGS: Readonly<Record<TraceEvent['kind'], (words: Words, event: EventOutline) => Happening>> = {
  start({ node }, { why }) {
    if (why === 'twin') return byNode(`starts as a twin of ${identityOf(node)}`);
    return byNode(why === 'first' ? 'starts' : 'restarts');
  },
  crash: (_, { why = '' }) => byNode(why === '' ? 'crashes' : `crashes (${why})`),
  halt: ({ because }) => byNode(`halts${because}`),
  pause: ({ because }) => byNode(`is paused${because}`),
  resume: () => byNode('resumes'),
  send: ({ name, peer }) => byNode(`sends ${name} to ${peer}`),
  duplicate: ({ name }, { msg }) => sentence(`the network duplicates ${name} (message ${msg ?? '?'})`),
  corrupt: ({ name, peer }, { msg, why }) =>
    why === 'lie'
      ? byNode(`lies to ${peer} in ${name}`)
      : sentence(`the network corrupts ${name} (message ${msg ?? '?'})`),
  deliver: ({ name, peer }) => byNode(`receives ${name} from ${peer}`),
  drop: ({ node, name, peer, because }, { place }) =>
    place === 'sending'
      ? sentence(`${name} from ${node} to ${peer} is dropped when sent${because}`)
      : sentence(`${name} from ${peer} to ${node} is dropped on delivery${because}`),
  timer({ name }, event) {
    if (isCallTimeout(event)) return ofNode(`call on the port ${name.slice(TIMEOUT_PREFIX.length)} times out`);
    return programTimer(name, event.body) ?? ofNode(inWords(`timer ${name} fires`, event.body ?? undefined));
  },
  sync: ({ name }) => ofNode(name === 'onDisk.failed' ? 'disk sync fails' : 'disk sync completes'),
  disk: ({ name, because }) => ofNode(`disk: ${name}${because}`),
  connection: ({ name, peer }) => ofNode(`connection to ${peer} ${name === 'open' ? 'opens' : 'is reset'}`),
  invoke: (_, event) => byNode(`invokes ${operationText(event)}`),
  ok: (_, event) => byNode(`completes ${operationText(event)}`),
  fail: ({ because }, event) => ofNode(`${operationText(event)} fails${because}`),
  info: (_, event) => byNode(`gives up on ${operationText(event)}; the outcome is unknown`),
  mark({ name, because }, { body = null, why }) {
    const detail = body === null ? '' : ` ${formatPlain(body, 60)}`;
    // Some marks also include their reason in their data; do not print it twice.
    return atNode(`${name}${detail}${why !== undefined && detail.includes(why) ? '' : because}`);
  },
  fault: (_, event) => sentence(describeFault(event.name, faultEventInWords(event as TraceEvent))),
  violation: ({ name, because }) => sentence(`${name} is violated${because}`),
};

function happeningOf(event: EventOutline): Happening {
  const { kind, peer = '?', name = 'message', why = '' } = event;
  const node = nodeOf(event);
  // A trace from a later release may have other kinds.
  if (!Object.hasOwn(HAPPENINGS, kind)) return sentence(`${kind} at ${node}`);
  // Omit the reason if it is just `lost`, because the sentence already says that the message was dropped.
  const because = ['', 'lost', LOST_BY_INTERVENTION].includes(why) ? '' : `: ${why}`;
  return HAPPENINGS[kind]({ node, peer, name, because }, event);
}

function nodeOf({ node }: EventOutline): string {
  return node ?? 'the system';
}

/** Describes an event in one sentence, without a full stop: `n2 receives RequestVote from n1`. */
export function describeEvent(event: EventOutline): string {
  const { text, joint } = happeningOf(event);
  return joint === null ? text : nodeOf(event) + joint + text;
}

/** Describes an event for a line that already names its node: `timer election fires`. */
export function describeAtNode(event: EventOutline): string {
  return happeningOf(event).text;
}

/** Describes the trigger of a step so that the node's reaction can follow, as in `n2 gets Vote from n1, and …`. */
export function occasionOf(event: TraceEvent): string {
  const { kind, node, name = '', peer } = event;
  if (kind === 'start') return describeEvent(event);
  if (kind === 'deliver') return `${node} gets ${name.replace(/^request:/, '')} from ${peer}`;
  if (kind === 'invoke') return `${node} begins ${name}`;
  if (kind === 'connection') return `${node} sees its connection to ${peer} ${name}`;
  if (name === 'preempted') return `${node} continues after a preemption`;
  if (name === 'timer') return `${node} runs a timer`;
  if (kind === 'sync') return `${node} ${name === 'onDisk.failed' ? 'sees a disk sync fail' : 'completes a disk sync'}`;
  return `${node} ${name === 'io' ? 'continues after I/O' : `runs the timer ${name}`}`;
}

/**
 * Describes a fault event. The trace uses the same description for the start and the end of a fault, so a prefix such
 * as `ended:` is added to tell them apart.
 */
export function describeFault(phase: string | undefined, text: string): string {
  return phase === 'end' ? `ended: ${text}` : phase === 'skipped' ? `skipped: ${text}` : text;
}

/** Describes the drop of a message after its contents, with the reason unless it was random. */
export function lossInWords({ why = 'lost' }: TraceEvent): string {
  return why.startsWith('lost') ? 'lost' : `lost (${why})`;
}

/** Describes a mark as the effect of a step: `became leader (term 3)`. */
export function markInWords({ name = '', body, why }: TraceEvent): string {
  const says = inWords(name.replaceAll('-', ' '), body);
  return why === undefined || says.includes(why) ? says : `${says}: ${why}`;
}

/** True if the event is the timeout of a call between parts. */
export function isCallTimeout({ kind, name }: EventOutline): boolean {
  return kind === 'timer' && name?.startsWith(TIMEOUT_PREFIX) === true;
}

/** The key of a program's timer is its delay or its system call, followed by a serial number. */
function programTimer(name: string, key: Plain): Happening | undefined {
  if (name === TERMINATION_SIGNAL) return byNode(`receives ${name}`);
  const [, what] = /^(.*) #\d+$/s.exec(typeof key === 'string' ? key : '') ?? [];
  if (what === undefined) return undefined;
  if (name === 'preempted') return byNode(`resumes the preempted ${what}`);
  return name === 'io' ? atNode(`${what} completes`) : ofNode(`${name} fires after ${what}`);
}

function operationText(event: EventOutline): string {
  const entry = isRecord(event.body) ? event.body : {};
  const key = entry['key'] === undefined ? '' : ` ${formatPlain(entry['key'], 20)}`;
  const value = entry['value'];
  // Omit a null argument, but show a null result.
  const nothing = event.kind === 'ok' && value === null ? ' → null' : '';
  const shown = value === undefined || value === null ? nothing : ` ${formatPlain(value, 30)}`;
  return `${event.name ?? 'an operation'}${key}${shown}`;
}
