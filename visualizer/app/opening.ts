import { placeOf } from '../../teaching/reader/follow.js';
import type { Step } from '../../teaching/reader/lesson.js';
import type { RunModel } from '../../report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import type { ViewContext } from './view-context.js';

/** A window of so many events around what matters: more lines are a tangle. */
const BEFORE = 90;
const AFTER = 160;
/** So much of the window is free for what follows from a change. */
const AFTER_CHANGE = 0.4;
/** The events that led to a violation are worth more room. */
const BEFORE_VIOLATION = 260;
const AFTER_VIOLATION = 60;
/** Time is cut into so many slices, to see whether the run crowds in a few of them. */
const SLICES = 200;
const CROWDED = 0.35;
const CROWDED_EVENTS_MAX = 2_000;
/** A pause that takes more of the window than this leaves too little room for the rest. */
const PAUSE_MAX = 0.3;

/**
 * Opens a run where something happens: at its violation; otherwise right before the first fault or the first leader, or else at the first mark
 * of the protocol. Where events crowd at a few instants, the axis has a step for each event.
 */
export function openOnWhatMatters({ model, player, axis }: ViewContext): void {
  if (isCrowded(model)) axis.setMode('steps');
  const { story, roles, events } = model;
  const violation = story.find(({ kind }) => kind === 'violation');
  const first =
    violation ??
    story.find(({ kind }) => kind === 'fault') ??
    story.find(({ kind, at }) => kind === 'role' && roles.get(events[at]?.role?.name ?? '')?.leads === true) ??
    story.find(({ kind }) => kind === 'mark');
  if (first === undefined) player.seek(0);
  else player.goTo(first.kind === 'violation' || first.kind === 'mark' ? first.at : first.at - 1);
  const [before, after] = violation === undefined ? [BEFORE, AFTER] : [BEFORE_VIOLATION, AFTER_VIOLATION];
  const at = first?.at ?? 0;
  if (events.length > before + after) axis.show(axis.of(at - before), axis.of(at + after));
}

/** Opens the run of a step where the step says. What is yet to come is not shown: a class is to predict it. */
export function openStep(
  { model, player, axis, pinnedNode }: ViewContext,
  until: Step['until'],
  focus: Step['focus'],
): void {
  const place = until === null ? null : placeOf(model, until);
  if (place !== null) {
    if (place.at >= 0 && model.timeOf(place.at) === place.time) player.goTo(place.at);
    else player.seek(place.time);
    const first = Math.max(0, place.at - BEFORE);
    if (longestPause(model, first, place.at) > PAUSE_MAX) axis.setMode('steps');
    axis.show(axis.of(first), axis.ofTime(player.now.peek()));
  }
  pinnedNode.value = focus.find((name) => model.nodes.includes(name)) ?? null;
}

/** Moves the window where a change would be outside, or at its end with no room for what follows. */
export function leaveRoomAfter(axis: Axis, change: number): void {
  const [from, to] = [axis.from.peek(), axis.to.peek()];
  const end = change + AFTER_CHANGE * (to - from);
  if (change < from || end > to) axis.show(from + end - to, end);
}

/** The longest time without an event between two of them, as a share of the whole time between them. */
function longestPause({ timeOf }: RunModel, first: number, last: number): number {
  let longest = 0;
  for (let at = first; at < last; at++) longest = Math.max(longest, timeOf(at + 1) - timeOf(at));
  return longest / Math.max(1, timeOf(last) - timeOf(first));
}

function isCrowded({ times, endTime }: RunModel): boolean {
  if (times.length > CROWDED_EVENTS_MAX) return false;
  const slices = new Set(Array.from(times, (time) => Math.floor((time / endTime) * SLICES)));
  return slices.size < SLICES * CROWDED;
}
