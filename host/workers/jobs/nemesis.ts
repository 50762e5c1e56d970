import type { NemesisNote } from '../../../checkers/index.js';
import type { Fault, History, HistoryEvent, Micros, Plain, TraceEvent, Value } from '../../../engine/index.js';
import { leads } from '../../../analysis/report/embed/leading-role.js';
import { withEarlierKey } from '../../../engine/faults/earlier-key.js';

/**
 * Converts faults and leadership changes into Jepsen nemesis events, such as `start-partition` and `stop-leader`.
 * Leadership changes are available only if the trace records node states.
 *
 * @param injected the injected faults, in order. Each fault is attached to the nemesis event that starts it, so that
 *   `splitbrain import` can replay the fault.
 */
export function nemesisOf(events: Iterable<TraceEvent>, injected: readonly Fault[] = []): HistoryEvent[] {
  const lines: HistoryEvent[] = [];
  const leading = new Map<string, NemesisNote | undefined>();
  let next = 0;
  const note = (time: Micros, f: string, value: NemesisNote): void => {
    lines.push({ index: lines.length, time, type: 'info', process: 'nemesis', f, value });
  };
  const noteFault = ({ name, time, why, body }: TraceEvent): void => {
    const { fault, family } = body as { readonly fault: number; readonly family: string };
    const details = { says: why ?? family, of: `fault ${fault}` };
    if (name === 'end') return note(time, `stop-${family}`, details);
    // If an event triggered the fault, the time stored in `injected` is one microsecond after that event.
    const exact = (injected[next]?.at ?? Infinity) <= time + 1 ? injected[next++] : undefined;
    note(
      time,
      `start-${family}`,
      exact === undefined ? details : { ...details, fault: withEarlierKey(exact) as unknown as Value },
    );
  };
  const noteLeadership = (time: Micros, node: string, now: NemesisNote | undefined): void => {
    const before = leading.get(node);
    if (now?.says === before?.says) return;
    if (before !== undefined) note(time, 'stop-leader', before);
    if (now !== undefined) note(time, 'start-leader', now);
    leading.set(node, now);
  };
  for (const event of events) {
    const { kind, node, name, time, role } = event;
    if (kind === 'fault' && (name === 'begin' || name === 'end')) noteFault(event);
    if (node === null) continue;
    if (kind === 'crash' || kind === 'halt') noteLeadership(time, node, undefined);
    else if (role !== undefined) noteLeadership(time, node, leadership(node, role));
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
