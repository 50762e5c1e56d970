import type { JSX, RefObject } from 'preact';
import { useRef } from 'preact/hooks';
import { useSignal, type Signal } from '@preact/signals';
import { formatDuration } from '../../engine/index.js';
import { messageLegend } from '../../analysis/report/model/message-groups.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { geometryOf, GUTTER, lanesHeight, type Geometry } from '../canvas/space-time-geometry.js';
import { ClockPicker } from './clock-picker.js';
import { drawCones } from './draw-cones.js';
import { drawNumbers } from './draw-numbers.js';
import { drawSpaceTime, type Drawn } from './space-time-draw.js';
import { hideFuture, drawOverlay, hitTest, type Hit } from './space-time-overlay.js';
import { drawDraggedMessage, dragMessage, type DraggedMessage } from './drag-message.js';
import { theme } from '../widgets/theme.js';
import { useLayers, useSize } from '../canvas/use-canvas.js';
import { useAxisGestures, type GestureHandlers } from '../canvas/use-axis-gestures.js';
import { useRun, useRunEffect, type ViewContext } from '../view/view-context.js';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { canSelectMessages, pinnedLeg, selectMessage } from '../interactive/manual-actions.js';

interface Tip {
  readonly x: number;
  readonly y: number;
  readonly hit: Hit;
}

export interface SpaceTimeProps {
  readonly title?: string;
  readonly hasLegend?: boolean;
  /** The events to number, by position. */
  readonly numbered?: readonly { readonly at: number }[] | undefined;
}

/**
 * The space-time diagram: a lane for each node and client, with messages as lines between lanes.
 */
export function SpaceTime({ title = 'Messages over time', hasLegend = true, numbered }: SpaceTimeProps): JSX.Element {
  const { model, player, axis, foldsHeartbeats, showsCones, shownClock, showsFuture, differsAt } = useRun();
  const surface = useRef<HTMLDivElement>(null);
  const base = useRef<HTMLCanvasElement>(null);
  const over = useRef<HTMLCanvasElement>(null);
  const size = useSize(surface);
  const tip = useSignal<Tip | null>(null);
  const dragged = useSignal<DraggedMessage | null>(null);
  const drawn = useSignal<Drawn>({ stride: 1, messages: 0, folded: 0 });
  const geometry = useRef<Geometry | null>(null);

  useLayers(
    size,
    numbered ?? model,
    {
      canvas: base,
      watch: () =>
        void [axis.from.value, axis.to.value, axis.mode.value, theme.value, foldsHeartbeats.value, shownClock.value],
      draw(context) {
        geometry.current = geometryOf(model, axis, size.width, size.height);
        const how = {
          foldsHeartbeats: foldsHeartbeats.value,
          differsAt,
          showsClocks: shownClock.value !== null,
          numbered,
        };
        const result = drawSpaceTime({ context, model, axis, geometry: geometry.current, theme: theme.value }, how);
        if (!sameCounts(result, drawn.peek())) drawn.value = result;
      },
    },
    {
      canvas: over,
      watch: () =>
        void [player.now.value, player.cursor.value, player.playing.value, tip.value, dragged.value, showsCones.value],
      draw(context) {
        if (geometry.current === null) return;
        if (!showsFuture) hideFuture(context, model, axis, player, geometry.current, theme.value);
        const drawing = { context, model, axis, geometry: geometry.current, theme: theme.value };
        if (showsCones.value) drawCones(drawing, player);
        const extras = { hover: tip.value?.hit ?? null, chain: showsCones.value ? player.chain.value : [] };
        drawOverlay(drawing, player, extras);
        shownClock.value?.draw(drawing, shownClock.value.name, player.cursor.value, showsFuture);
        drawNumbers(drawing, numbered ?? []);
        if (dragged.value !== null) drawDraggedMessage(drawing, dragged.value);
      },
    },
  );
  useAxisGestures(surface, axis, useHandlers(geometry, drawn, tip, dragged));
  useLaneInView(surface, geometry, numbered);

  return (
    <section class="panel space-time" aria-label={title}>
      <header class="panel-head">
        <h2>{title}</h2>
        <AxisControls />
        {hasLegend ? <MessageLegend folded={drawn.value.folded} /> : null}
      </header>
      <div class="scroll-y" tabIndex={0} role="group" aria-label={diagramLabel(model)}>
        <div
          class="surface"
          ref={surface}
          style={`min-height: ${lanesHeight(model)}px; cursor: ${tip.value === null ? 'grab' : 'pointer'}`}
        >
          <canvas ref={base} aria-hidden="true" />
          <canvas ref={over} aria-hidden="true" />
          {tip.value === null ? null : <EventTip tip={tip.value} width={size.width} />}
        </div>
      </div>
      <SampleNote {...drawn.value} />
    </section>
  );
}

