import { crossAt, strokeSegments } from '../canvas/pen.js';
import { type Drawing, type Geometry, GUTTER } from '../canvas/space-time-geometry.js';
import { axisLabel, roundStep } from '../../analysis/report/html/plots/scale.js';
import { OUTCOME_COLOURS } from '../canvas/operation-bar.js';
import type { Theme } from '../widgets/theme.js';
import type { LabelSpace } from '../canvas/label-space.js';
import { shortened, widthOf } from '../canvas/text-width.js';

/** A fault band narrower than this, in pixels, has no label. */
const LABEL_MIN = 34;
const LABEL_STEP = 4;
/** The space reserved for a tick label, in pixels. */
const TICK_WIDTH = 96;

export function drawTicks({ context, axis, geometry, theme }: Drawing): void {
  const from = axis.from.value;
  const to = axis.to.value;
  const step = roundStep(to - from, (geometry.width - GUTTER) / TICK_WIDTH, 1);
  context.font = `12px ${theme.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'center';
  context.fillStyle = theme['--line'];
  for (let tick = Math.ceil(Math.max(0, from) / step) * step; tick <= Math.min(to, axis.end.value); tick += step) {
    const x = geometry.x(tick);
    context.fillStyle = theme['--line'];
    context.fillRect(x, geometry.axisHeight - 5, 1, geometry.height - geometry.axisHeight + 5);
    context.fillStyle = theme['--ink-2'];
    const label = axis.mode.value === 'time' ? axisLabel(tick, step) : `#${tick}`;
    // Shift labels at the edges inwards, so that neither the canvas nor a cursor at the end clips them.
    const rightmost = geometry.x(to) - widthOf(context, label) / 2 - 8;
    context.fillText(label, Math.min(Math.max(x, GUTTER + 18), rightmost), geometry.axisHeight / 2);
  }
}

function laneTop({ y, laneHeight, lanesTop }: Geometry, lane = ''): number {
  return (y(lane) ?? lanesTop) - laneHeight / 2;
}

/** Groups the lanes of a composed system. Every other copy is shaded, and a line is drawn above each part. */
export function drawParts({ context, model, geometry, theme }: Drawing): void {
  context.fillStyle = theme['--bg'];
  for (const [index, { nodes }] of model.parts.flatMap(({ copies }) => copies).entries())
    if (index % 2 === 0)
      context.fillRect(0, laneTop(geometry, nodes[0]), geometry.width, nodes.length * geometry.laneHeight);
  context.fillStyle = theme['--line-2'];
  for (const { copies } of model.parts) context.fillRect(0, laneTop(geometry, copies[0]!.nodes[0]), geometry.width, 1);
}

export function drawFaults({ context, model, axis, geometry, theme }: Drawing): void {
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  for (const [index, band] of model.faults.entries()) {
    if (band.endsAt < geometry.first || band.beginsAt > geometry.last) continue;
    const x0 = geometry.x(axis.of(band.beginsAt));
    const x1 = Math.max(x0 + 3, geometry.x(axis.of(band.endsAt)));
    const row = (model.faultRows[index] ?? 0) % geometry.faultRows;
    const y = geometry.faultTop + row * geometry.faultRow;
    context.fillStyle = theme['--fault'];
    context.globalAlpha = 0.09;
    if (band.groups.length > 0 || band.nodes.length === 0) {
      context.fillRect(x0, laneTop(geometry, model.nodes[0]), x1 - x0, model.nodes.length * geometry.laneHeight);
    } else {
      for (const node of band.nodes) {
        const middle = geometry.y(node);
        if (middle !== undefined) context.fillRect(x0, middle - geometry.laneHeight / 2, x1 - x0, geometry.laneHeight);
      }
    }
    context.globalAlpha = 0.2;
    context.fillRect(x0, y, x1 - x0, geometry.faultRow - 4);
    context.globalAlpha = 1;
    context.fillRect(x0, y, 3, geometry.faultRow - 4);
    labelInside(context, theme, band.says, x0 + 8, y + (geometry.faultRow - 4) / 2, x1 - 6);
  }
}

/**
 * Draws a band's label, keeping it visible when the band starts to the left of the window. The label is truncated or
 * omitted if it does not fit.
 */
function labelInside(
  context: CanvasRenderingContext2D,
  theme: Theme,
  text: string,
  from: number,
  y: number,
  to: number,
): void {
  const left = Math.max(from, GUTTER + 6);
  const room = to - left;
  if (room < LABEL_MIN) return;
  context.font = `12px ${theme.sans}`;
  context.fillStyle = theme['--ink'];
  context.fillText(shortened(context, text, room), left, y);
}

export function drawLanes(drawing: Drawing): void {
  const { context, model, geometry, theme } = drawing;
  for (const node of model.nodes) {
    drawStatuses(drawing, node);
    drawRoles(drawing, node);
  }
  for (const client of model.clients) {
    const y = geometry.y(client);
    if (y === undefined) continue;
    context.fillStyle = theme['--line-2'];
    context.fillRect(GUTTER, y - 0.5, geometry.width - GUTTER, 1);
  }
  drawClientOperations(drawing);
}

