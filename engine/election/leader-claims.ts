import { getOrInsert } from '../../base/maps.js';
import type { Micros } from '../time.js';

/** The leader that each node names at one moment, or null for none. A node leads if it names itself. */
export type NamedLeaders = ReadonlyMap<string, string | null>;

interface Claim {
  readonly leader: string | null;
  readonly since: Micros;
}

/** The leaders that each node has named recently, oldest first. */
export type LeaderClaims = Map<string, Claim[]>;

/** Records a node's claim, and forgets those that it had given up by the time `keptFrom`. */
export function noteClaim(claims: LeaderClaims, node: string, claim: Claim, keptFrom: Micros): void {
  const own = getOrInsert(claims, node, () => []);
  if (own.at(-1)?.leader === claim.leader) return;
  own.push(claim);
  while (own[1] !== undefined && own[1].since <= keptFrom) own.shift();
}

/** True if all nodes name the same one among them. */
export function isAgreed(named: NamedLeaders): boolean {
  const [leader, ...rivals] = new Set(named.values());
  return rivals.length === 0 && typeof leader === 'string' && named.has(leader);
}

/** True if the nodes agreed at the time `from`, or at any later moment. */
export function hasAgreedSince(claims: LeaderClaims, nodes: readonly string[], from: Micros): boolean {
  const leaderAt = (node: string, time: Micros): string | null =>
    claims.get(node)?.findLast(({ since }) => since <= time)?.leader ?? null;
  const moments = nodes.flatMap((node) => claims.get(node) ?? []).map(({ since }) => Math.max(since, from));
  return [...new Set(moments)].some((time) => isAgreed(new Map(nodes.map((node) => [node, leaderAt(node, time)]))));
}

/**
 * Returns a summary such as `n1 leads; n2 follows n1; n3, n4 follow n5 (down)`.
 *
 * @param absent the condition of each node that is not in `named`
 */
export function describeLeaders(named: NamedLeaders, absent: ReadonlyMap<string, string>): string {
  const nodes = [...named.keys()];
  const leaders = nodes.filter((node) => named.get(node) === node);
  const followers = nodes.filter((node) => !leaders.includes(node));
  const label = (leader: string | null): string => {
    if (leader === null) return 'nobody';
    return named.has(leader) ? leader : `${leader} (${absent.get(leader) ?? 'not the name of a node'})`;
  };
  const camps = Map.groupBy(followers, (node) => label(named.get(node) ?? null));
  const following = Array.from(camps, ([leader, camp]) => `${clause(camp, 'follow')} ${leader}`);
  return (leaders.length === 0 ? following : [clause(leaders, 'lead'), ...following]).join('; ');
}

function clause(nodes: readonly string[], verb: string): string {
  return `${nodes.join(', ')} ${verb}${nodes.length === 1 ? 's' : ''}`;
}
