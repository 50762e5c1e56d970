import { parseDuration } from '../../engine/time.js';
import type { Plain, TraceEvent } from '../../engine/index.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { RunModel } from '../../report/model/run-model.js';
import { parseSearch } from '../../report/model/search.js';
import type { Check, Solution } from './lesson.js';

/** How long a solution's `delay` action postpones a message. */
const DELAY_US = 100_000;
const BEFORE = /^before\s+/;

/**
 * Resolves a step's `until` to the index of the last event that has happened, and the time. Returns null if no event
 * matches.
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
export interface Attempt {
  readonly events: readonly TraceEvent[];
  /** The number of events before the intervention, and the number just after it was applied. */
  readonly sameEvents: number;
  readonly changedEvents: number;
  readonly verdict: string;
}

/** Returns the index of the first event after the intervention that matches the check's `then`, or null. */
export function outcomeOf({ then }: Check, { events, changedEvents }: Attempt): number | null {
  return then === undefined ? null : firstMatch(events, then, changedEvents);
}

/** True if the intervention completes the task. */
export function isDone(check: Check, done: Attempt): boolean {
  const { action, then, verdict } = check;
  const { events, sameEvents, changedEvents } = done;
  return (
    (action === undefined || firstMatch(events.slice(0, changedEvents), action, sameEvents) !== null) &&
    (then === undefined || outcomeOf(check, done) !== null) &&
    (verdict === undefined || verdict === done.verdict)
  );
}

/**
 * Converts a solution step to an action at event index `at`. Returns null if no matching message is in flight there.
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
        : { do: does, sentBy: event.id };
  });
  return found;
}

/**
 * Returns the index of the first matching event at or after `from`. A message's content is matched on its delivery as
 * well as on its send.
 */
function firstMatch(events: readonly TraceEvent[], sought: string, from: number): number | null {
  const search = parseSearch(sought);
  const contents = new Map<number, Plain>();
  for (const [at, event] of events.entries()) {
    const { kind, msg, body } = event;
    if (kind === 'send' && msg !== undefined) contents.set(msg, body);
    const content = body ?? (msg === undefined ? undefined : contents.get(msg));
    if (at >= from && search?.(event, content) === true) return at;
  }
  return null;
}
