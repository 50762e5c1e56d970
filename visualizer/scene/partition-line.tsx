import type { JSX, TargetedEvent } from 'preact';
import { useSignal } from '@preact/signals';
import { distance, type Point } from './layout/geometry.js';
import type { StagePosition } from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';
import { intervene } from '../interactive/manual-actions.js';
import { useRun } from '../view/view-context.js';
import { updateSignal } from '../widgets/update-signal.js';
import { isEmbedded } from '../widgets/is-embedded.js';

/** A line shorter than this, in SVG units, counts as a click. */
const LENGTH_MIN = 30;

interface Line {
  readonly from: Point;
  readonly to: Point;
}

/**
 * The background of the scene. Drawing a line across it cuts the nodes and clients on one side off from
 * those on the other. On the Stage, clicking it clears the selection.
 */
export function PartitionLine({ layout }: { readonly layout: SceneLayout }): JSX.Element | null {
  const view = useRun();
  const line = useSignal<Line | null>(null);
  if (view.live === null) return null;
  const applyPartition = (): void => {
    const drawn = line.value;
    line.value = null;
    if (drawn === null) return;
    if (view.viewMode.value === 'stage') view.pinnedNode.value = view.pinnedMessage.value = null;
    if (distance(drawn.from, drawn.to) < LENGTH_MIN) return;
    const groups = sidesOf(drawn, [...view.model.nodes, ...view.model.clients], layout.places);
    if (groups.every((group) => group.length > 0)) intervene(view, { do: 'partition', shape: { groups } });
  };
  return (
    <g class="partition-line">
      <rect
        width={layout.width}
        height={layout.height}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          const from = pointOf(event);
          line.value = { from, to: from };
        }}
        onPointerMove={(event) => {
          updateSignal(line, (drawn) => {
            if (drawn !== null) drawn.to = pointOf(event);
          });
        }}
        onTouchMove={(event) => {
          // After a quick swipe, Chromium would begin an invisible fling, and ignore the next tap as the one that ends it.
          if (event.touches.length === 1 && line.value !== null && !mayScroll(line.value)) event.preventDefault();
        }}
        onPointerUp={applyPartition}
        onPointerCancel={() => (line.value = null)}
      />
      {line.value === null ? null : (
        <line x1={line.value.from.x} y1={line.value.from.y} x2={line.value.to.x} y2={line.value.to.y} />
      )}
    </g>
  );
}

/** In a frame, a vertical swipe scrolls the page around it. */
function mayScroll({ from, to }: Line): boolean {
  return isEmbedded() && Math.abs(to.y - from.y) >= Math.abs(to.x - from.x);
}

/** Returns the pointer position in SVG coordinates. */
export function pointOf({ currentTarget, clientX, clientY }: TargetedEvent<SVGGraphicsElement, PointerEvent>): Point {
  const picture = currentTarget.ownerSVGElement!;
  const { x, y } = new DOMPoint(clientX, clientY).matrixTransform(picture.getScreenCTM()!.inverse());
  return { x, y };
}

/** Splits nodes and clients into two groups, one on each side of the line, which is treated as infinitely long. */
function sidesOf(
  { from, to }: Line,
  nodes: readonly string[],
  places: ReadonlyMap<string, StagePosition>,
): readonly [string[], string[]] {
  const sides: [string[], string[]] = [[], []];
  for (const node of nodes) {
    const place = places.get(node);
    if (place === undefined) continue;
    const isLeft = (to.x - from.x) * (place.y - from.y) - (to.y - from.y) * (place.x - from.x) < 0;
    sides[isLeft ? 0 : 1].push(node);
  }
  return sides;
}
