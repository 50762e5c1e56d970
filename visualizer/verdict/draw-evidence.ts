import type { EvidenceArrow, EvidenceBar, EvidenceOrder } from '../../checkers/report/evidence-data.js';
import { firstAbove } from '../../analysis/report/model/interval-index.js';
import { arrowBetween, type BarPlace } from '../../analysis/report/html/arrow.js';
import { axisLabel, multiplesOf, roundStep } from '../../analysis/report/html/plots/scale.js';
import { clipped, fillTriangle, outlinedText } from '../canvas/pen.js';
import { drawOperationBars, OPERATION_BAR } from '../canvas/operation-bar.js';
import { shortened, widthOf } from '../canvas/text-width.js';
import type { Theme } from '../widgets/theme.js';
import { AXIS, NAME_COLUMN_WIDTH, STRIP, type EvidenceView } from './evidence-view.js';

const TICK_WIDTH = 110;
const OUTCOMES = { ok: 'ok', failed: 'fail', unknown: 'unknown' } as const;

/**
 * Draws the time axis, leaders, faults and operations. If a violation is selected, it also draws the violation's
 * dependency arrows. Otherwise, it draws the linearization points of the valid order that the checker found.
 */
export function drawEvidence(context: CanvasRenderingContext2D, view: EvidenceView, theme: Theme): void {
  const { width, height, head } = view;
  context.fillStyle = theme['--panel'];
  context.fillRect(0, 0, width, height);
  drawTimes(context, view, theme);
  drawBands(context, view, theme);
  clipped(context, [0, head, NAME_COLUMN_WIDTH - 6, height - head], () => drawNames(context, view, theme));
  clipped(context, [NAME_COLUMN_WIDTH - 4, head, width - NAME_COLUMN_WIDTH + 4, height - head], () => {
    view.lanes.value.forEach((lane, at) => {
      const y = view.y(at) + view.row / 2;
      if (y > head - view.row && y < height + view.row) drawLane(context, view, lane, y, theme);
    });
    if (view.finding === undefined) for (const order of view.orders) drawOrder(context, view, order, theme);
    else for (const arrow of view.finding.arrows) drawArrow(context, view, arrow, theme);
  });
}

/** Outlines the selected and hovered bars. */
export function drawSelection(context: CanvasRenderingContext2D, view: EvidenceView, theme: Theme): void {
  const { selected, hovered, head, width, height } = view;
  clipped(context, [NAME_COLUMN_WIDTH - 4, head, width - NAME_COLUMN_WIDTH + 4, height - head], () => {
    for (const [bar, line] of [[hovered.value, 1] as const, [selected.value, 2.5] as const]) {
      if (bar === null) continue;
      const [x0, x1] = [view.x(bar.from), view.x(view.endOf(bar))];
      context.strokeStyle = theme['--accent'];
      context.lineWidth = line;
      const y = view.y(bar.lane) + view.row / 2 - OPERATION_BAR / 2;
      context.strokeRect(x0 - 3.5, y - 3.5, Math.max(2, x1 - x0) + 7, OPERATION_BAR + 7);
    }
  });
}

