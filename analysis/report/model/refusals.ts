import type { TraceEvent } from '../../../engine/index.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';
import { effectsOf } from './step-effects.js';

/**
 * The number of causal links to follow to get from the delivery of a reply back to the step that produced the reply.
 * The send event lies between the two.
 */
const LINKS = 2;

/**
 * Explains why a node rejected something, such as a vote, a log entry or a ballot. `event` is either the step that made
 * the decision or the reply that reports it. Returns null if nothing was rejected or the protocol gives no reason.
 */
export function refusalBehind(
  events: readonly TraceEvent[],
  event: TraceEvent,
  positionOf: (id: number) => number | undefined,
): string | null {
  if (event.kind === 'mark') return null; // The description of a mark already includes the reason.
  let at = positionOf(event.id);
  for (let link = 0; link <= LINKS && at !== undefined; link++) {
    const step: TraceEvent | undefined = events[at];
    if (step === undefined) return null;
    // If the step gave several reasons, use the last one. For example, if a transaction first waited for a lock and was
    // then aborted to resolve a deadlock, the abort is what matters.
    const mark = effectsOf(events, at, 'mark').findLast(({ why }) => why !== undefined);
    if (mark !== undefined) return describeEvent(mark);
    if (!['deliver', 'send', 'ok', 'fail'].includes(step.kind) || (step.kind === 'deliver' && link > 0)) return null;
    at = positionOf(step.cause);
  }
  return null;
}
