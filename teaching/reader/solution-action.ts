import type { RunPosition } from '../../engine/index.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { parseSearch } from '../../analysis/report/model/search.js';
import { placeOf } from './find-in-run.js';
import type { MessageSolution, Solution } from './lesson.js';

/** How long the `delay` action in a sample solution postpones a message by default, in microseconds. */
const DELAY_US = 100_000;

/** A solution names an action as its button does. */
const PAGE_ACTIONS = { deliver: 'deliver', drop: 'lose', duplicate: 'double' } as const;

/**
 * Returns the position at which a step's solution applies: its `until`, or else the start of the run. `at` is the index
 * of the last event before it. Returns null if no event matches `until`.
 */
export function solutionPlace(
  model: RunModel,
  until: string | null,
): { readonly at: number; readonly position: RunPosition } | null {
  const place = placeOf(model, until ?? '0 s');
  if (place === null) return null;
  const { at, time } = place;
  const event = model.events[at];
  return { at, position: time > (event?.time ?? 0) ? { time } : { event: event?.id ?? 0 } };
}

/**
 * Converts one item of a sample solution to an action to apply at event index `at`. Returns null if the item refers to
 * a message that is not in flight at that point.
 */
export function actionOf(solution: Solution, model: RunModel, at: number): PageAction | null {
  if (!('message' in solution)) return solution;
  const search = parseSearch(solution.message);
  let found: PageAction | null = null;
  model.messages.overlapping(at, at, ({ sentAt, endedAt }) => {
    const event = model.events[sentAt]!;
    if (found !== null || sentAt > at || endedAt <= at || search?.(event, event.body) !== true) return;
    found = messageAction(solution, event.id, model.timeOf(endedAt));
  });
  return found;
}

function messageAction(solution: MessageSolution, sentBy: number, dueUs: number): PageAction {
  if (solution.do === 'delay') return { do: 'delay', sentBy, until: solution.until ?? Math.ceil(dueUs) + DELAY_US };
  return solution.do === 'lie' ? { do: 'lie', sentBy, set: solution.set } : { do: PAGE_ACTIONS[solution.do], sentBy };
}
