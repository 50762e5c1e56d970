import type { HistoryEvent, Value } from '../../engine/history.js';
import { isList, sameValue } from '../values.js';
import { andMore } from '../history/well-formed.js';
import { NO_PROCESS, type LocatedEvent } from './event-shape.js';
import { FormatError } from './format-error.js';

/**
 * Fills in process numbers and transaction invocations. Elle's example histories omit them, because Elle does not need
 * them.
 *
 * @throws FormatError if the missing information cannot be inferred unambiguously.
 */
export function inferMissingFields(events: readonly LocatedEvent[]): readonly LocatedEvent[] {
  const named = events.some(({ event }) => event.process === NO_PROCESS) ? withProcesses(events) : events;
  return hasOnlyCompletions(named) ? withInvocations(named) : named;
}

/**
 * Assigns process numbers to a history that has none. If invocations and completions alternate, they all belong to one
 * client. Otherwise each operation gets its own client, and each completion is paired with the only pending invocation
 * that matches it.
 */
function withProcesses(events: readonly LocatedEvent[]): readonly LocatedEvent[] {
  const missing = events.filter(({ event }) => event.process === NO_PROCESS);
  const clients = events.filter(({ event }) => event.process !== 'nemesis');
  if (missing.length < clients.length) throw withoutProcess(missing, 'Other events have a process.');
  const alternate = clients.every(({ event }, i) => (event.type === 'invoke') === (i % 2 === 0));
  let process = 0;
  // After an `info`, the client continues under a new process number, as in Jepsen.
  if (alternate) return events.map((one) => ofProcess(one, isLast(one.event) ? process++ : process));
  const open: { readonly asked: HistoryEvent; readonly process: number }[] = [];
  const ambiguous: LocatedEvent[] = [];
  const named = events.map((one) => {
    const { event } = one;
    if (event.process === 'nemesis') return one;
    const fitting = open.filter(({ asked }) => event.type !== 'invoke' && mayComplete(event, asked));
    if (fitting.length > 1) ambiguous.push(one);
    const [found] = fitting;
    if (found !== undefined) open.splice(open.indexOf(found), 1);
    const own = found?.process ?? process++;
    if (event.type === 'invoke') open.push({ asked: event, process: own });
    return ofProcess(one, own);
  });
  if (ambiguous.length > 0) throw withoutProcess(ambiguous, 'Several pending operations match this event.');
  return named;
}

function isLast({ process, type }: HistoryEvent): boolean {
  return process !== 'nemesis' && type === 'info';
}

function ofProcess({ event, line }: LocatedEvent, process: number): LocatedEvent {
  return { event: event.process === 'nemesis' ? event : { ...event, process }, line };
}

function mayComplete(event: HistoryEvent, asked: HistoryEvent): boolean {
  if (event.f !== asked.f || (event.key !== undefined && !sameValue(event.key, asked.key))) return false;
  return (
    asked.value === null || event.value === null || sameValue(withoutReads(event.value), withoutReads(asked.value))
  );
}

function withoutProcess(places: readonly LocatedEvent[], why: string): FormatError {
  return new FormatError({
    code: 'bad-event',
    line: places[0]?.line ?? 1,
    column: 1,
    value: `none${andMore(places.length)}`,
    expected: 'a process',
    hint: `${why} The process is needed to pair each completion with its invocation.`,
  });
}

function hasOnlyCompletions(events: readonly LocatedEvent[]): boolean {
  let found = false;
  for (const { event } of events) {
    if (event.process === 'nemesis') continue;
    if (event.type === 'invoke' || event.f !== 'txn') return false;
    found = true;
  }
  return found;
}

/**
 * Adds the missing invocations and renumbers the events. Each transaction is invoked as early as possible, immediately
 * after the previous transaction of the same process completed. This avoids imposing a real-time order on transactions
 * that may have overlapped.
 */
function withInvocations(events: readonly LocatedEvent[]): readonly LocatedEvent[] {
  const next = nextOfProcess(events);
  const all: LocatedEvent[] = [];
  const add = (event: HistoryEvent, line: number): void => {
    all.push({ event: { ...event, index: all.length }, line });
  };
  const invoke = (at: number | undefined, time: number): void => {
    if (at === undefined) return;
    const { event, line } = events[at] as LocatedEvent;
    const { error: _error, node: _node, ...asked } = event;
    add({ ...asked, type: 'invoke', time, value: withoutReads(event.value) }, line);
  };
  const begun = new Set<unknown>();
  for (const [at, { event }] of events.entries()) {
    if (event.process === 'nemesis' || begun.has(event.process)) continue;
    begun.add(event.process);
    invoke(at, events[0]?.event.time ?? 0);
  }
  for (const [at, { event, line }] of events.entries()) {
    add(event, line);
    invoke(next[at], event.time);
  }
  return all;
}

/** For each event, returns the position of the next event of the same process. */
function nextOfProcess(events: readonly LocatedEvent[]): readonly (number | undefined)[] {
  const next = new Array<number | undefined>(events.length);
  const last = new Map<unknown, number>();
  for (const [at, { event }] of events.entries()) {
    if (event.process === 'nemesis') continue;
    const before = last.get(event.process);
    if (before !== undefined) next[before] = at;
    last.set(event.process, at);
  }
  return next;
}

/** Returns a transaction as it was invoked, with null for every read result. */
function withoutReads(value: Value): Value {
  if (!isList(value)) return value;
  return value.map((step) =>
    isList(step) && String(step[0]).startsWith('r') ? [step[0] as Value, step[1] as Value, null] : step,
  );
}