function SampleNote({ stride, messages }: Drawn): JSX.Element | null {
  return stride > 1 ? (
    <p class="footnote" role="status">
      {messages.toLocaleString('en')} messages in view; showing 1 in {stride}. Zoom in to see all of them.
    </p>
  ) : null;
}

/** Scrolls to the lane of a numbered event when the cursor reaches it. */
function useLaneInView(
  surface: RefObject<HTMLDivElement | null>,
  geometry: RefObject<Geometry | null>,
  numbered: SpaceTimeProps['numbered'],
): void {
  const { model, player } = useRun();
  useRunEffect(() => {
    const cursor = player.cursor.value;
    const y = geometry.current?.y(model.events[cursor]?.node ?? '');
    const box = surface.current?.parentElement;
    if (box && y !== undefined && numbered?.some(({ at }) => at === cursor)) box.scrollTop = y - box.clientHeight / 2;
  }, numbered);
}

/** Returns the pointer handlers for the diagram. */
function useHandlers(
  geometry: RefObject<Geometry | null>,
  drawn: Signal<Drawn>,
  tip: Signal<Tip | null>,
  dragged: Signal<DraggedMessage | null>,
): RefObject<GestureHandlers | null> {
  const view = useRun();
  const { model, player, axis, showsFuture } = view;
  const handlers = useRef<GestureHandlers | null>(null);
  const hit = (x: number, y: number): Hit | null => {
    const found = geometry.current === null ? null : hitTest(model, axis, geometry.current, x, y, drawn.value);
    const isAhead = found !== null && (found.leg?.sentAt ?? found.at) > player.cursor.value;
    return isAhead && !showsFuture ? null : found;
  };
  const seek = (x: number): void => {
    player.playing.value = false;
    if (geometry.current !== null) player.seek(axis.toTime(geometry.current.coordinate(x)));
  };
  handlers.current = {
    scrubBelow: geometry.current?.axisHeight ?? 0,
    onScrub: seek,
    onClick(x, y) {
      const found = hit(x, y);
      player.playing.value = false;
      if (found?.leg && offersActions(view)) showActions(view, found.leg);
      else if (found !== null) player.goTo(found.at);
      else if (x > GUTTER) seek(x);
    },
    onHover(x, y) {
      const found = hit(x, y);
      tip.value = found === null ? null : { x, y, hit: found };
    },
    onLeave() {
      tip.value = null;
    },
    onGrab: (x, y) =>
      geometry.current === null ? null : dragMessage(view, geometry.current, hit(x, y), x, y, dragged),
  };
  return handlers;
}

/** Explain has no actions, and a parent branch is read-only. */
function offersActions(view: ViewContext): boolean {
  return view.viewMode.value !== 'explain' && canSelectMessages(view);
}

/** Selects a message, and brings up its actions. They apply only while the message is in flight. */
function showActions(view: ViewContext, leg: MessageLeg): void {
  selectMessage(view, leg);
  if (pinnedLeg(view) === null) view.player.goTo(leg.sentAt);
}

function diagramLabel({ nodes, events }: RunModel): string {
  return `Space-time diagram of ${nodes.length} nodes and ${events.length} events. Use the arrow keys to step through events, Shift with the arrow keys to pan, and plus and minus to zoom.`;
}

