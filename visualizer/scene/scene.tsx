import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { activeAt } from '../../analysis/report/model/faults.js';
import { byzantineAt } from '../../analysis/report/model/captions/narration-input.js';
import { shownRole } from '../../analysis/report/model/node-summary.js';
import { lazy } from '../widgets/lazy.js';
import { useRun, useRunComputed, type ViewContext } from '../view/view-context.js';
import { useSize } from '../canvas/use-canvas.js';
import { Backdrop } from './backdrop.js';
import { Clients } from './clients.js';
import { connectivityOf } from './layout/connectivity.js';
import type { Size } from './layout/geometry.js';
import { layOutPartition } from './layout/partition-layout.js';
import { legibleSize } from './layout/places.js';
import type { SceneLayout } from './layout/scene-layout.js';
import { topologyOf } from './layout/topology.js';
import { NodeBadge } from './node-badge.js';
import { PartitionLine } from './partition-line.js';
import { Tallies } from './tallies.js';
import { Traffic } from './traffic.js';
import { useGlide } from './use-glide.js';
import { identityOf, isTwin } from '../../engine/layout/twin-names.js';

const PinnedActions = lazy(async () => (await import('./pinned-actions.js')).PinnedActions);

/** The picture of the cluster at the current time. It fills its parent, which must be positioned. */
export function Scene(): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const { width, height } = useSize(element);
  return (
    <div class="scene" ref={element}>
      {width > 0 && height > 0 ? <Picture width={width} height={height} /> : null}
    </div>
  );
}

function Picture({ width, height }: Size): JSX.Element {
  const { model, player, viewMode, live, sideBySide } = useRun();
  const partitionsAt = (cursor: number) => activeAt(model.faults, cursor).filter(({ groups }) => groups.length > 0);
  const partitionIds = useRunComputed(() => String(partitionsAt(player.cursor.value).map(({ fault }) => fault))).value;
  const topology = useMemo(
    () => ({ ...topologyOf(model), ...(sideBySide && { isCompact: true, sites: sideBySide.sites }) }),
    [model],
  );
  const { sides, blocked } = useMemo(
    () => connectivityOf(partitionsAt(player.cursor.peek()), model.nodes, model.clients),
    [model, partitionIds],
  );
  const target = useMemo(() => layOutPartition(topology, sides, { width, height }), [topology, sides, width, height]);
  const layout = useGlide(target, JSON.stringify([sides, topology.front]));
  // The nodes of a composed system stay in their tiers, so those outside the largest side are marked instead.
  const cutOff =
    model.parts.length === 0
      ? []
      : sides
          .toSorted((a, b) => b.length - a.length)
          .slice(1)
          .flat();
  return (
    <>
      <svg
        class={live === null ? undefined : 'is-live'}
        viewBox={`0 0 ${layout.width} ${layout.height}`}
        style={`--legible: ${legibleSize(0, layout.scale)}px`}
        role="group"
        aria-label="Nodes and messages in flight"
      >
        <Backdrop layout={layout} blocked={blocked} />
        <PartitionLine layout={layout} />
        <Clients layout={layout} />
        <Nodes layout={layout} cutOff={cutOff} />
        <Tallies layout={layout} />
        <Traffic layout={layout} isMoving={layout !== target} />
      </svg>
      {viewMode.value === 'stage' && live !== null ? <PinnedActions layout={layout} /> : null}
    </>
  );
}

function Nodes({ layout, cutOff }: { readonly layout: SceneLayout; readonly cutOff: readonly string[] }): JSX.Element {
  const view = useRun();
  const { model, player, pinnedNode } = view;
  const cursor = player.cursor.value;
  const faults = activeAt(model.faults, cursor).filter(
    ({ groups, family }) => groups.length === 0 && family !== 'byzantine',
  );
  const troubled = new Set([...cutOff, ...faults.flatMap(({ nodes }) => nodes)]);
  const byzantine = byzantineAt(model, cursor);
  const touched = touchedNodes(view);
  return (
    <>
      {model.nodes.map((name) => {
        const { status = 'unstarted', role = null } = player.image.value.get(name) ?? {};
        if (isTwin(name) && status === 'unstarted') return null;
        return (
          <NodeBadge
            key={name}
            {...{ name, layout, status }}
            role={shownRole(model, name, role, cursor)}
            isTouched={touched.includes(name)}
            isTroubled={troubled.has(name) && status === 'up'}
            isByzantine={byzantine.includes(identityOf(name))}
            isPinned={name === pinnedNode.value}
          />
        );
      })}
    </>
  );
}

/** Returns the nodes that get a halo: the caption's subjects on the Stage, and elsewhere the node of the current event. */
function touchedNodes({ model, player, viewMode, sideBySide }: ViewContext): readonly string[] {
  // The captions of two stores are about their clients.
  if (sideBySide !== undefined) return [];
  if (player.playing.value) return player.pacedCaption.value?.nodes ?? [];
  if (viewMode.value === 'stage') return player.caption.value.nodes;
  const node = model.events[player.cursor.value]?.node;
  return node ? [node] : [];
}
