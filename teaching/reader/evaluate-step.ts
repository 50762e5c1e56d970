import type { TraceEvent } from '../../engine/index.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { RunModel } from '../../report/model/run-model.js';
import { parseSearch } from '../../report/model/search.js';
import { firstMatch } from './find-in-run.js';
import type { Check, Solution } from './lesson.js';

/** How long the `delay` action in a sample solution postpones a message, in microseconds. */
const DELAY_US = 100_000;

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
