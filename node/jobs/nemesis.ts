import type { NemesisNote } from '../../checkers/index.js';
import type { Fault, History, HistoryEvent, Micros, Plain, TraceEvent, Value } from '../../engine/index.js';
import { leads } from '../../report/embed/leading-role.js';

/**
 * What broke, and who led (in a trace of states, which knows roles), as Jepsen's nemesis would write it: from `start-partition` to
 * `stop-partition`, from `start-leader` to `stop-leader`.
 *
 * @param struck the faults themselves, in their order; each stands beside the words, for `import`
 */
export function nemesisOf(events: Iterable<TraceEvent>, struck: readonly Fault[] = []): HistoryEvent[] {
  const lines: HistoryEvent[] = [];
  const leading = new Map<string, NemesisNote>();
  let next = 0;
  const note = (time: Micros, f: string, value: NemesisNote): void => {
    lines.push({ index: lines.length, time, type: 'info', process: 'nemesis', f, value });
  };
  for (const { kind, node, name, time, why, body, role } of events) {
    if (kind === 'fault' && (name === 'begin' || name === 'end')) {
      const { fault, family } = body as { readonly fault: number; readonly family: string };
      const said = { says: why ?? family, of: `fault ${fault}` };
      // A fault that struck upon an event is a microsecond later by itself.
      const itself = name === 'begin' && (struck[next]?.at ?? Infinity) <= time + 1 ? struck[next++] : undefined;
      const value = itself === undefined ? said : { ...said, fault: itself as unknown as Value };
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

/** Both in the order of their times, counted anew. What broke at the same instant comes first. */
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
