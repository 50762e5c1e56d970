import { parseDuration } from '../../engine/time.js';
import type { Plain, TraceEvent } from '../../engine/index.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { RunModel } from '../../report/model/run-model.js';
import { parseSearch } from '../../report/model/search.js';
import type { Check, Solution } from './lesson.js';

/** How long the `delay` action in a sample solution postpones a message, in microseconds. */
const DELAY_US = 100_000;
const BEFORE = /^before\s+/;

/**
 * Converts a step's `until` value to a position in the run. The position consists of a time and the index of the last
 * event that has happened by that time. Returns null if no event matches.
 */
export function placeOf(model: RunModel, until: string): { readonly at: number; readonly time: number } | null {
  const time = parseDuration(until);
  if (time !== undefined) return { at: model.lastAt(time), time };
  const found = firstMatch(model.events, until.replace(BEFORE, ''), 0);
  if (found === null) return null;
  const at = BEFORE.test(until) ? found - 1 : found;
  return { at, time: model.timeOf(at) };
}

/** The outcome of a student's intervention. */
export interface StudentAttempt {
  readonly events: readonly TraceEvent[];
  /** The run's event count just before the intervention (`sameEvents`) and just after it (`changedEvents`). */
  readonly sameEvents: number;
  readonly changedEvents: number;
  readonly verdict: string;
}

/**
 * Returns the index of the first event after the student's intervention that matches the check's `then` query, or null
 * if there is none.
 */
export function outcomeOf({ then }: Check, { events, changedEvents }: StudentAttempt): number | null {
  return then === undefined ? null : firstMatch(events, then, changedEvents);
}

/** True if the intervention completes the task. */
export function isDone(check: Check, done: StudentAttempt): boolean {
  const { action, then, verdict } = check;
  const { events, sameEvents, changedEvents } = done;
  return (
    (action === undefined || firstMatch(events.slice(0, changedEvents), action, sameEvents) !== null) &&
    (then === undefined || outcomeOf(check, done) !== null) &&
    (verdict === undefined || verdict === done.verdict)
  );
}

/**
 * Converts one item of a sample solution to an action to apply at event index `at`. Returns null if the item refers to
 * a message that is not in flight at that point.
 */
export function actionOf(solution: Solution, model: RunModel, at: number): PageAction | null {
  if (!('message' in solution)) return solution;
  const { message, do: does } = solution;
  const search = parseSearch(message);
  let found: PageAction | null = null;
  model.messages.overlapping(at, at, ({ sentAt, endedAt }) => {
    const event = model.events[sentAt]!;
    if (found !== null || sentAt > at || endedAt <= at || search?.(event, event.body) !== true) return;
    found =
      does === 'delay'
        ? { do: does, sentBy: event.id, until: Math.ceil(model.timeOf(endedAt)) + DELAY_US }
        : does === 'lie'
          ? { do: does, sentBy: event.id, set: solution.set }
          : { do: does, sentBy: event.id };
  });
  return found;
}

/**
 * Returns the index of the first matching event at or after `from`. A search for a message's content matches the
 * delivery event as well as the send event.
 */
function firstMatch(events: readonly TraceEvent[], query: string, from: number): number | null {
  const search = parseSearch(query);
  const contents = new Map<number, Plain>();
  for (const [at, event] of events.entries()) {
    const { kind, msg, body } = event;
    if (kind === 'send' && msg !== undefined) contents.set(msg, body);
    const content = body ?? (msg === undefined ? undefined : contents.get(msg));
    if (at >= from && search?.(event, content) === true) return at;
  }
  return null;
}
