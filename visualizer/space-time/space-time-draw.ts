import { append } from '../../base/maps.js';
import { shorten } from '../../engine/content/format-plain.js';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { firstAbove } from '../../analysis/report/model/interval-index.js';
import { messageColour, messageLegend } from '../../analysis/report/model/message-groups.js';
import { messageLabel } from '../../analysis/report/model/message-label.js';
import { isCallTimeout } from '../../analysis/diagnosis/event-in-words.js';
import { crossAt, fillTriangle, outlinedText, strokeSegments, type Segment } from '../canvas/pen.js';
import { drawFaults, drawLanes, drawLaneLabels, drawParts, drawTicks } from './space-time-lanes.js';
import { numberBoxes } from './draw-numbers.js';
import { drawHeartbeats } from './heartbeat-bands.js';
import { type Drawing, GUTTER, legSegment, rightOfGutter } from '../canvas/space-time-geometry.js';
import type { ColourName, Theme } from '../widgets/theme.js';
import { LabelSpace, rotatedBoxes } from '../canvas/label-space.js';
import { widthOf } from '../canvas/text-width.js';

/**
 * The maximum number of message lines drawn; more would be indistinguishable. Above this limit only every k-th message
 * is drawn, and a footnote says so.
 */
const LINES_MAX = 4_000;
const LOST_MAX = 1_500;
/** Timer ticks are omitted if more events than this are in view, because the ticks would merge into a solid band. */
const TICKS_EVENTS_MAX = 6_000;
/** A message line that is narrower than this, in pixels, has no label, because near-vertical labels would overlap. */
const LABELLED_WIDTH_MIN = 24;
/** Messages are labelled only if fewer than this are in view. */
const LABELLED_MAX = 48;
/** The positions along a message's line at which its label may be centred, in order of preference. */
const LABEL_POSITIONS = [0.42, 0.6, 0.28, 0.74];
/** A label that is too long for its line is shortened, but not to fewer characters than this. */
const LABEL_CHARACTERS_MIN = 14;
/**
 * The maximum number of flags (the symbols for protocol marks) in view. If there are more, none are drawn, because they
 * would hide the diagram. The story panel still lists every mark.
 */
const FLAGS_MAX = 300;
/** Flags that are closer together than this, in pixels, are drawn as a single flag. */
const FLAG_WIDTH = 10;
/** An upper bound on the width of a diagram, in pixels. */
const PIXELS_MAX = 1 << 16;

/** Heartbeats are not collapsed if more messages than this are in view, because identifying them would be too slow. */
const FOLDED_MAX = 12_000;

/** Statistics about the messages in view. */
export interface Drawn {
  /** Every `stride`-th message is drawn. */
  readonly stride: number;
  readonly messages: number;
  /** The number of heartbeats collapsed into bands. */
  readonly folded: number;
}

interface DrawOptions {
  readonly foldsHeartbeats: boolean;
  readonly differsAt: number | null;
  /** Logical clocks count heartbeats, which are then drawn, but not marks and timers, which are then hidden. */
  readonly showsClocks: boolean;
  /** The events that the overlay numbers. No label is drawn below a number. */
  readonly numbered?: readonly { readonly at: number }[] | undefined;
}

/** Draws the static layer: everything that does not depend on the cursor. */
export function drawSpaceTime(
  drawing: Drawing,
  { foldsHeartbeats, differsAt, showsClocks, numbered = [] }: DrawOptions,
): Drawn {
  const { context, axis, geometry } = drawing;
  drawParts(drawing);
  drawTicks(drawing);
  rightOfGutter(context, geometry, () => drawFaults(drawing));
  return rightOfGutter(context, geometry, () => {
    drawLanes(drawing);
    const space = new LabelSpace();
    for (const box of numberBoxes(drawing, numbered)) space.reserve(box);
    const { legs, ...drawn } = drawMessages(drawing, foldsHeartbeats && !showsClocks, space);
    if (!showsClocks) drawPoints(drawing, space);
    drawViolations(drawing);
    drawLaneLabels(drawing, space);
    if (legs.length < LABELLED_MAX) drawLegNames(drawing, legs, space);
    if (differsAt !== null) drawDifference(drawing, geometry.x(axis.of(differsAt)));
    return drawn;
  });
}

/** Draws the line at which this branch diverges from its parent. */
function drawDifference({ context, geometry, theme }: Drawing, x: number): void {
  if (x < GUTTER || x > geometry.width) return;
  context.strokeStyle = theme['--candidate'];
  context.fillStyle = theme['--candidate'];
  context.lineWidth = 2.5;
  strokeSegments(context, [{ x0: x, y0: geometry.axisHeight - 2, x1: x, y1: geometry.height }], [7, 4]);
  const says = 'first difference';
  context.font = `600 12px ${theme.sans}`;
  const width = widthOf(context, says) + 10;
  // Just after the user intervenes, the cursor is on this line. Offset the label so that the cursor does not cover it.
  const left = Math.min(x + 7, geometry.width - width);
  context.fillRect(left, 3, width, 18);
  context.fillStyle = theme['--on-role'];
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  context.fillText(says, left + 5, 12.5);
}

