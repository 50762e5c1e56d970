import type { JSX } from 'preact';
import { overviews } from '../../protocols/figures.js';
import type { Overview as Drawn, PicturedSystem } from '../../protocols/parts/overview.js';
import type { RunModel } from '../../report/model/run-model.js';
import { picturedNode } from './figures.js';
import { GraphPicture } from './graph-picture.js';
import { RingPicture } from './ring-picture.js';
import { useRun, type ViewContext } from '../app/view-context.js';

/**
 * The number of recent events that `PicturedSystem.sent` searches. The limit avoids scanning the whole run in every
 * frame.
 */
const LOOK_BACK_MAX = 5_000;
const GRAPHS_MAX = 12;

/** Draws one of the protocol's whole-system diagrams at the cursor. */
export function Overview({ name }: { readonly name: string }): JSX.Element {
  const drawn = overviewOf(name, useRun());
  if (drawn === null) return <p class="quiet">This diagram does not apply to the node states in this run.</p>;
  if (drawn.kind === 'ring') return <RingPicture ring={drawn} />;
  if (drawn.graphs.length === 0) return <p class="quiet">{drawn.whyNone}</p>;
  const more = drawn.graphs.length - GRAPHS_MAX;
  return (
    <div class="figures">
      {drawn.graphs.slice(0, GRAPHS_MAX).map((graph) => (
        <GraphPicture key={graph.name} graph={graph} />
      ))}
      {more > 0 ? <p class="quiet">and {more} more</p> : null}
    </div>
  );
}

function overviewOf(name: string, { model, player }: ViewContext): Drawn | null {
  const images = player.image.value;
  const cursor = player.cursor.value;
  const system = {
    nodes: model.nodes.flatMap((id) => picturedNode(id, images.get(id)) ?? []),
    sent: (type: string) => sentUntil(model, cursor, type),
  } as unknown as PicturedSystem<never>;
  try {
    return overviews.get(model.record.header.protocol)?.[name]?.(system) ?? null;
  } catch {
    // If a user's protocol has the same name as a built-in one but different state, the built-in diagram may throw.
    return null;
  }
}

function sentUntil({ events }: RunModel, cursor: number, type: string): readonly unknown[] {
  const latest = events.slice(Math.max(0, cursor - LOOK_BACK_MAX), cursor + 1);
  return latest.filter(({ kind, name }) => kind === 'send' && name === type).map(({ body }) => body);
}
