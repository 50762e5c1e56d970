/*
 * Writes the Stage's labels along the messages of a space-time diagram: the type above the line, and the values below.
 */
import type { JSX } from 'preact';
import { messageLabel, type MessageLabel } from '../model/message-label.js';
import type { RunModel } from '../model/run-model.js';
import { degreesOf, type MessageArrow, type Point } from './message-arrows.js';
import { INK, Label } from './picture.js';
import { tenths } from './plots/scale.js';
import { textWidth } from './plots/text-layout.js';

interface PlacedLabel extends MessageLabel {
  readonly arrow: MessageArrow;
  readonly centre: Point;
  /** Points along the label, which stand for its area. */
  readonly spine: readonly Point[];
}

/** The area that labels may use. */
interface Frame {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  readonly taken: readonly TakenLine[];
}

/** A horizontal text that labels must not cover, from its left end. */
export interface TakenLine extends Point {
  readonly width: number;
}

const FONT_SIZE = 10.5;
/** The distance that a label reaches from its line, on either side. */
const REACH = 12;
/** The positions along a line that are tried, best first. */
const FRACTIONS = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78, 0.14, 0.86];
/** A label may be this much longer than its line. */
const OVERHANG = 1.25;

/**
 * Labels as many messages as there is room for. The messages that one step sends with the same text share a label.
 *
 * @returns the labels, and the number of messages without one
 */
export function arrowLabels(
  model: RunModel,
  arrows: readonly MessageArrow[],
  frame: Frame,
): { readonly labels: JSX.Element[]; readonly unlabelled: number } {
  const textOf = ({ leg }: MessageArrow): string => JSON.stringify(messageLabel(model, leg));
  const broadcasts = Map.groupBy(arrows, (arrow) => `${model.events[arrow.leg.sentAt]!.cause} ${textOf(arrow)}`);
  const byText = [...Map.groupBy(broadcasts.values(), ([first]) => textOf(first!)).values()];
  // Each text gets a place once before any is repeated. A broadcast has several lines to choose from, so it comes late.
  const firsts = byText.map((same) => same[0]!).sort((a, b) => a.length - b.length);
  const inTurn = [...firsts, ...byText.flatMap((same) => same.slice(1))];
  const placed: PlacedLabel[] = [];
  let unlabelled = 0;
  for (const broadcast of inTurn) {
    const free = broadcast
      .flatMap((arrow) => candidatesOn(arrow, messageLabel(model, arrow.leg)))
      .filter((label) => isInFrame(label, frame) && !placed.some((other) => collide(label, other)));
    const costs = free.map((label) => crossings(label, arrows));
    const best = free[costs.indexOf(Math.min(...costs))];
    if (best === undefined) unlabelled += broadcast.length;
    else placed.push(best);
  }
  return { labels: placed.map(drawLabel), unlabelled };
}

function candidatesOn(arrow: MessageArrow, label: MessageLabel): PlacedLabel[] {
  const { start, end, leg } = arrow;
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  const width = Math.max(textWidth(label.name, FONT_SIZE), textWidth(label.values, FONT_SIZE));
  if (leg.from === leg.to || width > OVERHANG * length) return [];
  const along = (distance: number): Point => ({
    x: start.x + ((end.x - start.x) * distance) / length,
    y: start.y + ((end.y - start.y) * distance) / length,
  });
  const steps = Math.ceil(width / REACH);
  const fits = (fraction: number): boolean => fraction === 0.5 || Math.min(fraction, 1 - fraction) * length > width / 2;
  return FRACTIONS.filter(fits).map((fraction) => ({
    ...label,
    arrow,
    centre: along(fraction * length),
    spine: Array.from({ length: steps + 1 }, (_, i) => along(fraction * length + (i / steps - 0.5) * width)),
  }));
}

function isInFrame({ spine }: PlacedLabel, { left, right, top, bottom, taken }: Frame): boolean {
  const isFree = ({ x, y }: Point): boolean =>
    taken.every((line) => Math.abs(y - line.y) > 1.6 * REACH || x < line.x - REACH || x > line.x + line.width + REACH);
  return spine.every(
    (point) => point.x >= left && point.x <= right && point.y >= top && point.y <= bottom && isFree(point),
  );
}

function collide(a: PlacedLabel, b: PlacedLabel): boolean {
  return a.spine.some((p) => b.spine.some((q) => Math.hypot(p.x - q.x, p.y - q.y) < 1.8 * REACH));
}

/** Measures how much of a label lies on the lines of other messages. */
function crossings({ spine, arrow: own }: PlacedLabel, arrows: readonly MessageArrow[]): number {
  const others = arrows.filter((arrow) => arrow !== own && arrow.start.x <= own.end.x && arrow.end.x >= own.start.x);
  return spine.filter((point) => others.some((arrow) => distanceToLine(point, arrow) < REACH)).length;
}

function distanceToLine({ x, y }: Point, { start, end }: MessageArrow): number {
  const dx = end.x - start.x;
  const dy = end.y - start.y;
  const fraction = Math.max(0, Math.min(1, ((x - start.x) * dx + (y - start.y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(start.x + fraction * dx - x, start.y + fraction * dy - y);
}

function drawLabel({ name, values, centre, arrow }: PlacedLabel): JSX.Element {
  return (
    <g transform={`translate(${tenths(centre.x)} ${tenths(centre.y)}) rotate(${degreesOf(arrow.start, arrow.end)})`}>
      <Label x={0} y={-3.5} size={FONT_SIZE} anchor="middle" fill={values === '' ? INK.text : INK.quiet}>
        {name}
      </Label>
      {values === '' ? null : (
        <Label x={0} y={11} size={FONT_SIZE} anchor="middle">
          {values}
        </Label>
      )}
    </g>
  );
}