function drawMessages(
  drawing: Drawing,
  foldsHeartbeats: boolean,
  space: LabelSpace,
): Drawn & { readonly legs: readonly MessageLeg[] } {
  const { context, model, geometry, theme } = drawing;
  const all: MessageLeg[] = [];
  model.messages.overlapping(geometry.first - 1, geometry.last + 1, (leg) => void all.push(leg));
  const heartbeats = foldsHeartbeats && all.length <= FOLDED_MAX ? all.filter((leg) => model.background.has(leg)) : [];
  const folded = new Set(heartbeats);
  const legs = folded.size === 0 ? all : all.filter((leg) => !folded.has(leg));
  let lost = 0;
  for (const { outcome } of legs) if (outcome === 'lost') lost++;
  drawHeartbeats(drawing, heartbeats, space);
  const stride = Math.ceil(legs.length / LINES_MAX);
  const lostStride = Math.ceil(lost / LOST_MAX);
  const byColour = new Map<ColourName, MessageLeg[]>();
  const lostLegs: MessageLeg[] = [];
  for (const leg of legs) {
    // Sample by event index, so that the same messages stay visible while panning.
    if (leg.outcome === 'lost') {
      if (leg.sentAt % lostStride === 0) lostLegs.push(leg);
    } else if (leg.sentAt % stride === 0) {
      const colour = messageColour(model, leg.type);
      append(byColour, colour, leg);
    }
  }
  const few = legs.length < 260;
  context.lineWidth = few ? 1.4 : 1;
  context.globalAlpha = few ? 0.9 : legs.length < 1_200 ? 0.6 : 0.34;
  for (const [colour, group] of byColour) drawLegs(drawing, group, theme[colour], few);
  context.globalAlpha = few ? 0.95 : 0.7;
  drawLost(drawing, lostLegs, few);
  context.globalAlpha = 1;
  return { legs, stride, messages: legs.length, folded: heartbeats.length };
}

function drawLegs(
  { context, axis, geometry }: Drawing,
  legs: readonly MessageLeg[],
  colour: string,
  heads: boolean,
): void {
  context.strokeStyle = colour;
  context.fillStyle = colour;
  const segmentsOf = (outcome: MessageLeg['outcome']): Segment[] =>
    legs.flatMap((leg) => (leg.outcome === outcome ? (legSegment(geometry, axis, leg) ?? []) : []));
  const delivered = segmentsOf('delivered');
  strokeSegments(context, delivered);
  strokeSegments(context, segmentsOf('open'), [2, 4]);
  if (!heads) return;
  context.beginPath();
  for (const segment of delivered) {
    const angle = Math.atan2(segment.y1 - segment.y0, segment.x1 - segment.x0);
    context.moveTo(segment.x1, segment.y1);
    context.lineTo(segment.x1 - 8 * Math.cos(angle - 0.36), segment.y1 - 8 * Math.sin(angle - 0.36));
    context.lineTo(segment.x1 - 8 * Math.cos(angle + 0.36), segment.y1 - 8 * Math.sin(angle + 0.36));
  }
  context.fill();
}

function drawLost({ context, axis, geometry, theme }: Drawing, legs: readonly MessageLeg[], few: boolean): void {
  const size = few ? 4 : 2.6;
  const segments = legs.map((leg) => legSegment(geometry, axis, leg)).filter((segment) => segment !== undefined);
  context.strokeStyle = theme['--ink-3'];
  strokeSegments(context, segments, [3, 3]);
  context.strokeStyle = theme['--bad'];
  context.lineWidth = few ? 2 : 1.4;
  const crosses = segments.flatMap(({ x1, y1 }) => crossAt(x1, y1, size));
  strokeSegments(context, crosses);
}

