import { isRecord } from '../../../base/objects.js';
import type { TraceEvent, RecordedViolation } from '../../../engine/index.js';
import { faultEventInWords } from '../../diagnosis/explain/partition-in-words.js';
import { TERMINATION_SIGNAL } from '../../../engine/nodes/signals.js';
import { TIMEOUT_PREFIX } from '../../../engine/protocol/runtime.js';
import { formatPlain } from '../../../engine/content/format-plain.js';
import { LOST_BY_INTERVENTION } from '../../../engine/trace/record.js';

/**
 * Formats a violation as `property: message`, unless the message already starts with the property name. In a composed
 * system, the part is added unless the text already names it.
 */
export function describeViolation({ property, message, part }: RecordedViolation): string {
  const isNamed = message.startsWith(property) || message.startsWith(`not ${property}`);
  const text = isNamed ? message : `${property}: ${message}`;
  return part === undefined || property.startsWith(`${part}/`) || message.includes(` boundary of ${part}`)
    ? text
    : `${text} (in ${part})`;
}

/** Turns an identifier into words: `leaseIsOver` and `lease-is-over` both become `lease is over`. */
export function spacedName(name: string): string {
  return name.replaceAll(/[-_]/g, ' ').replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** True if the event is the timeout of a call between parts. */
export function isCallTimeout({ kind, name }: TraceEvent): boolean {
  return kind === 'timer' && name?.startsWith(TIMEOUT_PREFIX) === true;
}

/** The words of a sentence about an event, with defaults for the fields that the event lacks. */
interface Words {
  readonly node: string;
  readonly peer: string;
  readonly name: string;
  /** The reason after a colon, or an empty string. */
  readonly because: string;
}

const SENTENCES: Readonly<Record<TraceEvent['kind'], (words: Words, event: TraceEvent) => string>> = {
  start({ node, because }, { why }) {
    if (why === 'twin') return `${node} starts as a copy`;
    return why === 'restart' ? `${node} restarts` : `${node} starts${why === 'first' ? '' : because}`;
  },
  crash: ({ node, because }) => `${node} crashes${because}`,
  halt: ({ node, because }) => `${node} halts${because}`,
  pause: ({ node, because }) => `${node} is paused${because}`,
  resume: ({ node }) => `${node} resumes`,
  send: ({ node, name, peer }) => `${node} sends ${name} to ${peer}`,
  duplicate: ({ name }, { msg }) => `the network duplicates ${name} (message ${msg ?? '?'})`,
  corrupt: ({ node, name, peer }, { msg, why }) =>
    why === 'lie' ? `${node} lies to ${peer} in ${name}` : `the network corrupts ${name} (message ${msg ?? '?'})`,
  deliver: ({ node, name, peer }) => `${node} receives ${name} from ${peer}`,
  drop: ({ node, name, peer, because }, { place }) =>
    place === 'sending'
      ? `${name} from ${node} to ${peer} is dropped when sent${because}`
      : `${name} from ${peer} to ${node} is dropped on delivery${because}`,
  timer({ node, name }, event) {
    const { body = null } = event;
    if (name === TERMINATION_SIGNAL) return `${node} receives ${name}`;
    if (name === 'io' && typeof body === 'string') return `${node}: ${body.replace(/ #\d+$/, '')} completes`;
    if (isCallTimeout(event)) return `${node}’s call on the port ${name.slice(TIMEOUT_PREFIX.length)} times out`;
    return `${node}’s timer ${name} fires${body === null ? '' : ` (${formatPlain(body, 24)})`}`;
  },
  sync: ({ node }) => `${node}’s disk has synced`,
  disk: ({ node, name, because }) => `${node}’s disk: ${name}${because}`,
  connection: ({ node, name, peer }) => `${node} ${name === 'open' ? 'opens' : 'loses'} its connection to ${peer}`,
  invoke: ({ node }, event) => `${node} invokes ${operationText(event)}`,
  ok: ({ node }, event) => `${node} completes ${operationText(event)}`,
  fail: ({ node, because }, event) => `${node}’s ${operationText(event)} fails${because}`,
  info: ({ node }, event) => `${node} gives up on ${operationText(event)}; the outcome is unknown`,
  mark({ node, name, because }, { body = null, why }) {
    const detail = body === null ? '' : ` ${formatPlain(body, 60)}`;
    // Some marks also include their reason in their data; do not print it twice.
    return `${node}: ${name}${detail}${why !== undefined && detail.includes(why) ? '' : because}`;
  },
  fault: (_, event) => describeFault(event.name, faultEventInWords(event)),
  violation: ({ name, because }) => `${name} is violated${because}`,
};

/** Describes an event in one sentence, without a full stop: `n2 receives RequestVote from n1`. */
export function describeEvent(event: TraceEvent): string {
  const { kind, peer = '?', name = 'message', why = '' } = event;
  const node = event.node ?? 'the system';
  // Omit the reason if it is just `lost`, because the sentence already says that the message was dropped.
  const because = ['', 'lost', LOST_BY_INTERVENTION].includes(why) ? '' : `: ${why}`;
  // A trace from a later release may have other kinds.
  return Object.hasOwn(SENTENCES, kind) ? SENTENCES[kind]({ node, peer, name, because }, event) : `${kind} at ${node}`;
}

/**
 * Describes a fault event. The trace uses the same description for the start and the end of a fault, so a prefix such
 * as `ended:` is added to tell them apart.
 */
export function describeFault(phase: string | undefined, sentence: string): string {
  return phase === 'end' ? `ended: ${sentence}` : phase === 'skipped' ? `skipped: ${sentence}` : sentence;
}

function operationText(event: TraceEvent): string {
  const entry = isRecord(event.body) ? event.body : {};
  const key = entry['key'] === undefined ? '' : ` ${formatPlain(entry['key'], 20)}`;
  const value = entry['value'];
  // Omit a null argument, but show a null result.
  const nothing = event.kind === 'ok' && value === null ? ' → null' : '';
  const shown = value === undefined || value === null ? nothing : ` ${formatPlain(value, 30)}`;
  return `${event.name ?? 'an operation'}${key}${shown}`;
}
