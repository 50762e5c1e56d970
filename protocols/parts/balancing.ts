import { exp, ms, type AnyRequest, type Backend, type Micros, type Node, type NodeId } from '../../engine/index.js';
import { hashRing, nodesFrom, positionOf, type HashRing } from './hash-ring.js';
import { remember } from './maps.js';

/** The policies by which a proxy chooses a server. */
export const POLICIES = [
  'round-robin',
  'weighted',
  'random',
  'least-connections',
  'least-response-time',
  'two-choices',
  'hash',
  'sticky',
] as const;

export type Policy = (typeof POLICIES)[number];

/** A proxy's record of one server. It covers only the proxy's own calls. */
export interface Upstream {
  readonly id: NodeId;
  readonly weight: number;
  /** The number of calls that are open, and the number ever sent. */
  active: number;
  sent: number;
  /** The value of `Balancer.turn` when the server was last chosen. */
  chosenAt: number;
  /** The running score of the `weighted` policy. */
  credit: number;
  /** A moving average of the response times, and the time of its last update. */
  responseTime: Micros;
  measuredAt: Micros;
}

/** The state that the policies keep across servers. */
export interface Balancer {
  readonly policy: Policy;
  turn: number;
  /** Empty unless the policy is `hash`. */
  readonly ring: HashRing;
  /** The server of each client under the `sticky` policy, from the least to the most recently used. */
  readonly affinity: Map<string, NodeId>;
}

type Proxy = Pick<Node, 'random' | 'monotonic'>;

/** The default request of health checks and readiness probes. */
export const HEALTH_REQUEST = 'health';

const VIRTUAL_NODES = 100;
export const STICKY_CLIENTS_MAX = 10_000;
/** The weight of a new sample in the moving average. */
const SMOOTHING = 0.2;
/** The average decays while a server is not used. Otherwise one timeout would exclude the server for ever. */
const DECAY_TIME = ms(2_000);

export function newBalancer(policy: Policy, servers: readonly NodeId[]): Balancer {
  return { policy, turn: 0, ring: hashRing(policy === 'hash' ? servers : [], VIRTUAL_NODES), affinity: new Map() };
}

export function newUpstream(id: NodeId, weight = 1): Upstream {
  return { id, weight, active: 0, sent: 0, chosenAt: 0, credit: 0, responseTime: 0, measuredAt: 0 };
}

/** Chooses one of at least one candidate, and counts the call as open. Call `release` when it ends. */
export function acquire<U extends Upstream>(
  node: Proxy,
  balancer: Balancer,
  candidates: readonly U[],
  request: AnyRequest,
): U {
  const chosen = choose(node, balancer, candidates, request);
  chosen.chosenAt = ++balancer.turn;
  chosen.active += 1;
  chosen.sent += 1;
  return chosen;
}

/** Ends a call that began at `sentAt` on the proxy's monotonic clock. */
export function release(node: Proxy, upstream: Upstream, sentAt: Micros): void {
  const now = node.monotonic();
  const sample = now - sentAt;
  const before = upstream.responseTime === 0 ? sample : upstream.responseTime;
  upstream.active -= 1;
  upstream.responseTime = before + SMOOTHING * (sample - before);
  upstream.measuredAt = now;
}

/**
 * Returns the client of a request. Without a session, only the immediate caller is known, which may be a proxy. A
 * session that covers a single request is named like `c1/17` or `c1#3.1`, and belongs to c1.
 */
export function clientOf({ session, ref }: AnyRequest): string {
  return (session?.client ?? ref).split(/[#/]/, 1)[0]!;
}

/** Returns a request's `key` argument, or else its client. */
export function routingKey(request: AnyRequest): string {
  const key = (request.args as { readonly key?: unknown } | null)?.key;
  return typeof key === 'string' || typeof key === 'number' ? String(key) : clientOf(request);
}

/** Rejects a `healthRequest` that no backend handles, unless it is the default, which stores do not have. */
export function unknownHealthRequest(name: string, backends: readonly Backend[]): string | null {
  const known = new Set(backends.flatMap(({ requests }) => requests));
  if (name === HEALTH_REQUEST || known.has(name)) return null;
  const expected = [...known].join(', ');
  return `healthRequest is ${JSON.stringify(name)}, which no backend handles (expected one of ${expected})`;
}

function choose<U extends Upstream>(node: Proxy, balancer: Balancer, candidates: readonly U[], request: AnyRequest): U {
  switch (balancer.policy) {
    case 'round-robin':
      return lowest(candidates, () => 0);
    case 'weighted':
      return byWeight(candidates);
    case 'random':
      return node.random.pick('server', candidates);
    case 'least-connections':
      return lowest(candidates, connections);
    case 'least-response-time':
      return byResponseTime(candidates, node.monotonic());
    case 'two-choices':
      return lowest(twoOf(node, candidates), connections);
    case 'hash':
      return byHash(balancer.ring, candidates, request);
    case 'sticky':
      return byAffinity(balancer.affinity, candidates, clientOf(request));
  }
}

/** Returns the candidate with the lowest cost. A tie goes to the one that has waited longest, as in round robin. */
function lowest<U extends Upstream>(candidates: readonly U[], costOf: (upstream: U) => number): U {
  return candidates.reduce((best, next) =>
    (costOf(next) - costOf(best) || next.chosenAt - best.chosenAt) < 0 ? next : best,
  );
}

function connections({ active, weight }: Upstream): number {
  return active / weight;
}

/** Smooth weighted round robin, as in nginx: the weights 5, 1 and 1 give a a b a c a a, rather than a a a a a b c. */
function byWeight<U extends Upstream>(candidates: readonly U[]): U {
  for (const upstream of candidates) upstream.credit += upstream.weight;
  const chosen = candidates.reduce((best, next) => (next.credit > best.credit ? next : best));
  chosen.credit -= candidates.reduce((total, { weight }) => total + weight, 0);
  return chosen;
}

/** The added millisecond makes open calls count against a server that has not answered yet. */
function byResponseTime<U extends Upstream>(candidates: readonly U[], now: Micros): U {
  return lowest(candidates, ({ responseTime, measuredAt, active }) => {
    const decayed = responseTime === 0 ? 0 : responseTime * exp((measuredAt - now) / DECAY_TIME);
    return (decayed + ms(1)) * (active + 1);
  });
}

/** Deviation: Mitzenmacher samples with replacement. Two distinct servers are better in a small pool. */
function twoOf<U>({ random }: Proxy, candidates: readonly U[]): readonly U[] {
  const { length } = candidates;
  if (length <= 2) return candidates;
  const first = random.integer('server', 0, length - 1);
  return [candidates[first]!, candidates[(first + random.integer('other-server', 1, length - 1)) % length]!];
}

/** Consistent hashing: only the keys of an excluded server move. */
function byHash<U extends Upstream>(ring: HashRing, candidates: readonly U[], request: AnyRequest): U {
  const position = positionOf(routingKey(request));
  for (let count = 1; ; count++) {
    const owner = nodesFrom(ring, position, count).at(-1);
    const found = candidates.find(({ id }) => id === owner);
    if (found !== undefined) return found;
  }
}

/** Unlike a hashed key, a client that has moved does not return when its former server recovers. */
function byAffinity<U extends Upstream>(affinity: Map<string, NodeId>, candidates: readonly U[], client: string): U {
  const assigned = affinity.get(client);
  const chosen = candidates.find(({ id }) => id === assigned) ?? byWeight(candidates);
  affinity.delete(client);
  remember(affinity, client, chosen.id, STICKY_CLIENTS_MAX);
  return chosen;
}
