import type { JSX } from 'preact';

import type { Role } from '../../engine/index.js';
import type { Emblem } from '../../protocols/parts/narration.js';
import type { RoleStyle } from '../../analysis/report/model/role-style.js';
import type { NodeImage } from '../../analysis/report/model/node-states.js';
import { nodeEmblem, nodeFacts, nodeTimeout } from '../../analysis/report/model/node-summary.js';
import { narrationOf } from '../../analysis/report/model/protocol-views.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { useRun } from '../view/view-context.js';
import { Shape } from './shapes.js';
import { useNodeDrag } from './use-node-drag.js';
import { translate } from './layout/geometry.js';
import {
  clip,
  FACT_LENGTH_MAX,
  FACT_LINE_HEIGHT,
  legibleSize,
  RADIUS,
  RING,
  ROLE_BASELINE,
  sceneTextWidth,
  type StagePosition,
} from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';
import { releaseFocus, selectable, selectNode } from './selectable.js';
import { identityOf, isTwin } from '../../engine/layout/twin-names.js';

/** A node with a smaller radius, in pixels, shows its name only while selected, and has no timeout ring. */
const NAMED_RADIUS_MIN = 8;
/** A larger cluster has no timeout rings, which would fill the scene with motion. */
const RINGS_MAX = 40;
/** A node with a smaller radius, in pixels, does not show its term. */
const TERM_RADIUS_MIN = 14;

const EMBLEM_COLOURS = { neutral: '--follower', active: '--leader', passive: '--role-c' } as const;

interface NodeBadgeProps {
  readonly name: string;
  readonly layout: SceneLayout;
  readonly status: NodeImage['status'];
  readonly role: Role | null;
  /** True if the caption or the current event is about the node. */
  readonly isTouched: boolean;
  /** True if a fault other than a crash or a pause affects the node. */
  readonly isTroubled: boolean;
  /** True for a twin, and for a node that has had one or has lied. */
  readonly isByzantine: boolean;
  readonly isPinned: boolean;
}

/** A node: its role as a shape and a colour, its name and term, its timeout and its facts. */
export function NodeBadge(props: NodeBadgeProps): JSX.Element | null {
  const { name, layout, status, role, isPinned } = props;
  const view = useRun();
  const { model } = view;
  const place = layout.places.get(name);
  const [dragPosition, dragHandlers] = useNodeDrag(view, name, layout);
  if (place === undefined) return null;
  const emblem = isRunning(status) ? nodeEmblem(model, name, role) : undefined;
  const style = styleOf(model, props, emblem);
  const term = termText(model, props);
  const description = descriptionOf(props, term);
  const isNamed = place.radius * layout.scale >= NAMED_RADIUS_MIN;
  return (
    <g
      class={`node is-${status} ${isPinned ? 'is-pinned' : ''}`}
      style={`color: var(${style.colour})`}
      transform={translate(dragPosition ?? place)}
      // A node that can be dragged captures the pointer, so its events arrive here and not at the button.
      onClick={() => selectNode(view, name)}
      onMouseUp={releaseFocus}
      {...(view.live === null ? {} : dragHandlers)}
    >
      {place.textSide === 0 ? <title>{description}</title> : null}
      <g transform={`scale(${(place.radius / RADIUS).toFixed(3)})`}>
        <g {...selectable(`${description}. Show its state.`, () => selectNode(view, name))}>
          <Surroundings {...props} isNamed={isNamed} />
          <Shape shape={style.shape} radius={RADIUS} class="node-body" />
          {status === 'down' ? <path class="down-cross" d="M-25-25L25 25M25-25L-25 25" /> : null}
        </g>
        {isNamed ? (
          <g class="face" aria-hidden="true">
            <Face
              {...innerTexts(model, props, place, term)}
              node={name}
              emblem={emblem}
              hasFacts={layout.detail === 'facts'}
              scale={(layout.scale * place.radius) / RADIUS}
            />
          </g>
        ) : null}
        {status === 'paused' ? <path class="pause-bars" d="M29-42v22M41-42v22" /> : null}
      </g>
      {isPinned && !isNamed ? (
        <text class="scene-note" y={-place.radius - 6}>
          {name}
        </text>
      ) : null}
      {place.textSide === 0 ? null : (
        <Details name={name} place={place} term={term} words={roleLine(props)} hasFacts={layout.detail === 'facts'} />
      )}
    </g>
  );
}

function styleOf(
  model: RunModel,
  { status, role }: NodeBadgeProps,
  emblem: Emblem | undefined,
): Pick<RoleStyle, 'shape' | 'colour'> {
  if (emblem !== undefined) return { shape: 'circle', colour: EMBLEM_COLOURS[emblem.tone] };
  const style = isRunning(status) && role !== null ? model.roles.get(role.name) : undefined;
  return style ?? { shape: 'circle', colour: '--follower' };
}

function isRunning(status: NodeImage['status']): boolean {
  return status === 'up' || status === 'paused';
}

/** Returns the role of a running node, or else its status. */
function stateText({ status, role }: NodeBadgeProps): string {
  if (isRunning(status)) return role?.name ?? 'up';
  return status === 'down' ? 'down' : 'not started';
}

