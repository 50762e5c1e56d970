import type { TraceEvent, TraceLog } from '../../../engine/index.js';
import { connectionOf, isRoutine, packetInWords } from './packet-in-words.js';

/**
 * Finds the requests that a server received twice, on different connections. A client retries because of its own timer,
 * so no chain of causes leads to the attempt that it has given up, although that attempt can take effect before the
 * retry or after it.
 *
 * @param steps the steps of the run, in order
 * @returns the ids of both deliveries of each request
 */
export function repeatedRequests(trace: TraceLog, steps: readonly TraceEvent[]): [number, number][] {
  const openings = [...trace.events(['send'])].filter(({ name }) => name === 'SYN');
  const clientOf = new Map(openings.map((opening) => [connectionOf(opening), opening.node]));
  const latest = new Map<string, TraceEvent>();
  return steps.flatMap((step): [number, number][] => {
    if (step.kind !== 'deliver') return [];
    const sent = trace.event(step.cause);
    // Without content, two messages with one label are not known to be the same request.
    if (!sent.decoded?.some(({ detail }) => detail) || isRoutine(sent)) return [];
    if (clientOf.get(connectionOf(sent)) !== sent.node) return [];
    const key = `${sent.node} ${step.node} ${packetInWords(sent)}`;
    const earlier = latest.get(key);
    latest.set(key, step);
    const isRepeated = earlier !== undefined && connectionOf(trace.event(earlier.cause)) !== connectionOf(sent);
    return isRepeated ? [[earlier.id, step.id]] : [];
  });
}
