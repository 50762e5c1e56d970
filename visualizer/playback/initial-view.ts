import type { RunModel } from '../../analysis/report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import type { ViewContext } from '../view/view-context.js';

/**
 * The number of events that the initial window shows before and after the point of interest. More would clutter the
 * diagram.
 */
export const BEFORE = 90;
const AFTER = 160;
/**
 * The fraction of the visible window that is kept to the right of the user's intervention, so that its consequences can
 * be seen.
 */
const AFTER_CHANGE = 0.4;
/** For a violation, show more of the events that led up to it. */
const BEFORE_VIOLATION = 260;
/** The window grows to this many earlier events, to show all operations of a counterexample. */
const BEFORE_PROOF_MAX = 1_000;
const AFTER_VIOLATION = 60;
/** To detect whether events are concentrated at a few instants, the run is divided into this many time slices. */
const SLICES = 200;
const CROWDED = 0.35;
const CROWDED_EVENTS_MAX = 2_000;

/**
 * Moves the cursor to the most interesting point of a run. In order of preference, this is the violation, the event
 * before the first fault, the event before the first leader is elected, or the first mark. If events are concentrated
 * at a few instants, the axis switches to `steps` mode.
 */
export function showPointOfInterest({ model, player, axis }: ViewContext): void {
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
  const proof = model.operations.find(
    ({ invoke, endsAt }) => model.counterexample.has(invoke) && endsAt > at - BEFORE_PROOF_MAX,
  );
  const from = Math.max(at - BEFORE_PROOF_MAX, Math.min(at - before, proof?.beginsAt ?? Infinity));
  if (events.length > before + after) axis.show(axis.of(from), axis.of(at + after));
}

/**
 * Scrolls the window, if necessary, so that the user's intervention is visible and there is space to the right of it.
 */
export function leaveRoomAfter(axis: Axis, change: number): void {
  const [from, to] = [axis.from.peek(), axis.to.peek()];
  const end = change + AFTER_CHANGE * (to - from);
  if (change < from || end > to) axis.show(from + end - to, end);
}

function isCrowded({ times, endTime }: RunModel): boolean {
  if (times.length > CROWDED_EVENTS_MAX) return false;
  const slices = new Set(Array.from(times, (time) => Math.floor((time / endTime) * SLICES)));
  return slices.size < SLICES * CROWDED;
}
