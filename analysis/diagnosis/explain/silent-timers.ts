import type { TraceEvent, TraceLog } from '../../../engine/index.js';

/** A timer that has fired more than this many times is assumed to be periodic. */
const PERIODIC_THRESHOLD = 3;

/**
 * Finds the last firing of each periodic timer that a node forgot to set again. A firing qualifies if its handler did
 * nothing, the previous firing sent messages, and the next firing would have been due before the run ended. Nodes that
 * crashed or changed role after the previous firing are excluded.
 */
export function silentTimers(trace: TraceLog): ReadonlySet<number> {
  const setting = new Set(Array.from(trace.events(['timer']), ({ cause }) => cause));
  const sending = new Set(Array.from(trace.events(['send']), ({ cause }) => cause));
  const parts = [...trace.events(['crash', 'start', 'deliver', 'timer', 'sync', 'connection'])].filter(
    ({ kind, role }) => kind === 'crash' || role !== undefined,
  );
  const end = trace.length === 0 ? 0 : trace.event(trace.length).time;
  const firings = Map.groupBy(trace.events(['timer']), (event) => `${event.node} ${event.name} ${String(event.body)}`);
  const isForgotten = (all: readonly TraceEvent[]): boolean => {
    const [before, last] = [all.at(-2), all.at(-1)!];
    if (before === undefined || all.length <= PERIODIC_THRESHOLD || !sending.has(before.id)) return false;
    const pauses = all.slice(1).map(({ time }, i) => time - all[i]!.time);
    const isIdle = last.changes === undefined && !sending.has(last.id) && !setting.has(last.id);
    const isDue = last.time + Math.max(...pauses) < end;
    return isIdle && isDue && !parts.some(({ id, node }) => node === last.node && id > before.id);
  };
  return new Set([...firings.values()].filter(isForgotten).map((all) => all.at(-1)!.id));
}