/** Labels the message lines that are long enough and have a free stretch. */
function drawLegNames(
  { context, model, axis, geometry, theme }: Drawing,
  legs: readonly MessageLeg[],
  space: LabelSpace,
): void {
  context.font = `12px ${theme.sans}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  // If all messages have one type, only their contents tell them apart.
  const areAlike = legs.every(({ type }) => type === legs[0]!.type) && messageLegend(model).length === 1;
  for (const leg of legs) {
    const name = (areAlike && messageLabel(model, leg).values) || leg.type;
    const segment = legSegment(geometry, axis, leg);
    if (segment === undefined) continue;
    const length = Math.hypot(segment.x1 - segment.x0, segment.y1 - segment.y0);
    const fitting = Math.floor((name.length * (length - 40)) / widthOf(context, name));
    if (fitting < Math.min(name.length, LABEL_CHARACTERS_MIN)) continue;
    if (Math.abs(segment.x1 - segment.x0) < LABELLED_WIDTH_MIN) continue;
    const label = shorten(name, fitting);
    const { x0, y0, x1, y1 } = segment;
    const angle = Math.atan2(y1 - y0, x1 - x0);
    const width = widthOf(context, label);
    const middle = LABEL_POSITIONS.filter((part, i) => i === 0 || Math.min(part, 1 - part) * length > width / 2)
      .map((part) => ({ x: x0 + (x1 - x0) * part, y: y0 + (y1 - y0) * part }))
      .find(({ x, y }) => space.claim(...rotatedBoxes(x, y, angle, width, 12)));
    if (middle === undefined) continue;
    context.save();
    context.translate(middle.x, middle.y);
    context.rotate(angle);
    outlinedText(context, theme, label, 0, 0);
    context.restore();
  }
}

/**
 * Draws timers as ticks, the timeouts of calls as triangles, and protocol marks as flags. Ticks or flags that fall on
 * the same spot in a lane are drawn only once.
 */
function drawPoints(drawing: Drawing, space: LabelSpace): void {
  const { context, model, axis, geometry, theme } = drawing;
  const taken = new Set<number>();
  context.font = `12px ${theme.sans}`;
  context.textBaseline = 'alphabetic';
  context.textAlign = 'left';
  const crowded = geometry.last - geometry.first > TICKS_EVENTS_MAX;
  const labelled = geometry.last - geometry.first < 900;
  const flags: { readonly x: number; readonly y: number; readonly name: string }[] = [];
  const points = crowded ? model.marksAt : model.marksAndTimersAt;
  for (let offset = firstAbove(points, geometry.first - 1); points[offset]! <= geometry.last; offset += 1) {
    const at = points[offset]!;
    const { node, kind, name = '' } = model.events[at]!;
    const y = node === null ? undefined : geometry.y(node);
    if (y === undefined) continue;
    const x = geometry.x(axis.of(at));
    const isTimer = kind === 'timer';
    const pixel = 2 * (Math.round(isTimer ? x : x / FLAG_WIDTH) + Math.round(y) * PIXELS_MAX) + (isTimer ? 1 : 0);
    if (taken.has(pixel)) continue;
    taken.add(pixel);
    if (isCallTimeout(model.events[at]!)) drawTimeout(context, theme, x, y);
    else if (isTimer) {
      context.fillStyle = theme['--ink-2'];
      context.fillRect(x - 0.75, y - 9, 1.5, 9);
    } else flags.push({ x, y, name });
  }
  if (flags.length <= FLAGS_MAX) for (const flag of flags) drawFlag(context, theme, flag.x, flag.y);
  if (labelled) nameFlags(drawing, flags, space);
}

function drawTimeout(context: CanvasRenderingContext2D, theme: Theme, x: number, y: number): void {
  context.fillStyle = theme['--bad'];
  fillTriangle(context, [x, y], [x - 5, y - 9], [x + 5, y - 9]);
}

function drawFlag(context: CanvasRenderingContext2D, theme: Theme, x: number, y: number): void {
  context.fillStyle = theme['--accent'];
  context.fillRect(x - 0.75, y - 18, 1.5, 18);
  fillTriangle(context, [x, y - 18], [x + 9, y - 14.5], [x, y - 11]);
}

/** Labels each flag, unless the label would reach the next flag in its lane, the end of the axis or another label. */
function nameFlags(
  { context, axis, geometry, theme }: Drawing,
  flags: readonly { readonly x: number; readonly y: number; readonly name: string }[],
  space: LabelSpace,
): void {
  for (const [index, flag] of flags.entries()) {
    const next = flags.slice(index + 1, index + 40).find((other) => other.y === flag.y && other.x > flag.x + 2);
    const width = widthOf(context, flag.name);
    if ((next?.x ?? geometry.x(axis.to.value)) < flag.x + width + 16) continue;
    if (!space.claim({ left: flag.x, top: flag.y - 20, width: width + 16, height: 12 })) continue;
    outlinedText(context, theme, flag.name, flag.x + 12, flag.y - 10);
  }
}

function drawViolations({ context, model, axis, geometry, theme }: Drawing): void {
  for (const item of model.story) {
    if (item.kind !== 'violation' || item.at < geometry.first || item.at > geometry.last) continue;
    const x = geometry.x(axis.of(item.at));
    context.strokeStyle = theme['--bad'];
    context.fillStyle = theme['--bad'];
    context.lineWidth = 2;
    const top = geometry.axisHeight;
    strokeSegments(context, [{ x0: x, y0: top, x1: x, y1: geometry.height - 4 }]);
    fillTriangle(context, [x, top - 4], [x + 7, top - 17], [x - 7, top - 17]);
  }
}
