import type { JSX } from 'preact';

import type { Role } from '../../../engine/index.js';
import type { NodeImage } from '../../../report/model/node-states.js';
import { nodeFacts, nodeTimeout } from '../../../report/model/node-summary.js';
import { useRun } from '../../app/view-context.js';
import { Shape } from '../../cluster/shapes.js';
import { useNodeDrag } from './use-node-drag.js';
import { translate } from './layout/geometry.js';
import {
  clip,
  FACT_LENGTH_MAX,
  FACT_LINE_HEIGHT,
  RADIUS,
  RING,
  textWidth,
  type StagePosition,
} from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';
import { selectable } from './selectable.js';
import { identityOf, isTwin } from '../../../engine/byzantine/twin-names.js';

/** A node with a smaller radius, in pixels, shows its name only while selected, and has no timeout ring. */
const NAMED_RADIUS_MIN = 7;
/** A larger cluster has no timeout rings, which would fill the scene with motion. */
const RINGS_MAX = 40;
/** A node with a smaller radius, in pixels, does not show its term. */
const TERM_RADIUS_MIN = 18;

interface NodeBadgeProps {
  readonly name: string;
  readonly layout: SceneLayout;
  readonly status: NodeImage['status'];
  readonly role: Role | null;
  /** True if the node handles the current event. */
  readonly isTouched: boolean;
  /** True if a fault other than a crash or a pause affects the node. */
  readonly isTroubled: boolean;
  /** True for a twin, and for a node that has had one or has lied. */
  readonly isByzantine: boolean;
  readonly isPinned: boolean;
}

/** A node: its role as a shape and a colour, its name and term, its timeout and its facts. */
export function NodeBadge(props: NodeBadgeProps): JSX.Element | null {
  const { name, layout, status, role, isTouched, isTroubled, isByzantine, isPinned } = props;
  const view = useRun();
  const { model } = view;
  const place = layout.places.get(name);
  const [dragPosition, dragHandlers] = useNodeDrag(view, name, layout);
  if (place === undefined) return null;
  const isUp = status === 'up' || status === 'paused';
  const style = isUp && role !== null ? model.roles.get(role.name) : undefined;
  const words = isUp ? (role?.name ?? 'up') : status === 'down' ? 'down' : 'not started';
  // A term without digits is a placeholder, such as a ballot that has not been assigned yet.
  const term = isUp && /\d/.test(String(role?.term)) ? `${model.termNameOf(name)} ${role!.term}` : '';
  const description = `${name}: ${isByzantine ? 'Byzantine, ' : ''}${words}${term === '' ? '' : `, ${term}`}${status === 'paused' ? ', paused' : ''}`;
  const isNamed = place.radius * layout.scale >= NAMED_RADIUS_MIN;
  const hasText = place.textSide !== 0;
  const copy = model.copies.get(name)?.name;
  // The frame of a part shows the start of the name, so a small `db-2` is labelled `2`.
  const shortName = !hasText && name.startsWith(`${copy}-`) ? name.slice(copy!.length + 1) : name;
  const shortTerm = term === '' || place.radius * layout.scale < TERM_RADIUS_MIN ? '' : `${term[0]}${role!.term}`;
  return (
    <g
      class={`node is-${status} ${isPinned ? 'is-pinned' : ''}`}
      style={`color: var(${style?.colour ?? '--follower'})`}
      transform={translate(dragPosition ?? place)}
      {...selectable(view, name, `${description}. Show its state.`)}
      {...(view.live === null ? {} : dragHandlers)}
    >
      {hasText ? null : <title>{description}</title>}
      <g transform={`scale(${(place.radius / RADIUS).toFixed(3)})`}>
        {isTouched || isTroubled || isPinned || isNamed ? (
          <circle
            r={RING * RADIUS + 5}
            class={`node-halo ${isTouched ? 'is-touched' : ''} ${isTroubled ? 'is-troubled' : ''}`}
          />
        ) : null}
        {isNamed && status === 'up' && model.nodes.length <= RINGS_MAX ? <TimeoutRing node={name} /> : null}
        {isByzantine ? <path class="horns" d="M-27-8Q-48-28-35-52Q-30-32-6-24ZM27-8Q48-28 35-52Q30-32 6-24Z" /> : null}
        <Shape shape={style?.shape ?? 'circle'} radius={RADIUS} class="node-body" />
        {status === 'down' ? <path class="down-cross" d="M-25-25L25 25M25-25L-25 25" /> : null}
        {isNamed ? <Name name={shortName} term={hasText ? term : shortTerm} /> : null}
        {status === 'paused' ? <path class="pause-bars" d="M29-42v22M41-42v22" /> : null}
      </g>
      {isPinned && !isNamed ? (
        <text class="scene-note" y={-place.radius - 6}>
          {name}
        </text>
      ) : null}
      {hasText ? (
        <Details
          {...{ name, place, term }}
          words={
            status === 'paused'
              ? 'paused'
              : isTwin(name) && isUp
                ? `twin of ${identityOf(name)}`
                : words === 'up' || words === name
                  ? ''
                  : words
          }
          hasFacts={layout.detail === 'facts'}
        />
      ) : null}
    </g>
  );
}

