import { placeOf } from '../../teaching/reader/find-in-run.js';
import type { LessonStep } from '../../teaching/reader/lesson.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { BEFORE } from '../playback/initial-view.js';
import type { ViewContext } from '../view/view-context.js';

/** If a single idle period would fill more than this fraction of the window, the axis switches to `steps` mode. */
const IDLE_FRACTION_MAX = 0.3;

/**
 * Moves the cursor to the position given by a lesson step. The visible window ends at that position, so that students
 * can predict what follows.
 */
export function openStep(
  { model, player, axis, pinnedNode, lowerPanel, viewMode }: ViewContext,
  until: LessonStep['until'],
  focus: LessonStep['focus'],
): void {
  const place = until === null ? null : placeOf(model, until);
  if (place !== null) {
    if (place.at >= 0 && model.timeOf(place.at) === place.time) player.goTo(place.at);
    else player.seek(place.time);
    const first = Math.max(0, place.at - BEFORE);
    if (longestIdleFraction(model, first, place.at) > IDLE_FRACTION_MAX) axis.setMode('steps');
    axis.show(axis.of(first), axis.ofTime(player.now.peek()));
  }
  // On the Stage, a selected node opens its actions, which would cover the picture.
  if (viewMode.peek() === 'inspect') pinnedNode.value = focus.find((name) => model.nodes.includes(name)) ?? null;
  if (focus.includes('clients')) lowerPanel.value = 'history';
  else if (focus.includes('load') && model.parts.length > 0) lowerPanel.value = 'load';
}

/** Returns the longest gap between events in `first..last`, as a fraction of that range's duration. */
function longestIdleFraction({ timeOf }: RunModel, first: number, last: number): number {
  let longest = 0;
  for (let at = first; at < last; at++) longest = Math.max(longest, timeOf(at + 1) - timeOf(at));
  return longest / Math.max(1, timeOf(last) - timeOf(first));
}
