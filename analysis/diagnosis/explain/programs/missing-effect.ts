import { hasFields } from '../../../../engine/content/plain.js';
import type { TraceEvent, TraceLog } from '../../../../engine/index.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { isClosing, retriesThatStop } from './connection-ends.js';
import { isRoutine, packetInWords } from './packet-in-words.js';
import { checkedMarks, effectsOf } from './relevance.js';
import { subjectMarks, unusualSteps } from './telling-steps.js';

const SCORE = { subject: 0.97, stopped: 0.92, trail: 0.9, closing: 0.89, lastResponse: 0.88 } as const;
/** The number of messages that are kept from each end of the trail. */
const TRAIL_END_MAX = 3;
const STOPPED_MAX = 2;
/** A value that occurs in more packets than this does not identify anything. */
const IDENTIFIED_MAX = 12;
/** The number of messages that are followed backwards to find where the work on a mark began. */
const HOPS_MAX = 8;

/** The steps that explain why a mark never came. */
export interface MissingEffect {
  /** The score of each step, on the scale of relevance. */
  readonly scores: ReadonlyMap<number, number>;
  /** For some deliveries, a phrase that says what did not follow. */
  readonly notes: ReadonlyMap<number, string>;
}

/**
 * Explains a property that demands a mark which never came, as when a message is acknowledged and never received. No
 * step shows such a failure, so this follows the unanswered mark forwards to the waiting nodes, which are the others
 * that record the property's marks. It also finds what those nodes have stopped doing.
 *
 * @param unanswered the step that recorded the mark to which there was no response
 */
export function missingEffect(run: ScenarioRun, unanswered: number): MissingEffect {
  const trace = run.result.trace!;
  const marks = checkedMarks(run);
  const waiting = new Set(marks.map(({ node }) => node).filter((node) => node !== trace.event(unanswered).node));
  const subjects = [...subjectMarks(run, unanswered).map(({ cause }) => cause), unanswered];
  const deliveries = [...trace.events(['deliver'])].filter(({ node, peer }) => waiting.has(node) || waiting.has(peer!));
  const isTelling = ({ cause }: TraceEvent): boolean => {
    const sent = trace.event(cause);
    const concerns = waiting.has(sent.node) || waiting.has(sent.peer!);
    return concerns && hasFields(sent.body) && 'data' in sent.body && !isRoutine(sent);
  };
  const messages = deliveries.filter(isTelling);
  const origin = originOf(trace, Math.min(...subjects));
  const { trail, notes } = trailOf(trace, effectsOf(trace, origin).filter(isTelling), messages);
  const scores = new Map(unusualSteps(run, trace.length).sort(([, a], [, b]) => a - b));

  // If responses continue, the latest one says nothing about the one that is missing.
  const response = marks.findLast(({ node }) => waiting.has(node));
  if (response !== undefined && response.id < unanswered) scores.set(response.cause, SCORE.lastResponse);
  const [from, to] = [trail[0] ?? response?.id ?? origin, trail.at(-1) ?? unanswered];
  const closing = deliveries.find((one) => one.id > from && one.id < to && waiting.has(one.node) && isClosing(one));
  if (closing !== undefined) scores.set(closing.id, SCORE.closing);
  for (const id of trail) scores.set(id, SCORE.trail);

  const sent = messages.filter(({ peer }) => waiting.has(peer!));
  const lastOfKind = [...Map.groupBy(sent, ({ peer, name }) => `${peer} ${name}`).values()]
    .flatMap((same) => (same.length > 1 && same.at(-1)!.id < unanswered ? same.at(-1)! : []))
    .sort((a, b) => a.id - b.id)
    .map(({ id, name, peer }) => [id, `the last ${name} that ${peer} sends`] as const);
  const stopped = [...lastOfKind.slice(-STOPPED_MAX), ...retriesThatStop(trace, waiting).slice(-STOPPED_MAX)];
  for (const [id] of stopped) scores.set(id, SCORE.stopped);
  for (const id of subjects) scores.set(id, SCORE.subject);
  return { scores, notes: new Map([...notes, ...stopped]) };
}

/** Follows messages backwards from a step to the timer or the operation that began the exchange. */
function originOf(trace: TraceLog, step: number): number {
  let origin = trace.event(step);
  for (let hops = 0; hops < HOPS_MAX && origin.kind === 'deliver'; hops++) {
    const earlier = trace.event(origin.cause).cause;
    if (earlier === 0) break;
    origin = trace.event(earlier);
  }
  return origin.id;
}

/**
 * Returns the first and the last messages that continue the work of a step. Those are its effects, and later messages
 * that repeat a rare number from them. For example, a server may send order 4711 again after a reconnection. The cause
 * of that message is the reconnection, and only the number connects it to the first attempt.
 *
 * @param effects the deliveries and losses that the step caused
 * @param messages the deliveries in which to look for its numbers
 */
function trailOf(
  trace: TraceLog,
  effects: readonly TraceEvent[],
  messages: readonly TraceEvent[],
): { readonly trail: readonly number[]; readonly notes: ReadonlyMap<number, string> } {
  const direct = effects.slice(0, 2 * TRAIL_END_MAX);
  const candidates = [...direct.filter(({ kind }) => kind === 'drop'), ...messages].sort((a, b) => a.id - b.id);
  const numbers = candidates.flatMap(({ id, cause }) =>
    Array.from(new Set(packetInWords(trace.event(cause)).match(/[\w-]*\d[\w-]*/g)), (value) => ({ id, value })),
  );
  const [identifier] = [...Map.groupBy(numbers, ({ value }) => value).values()]
    .filter((same) => same.length > 1 && same.length <= IDENTIFIED_MAX && direct.some(({ id }) => id === same[0]!.id))
    .sort((a, b) => a[0]!.id - b[0]!.id || b.length - a.length);
  const last = identifier?.at(-1);
  // The answer may follow after a timer or another message, so it is found by its direction and not by its cause.
  const to = last && trace.event(last.id);
  const answer = to && messages.find(({ cause, node, peer }) => cause > to.id && node === to.peer && peer === to.node);
  const all = [...new Set([...direct, ...(identifier ?? []), ...(answer ? [answer] : [])].map(({ id }) => id))];
  return {
    trail: all.sort((a, b) => a - b).filter((_, i) => i < TRAIL_END_MAX || i >= all.length - TRAIL_END_MAX),
    notes: new Map(last === undefined ? [] : [[last.id, `the last message with ${last.value}`]]),
  };
}
