import type { RunModel } from '../../analysis/report/model/run-model.js';
import { actionOf, solutionPlace } from './solution-action.js';
import { PANELS, type LessonStep } from './lesson.js';

/**
 * Returns an error message for each event, node or message that a lesson step refers to but that does not exist in the
 * step's run.
 *
 * @param until the position that the step shows, which an earlier step may have given
 */
export function missingIn(model: RunModel, step: LessonStep, until: string | null): readonly string[] {
  const place = solutionPlace(model, until);
  const hasOwnError = place === null && step.until !== null;
  const untilErrors = hasOwnError ? [`until: no event in this run matches ${JSON.stringify(until)}`] : [];
  const focusErrors = step.focus
    .filter((name) => !PANELS.includes(name) && !model.nodes.includes(name))
    .map((name) => `focus: ${JSON.stringify(name)} is neither a node nor a panel (${PANELS.join(', ')})`);
  const solutionErrors = (step.task?.solution ?? []).flatMap((one) =>
    place && 'message' in one && actionOf(one, model, place.at) === null
      ? [`solution: no message in flight at this step matches ${JSON.stringify(one.message)}`]
      : [],
  );
  return [...untilErrors, ...focusErrors, ...solutionErrors];
}