function EventTip(props: { readonly tip: Tip; readonly width: number }): JSX.Element | null {
  const { model } = useRun();
  const { x, y, hit } = props.tip;
  const event = model.events[hit.at];
  if (event === undefined) return null;
  const { leg } = hit;
  const flight =
    leg === null || leg.endedAt >= model.events.length
      ? null
      : `${leg.outcome === 'lost' ? 'lost' : 'delivered'} after ${formatDuration(model.timeOf(leg.endedAt) - model.timeOf(leg.sentAt))}${leg.why === null ? '' : ` (${leg.why})`}`;
  const side = x > props.width * 0.6 ? `right: ${props.width - x + 14}px` : `left: ${x + 14}px`;
  return (
    <div class="tip" style={`${side}; top: ${y + 14}px`}>
      <strong>{describeEvent(event)}</strong>
      <span>
        #{event.id} · {formatDuration(event.time)}
        {flight === null ? '' : ` · ${flight}`}
      </span>
    </div>
  );
}

function sameCounts(one: Drawn, other: Drawn): boolean {
  return one.stride === other.stride && one.messages === other.messages && one.folded === other.folded;
}

/** The number of message types that the legend names. Further types show their name in a tooltip. */
const LEGEND_MAX = 6;

function MessageLegend(props: { readonly folded: number }): JSX.Element {
  const { model, foldsHeartbeats } = useRun();
  const { folded } = props;
  const entries = messageLegend(model);
  const rest = entries.slice(LEGEND_MAX);
  return (
    <ul class="legend" aria-label="Message types">
      {entries.slice(0, LEGEND_MAX).map(({ name, colour }) => (
        <li key={name}>
          <span class="swatch" style={`background: var(${colour})`} />
          {name}
        </li>
      ))}
      {rest.length === 0 ? null : (
        <li>
          {rest.slice(0, LEGEND_MAX).map(({ name, colour }) => (
            <span key={name} class="swatch" title={name} style={`background: var(${colour})`} />
          ))}
          <span title={rest.map(({ name }) => name).join(', ')}>{rest.length} more</span>
        </li>
      )}
      <li>
        <span class="cross" aria-hidden="true">
          ✕
        </span>
        lost
      </li>
      {model.parts.length === 0 ? null : (
        <li>
          <span class="cross" aria-hidden="true">
            ▼
          </span>
          timeout
        </li>
      )}
      {folded === 0 && foldsHeartbeats.value ? null : (
        <li>
          <label>
            <input
              type="checkbox"
              checked={!foldsHeartbeats.value}
              onChange={(event) => (foldsHeartbeats.value = !event.currentTarget.checked)}
            />{' '}
            {folded === 0 ? 'heartbeats' : `${folded.toLocaleString('en')} heartbeat${folded === 1 ? '' : 's'}`}
          </label>
        </li>
      )}
    </ul>
  );
}

function AxisControls(): JSX.Element {
  const { axis, showsCones } = useRun();
  const middle = (): number => (axis.from.value + axis.to.value) / 2;
  return (
    <div class="controls">
      <ClockPicker />
      <button
        type="button"
        aria-pressed={showsCones.value}
        title="Show what led to the current event, and what it led to (o)"
        onClick={() => (showsCones.value = !showsCones.value)}
      >
        causes
      </button>
      <div class="segmented" role="group" aria-label="Axis">
        <button type="button" aria-pressed={axis.mode.value === 'time'} onClick={() => axis.setMode('time')}>
          time
        </button>
        <button
          type="button"
          aria-pressed={axis.mode.value === 'steps'}
          title="Space events evenly, hiding idle periods"
          onClick={() => axis.setMode('steps')}
        >
          steps
        </button>
      </div>
      <button type="button" class="icon" aria-label="Zoom out" onClick={() => axis.zoom(1.6, middle())}>
        −
      </button>
      <button type="button" class="icon" aria-label="Zoom in" onClick={() => axis.zoom(1 / 1.6, middle())}>
        +
      </button>
      <button type="button" onClick={() => axis.fit()}>
        fit
      </button>
    </div>
  );
}
