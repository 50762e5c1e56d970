import type { RunModel } from '../../report/model/run-model.js';
import { actionOf, placeOf } from './follow.js';
import { PANELS, type Step } from './lesson.js';

/** What a step names and its run does not have. */
export function missingIn(model: RunModel, { until, focus, task }: Step): readonly string[] {
  const place = until === null ? undefined : placeOf(model, until);
  const nowhere = place === null ? [`until: no event of this run is found by ${JSON.stringify(until)}`] : [];
  const unknown = focus
    .filter((name) => !PANELS.includes(name) && !model.nodes.includes(name))
    .map((name) => `focus: ${JSON.stringify(name)} is neither a node nor a panel (${PANELS.join(', ')})`);
  const gone = (task?.solution ?? []).flatMap((one) =>
    place && 'message' in one && actionOf(one, model, place.at) === null
      ? [`solution: no message that is on its way there is found by ${JSON.stringify(one.message)}`]
      : [],
  );
  return [...nowhere, ...unknown, ...gone];
}