function drawTimes(context: CanvasRenderingContext2D, view: EvidenceView, theme: Theme): void {
  const { data, from, to, width, height } = view;
  const step = roundStep(to.value - from.value, (width - NAME_COLUMN_WIDTH) / TICK_WIDTH, 1);
  context.font = `12px ${theme.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'center';
  for (const at of multiplesOf(step, Math.max(0, from.value), to.value)) {
    const x = view.x(at);
    context.fillStyle = theme['--line'];
    context.fillRect(x, AXIS - 4, 1, height - AXIS + 4);
    const label = data.timed ? axisLabel(at, step) : `event ${at}`;
    const half = widthOf(context, label) / 2;
    context.fillStyle = theme['--ink-2'];
    context.fillText(label, Math.min(x, width - half), AXIS / 2 - 1);
  }
}

/** Draws labelled strips for leaders and faults. A fault also shades the operations below it. */
function drawBands(context: CanvasRenderingContext2D, view: EvidenceView, theme: Theme): void {
  const { data, width, height, head, strips } = view;
  context.textAlign = 'left';
  for (const { from, to, row, kind, text } of data.bands) {
    const left = Math.max(NAME_COLUMN_WIDTH, view.x(from));
    const right = to === null ? width : Math.min(width, view.x(to));
    if (right < NAME_COLUMN_WIDTH || left > width) continue;
    const wide = Math.max(2, right - left);
    context.fillStyle = theme[kind === 'leader' ? '--leader' : '--fault'];
    context.globalAlpha = 0.07;
    if (kind === 'fault') context.fillRect(left, head, wide, height - head);
    context.globalAlpha = 0.28;
    const top = AXIS + row * STRIP;
    if (row < strips) context.fillRect(left, top, wide, STRIP - 2);
    context.globalAlpha = 1;
    context.fillStyle = theme['--ink'];
    if (row < strips) context.fillText(shortened(context, text, wide - 6), left + 4, top + STRIP / 2 - 0.5);
  }
}

function drawNames(context: CanvasRenderingContext2D, view: EvidenceView, theme: Theme): void {
  context.font = `600 13px ${theme.sans}`;
  context.fillStyle = theme['--ink'];
  view.data.lanes.forEach((name, lane) => {
    const y = view.y(lane);
    if (y > -view.row && y < view.height)
      context.fillText(shortened(context, name, NAME_COLUMN_WIDTH - 14), 4, y + view.row / 2);
  });
}

/**
 * Draws one client's operations. Operations that are not part of the violation are dimmed, and a bar that ends within a
 * pixel of the previous one is skipped.
 */
function drawLane(
  context: CanvasRenderingContext2D,
  view: EvidenceView,
  lane: readonly EvidenceBar[],
  y: number,
  theme: Theme,
): void {
  const { finding, width } = view;
  const [part, numbers] = [view.part.value, view.numbers.value];
  let drawnTo = -Infinity;
  for (const [i, bar] of lane.entries()) {
    const x0 = view.x(bar.from);
    const x1 = Math.max(x0 + 2, view.x(view.endOf(bar)));
    if (x0 > width) break;
    const isMarked = bar.id === finding?.fitsNowhere;
    if (x1 < NAME_COLUMN_WIDTH || (!isMarked && x1 < drawnTo + 1)) continue;
    drawnTo = x1;
    const next = lane[i + 1];
    const number = numbers.get(bar.id);
    const texts = (): string[] => [number === undefined ? bar.text : `${number}. ${bar.text}`];
    const room = next === undefined ? width : view.x(next.from);
    context.globalAlpha = finding === undefined || part.has(bar.id) ? 1 : 0.4;
    drawOperationBars(
      context,
      [
        {
          texts,
          outcome: OUTCOMES[bar.outcome],
          isMarked,
          isInconsistent: isMarked,
          x0,
          x1,
          room,
          y,
          least: NAME_COLUMN_WIDTH,
          most: width,
        },
      ],
      theme,
    );
  }
  context.globalAlpha = 1;
}

/** Draws each operation's linearization point. The points are joined by a line if only one order is shown. */
function drawOrder(context: CanvasRenderingContext2D, view: EvidenceView, order: EvidenceOrder, theme: Theme): void {
  const { operations, moments } = order;
  if (moments === null) return;
  const [from, to] = [view.from.value, view.to.value];
  const first = Math.max(0, firstAbove(moments, from) - 1);
  const points: { x: number; y: number; isWide: boolean }[] = [];
  for (let i = first; i < moments.length && (i === 0 || moments[i - 1]! <= to); i++) {
    const bar = view.byId.get(operations[i]!)!;
    const y = view.y(bar.lane) + view.row / 2 + OPERATION_BAR / 2;
    points.push({ x: view.x(moments[i]!), y, isWide: view.x(view.endOf(bar)) - view.x(bar.from) > 6 });
  }
  context.strokeStyle = theme['--accent'];
  context.fillStyle = theme['--accent'];
  context.lineWidth = 1;
  if (view.orders.length === 1) {
    context.globalAlpha = 0.6;
    context.beginPath();
    for (const { x, y } of points) context.lineTo(x, y);
    context.stroke();
    context.globalAlpha = 1;
  }
  for (const { x, y, isWide } of points) {
    if (!isWide) continue;
    context.beginPath();
    context.arc(x, y, 3.5, 0, 2 * Math.PI);
    context.fill();
  }
}

function drawArrow(context: CanvasRenderingContext2D, view: EvidenceView, arrow: EvidenceArrow, theme: Theme): void {
  const [from, to] = [view.byId.get(arrow.from), view.byId.get(arrow.to)];
  if (from === undefined || to === undefined) return;
  const placeOf = (bar: EvidenceBar): BarPlace => {
    const top = view.y(bar.lane) + (view.row - OPERATION_BAR) / 2;
    return { left: view.x(bar.from), right: view.x(view.endOf(bar)), top, bottom: top + OPERATION_BAR };
  };
  const { start, bend, end, name } = arrowBetween(placeOf(from), placeOf(to));
  context.strokeStyle = theme['--bad'];
  context.fillStyle = theme['--bad'];
  context.lineWidth = 1.5;
  context.beginPath();
  context.moveTo(...start);
  context.quadraticCurveTo(...bend, ...end);
  context.stroke();
  const angle = Math.atan2(end[1] - bend[1], end[0] - bend[0]);
  const barb = (side: number) => [end[0] - 9 * Math.cos(angle + side), end[1] - 9 * Math.sin(angle + side)] as const;
  fillTriangle(context, end, barb(-0.4), barb(0.4));
  context.font = `600 12px ${theme.sans}`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  outlinedText(context, theme, arrow.label, ...name);
}
