import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { useRun } from '../../app/view-context.js';
import { useSize } from '../../canvas/use-canvas.js';
import { messageActions, pinnedLeg } from '../../interactive/manual-actions.js';
import { ActionButtons, Lie } from '../../interactive/manual-controls.js';
import { ActionCard } from '../controls/action-card.js';
import { NodeActions } from '../controls/node-actions.js';
import { flightOf, fractionOf } from './layout/flights.js';
import type { Point } from './layout/geometry.js';
import { RING } from './layout/places.js';
import { routeBetween } from './layout/routes.js';
import type { SceneLayout } from './layout/scene-layout.js';

const MARGIN = 4;
const BORDER = 1;
const MESSAGE_RADIUS = 18;

/** The actions for the selected message, node or client, beside it. */
export function PinnedActions({ layout }: { readonly layout: SceneLayout }): JSX.Element | null {
  const view = useRun();
  const { places } = layout;
  const leg = pinnedLeg(view);
  const route = leg === null ? null : routeBetween(layout, leg.from, leg.to);
  if (leg !== null && route !== null) {
    const point = route.at(fractionOf(flightOf(view.model, leg, view.player.now.value), route));
    return (
      <Card key="message" layout={layout} beside={{ ...point, radius: MESSAGE_RADIUS }}>
        <ActionCard title={`${leg.type} ${leg.from} → ${leg.to}`}>
          <ActionButtons actions={messageActions(view, leg)} />
          <Lie key={leg.msg} leg={leg} />
        </ActionCard>
      </Card>
    );
  }
  const node = view.pinnedNode.value;
  const place = node === null ? undefined : places.get(node);
  return node === null || place === undefined ? null : (
    <Card key={`node ${node}`} layout={layout} beside={place}>
      <NodeActions node={node} />
    </Card>
  );
}

interface CardProps {
  readonly layout: SceneLayout;
  readonly beside: Point & { readonly radius: number };
  readonly children: JSX.Element;
}

/** Places its content on the outer side of a disc if it fits there, and always inside the scene. */
function Card({ layout: { scale, ...scene }, beside, children }: CardProps): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const inner = useSize(element);
  const [width, height] = [inner.width + 2 * BORDER, inner.height + 2 * BORDER];
  const [x, y, reach] = [beside.x * scale, beside.y * scale, RING * beside.radius * scale + 14];
  const [leftMax, topMax] = [scene.width * scale - width - MARGIN, scene.height * scale - height - MARGIN];
  const sides = [x - reach - width, x + reach];
  const side = (2 * beside.x < scene.width ? sides : sides.reverse()).find((one) => one >= MARGIN && one <= leftMax);
  // On a narrow screen neither side may have room, so the card goes above or below.
  const top = side !== undefined ? y - height / 2 : 2 * beside.y < scene.height ? y + reach : y - reach - height;
  const clamp = (value: number, max: number): number => Math.round(Math.max(MARGIN, Math.min(max, value)));
  return (
    <div
      ref={element}
      class="pinned-actions"
      style={{ left: `${clamp(side ?? x - width / 2, leftMax)}px`, top: `${clamp(top, topMax)}px` }}
    >
      {children}
    </div>
  );
}
