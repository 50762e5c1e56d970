import type { ProcessId } from '../../engine/index.js';
import {
  abbreviateOperation,
  describeOperation,
  knownAt,
  type OperationSpan,
} from '../../analysis/report/model/operations.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import { drawOperationBars, type OperationBar } from '../canvas/operation-bar.js';
import { GUTTER, rightOfGutter } from '../canvas/space-time-geometry.js';
import type { Theme } from '../widgets/theme.js';

export const HISTORY_ROW = 32;

export interface HistoryRow {
  readonly process: ProcessId;
  readonly client: string | null;
  readonly operations: readonly OperationSpan[];
}

/** Returns one row per process, grouped by client and ordered by first operation. */
export function historyRows(operations: readonly OperationSpan[]): readonly HistoryRow[] {
  const byProcess = Map.groupBy(operations, ({ process }) => process);
  const rows = [...byProcess].map(([process, own]) => ({ process, client: own[0]!.client, operations: own }));
  const clients = [...new Set(operations.map((operation) => operation.client))].sort((a, b) =>
    (a ?? '') < (b ?? '') ? -1 : 1,
  );
  return rows.sort((a, b) => clients.indexOf(a.client) - clients.indexOf(b.client));
}

export interface HistoryFrame {
  readonly width: number;
  readonly height: number;
  /** How far the rows are scrolled, in pixels. */
  readonly top: number;
  x(coordinate: number): number;
}

export function historyFrame(axis: Axis, width: number, height: number, top: number): HistoryFrame {
  const from = axis.from.value;
  const scale = (width - GUTTER - 10) / (axis.to.value - from);
  return { width, height, top, x: (coordinate) => GUTTER + (coordinate - from) * scale };
}

/**
 * Draws the client history.
 *
 * @param until an event index; operations that complete after this event are drawn as still pending
 */
export function drawHistory(
  context: CanvasRenderingContext2D,
  model: RunModel,
  axis: Axis,
  rows: readonly HistoryRow[],
  frame: HistoryFrame,
  theme: Theme,
  until: number,
): void {
  for (const [index, row] of rows.entries()) {
    const y = index * HISTORY_ROW + HISTORY_ROW / 2 - frame.top;
    if (y < -HISTORY_ROW || y > frame.height + HISTORY_ROW) continue;
    context.textBaseline = 'middle';
    context.textAlign = 'left';
    context.font = `600 13px ${theme.sans}`;
    context.fillStyle = theme['--ink'];
    const name = row.client === null ? `process ${row.process}` : row.client;
    context.fillText(name, 4, row.client === null ? y : y - 6);
    if (row.client !== null) {
      context.font = `11px ${theme.sans}`;
      context.fillStyle = theme['--ink-2'];
      context.fillText(`process ${row.process}`, 4, y + 8);
    }
    context.fillStyle = theme['--line'];
    context.fillRect(GUTTER, y + HISTORY_ROW / 2 - 1, frame.width - GUTTER, 1);
    rightOfGutter(context, frame, () => drawRow(context, model, axis, row, frame, y, theme, until));
  }
}

function drawRow(
  context: CanvasRenderingContext2D,
  model: RunModel,
  axis: Axis,
  row: HistoryRow,
  frame: HistoryFrame,
  y: number,
  theme: Theme,
  until: number,
): void {
  const bars: OperationBar[] = [];
  let skippedTo = -Infinity;
  for (const [index, whole] of row.operations.entries()) {
    const operation = knownAt(whole, until);
    const x0 = frame.x(axis.of(operation.beginsAt));
    const x1 = Math.max(x0 + 2, operation.outcome === 'unknown' ? frame.width : frame.x(axis.of(operation.endsAt)));
    if (x1 < GUTTER || x0 > frame.width) continue;
    const isMarked = operation === whole && model.counterexample.has(operation.invoke);
    // When zoomed out, skip bars that end within a pixel of the previous one.
    if (!isMarked && x1 < skippedTo + 1) continue;
    skippedTo = x1;
    const next = row.operations[index + 1];
    const room = next === undefined ? frame.width : frame.x(axis.of(next.beginsAt));
    const texts = (): string[] => [describeOperation(operation), abbreviateOperation(operation)];
    const extent = { x0, x1, room, y, least: GUTTER, most: frame.width };
    const isInconsistent = isMarked && model.marked.has(operation.invoke);
    bars.push({ texts, outcome: operation.outcome, isMarked, isInconsistent, ...extent });
  }
  drawOperationBars(context, bars, theme);
}

export function operationAt(
  rows: readonly HistoryRow[],
  axis: Axis,
  frame: HistoryFrame,
  x: number,
  y: number,
): OperationSpan | undefined {
  const row = rows[Math.floor((y + frame.top) / HISTORY_ROW)];
  return row?.operations.findLast((operation) => {
    const x0 = frame.x(axis.of(operation.beginsAt));
    const x1 = operation.outcome === 'unknown' ? frame.width : frame.x(axis.of(operation.endsAt));
    return x >= x0 - 4 && x <= Math.max(x1, x0) + 4;
  });
}
