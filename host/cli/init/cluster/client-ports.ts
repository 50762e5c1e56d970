import { US_PER_SECOND } from '../../../../engine/time.js';
import type { ClusterTrial } from './cluster-trial.js';
import type { TryWith } from './find-election.js';
import type { Route } from './routes.js';

const POLLED_PORTS_MAX = 4;
/** The time for a few polls after the last port has opened. */
const POLL_SECONDS = 2;
/** The evidence that a port serves the routes. */
const RANK = { other: 0, http: 1, json: 2 };

/**
 * Returns the port on which each node serves clients. A node may have one port for its peers and another for HTTP, so
 * each is asked for a route, in a trial of its own. Among equals, the port that was opened last wins.
 *
 * @param speaksHttp false for a client of net/rpc or gRPC, which needs the port that is least like a web server's
 */
export async function clientPorts(
  started: ClusterTrial,
  routes: readonly Route[],
  tryWith: TryWith,
  speaksHttp: boolean,
): Promise<Map<string, number>> {
  const sockets = started.ports.filter(({ isUdp }) => !isUdp);
  const chosen = new Map(sockets.map(({ node, port }) => [node, port]));
  const ambiguous = [...Map.groupBy(sockets, ({ node }) => node).values()].filter(({ length }) => length > 1);
  const path = routes.find((route) => route.method === 'GET' && !route.path.includes(':'))?.path ?? '/';
  const lastOpened = Math.max(0, ...started.start.listening.map(({ time }) => time));
  const until = `${Math.ceil(lastOpened / US_PER_SECOND) + POLL_SECONDS}s`;
  const ranks = new Map<string, number>();
  for (let position = 0; position < POLLED_PORTS_MAX; position++) {
    const polled = ambiguous.flatMap((ofNode) => ofNode[position] ?? []);
    if (polled.length === 0) break;
    const status = { path, port: Object.fromEntries(polled.map(({ node, port }) => [node, port])), role: 'role' };
    // A request may crash a server that expects another protocol.
    const trial = await tryWith({ status, until, onFailure: 'restart' });
    for (const { node, port } of polled) {
      const rank = (speaksHttp ? 1 : -1) * rankOf(node, trial);
      if (rank < (ranks.get(node) ?? -Infinity)) continue;
      ranks.set(node, rank);
      chosen.set(node, port);
    }
  }
  return chosen;
}

function rankOf(node: string, { answers, httpServers }: ClusterTrial): number {
  if (answers.get(node) !== undefined) return RANK.json;
  return httpServers.has(node) ? RANK.http : RANK.other;
}

/** Returns the preferred nodes that have a port, or else the others that do. With only UDP, no node has one. */
export function clientTargets(preferred: readonly string[], ports: ReadonlyMap<string, number>): readonly string[] {
  if (ports.size === 0) return preferred;
  const reachable = preferred.filter((node) => ports.has(node));
  return reachable.length > 0 ? reachable : [...ports.keys()];
}
