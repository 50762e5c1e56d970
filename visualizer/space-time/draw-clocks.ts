import { logicalTimeAt, type LogicalClock } from '../../report/model/logical-clocks.js';
import { LabelSpace } from '../canvas/label-space.js';
import { outlinedText } from '../canvas/pen.js';
import { widthOf } from '../canvas/text-width.js';
import { GUTTER, type Drawing } from './space-time-geometry.js';

/** With more events in view, few of them would have room for a label. */
const EVENTS_MAX = 600;
const HEIGHT = 16;
/** With more lanes, a vector lists only the entries that are not zero, by name. */
const ENTRIES_MAX = 12;

/** Labels the send and receive events up to the position `until` with their logical time. */
export function drawClocks(drawing: Drawing, clock: LogicalClock, until: number): void {
  const { context, geometry, theme } = drawing;
  context.font = `650 13px ${theme.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'center';
  const last = Math.min(until, geometry.last);
  if (last - geometry.first <= EVENTS_MAX && drawLabels(drawing, clock, last)) return;
  context.textAlign = 'right';
  outlinedText(context, theme, 'Zoom in to see all clocks', geometry.width - 12, geometry.axisHeight + 8);
}

/** Returns false if some label had no room. */
function drawLabels({ context, model, axis, geometry, theme }: Drawing, clock: LogicalClock, last: number): boolean {
  const { lanes, laneHeight } = geometry;
  const space = new LabelSpace();
  const distances = laneHeight > 4 * HEIGHT ? [13, 14 + HEIGHT] : [12];
  let isComplete = true;
  for (let at = geometry.first; at <= last; at++) {
    const time = logicalTimeAt(model, at);
    const { node, peer = '', kind } = model.events[at]!;
    const [x, y] = [geometry.x(axis.of(at)), geometry.y(node ?? '')];
    if (time === undefined || y === undefined || x < GUTTER || x > geometry.width) continue;
    const entries =
      lanes.length > ENTRIES_MAX
        ? Object.entries(time.vector).map((entry) => entry.join(':'))
        : lanes.map((lane) => time.vector[lane] ?? 0);
    const text = clock === 'lamport' ? String(time.lamport) : `[${entries.join()}]`;
    const width = widthOf(context, text) + 6;
    // Keep the label away from the event's arrow, which leaves to the right or arrives from the left.
    const side = (geometry.y(peer) ?? y) > y ? -1 : 1;
    const left = Math.max(GUTTER, Math.min(kind === 'send' ? x + 7 - width : x - 7, geometry.width - width));
    const top = distances
      .map((one) => y + side * one - HEIGHT / 2)
      .find((one) => space.claim({ left, top: one, width, height: HEIGHT }));
    isComplete &&= top !== undefined;
    if (top === undefined) continue;
    context.fillStyle = theme['--ink'];
    context.fillRect(x - 0.5, y, 1, top - y);
    context.beginPath();
    context.arc(x, y, 3.5, 0, 2 * Math.PI);
    context.roundRect(left, top, width, HEIGHT, 4);
    context.fill();
    context.fillStyle = theme['--panel'];
    context.fillText(text, left + width / 2, top + HEIGHT / 2 + 0.5);
  }
  return isComplete;
}
