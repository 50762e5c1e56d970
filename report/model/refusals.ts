import type { TraceEvent } from '../../engine/index.js';
import { describeEvent } from './sentences.js';

/** From an answer that arrives back over its sending to the step that gave it. */
const LINKS = 2;

/**
 * Why not? The rule by which a node refused something in the step that `event` is or answers: a vote, an entry, a ballot. Null where nothing
 * was refused, or the protocol does not say why.
 */
export function refusalBehind(
  events: readonly TraceEvent[],
  event: TraceEvent,
  positionOf: (id: number) => number | undefined,
): string | null {
  if (event.kind === 'mark') return null; // The sentence of the event says it.
  let at = positionOf(event.id);
  for (let link = 0; link <= LINKS && at !== undefined; link++) {
    const step: TraceEvent | undefined = events[at];
    if (step === undefined) return null;
    // The last one: a transaction that waited for a lock, and was then a deadlock's victim, was aborted.
    const mark = marksOf(events, at).findLast(({ why }) => why !== undefined);
    if (mark !== undefined) return describeEvent(mark);
    if (!['deliver', 'send', 'ok', 'fail'].includes(step.kind) || (step.kind === 'deliver' && link > 0)) return null;
    at = positionOf(step.cause);
  }
  return null;
}

/** What a step marks follows it at once. */
function marksOf(events: readonly TraceEvent[], at: number): readonly TraceEvent[] {
  const { id, time } = events[at]!;
  const marks: TraceEvent[] = [];
  for (let next = at + 1; next < events.length; next++) {
    const event = events[next]!;
    if (event.time !== time || event.cause < id) break;
    if (event.kind === 'mark' && event.cause === id) marks.push(event);
  }
  return marks;
}
