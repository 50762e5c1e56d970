import { latest, showDot } from '../parts/causal-context.js';
import { positionOf, RING_SIZE } from '../parts/hash-ring.js';
import type { Graph, GraphsOverview, OverviewsOf, PicturedSystem, RingOverview } from '../parts/overview.js';
import type { Quorum, Version, Versions } from './shape.js';
import { clockOf, replaces } from './versions.js';

type System = PicturedSystem<Quorum>;

/** The number of recent versions drawn per key. */
const VERSIONS_MAX = 6;

export const quorumOverviews: OverviewsOf<Quorum> = { ring, versions };

/**
 * Shows the ring with its virtual nodes and the replicas of each key, as in Figure 2 of the Dynamo paper. It uses the
 * view of the node with the newest membership.
 */
function ring({ nodes }: System): RingOverview {
  const numberOf = ({ durable }: System['nodes'][number]): number => durable.membership?.number ?? 0;
  const [newest] = nodes.filter(({ volatile }) => volatile !== null).sort((a, b) => numberOf(b) - numberOf(a));
  const { tokens = [], owners = [] } = newest?.volatile?.ring ?? {};
  return {
    kind: 'ring',
    places: tokens.map((token, i) => ({ at: token / RING_SIZE, owner: owners[i]! })),
    keys: keysOf(nodes).map((name) => ({
      at: positionOf(name) / RING_SIZE,
      name,
      keptBy: nodes.filter(({ durable }) => durable.store.has(name)).map(({ id }) => id),
    })),
  };
}

function keysOf(nodes: System['nodes']): string[] {
  return [...new Set(nodes.flatMap(({ durable }) => [...durable.store.keys()]))].sort((a, b) => (a < b ? -1 : 1));
}

/**
 * Shows the version history of each key, as in Figure 3 of the Dynamo paper. An edge means that the writer had seen the
 * earlier version. The leaves of the graph are siblings.
 */
function versions(system: System): GraphsOverview {
  const { nodes } = system;
  const written = system.sent('Replicate');
  const graphs = keysOf(nodes).flatMap((key) => {
    const sent = written.filter((one) => one.key === key).map(({ version }) => version);
    const kept = nodes.flatMap(({ durable }) => durable.store.get(key) ?? []);
    const all = [...new Map([...sent, ...kept].map((one) => [showDot(one.dot), one])).values()];
    return all.some(({ context }) => context !== null) ? [graphOf(key, all)] : [];
  });
  return { kind: 'graphs', graphs, whyNone: 'No client has written with the context from an earlier read.' };
}

function graphOf(name: string, all: Versions): Graph {
  const comesFrom = (newer: Version, older: Version): boolean => replaces('dotted', newer, older);
  const seen = new Map(all.map((one) => [one, all.filter((other) => comesFrom(one, other)).length]));
  const shown = all.toSorted((a, b) => seen.get(a)! - seen.get(b)!).slice(-VERSIONS_MAX);
  const items = shown.map((one, place) => {
    const before = shown.slice(0, place).filter((other) => comesFrom(one, other));
    const direct = before.filter((older) => !before.some((between) => comesFrom(between, older)));
    return {
      text: one.value === null ? 'deleted' : String(one.value),
      detail: clockText(one),
      from: direct.map((older) => shown.indexOf(older)),
      isLatest: !all.some((other) => comesFrom(other, one)),
    };
  });
  return { name, items };
}

/** Formats a version's vector clock, such as `n1:2 n3:1`. */
function clockText(version: Version): string {
  const clock = clockOf(version);
  const actors = Object.keys(clock).sort((a, b) => (a < b ? -1 : 1));
  return actors.map((actor) => showDot({ actor, counter: latest(clock, actor) })).join(' ');
}