/** Returns a term such as `ballot 7`. One without digits is a placeholder that has not been assigned, and is left out. */
function termText(model: RunModel, { name, status, role }: NodeBadgeProps): string {
  return isRunning(status) && /\d/.test(String(role?.term)) ? `${model.termNameOf(name)} ${role!.term}` : '';
}

/** Describes a node for screen readers and tooltips: `n1: Byzantine, leader, term 2, paused`. */
function descriptionOf(props: NodeBadgeProps, term: string): string {
  const { name, status, isByzantine } = props;
  const parts = [isByzantine && 'Byzantine', stateText(props), term, status === 'paused' && 'paused'];
  return `${name}: ${parts.filter(Boolean).join(', ')}`;
}

/** Returns the line next to a node. It is empty if it would tell nothing new. */
function roleLine(props: NodeBadgeProps): string {
  const { name, status } = props;
  if (status === 'paused') return 'paused';
  if (status === 'up' && isTwin(name)) return `twin of ${identityOf(name)}`;
  const state = stateText(props);
  return state === 'up' || state === name ? '' : state;
}

/** Returns the name and the term inside a node. A node that is too small for text beside it abbreviates both. */
function innerTexts(model: RunModel, props: NodeBadgeProps, place: StagePosition, term: string): NameProps {
  const { name, layout, role } = props;
  if (place.textSide !== 0) return { name, term };
  // The frame of a part shows the start of the name, so a small `db-2` is labelled `2`.
  const prefix = `${model.copies.get(name)?.name}-`;
  const hasTerm = term !== '' && place.radius * layout.scale >= TERM_RADIUS_MIN;
  return {
    name: name.startsWith(prefix) ? name.slice(prefix.length) : name,
    term: hasTerm ? `${term[0]}${role!.term}` : '',
  };
}

/** The halo, the timeout ring and the horns of a Byzantine node, which all lie behind its body. */
function Surroundings(props: NodeBadgeProps & { readonly isNamed: boolean }): JSX.Element {
  const { name, status, isTouched, isTroubled, isByzantine, isPinned, isNamed } = props;
  const { model } = useRun();
  return (
    <>
      {isTouched || isTroubled || isPinned || isNamed ? (
        <circle
          r={RING * RADIUS + 5}
          class={`node-halo ${isTouched ? 'is-touched' : ''} ${isTroubled ? 'is-troubled' : ''}`}
        />
      ) : null}
      {isNamed && status === 'up' && model.nodes.length <= RINGS_MAX ? <TimeoutRing node={name} /> : null}
      {isByzantine ? <path class="horns" d="M-27-8Q-48-28-35-52Q-30-32-6-24ZM27-8Q48-28 35-52Q30-32 6-24Z" /> : null}
    </>
  );
}

type NameProps = Readonly<Record<'name' | 'term', string>>;

interface FaceProps extends NameProps {
  readonly node: string;
  readonly emblem: Emblem | undefined;
  /** True if the node's facts are drawn beside it. */
  readonly hasFacts: boolean;
  /** The number of CSS pixels in one unit of the node. */
  readonly scale: number;
}

/** The inside of a node: its name with its emblem, with the value that it stores, or with its term. */
function Face({ node, emblem, name, term, hasFacts, scale }: FaceProps): JSX.Element {
  const { model, sideBySide, player } = useRun();
  if (emblem === undefined) {
    const cursor = player.cursor.value;
    const value = sideBySide?.valueText(node, cursor) ?? (hasFacts ? undefined : mainFactOf(model, node, cursor));
    return <Name name={name} term={value ?? term} scale={scale} />;
  }
  return (
    <>
      <path class="emblem" d={emblem.path} transform="translate(0 -10)" />
      <text class="node-name" y="28" font-size={legibleSize(22, scale)}>
        {name}
      </text>
    </>
  );
}

/** A longer fact would cover the node's neighbours. */
const MAIN_FACT_LENGTH_MAX = 8;

function mainFactOf(model: RunModel, node: string, cursor: number): string | undefined {
  const { mainFact } = narrationOf(model, node);
  if (mainFact === undefined || model.parts.length > 0) return undefined;
  const fact = nodeFacts(model, node, cursor).find(({ name }) => name === mainFact);
  return fact && clip(fact.value, MAIN_FACT_LENGTH_MAX);
}

function Name({ name, term, scale }: NameProps & Pick<FaceProps, 'scale'>): JSX.Element {
  const fitted = (text: string, largest: number): number =>
    legibleSize(Math.max(12, Math.min(largest, 64 / sceneTextWidth(text, 1))), scale);
  const size = fitted(name, term === '' ? 30 : 25);
  const termSize = fitted(term, term.length < 5 ? 20 : term.length < 6 ? 17 : 14);
  return (
    <>
      <text class="node-name" y={term === '' ? 0.35 * size : 0} font-size={size}>
        {name}
      </text>
      {term === '' ? null : (
        <text class="node-term" y={Math.max(17, 1.05 * termSize)} font-size={termSize}>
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

  // The role stays next to the node on either side, so that it does not move when a fact appears. It leaves
  // room for a tally.
  const roleY = place.textSide > 0 ? ROLE_BASELINE.below : ROLE_BASELINE.above;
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
