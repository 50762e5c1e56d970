import type { JSX, RefObject } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { useSignal, type Signal } from '@preact/signals';
import { formatDuration } from '../../engine/index.js';
import { describeOperation, type OperationSpan } from '../../analysis/report/model/operations.js';
import { readEvidence } from '../../analysis/report/model/evidence.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import { drawHistory, historyFrame, historyRows, HISTORY_ROW, operationAt, type HistoryFrame } from './history-draw.js';
import { GUTTER } from '../canvas/space-time-geometry.js';
import { hideFuture, cursorCoordinate } from '../space-time/space-time-overlay.js';
import { theme } from '../widgets/theme.js';
import { useLayers, useSize } from '../canvas/use-canvas.js';
import { useAxisGestures, type GestureHandlers } from '../canvas/use-axis-gestures.js';
import { LowerPanelChoice } from '../view/lower-panel.js';
import { goTo } from '../playback/go-to.js';
import { useRun } from '../view/view-context.js';

const EVERY_KEY = '';

interface Tip {
  readonly x: number;
  readonly y: number;
  readonly operation: OperationSpan;
}

/** The client history panel: one row per process, and one bar per operation from invocation to response. */
export function ClientHistory(): JSX.Element {
  const { model, player, showsFuture } = useRun();
  const keys = useMemo(
    () => [
      ...new Set(
        model.operations
          .filter((operation) => operation.key !== undefined)
          .map((operation) => formatPlain(operation.key, 30)),
      ),
    ],
    [model],
  );
  const key = useSignal(EVERY_KEY);
  const marked = model.operations.filter(
    ({ invoke, endsAt }) => model.marked.has(invoke) && (showsFuture || endsAt <= player.cursor.value),
  );
  const rows = useMemo(
    () =>
      historyRows(
        model.operations.filter((operation) => key.value === EVERY_KEY || formatPlain(operation.key, 30) === key.value),
      ),
    [model, key.value],
  );
  return (
    <section class="panel history" aria-labelledby="history-title">
      <header class="panel-head">
        <h2 id="history-title">Client history</h2>
        <ul class="legend" aria-label="Outcomes">
          <li>
            <span class="bar-swatch ok" /> ok
          </li>
          <li>
            <span class="bar-swatch fail" /> ⊘ failed
          </li>
          <li>
            <span class="bar-swatch unknown" /> ? unknown
          </li>
          {marked.length > 0 ? (
            <li>
              <span class="bar-swatch bad" /> counterexample
            </li>
          ) : null}
        </ul>
        {keys.length > 1 ? (
          <label class="inline-label">
            key{' '}
            <select value={key.value} onChange={(event) => (key.value = event.currentTarget.value)}>
              <option value={EVERY_KEY}>all</option>
              {keys.map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </select>
          </label>
        ) : null}
        <LowerPanelChoice />
      </header>
      <MarkedOperations marked={marked} />
      {rows.length === 0 ? <p class="quiet">This run has no client operations.</p> : <HistoryCanvas rows={rows} />}
    </section>
  );
}

function MarkedOperations({ marked }: { readonly marked: readonly OperationSpan[] }): JSX.Element | null {
  const view = useRun();
  const { model } = view;
  if (marked.length === 0) return null;
  const explanations = model.record.footer.violations.flatMap(
    (violation) => readEvidence(violation.evidence).explanation ?? [],
  );
  return (
    <div class="marked" data-testid="marked-operations">
      {marked.map((operation) => (
        <button
          type="button"
          key={operation.invoke}
          class="marked-operation"
          onClick={() => goTo(view, operation.endsAt < model.events.length ? operation.endsAt : operation.beginsAt)}
        >
          <span aria-hidden="true">✗</span> {describeOperation(operation)} by{' '}
          {operation.client ?? `process ${operation.process}`} is inconsistent
        </button>
      ))}
      {explanations.map((explanation) => (
        <p key={explanation}>{explanation}</p>
      ))}
    </div>
  );
}

function HistoryCanvas(props: { readonly rows: ReturnType<typeof historyRows> }): JSX.Element {
  const { rows } = props;
  const { model, player, axis, showsFuture } = useRun();
  const until = (): number => (showsFuture ? Infinity : player.cursor.value);
  const scroller = useRef<HTMLDivElement>(null);
  const surface = useRef<HTMLDivElement>(null);
  const base = useRef<HTMLCanvasElement>(null);
  const over = useRef<HTMLCanvasElement>(null);
  const size = useSize(scroller);
  const frame = useRef<HistoryFrame | null>(null);
  const tip = useSignal<Tip | null>(null);

  const redraw = useLayers(
    size,
    rows,
    {
      canvas: base,
      watch: () => void [axis.from.value, axis.to.value, axis.mode.value, theme.value, until()],
      draw(context) {
        frame.current = historyFrame(axis, size.width, size.height, scroller.current?.scrollTop ?? 0);
        drawHistory(context, model, axis, rows, frame.current, theme.value, until());
      },
    },
    {
      canvas: over,
      watch: () => void [player.now.value, player.cursor.value],
      draw(context) {
        const x = frame.current?.x(cursorCoordinate(model, axis, player)) ?? 0;
        if (frame.current !== null && !showsFuture)
          hideFuture(context, model, axis, player, frame.current, theme.value);
        if (x < GUTTER) return;
        context.fillStyle = theme.value['--accent'];
        context.fillRect(x - 1, 0, 2, size.height);
      },
    },
  );
  useRowOfCursor(rows, scroller);
  const handlers = useHandlers(rows, scroller, frame, tip);
  useAxisGestures(surface, axis, handlers);
  return (
    <div
      class="scroll-y"
      ref={scroller}
      onScroll={redraw}
      tabIndex={0}
      role="group"
      aria-label={`Client history: ${model.operations.length} operations by ${rows.length} processes, on the same axis as the messages.`}
    >
      <div class="surface sticky-canvases" ref={surface} style={`height: ${rows.length * HISTORY_ROW}px`}>
        <div class="stick">
          <canvas ref={base} aria-hidden="true" />
          <canvas ref={over} aria-hidden="true" />
        </div>
        {tip.value === null ? null : (
          <div class="tip" style={tipPlace(tip.value.x, tip.value.y, size.width)}>
            <OperationTip operation={tip.value.operation} />
          </div>
        )}
      </div>
    </div>
  );
}

/** Scrolls to the row of an inconsistent operation when the cursor reaches that operation. */
function useRowOfCursor(rows: ReturnType<typeof historyRows>, scroller: RefObject<HTMLElement | null>): void {
  const { model, player } = useRun();
  useEffect(() => {
    const rowAt = new Map<number, number>();
    for (const [row, { operations }] of rows.entries()) {
      for (const { invoke, beginsAt, endsAt } of operations)
        if (model.marked.has(invoke)) rowAt.set(beginsAt, row).set(endsAt, row);
    }
    return player.cursor.subscribe((cursor) => {
      const row = rowAt.get(cursor);
      const box = scroller.current;
      if (row !== undefined && box !== null) box.scrollTop = (row + 0.5) * HISTORY_ROW - box.clientHeight / 2;
    });
  }, [rows]);
}

/** Returns the pointer handlers for the history canvas. */
function useHandlers(
  rows: ReturnType<typeof historyRows>,
  scroller: RefObject<HTMLElement | null>,
  frame: RefObject<HistoryFrame | null>,
  tip: Signal<Tip | null>,
): RefObject<GestureHandlers | null> {
  const { model, player, axis, showsFuture } = useRun();
  const handlers = useRef<GestureHandlers | null>(null);
  const hit = (x: number, y: number): OperationSpan | undefined => {
    const top = scroller.current?.scrollTop ?? 0;
    const found = frame.current === null ? undefined : operationAt(rows, axis, frame.current, x, y - top);
    return showsFuture || (found !== undefined && found.endsAt <= player.cursor.value) ? found : undefined;
  };
  handlers.current = {
    scrubBelow: 0,
    onScrub: () => undefined,
    onClick(x, y) {
      const operation = hit(x, y);
      player.playing.value = false;
      if (operation !== undefined && frame.current !== null) {
        const middle = (frame.current.x(axis.of(operation.beginsAt)) + frame.current.x(axis.of(operation.endsAt))) / 2;
        player.goTo(x > middle && operation.endsAt < model.events.length ? operation.endsAt : operation.beginsAt);
      }
    },
    onHover(x, y) {
      const operation = hit(x, y);
      tip.value = operation === undefined ? null : { x, y, operation };
    },
    onLeave() {
      tip.value = null;
    },
  };
  return handlers;
}

function tipPlace(x: number, y: number, width: number): string {
  return `${x > width * 0.6 ? `right: ${width - x + 14}px` : `left: ${x + 14}px`}; top: ${y + 14}px`;
}

function OperationTip(props: { readonly operation: OperationSpan }): JSX.Element {
  const { model } = useRun();
  const { operation } = props;
  const begin = model.timeOf(operation.beginsAt);
  const words = { ok: 'succeeded', fail: 'failed, with no effect', unknown: 'outcome unknown' }[operation.outcome];
  return (
    <>
      <strong>{describeOperation(operation)}</strong>
      <span>
        {words}
        {operation.error === null ? '' : ` (${operation.error})`}
      </span>
      <span>
        {formatDuration(begin)}
        {operation.outcome === 'unknown' ? ' → …' : ` → ${formatDuration(model.timeOf(operation.endsAt))}`}
        {operation.node === null ? '' : ` · ${operation.node}`}
      </span>
      {model.marked.has(operation.invoke) ? <strong class="bad-text">✗ inconsistent</strong> : null}
      {model.counterexample.has(operation.invoke) ? <span class="bad-text">part of the counterexample</span> : null}
    </>
  );
}
