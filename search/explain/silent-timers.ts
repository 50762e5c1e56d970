import type { TraceEvent, TraceLog } from '../../engine/index.js';

/** What has come back so often comes back for ever, unless a step forgets to set it. */
const OFTEN = 3;

/**
 * The last firings of timers that nodes forgot to set again: the step did nothing, though the one before sent messages, and by the end another
 * one was due. A node that has crashed, or plays another part now, has not forgotten anything.
 */
export function silentTimers(trace: TraceLog): ReadonlySet<number> {
  const setting = new Set(Array.from(trace.events(['timer']), ({ cause }) => cause));
  const sending = new Set(Array.from(trace.events(['send']), ({ cause }) => cause));
  const parts = [...trace.events(['crash', 'start', 'deliver', 'timer', 'sync', 'connection'])].filter(
    ({ kind, role }) => kind === 'crash' || role !== undefined,
  );
  const end = trace.length === 0 ? 0 : trace.event(trace.length).time;
  const firings = new Map<string, TraceEvent[]>();
  for (const event of trace.events(['timer'])) {
    const timer = `${event.node} ${event.name} ${String(event.body)}`;
    const all = firings.get(timer);
    if (all === undefined) firings.set(timer, [event]);
    else all.push(event);
  }
  const isForgotten = (all: readonly TraceEvent[]): boolean => {
    const [before, last] = [all.at(-2), all.at(-1)!];
    if (before === undefined || all.length <= OFTEN || !sending.has(before.id)) return false;
    const pauses = all.slice(1).map(({ time }, i) => time - all[i]!.time);
    const isIdle = last.changes === undefined && !sending.has(last.id) && !setting.has(last.id);
    const isDue = last.time + Math.max(...pauses) < end;
    return isIdle && isDue && !parts.some(({ id, node }) => node === last.node && id > before.id);
  };
  return new Set([...firings.values()].filter(isForgotten).map((all) => all.at(-1)!.id));
}