function Name({ name, term }: Readonly<Record<'name' | 'term', string>>): JSX.Element {
  const fitted = (text: string, largest: number): number => Math.max(12, Math.min(largest, 64 / textWidth(text, 1)));
  const size = fitted(name, term === '' ? 30 : 25);
  return (
    <>
      <text class="node-name" y={term === '' ? 0.35 * size : 0} font-size={size}>
        {name}
      </text>
      {term === '' ? null : (
        <text class="node-term" y={term.length < 5 ? 21 : 17} font-size={fitted(term, term.length < 5 ? 20 : 14)}>
          {clip(term, 14)}
        </text>
      )}
    </>
  );
}

/** The time that is left until the node's timeout, as a ring that runs down. */
function TimeoutRing({ node }: { readonly node: string }): JSX.Element | null {
  const { model, player } = useRun();
  const timeout = nodeTimeout(model, node, player.cursor.value);
  if (timeout === null) return null;
  const left = Math.max(0, Math.min(1, (timeout.dueUs - player.now.value) / (timeout.dueUs - timeout.startUs || 1)));
  return (
    <g class="timeout-ring">
      <title>{timeout.name}</title>
      <circle r={RING * RADIUS} />
      <circle r={RING * RADIUS} pathLength={1} stroke-dasharray={`${left.toFixed(3)} 1`} transform="rotate(-90)" />
    </g>
  );
}

interface DetailsProps {
  readonly name: string;
  readonly place: StagePosition;
  /** The node's role or status. */
  readonly words: string;
  /** The term that the node itself shows, which is not repeated. */
  readonly term: string;
  readonly hasFacts: boolean;
}

/** The role and the facts of a node, above or below it. */
function Details({ name, place, words, term, hasFacts }: DetailsProps): JSX.Element {
  const { model, player } = useRun();
  const facts = (hasFacts ? nodeFacts(model, name, player.cursor.value) : []).filter(
    (fact) => `${fact.name} ${fact.value}` !== term,
  );

  // The role stays next to the node on either side, so that it does not move when a fact appears.
  const roleY = place.textSide > 0 ? 73 : -60;
  const firstY =
    roleY + place.textSide * (words === '' ? 0 : 19) - (place.textSide > 0 ? 0 : FACT_LINE_HEIGHT * (facts.length - 1));
  return (
    <>
      <text class="node-role" y={roleY}>
        {clip(words, Math.floor(place.box.width / 8.8))}
      </text>
      {facts.map((fact, i) => (
        <text key={i} class="node-fact" y={firstY + FACT_LINE_HEIGHT * i}>
          {clip(fact.name, FACT_LENGTH_MAX - 6)}{' '}
          <tspan>{clip(fact.value, Math.max(5, FACT_LENGTH_MAX - 1 - fact.name.length))}</tspan>
        </text>
      ))}
    </>
  );
}