function drawStatuses({ context, model, axis, geometry, theme }: Drawing, node: string): void {
  const y = geometry.y(node);
  if (y === undefined) return;
  for (const span of model.lanes.get(node)?.statuses ?? []) {
    if (span.to < geometry.first || span.from > geometry.last) continue;
    const x0 = Math.max(geometry.x(axis.of(span.from)), GUTTER - 4);
    const x1 = Math.min(geometry.x(axis.of(span.to)), geometry.width + 4);
    context.strokeStyle = span.status === 'up' ? theme['--ink-3'] : theme['--line-2'];
    context.lineWidth = 1.5;
    const dashes = span.status === 'up' ? [] : span.status === 'paused' ? [8, 5] : [1.5, 6];
    strokeSegments(context, [{ x0, y0: y, x1, y1: y }], dashes);
    if (span.status === 'down') drawCrash(context, theme, geometry.x(axis.of(span.from)), y);
  }
}

export function drawCrash(context: CanvasRenderingContext2D, theme: Theme, x: number, y: number): void {
  context.strokeStyle = theme['--bad'];
  context.lineWidth = 2.5;
  strokeSegments(context, crossAt(x, y, 5));
}

function drawRoles({ context, model, axis, geometry, theme }: Drawing, node: string): void {
  const y = geometry.y(node);
  if (y === undefined) return;
  for (const span of model.lanes.get(node)?.roles ?? []) {
    if (span.to < geometry.first || span.from > geometry.last) continue;
    const style = model.roles.get(span.role.name);
    if (style === undefined || style.shape === 'circle') continue;
    // Only one role can have the circle, but the followers of every part should have a plain lane.
    if (style.colour === '--follower' && model.parts.length > 0) continue;
    const x0 = Math.max(geometry.x(axis.of(span.from)), GUTTER - 20);
    const x1 = Math.min(Math.max(x0 + 2, geometry.x(axis.of(span.to))), geometry.width + 20);
    const half = style.leads ? Math.min(8, 0.4 * geometry.laneHeight) : 5;
    context.fillStyle = theme[style.colour];
    context.globalAlpha = style.leads ? 0.9 : 0.75;
    context.beginPath();
    context.roundRect(x0, y - half, x1 - x0, half * 2, 4);
    context.fill();
    context.globalAlpha = 1;
  }
}

/** Draws the role and status labels on the lanes. Call this after the lines, so that none covers a label. */
export function drawLaneLabels({ context, model, axis, geometry, theme }: Drawing, space: LabelSpace): void {
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  for (const node of model.nodes) {
    const y = geometry.y(node);
    if (y === undefined) continue;
    for (const span of model.lanes.get(node)?.roles ?? []) {
      const style = model.roles.get(span.role.name);
      if (style?.leads !== true || span.to < geometry.first || span.from > geometry.last) continue;
      const term = span.role.term === undefined ? '' : `  ${model.termNameOf(node)} ${span.role.term}`;
      const left = Math.max(geometry.x(axis.of(span.from)), GUTTER);
      const room = Math.min(geometry.x(axis.of(span.to)), geometry.width) - left;
      context.font = `650 12px ${theme.sans}`;
      drawLabel(
        context,
        space,
        `${span.role.name}${term}`,
        left + 8,
        y,
        room - 10,
        theme[style.colour],
        theme['--on-role'],
      );
    }
    for (const span of model.lanes.get(node)?.statuses ?? []) {
      if (span.to < geometry.first || span.from > geometry.last) continue;
      if (span.status !== 'down' && span.status !== 'paused') continue;
      const left = Math.max(geometry.x(axis.of(span.from)), GUTTER);
      const room = Math.min(geometry.x(axis.of(span.to)), geometry.width) - left;
      context.font = `12px ${theme.sans}`;
      drawLabel(context, space, span.status, left + 10, y, room - 12, theme['--panel'], theme['--ink-2']);
    }
  }
}

function drawLabel(
  context: CanvasRenderingContext2D,
  space: LabelSpace,
  text: string,
  from: number,
  y: number,
  room: number,
  ground: string,
  ink: string,
): void {
  const width = widthOf(context, text);
  // The label moves to the right until it is clear of the others.
  const end = from + room - width - 8;
  let x = from;
  while (x <= end && !space.claim({ left: x - 4, top: y - 7, width: width + 8, height: 14 })) x += LABEL_STEP;
  if (x > end) return;
  context.fillStyle = ground;
  context.fillRect(x - 4, y - 7, width + 8, 14);
  context.fillStyle = ink;
  context.fillText(text, x, y + 0.5);
}

function drawClientOperations({ context, model, axis, geometry, theme }: Drawing): void {
  for (const operation of model.operations) {
    if (operation.client === null || operation.endsAt < geometry.first || operation.beginsAt > geometry.last) continue;
    const y = geometry.y(operation.client);
    if (y === undefined) continue;
    const x0 = geometry.x(axis.of(operation.beginsAt));
    const x1 = geometry.x(axis.of(operation.abandonedAt ?? operation.endsAt));
    context.fillStyle =
      theme[model.counterexample.has(operation.invoke) ? '--bad' : OUTCOME_COLOURS[operation.outcome]];
    context.beginPath();
    context.roundRect(x0, y - 4, Math.max(3, x1 - x0), 8, 3);
    context.fill();
  }
}
