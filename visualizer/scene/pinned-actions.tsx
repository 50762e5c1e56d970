import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useRun } from '../view/view-context.js';
import { useSize } from '../canvas/use-canvas.js';
import { FOLLOWS_COPY, messageActions, pinnedLeg } from '../interactive/manual-actions.js';
import { ActionButtons, Lie, SplitForm } from '../interactive/manual-controls.js';
import { ActionCard } from './action-card.js';
import { NodeActions } from './node-actions.js';
import { flightOf, fractionOf } from '../playback/flights.js';
import { freeSpot } from './layout/free-spot.js';
import { boxBetween, inset, type Box, type Point } from './layout/geometry.js';
import { routeBetween } from './layout/routes.js';
import { obstaclesOf, type SceneLayout } from './layout/scene-layout.js';

const MARGIN = 4;

/** The actions for the selected message, node or client, beside it. */
export function PinnedActions({ layout }: { readonly layout: SceneLayout }): JSX.Element | null {
  const view = useRun();
  const { places } = layout;
  if (view.openTool.value === 'split')
    return (
      <Card key="split" layout={layout} beside={{ x: layout.width / 2, y: layout.height / 2 }}>
        <ActionCard title="the network">
          <SplitForm />
        </ActionCard>
      </Card>
    );
  const leg = pinnedLeg(view);
  const route = leg === null ? null : routeBetween(layout, leg.from, leg.to);
  if (leg !== null && route !== null) {
    const point = route.at(fractionOf(flightOf(view.model, leg, view.player.now.value), route));
    const actions = messageActions(view, leg);
    return (
      <Card key="message" layout={layout} beside={point}>
        <ActionCard title={`${leg.type} ${leg.from} → ${leg.to}`}>
          {actions.length === 0 ? <p class="quiet">This is {FOLLOWS_COPY}.</p> : <ActionButtons actions={actions} />}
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
  readonly beside: Point;
  readonly children: JSX.Element;
}

/** The things that a card must not cover: first everything that can be read, and at last only the selection. */
const SELECTION = '.is-pinned .node-halo, .is-pinned rect, .is-chosen';
const NODES = `${SELECTION}, .node-body, .client rect`;
const LABELS = `${NODES}, .timeout-ring, .tally, .scene text, .message-label rect, .envelope`;
const ESSENTIALS = '.stage-caption > span, .stage-violation, .store-verdict, .stage-tools button';
const WORDS = `${ESSENTIALS}, .stage-side :is(h3, p, table, .grid-line), .stage-departure:not(.is-ahead)`;
const OBSTACLES = [
  `${LABELS}, ${WORDS}`,
  ...[LABELS, NODES, SELECTION].map((parts) => `${parts}, ${ESSENTIALS}`),
  NODES,
  SELECTION,
];

/** Places its content at the free spot of the Stage that is nearest to a point of the scene. */
function Card({ layout, beside, children }: CardProps): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const { width, height } = useSize(element);
  useLayoutEffect(() => {
    const card = element.current!;
    const scene = card.parentElement!.getBoundingClientRect();
    const stage = card.closest('.stage') ?? card.parentElement!;
    const boxesOf = (selector: string): Box[] =>
      [...stage.querySelectorAll(selector)]
        .map((part) => part.getBoundingClientRect().toJSON() as Box)
        .filter((box) => box.width > 0);
    // A lesson's text is not part of the room, and neither are the panels below the caption.
    const [picture = scene.toJSON() as Box] = boxesOf('.stage-picture');
    const [footer = picture] = boxesOf('.stage-footer');
    const area = inset(boxBetween(picture, { x: picture.x + picture.width, y: footer.y + footer.height }), MARGIN);
    const near = { x: scene.x + beside.x * layout.scale, y: scene.y + beside.y * layout.scale };
    const size = { width: card.offsetWidth, height: card.offsetHeight };
    // After a change of the layout, the nodes may not have been drawn at their new places yet.
    const planned = obstaclesOf(layout).map((box) => ({
      x: scene.x + box.x * layout.scale,
      y: scene.y + box.y * layout.scale,
      width: box.width * layout.scale,
      height: box.height * layout.scale,
    }));
    let spot: Point | null = freeSpot(size, area, [...planned, ...boxesOf(OBSTACLES[0]!)], near);
    for (const selector of OBSTACLES) spot ??= freeSpot(size, area, boxesOf(selector), near);
    card.style.left = `${Math.round((spot ?? area).x - scene.x)}px`;
    card.style.top = `${Math.round((spot ?? area).y - scene.y)}px`;
  }, [width, height, layout, beside.x, beside.y]);
  return (
    <div ref={element} class="pinned-actions" tabIndex={-1}>
      {children}
    </div>
  );
}
