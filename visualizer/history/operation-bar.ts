import type { Operation } from '../../report/model/operations.js';
import type { ColourName, Theme } from '../app/theme.js';
import { shortened, widthOf } from '../canvas/text-width.js';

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
export const OUTCOME_COLOURS: Readonly<Record<Operation['outcome'], ColourName>> = {
  ok: '--ok',
  fail: '--fail',
  unknown: '--unknown',
};

export interface OperationBar {
  /** Candidate labels. The first one that fits is drawn. */
  readonly texts: () => readonly string[];
  readonly outcome: Operation['outcome'];
  /** True if the operation is part of the evidence for a violation. */
  readonly isMarked: boolean;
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

/** Draws an operation from invocation to response. The bar is open on the right if there was no response. */
export function drawOperationBar(context: CanvasRenderingContext2D, bar: OperationBar, theme: Theme): void {
  const { outcome, isMarked, x0, x1, room, y } = bar;
  const alpha = context.globalAlpha;
  const isNarrow = x1 - x0 < OUTLINE_WIDTH_MIN && !isMarked;
  context.fillStyle = context.strokeStyle = theme[isMarked ? '--bad' : OUTCOME_COLOURS[outcome]];
  context.globalAlpha = alpha * (isNarrow ? 0.5 : outcome === 'fail' ? 0.1 : 0.24);
  context.fillRect(x0, y - OPERATION_BAR / 2, x1 - x0, OPERATION_BAR);
  context.globalAlpha = alpha;
  if (!isNarrow) drawEdge(context, bar);
  if (isMarked || Math.max(x1 - insideOf(bar), room - x1 - 6) >= TEXT_MIN) drawText(context, bar, theme);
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
function drawText(context: CanvasRenderingContext2D, bar: OperationBar, theme: Theme): void {
  const { outcome, isMarked, x0, x1, room, y } = bar;
  const sign = isMarked ? '✗ ' : outcome === 'fail' ? '⊘ ' : outcome === 'unknown' ? '? ' : '';
  context.font = `${isMarked ? '700' : '500'} 12.5px ${theme.sans}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  const inside = insideOf(bar);
  const within = (text: string): boolean => x1 - inside > widthOf(context, text) + 4;
  const beside = (text: string): boolean => isMarked || room - x1 - 6 > widthOf(context, text) + 4;
  const texts = bar.texts().map((one) => sign + one);
  const whole = texts.find((one) => within(one) || beside(one));
  const text = whole ?? (x1 - inside < TRUNCATED_LABEL_MIN ? '' : shortened(context, texts.at(-1)!, x1 - inside - 5));
  if (text === '') return;
  const fits = within(text);
  const isClipped = isMarked && x1 + 6 + widthOf(context, text) > bar.most;
  const at = fits ? inside : isClipped ? x0 - 6 - widthOf(context, text) : x1 + 6;
  if (!fits) {
    context.lineWidth = 4;
    context.strokeStyle = theme['--panel'];
    context.strokeText(text, at, y);
  }
  context.fillStyle = theme['--ink'];
  context.fillText(text, at, y);
}
