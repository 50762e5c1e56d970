import { parseDuration } from '../../engine/time.js';
import type { Plain, TraceEvent } from '../../engine/index.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { RunModel } from '../../report/model/run-model.js';
import { parseSearch } from '../../report/model/search.js';
import type { Check, Solution } from './lesson.js';

/** So much later a message comes that a solution delays. */
const LATER_US = 100_000;
const BEFORE = /^before\s+/;

/** Where in the run a step stands: the position of the last event that has happened, and the time. Null where no event is found. */
export function placeOf(model: RunModel, until: string): { readonly at: number; readonly time: number } | null {
  const time = parseDuration(until);
  if (time !== undefined) return { at: model.lastAt(time), time };
  const found = firstMatch(model.events, until.replace(BEFORE, ''), 0);
  if (found === null) return null;
  const at = BEFORE.test(until) ? found - 1 : found;
  return { at, time: model.timeOf(at) };
}

/** What came of a change by hand. */
export interface Done {
  readonly events: readonly TraceEvent[];
  /** So many events there were before the change, and so many when it was made. */
  readonly sameEvents: number;
  readonly changedEvents: number;
  readonly verdict: string;
}

/** Where something has come of a change that a task looks for: there is something to see. */
export function outcomeOf({ then }: Check, { events, changedEvents }: Done): number | null {
  return then === undefined ? null : firstMatch(events, then, changedEvents);
}

/** Is this what a task asks for? */
export function isDone(check: Check, done: Done): boolean {
  const { hand, then, verdict } = check;
  const { events, sameEvents, changedEvents } = done;
  return (
    (hand === undefined || firstMatch(events.slice(0, changedEvents), hand, sameEvents) !== null) &&
    (then === undefined || outcomeOf(check, done) !== null) &&
    (verdict === undefined || verdict === done.verdict)
  );
}

/** @returns null where a message is not on its way at this place */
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
        ? { do: does, sentBy: event.id, until: Math.ceil(model.timeOf(endedAt)) + LATER_US }
        : { do: does, sentBy: event.id };
  });
  return found;
}

/** The position of the first event from `from` on that a search finds. What a message says counts where it arrives, too. */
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
