import type { NemesisNote } from '../../../checkers/index.js';
import type { Fault, History, HistoryEvent, Micros, Plain, TraceEvent, Value } from '../../../engine/index.js';
import { leads } from '../../../report/embed/leading-role.js';

/**
 * Converts faults and leadership changes into Jepsen nemesis events, such as `start-partition` and `stop-leader`.
 * Leadership changes are available only if the trace records node states.
 *
 * @param injected the injected faults, in order. Each fault is attached to the nemesis event that starts it, so that
 *   `splitbrain import` can replay the fault.
 */
export function nemesisOf(events: Iterable<TraceEvent>, injected: readonly Fault[] = []): HistoryEvent[] {
  const lines: HistoryEvent[] = [];
  const leading = new Map<string, NemesisNote>();
  let next = 0;
  const note = (time: Micros, f: string, value: NemesisNote): void => {
    lines.push({ index: lines.length, time, type: 'info', process: 'nemesis', f, value });
  };
  for (const { kind, node, name, time, why, body, role } of events) {
    if (kind === 'fault' && (name === 'begin' || name === 'end')) {
      const { fault, family } = body as { readonly fault: number; readonly family: string };
      const details = { says: why ?? family, of: `fault ${fault}` };
      // If an event triggered the fault, the time stored in `injected` is one microsecond after that event.
      const exact = name === 'begin' && (injected[next]?.at ?? Infinity) <= time + 1 ? injected[next++] : undefined;
      const value = exact === undefined ? details : { ...details, fault: exact as unknown as Value };
      note(time, `${name === 'begin' ? 'start' : 'stop'}-${family}`, value);
    }
    if (node === null) continue;
    const led = leading.get(node);
    const down = kind === 'crash' || kind === 'halt';
    const now = down ? undefined : role === undefined ? led : leadership(node, role);
    if (now?.says === led?.says) continue;
    if (led !== undefined) note(time, 'stop-leader', led);
    if (now === undefined) leading.delete(node);
    else {
      leading.set(node, now);
      note(time, 'start-leader', now);
    }
  }
  return lines;
}

function leadership(
  node: string,
  { name, term }: { readonly name: string; readonly term?: Plain },
): NemesisNote | undefined {
  if (!leads(name)) return undefined;
  return { says: `${node}: ${name}${term === undefined ? '' : ` (${String(term)})`}`, of: node };
}

/** Merges two histories by time and renumbers the events. On a tie, the nemesis event comes first. */
export function withNemesis(history: History, nemesis: History): HistoryEvent[] {
  const merged: HistoryEvent[] = [];
  let next = 0;
  for (const event of history) {
    for (; next < nemesis.length && nemesis[next]!.time <= event.time; next++) merged.push(nemesis[next]!);
    merged.push(event);
  }
  merged.push(...nemesis.slice(next));
  return merged.map((event, index) => ({ ...event, index }));
}
