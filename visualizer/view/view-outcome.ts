import { shownOutcome, type ShownOutcome } from '../../analysis/report/model/shown-verdict.js';
import type { ViewContext } from './view-context.js';

/** Returns the outcome of a branch. A lesson, and a branch with other settings, may be there to remove a violation. */
export function outcomeIn({ model, live, showsFuture }: ViewContext, branch = live?.shown.peek()): ShownOutcome {
  return shownOutcome(branch?.record ?? model.record, !showsFuture || branch?.label !== undefined);
}
