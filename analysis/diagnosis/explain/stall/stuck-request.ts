import type { HistoryEvent, TraceEvent } from '../../../../engine/index.js';
import { changesBetween, valueAt } from '../../../../engine/trace/changes.js';
import { oneLine } from '../../../../harness/wording/warning-text.js';
import { requestInWords } from '../call-in-words.js';
import { operationsOf } from '../data-flow/operations.js';
import type { Focus } from '../data-flow/source-position.js';
import { lossInWords } from '../../event-in-words.js';
import type { Step } from '../record/run-record.js';
import {
  carries,
  isIdle,
  isRefusal,
  isReply,
  messageKind,
  REDIRECT,
  redirects,
  SERVED,
  stepKind,
} from './behaviour.js';
import { fieldName } from './state-fields.js';
import { likewise, steadyFact, type SteadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

/** One request for the subject that was not served. */
export interface StuckRequest {
  /** The step that received it, and the steps that its messages led to. */
  readonly trail: readonly Step[];
  readonly fact: SteadyFact;
  /** The running peer to which the request's node no longer sends its work, if there is exactly one. */
  readonly neglectedPeer: string | undefined;
}

/** Follows a request to the handler that refuses, drops or queues it. A redirect counts only if no node takes any. */
export function stuckRequest(period: SteadyPeriod): StuckRequest | undefined {
  const arrivals = unservedArrivals(period);
  const taken = arrivals.filter((step) => !redirects(step));
  const isInPeriod = ({ event }: Step): boolean => event.time >= period.from;
  const first = taken.find(isInPeriod) ?? arrivals.find(isInPeriod) ?? taken.at(-1) ?? arrivals.at(-1);
  if (first === undefined) return undefined;
  const { event, received } = first;
  const sends = period.consequencesOf(first);
  const { text, focus } = reactionOf(first, period);
  const latest = new Map(arrivals.filter(isInPeriod).map((step) => [step.event.node, step]));
  const alike = [...latest.values()]
    .filter((step) => stepKind(step) === stepKind(first) && isIdle(step) === isIdle(first))
    .map((step) => step.event);
  const opening = `${event.peer}'s ${requestInWords(event.name!, received!.body)} reaches ${event.node}, which ${text}${likewise(event, alike)}`;
  const ends = endsOf(sends, period);
  // Some peers have answered as usual and others are down, or else no peer has got anything.
  const mayLackQuorum = ends.every((end) => period.isRoutine(end)) && (ends.length === 0 || period.stopped.length > 0);
  const neglected = mayLackQuorum && !first.sends.some(isRefusal) ? neglectedPeers(event.node!, period) : [];
  const silences = neglected.map(({ peer, name }) => `${peer} is up, but gets no ${name} from ${event.node}`);
  const says = [opening, ...deadEndOf(sends, ends, period), ...silences.slice(0, 1)].join('; ');
  return {
    trail: [first, ...sends.flatMap((send) => period.receiverOf(send) ?? [])],
    fact: steadyFact('request', event, says, period.record.lineOf(event.id, { ...focus, isGuard: true })),
    neglectedPeer: neglected.length === 1 ? neglected[0]!.peer! : undefined,
  };
}

/** For each running peer, returns a message that a node used to send to it, and no longer does in the period. */
function neglectedPeers(node: string, period: SteadyPeriod): TraceEvent[] {
  const sends = period.historyOf(node).flatMap((step) => step.sends);
  const latest = new Map(sends.map((send) => [`${send.peer} ${send.name}`, send]));
  const ceased = [...latest.values()].filter(
    (send) => send.time < period.from && period.healthy.broadcasts(messageKind(send)),
  );
  return period.running.flatMap((other) => ceased.find(({ peer }) => peer === other && peer !== node) ?? []);
}

function unservedArrivals(period: SteadyPeriod): Step[] {
  const { trace } = period.record;
  const invocations = Array.from(trace.events(['invoke']), ({ body }) => body as unknown as HistoryEvent);
  const wanted = new Set(invocations.filter((invoked) => period.isOfSubject(invoked)).map(({ index }) => index));
  return operationsOf({ trace })
    .filter(({ index, end }) => wanted.has(index) && isUnserved(end, period))
    .flatMap(({ requests }) => requests.flatMap((request) => period.receiverOf(request) ?? []))
    .filter(({ event, sends }) => period.running.includes(event.node!) && !sends.some(({ name }) => name === SERVED))
    .sort((a, b) => a.event.id - b.event.id);
}

function isUnserved(end: TraceEvent | undefined, { onset, to }: SteadyPeriod): boolean {
  return end === undefined || end.time > (end.kind === 'ok' ? to : onset);
}

function reactionOf(step: Step, { record }: SteadyPeriod): { readonly text: string; readonly focus: Focus } {
  const { sends, state, received } = step;
  const ref = valueAt(received!.body, ['ref']) as string;
  const refusal = sends.find((send) => isRefusal(send) && carries(send, ref));
  if (refusal !== undefined) return { text: refusalText(refusal), focus: { sends: refusal.name! } };
  const messages = sends.filter((send) => !isReply(send));
  const types = [...new Set(messages.map(({ name }) => name!.replace(/^request:/, '')))];
  const sent = `sends ${types.join(' and ') || 'nothing'}`;
  const stored = changesBetween(state.before, state.after).find(({ to }) => carries({ body: to }, ref));
  if (stored !== undefined)
    return { text: `stores it in ${fieldName(stored.path)} and ${sent}`, focus: { writes: stored.path } };
  if (messages[0] !== undefined) return { text: sent, focus: { sends: messages[0].name! } };
  return { text: isIdle(step) && record.log === undefined ? 'drops it' : sent, focus: {} };
}

function refusalText({ name, body }: TraceEvent): string {
  const detail = valueAt(body, [name === REDIRECT ? 'to' : 'reason']);
  if (name !== REDIRECT) return typeof detail === 'string' ? `refuses it: "${oneLine(detail)}"` : 'refuses it';
  return typeof detail === 'string' ? `redirects it to ${detail}` : 'redirects it, and names no other node';
}

/** Returns the steps at which a request's consequences end. */
function endsOf(sends: readonly TraceEvent[], period: SteadyPeriod): Step[] {
  return sends
    .flatMap((send) => (isReply(send) ? [] : (period.receiverOf(send) ?? [])))
    .filter((step) => step.sends.every(isRefusal));
}

/** Describes one end of a request's consequences, preferably one at which they would not usually end. */
function deadEndOf(sends: readonly TraceEvent[], ends: readonly Step[], period: SteadyPeriod): string[] {
  const unusual = ends.find((step) => !period.isRoutine(step));
  const drop = sends.map((send) => period.dropOf(send)).findLast((found) => found !== undefined);
  if (unusual === undefined && drop !== undefined) {
    const { name, peer } = period.record.trace.event(drop.cause);
    return [`${name} to ${peer} is ${lossInWords(drop)}`];
  }
  const end = unusual ?? ends.at(-1);
  if (end === undefined) return [];
  const reaction = end.sends.length === 0 ? 'sends nothing' : 'refuses a request';
  return [`later ${end.event.node} gets ${messageKind(end.received!)} from ${end.event.peer}, and ${reaction}`];
}
