import { formatSeconds } from '../../../../base/format-time.js';
import { isAuthentic } from '../../../../engine/content/signatures.js';
import { hasFields } from '../../../../engine/content/plain.js';
import { type Plain, type TraceEvent } from '../../../../engine/index.js';
import { roughly } from '../../../../harness/wording/warning-text.js';
import { describeAtNode, lossInWords } from '../../event-in-words.js';
import { resultInWords, timeoutInWords } from '../call-in-words.js';
import type { MissedMessage } from '../data-flow/dependencies.js';
import type { Fact } from '../data-flow/fact.js';
import { fingerprint } from '../data-flow/watched-call.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import type { StepHistory } from '../data-flow/step-history.js';
import { contentInWords, linkOf, type ChainLink } from '../narrator.js';
import { isTimestamp } from '../words.js';
import { abridge, RANK, type Abridgement } from './abridge.js';
import { effectsInWords } from './effects-in-words.js';
import type { LeafRanker } from './leaf-ranker.js';

/** A step of this length fits on one line of the report, with its time. */
export const LINE_LENGTH = 108;
const FIELDS_LENGTH = 40;
const WRAPPED_FIELDS_LENGTH = 60;
const CHANGED_FIELDS_MAX = 2;

/**
 * Describes a step by its trigger and by the facts that the failure depends on.
 *
 * @param mayWrap true if the fields that mattered may make it longer than a line
 * @param isNamed true if the violation refers to the first fact
 */
export function stepLink(
  { step, facts }: { readonly step: RecordedStep; readonly facts: readonly Fact[] },
  history: StepHistory,
  rankOf: LeafRanker,
  mayWrap: boolean,
  isNamed = false,
): ChainLink {
  const { event } = step;
  const parts = { event: event.id, time: event.time, at: [step.node.id] };
  const effects = (start: ChainLink): string =>
    effectsInWords(step, facts, history, LINE_LENGTH - `${start.says}; ${step.node.id}: `.length, isNamed);
  if (event.kind !== 'deliver') {
    const trigger = triggerInWords(step, history);
    const did = [trigger, effects(linkOf({ ...parts, at: [], did: trigger }))].filter((part) => part !== '');
    return linkOf({ ...parts, did: did.join('; ') });
  }
  const call = history.calls.endedAt(event.id);
  const linkWith = (content: string, did: string): ChainLink => {
    const says = [content, ...deliveryNotes(step, history)].join(', ');
    return linkOf({ ...parts, message: { from: [event.peer!], says }, did });
  };
  const contentOf = (length: number, overruns: boolean): string =>
    call
      ? resultInWords(call, event, history.trace)
      : messageInWords(event.name!, step.args[0] as Plain, { length, rankOf, overruns });
  const did =
    effects(linkWith(contentOf(mayWrap ? WRAPPED_FIELDS_LENGTH : FIELDS_LENGTH, false), '')) || changedFieldsText(step);
  // The message gets the room that the effects leave.
  const room = LINE_LENGTH - linkWith(`${event.name} (, …)`, did).says.length;
  const link = linkWith(contentOf(room, mayWrap), did);
  return link.says.length > LINE_LENGTH ? linkWith(contentOf(Math.max(room, WRAPPED_FIELDS_LENGTH), true), did) : link;
}

function changedFieldsText({ event: { changes = [] } }: RecordedStep): string {
  const fields = [...new Set(changes.map(({ path }) => path[1]))].slice(0, CHANGED_FIELDS_MAX);
  return fields.length === 0 ? 'state unchanged' : `changes ${fields.join(' and ')}`;
}

function deliveryNotes(step: RecordedStep, history: StepHistory): string[] {
  const { event, args } = step;
  const latency = history.latencyOf(event);
  const isIntact =
    history.calls.endedAt(event.id) !== undefined ||
    fingerprint(args[0]) === fingerprint(history.trace.event(event.cause).body);
  const first = history.firstTransmission(step);
  const repetition = history.isDuplicate(step) ? 'duplicate' : 'retry';
  return [
    ...(first === undefined ? [] : [`${repetition} of ${formatSeconds(first.event.time)}`]),
    ...(isIntact ? [] : [isLie(event, history) ? 'a lie' : 'corrupted']),
    ...(history.isLate(event.name!, latency) ? [`${roughly(latency)} in flight`] : []),
  ];
}

/** Describes a message that did not arrive, or not in time, with the step at which its receiver lacked it. */
export function missedLink({ send, effect }: MissedMessage, history: StepHistory): ChainLink {
  const [drop] = history.caused(send.id, 'drop');
  const fate = fateInWords(send, staleReadInWords(send.peer!, effect), history);
  const says = `${messageInWords(send.name!, send.body, { length: FIELDS_LENGTH })}, ${fate}`;
  const message = { from: [send.node!], says, ...(drop && { isLost: true }) };
  return linkOf({ event: send.id, time: send.time, at: [send.peer!], message, did: '' });
}

function fateInWords(send: TraceEvent, staleRead: string | undefined, history: StepHistory): string {
  const [drop] = history.caused(send.id, 'drop');
  if (drop !== undefined) return staleRead === undefined ? lossInWords(drop) : `${lossInWords(drop)}; ${staleRead}`;
  if (staleRead !== undefined) return `still in flight when ${staleRead}`;
  const [arrival] = history.caused(send.id, 'deliver');
  return arrival === undefined ? 'still in flight' : `arrives ${roughly(arrival.time - send.time)} later`;
}

/** Describes the step that read the fields which the message would have changed. */
function staleReadInWords(receiver: string, effect: MissedMessage['effect']): string | undefined {
  if (effect === undefined) return undefined;
  const changed = effect.paths.filter((path) => !isTimestamp(path)).map((path) => String(path[1]));
  const fields = [...new Set(changed)].slice(0, CHANGED_FIELDS_MAX);
  if (fields.length === 0) return undefined;
  return `${receiver} uses its old ${fields.join(' and ')} at ${formatSeconds(effect.time)}`;
}

function isLie({ msg }: TraceEvent, { trace }: StepHistory): boolean {
  return [...trace.events(['corrupt'])].some((one) => one.msg === msg && one.why === 'lie');
}

function messageInWords(name: string, body: Plain, limits: Abridgement): string {
  if (!hasFields(body) || name.startsWith('request:') || name.startsWith('reply:')) return contentInWords(name, body);
  // A signed statement is too long to show whole, so its own fields take its place.
  const signed = Object.entries(body).find(([, field]) => isAuthentic(field));
  const statement = signed && (signed[1] as { readonly value: Plain }).value;
  const fields = hasFields(statement)
    ? abridge({ ...statement, ...body, [signed![0]]: undefined }, { ...limits, rankOf: () => RANK.used })
    : abridge(body, limits);
  return fields === '' ? name : `${name} (${fields})`;
}

function triggerInWords({ event }: RecordedStep, history: StepHistory): string {
  const call = history.calls.endedAt(event.id);
  if (call !== undefined) return timeoutInWords(call);
  return describeAtNode(event) + (history.silentTimers.has(event.id) ? ' and is not set again' : '');
}
