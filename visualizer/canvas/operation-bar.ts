import type { OperationSpan } from '../../analysis/report/model/operations.js';
import type { ColourName, Theme } from '../widgets/theme.js';
import { LabelSpace, type Box } from './label-space.js';
import { shortened, widthOf } from './text-width.js';

export const OPERATION_BAR = 20;
/** Bars narrower than this, in pixels, have no outline, because the outlines of adjacent bars would hide the fill. */
const OUTLINE_WIDTH_MIN = 8;
/** The minimum space, in pixels, in which a truncated label is still useful. */
const TRUNCATED_LABEL_MIN = 40;
/**
 * The minimum space for any label, in pixels. Without this limit, formatting labels that cannot fit would dominate the
 * frame time.
 */
const TEXT_MIN = 16;

/** Colours by outcome, used for history bars and for client lanes in the space-time diagram. */
export const OUTCOME_COLOURS: Readonly<Record<OperationSpan['outcome'], ColourName>> = {
  ok: '--ok',
  fail: '--fail',
  unknown: '--unknown',
};

export interface OperationBar {
  /** Candidate labels. The first one that fits is drawn. */
  readonly texts: () => readonly string[];
  readonly outcome: OperationSpan['outcome'];
  /** True if the operation is part of the evidence for a violation. */
  readonly isMarked: boolean;
  /** True for the marked operation that fits nowhere. */
  readonly isInconsistent: boolean;
  readonly x0: number;
  readonly x1: number;
  /** The x coordinate of the next bar in the row, or of the right edge. */
  readonly room: number;
  /** The vertical centre. */
  readonly y: number;
  /** The visible range of x coordinates. */
  readonly least: number;
  readonly most: number;
}

/** Draws the operations of one row, in order. No label covers another bar or label, and marked operations go first. */
export function drawOperationBars(
  context: CanvasRenderingContext2D,
  bars: readonly OperationBar[],
  theme: Theme,
): void {
  for (const bar of bars) drawBar(context, bar, theme);
  const space = new LabelSpace();
  for (const [i, bar] of bars.entries()) {
    const least = Math.max(bar.least, bars[i - 1]?.x1 ?? bar.least);
    if (bar.isMarked) drawText(context, { ...bar, least: Math.min(least, Math.max(bar.x0, bar.least)) }, theme, space);
  }
  for (const bar of bars) {
    const hasRoom = Math.max(bar.x1 - insideOf(bar), bar.room - bar.x1 - 6) >= TEXT_MIN;
    if (!bar.isMarked && hasRoom) drawText(context, bar, theme, space);
  }
}

function boxAt(left: number, width: number, y: number): Box {
  return { left, top: y - OPERATION_BAR / 2, width, height: OPERATION_BAR };
}

/** Draws an operation from invocation to response. The bar is open on the right if there was no response. */
function drawBar(context: CanvasRenderingContext2D, bar: OperationBar, theme: Theme): void {
  const { outcome, isMarked, x0, x1, y } = bar;
  const alpha = context.globalAlpha;
  const isNarrow = x1 - x0 < OUTLINE_WIDTH_MIN && !isMarked;
  context.fillStyle = context.strokeStyle = theme[isMarked ? '--bad' : OUTCOME_COLOURS[outcome]];
  context.globalAlpha = alpha * (isNarrow ? 0.5 : outcome === 'fail' ? 0.1 : 0.24);
  context.fillRect(x0, y - OPERATION_BAR / 2, x1 - x0, OPERATION_BAR);
  context.globalAlpha = alpha;
  if (!isNarrow) drawEdge(context, bar);
}

function insideOf({ x0, least }: OperationBar): number {
  return Math.max(x0, least) + 7;
}

function drawEdge(context: CanvasRenderingContext2D, { outcome, isMarked, x0, x1, y }: OperationBar): void {
  const top = y - OPERATION_BAR / 2;
  context.lineWidth = isMarked ? 2.5 : 1.5;
  context.setLineDash(outcome === 'unknown' ? [6, 4] : []);
  context.beginPath();
  context.moveTo(x1, top);
  context.lineTo(x0, top);
  context.lineTo(x0, top + OPERATION_BAR);
  context.lineTo(x1, top + OPERATION_BAR);
  if (outcome !== 'unknown') context.closePath();
  context.stroke();
  context.setLineDash([]);
  context.fillRect(x0 - 1, top - 1, 3, OPERATION_BAR + 2);
  if (outcome !== 'unknown') context.fillRect(x1 - 2, top - 1, 3, OPERATION_BAR + 2);
}

/** Draws the label inside or next to the bar. If it fits in neither place, it is truncated to the bar's width. */
function drawText(context: CanvasRenderingContext2D, bar: OperationBar, theme: Theme, space: LabelSpace): void {
  const { outcome, isMarked, isInconsistent, x1, y } = bar;
  const sign = isInconsistent ? '✗ ' : outcome === 'fail' ? '⊘ ' : outcome === 'unknown' ? '? ' : '';
  context.font = `${isMarked ? '700' : '500'} 12.5px ${theme.sans}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  const inside = insideOf(bar);
  const texts = bar.texts().map((one) => sign + one);
  if (x1 - inside >= TRUNCATED_LABEL_MIN) texts.push(shortened(context, texts.at(-1)!, x1 - inside - 5));
  if (isInconsistent) texts.push('✗');
  for (const text of texts) {
    const left = placeText(bar, widthOf(context, text), space);
    if (left === undefined) continue;
    if (left !== inside) {
      context.lineWidth = 6;
      context.strokeStyle = theme['--panel'];
      context.strokeText(text, left, y);
    }
    context.fillStyle = theme['--ink'];
    context.fillText(text, left, y);
    return;
  }
}

/** Claims space for a label and returns its left edge: inside the bar, after it or, for a marked bar, before it. */
function placeText(bar: OperationBar, width: number, space: LabelSpace): number | undefined {
  const { isMarked, x0, x1, room, y, least, most } = bar;
  const inside = insideOf(bar);
  const claim = (left: number): boolean => space.claim(boxAt(left - 2, width + 4, y));
  if (x1 - inside > width + 4 && claim(inside)) return inside;
  if (x1 + 10 + width < Math.min(most, room) && claim(x1 + 6)) return x1 + 6;
  const before = x0 - 6 - width;
  return isMarked && before >= least && claim(before) ? before : undefined;
}
