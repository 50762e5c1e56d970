import {
  defineProtocol,
  invariant,
  ms,
  type AnyRequest,
  type CallResult,
  type Invariant,
  type Micros,
  type Node,
} from '../../engine/index.js';
import { NON_NEGATIVE, POSITIVE } from '../parts/option-rules.js';

/** The shape of a caching resolver. Its times are readings of the node's monotonic clock. */
export interface Resolver {
  options: {
    /** The time for which addresses are cached, in milliseconds. Default 1000. */
    ttlMs: number;
    /** The time for which an empty answer is cached, in milliseconds (RFC 2308). Default 100. */
    negativeTtlMs: number;
    /**
     * If true, the expired addresses are used for another TTL after a failed lookup (RFC 8767). This disables the
     * invariant. Default false.
     */
    serveStale: boolean;
    /** The timeout of a lookup, in milliseconds. Default 200. */
    lookupTimeoutMs: number;
    /** The timeout of a call to the backend, in milliseconds. Default 1000. */
    timeoutMs: number;
  };
  volatile: {
    cached: { addresses: string[]; resolvedAt: Micros; expiresAt: Micros } | null;
    /** The requests that wait for the open lookup. */
    waiting: AnyRequest[];
    /** The number of requests that have been forwarded, and the time of the latest. */
    forwarded: number;
    forwardedAt: Micros;
  };
  ports: { registry: null; backend: string };
  bugs: 'caches-forever';
}

type Proxy = Node<Resolver>;

const freshAddresses: Invariant<Resolver> = invariant({
  name: 'Fresh Addresses',
  says: 'A request is sent only to an address that the registry returned in the last ttlMs.',
  source: 'RFC 1035, section 3.2.1',
  memory: () => ({ hasForwarded: false }),
  afterStep(memory, { id, options, volatile: { cached, forwarded, forwardedAt } }) {
    if (cached === null || forwarded === 0) return null;
    memory.hasForwarded = true;
    const age = forwardedAt - cached.resolvedAt;
    if (age <= ms(options.ttlMs)) return null;
    return `${id} used addresses that it looked up ${age / ms(1)} ms earlier, but their TTL is ${options.ttlMs} ms`;
  },
  disabled: ({ serveStale }) => (serveStale ? 'options.serveStale is true' : null),
  vacuous: ({ hasForwarded }) => (hasForwarded ? null : 'no request was forwarded'),
});

/** A proxy that looks up its backend's instances in a registry, and caches the answer as a DNS resolver does. */
export const resolver = defineProtocol<Resolver>({
  name: 'resolver',
  source: 'RFC 1035 (TTLs), RFC 2308 (negative caching) and RFC 8767 (serving stale data)',
  summary: 'A proxy that finds its backend’s instances in a registry, and caches their addresses for a TTL.',
  faultModel: { disk: true },
  options: { ttlMs: 1_000, negativeTtlMs: 100, serveStale: false, lookupTimeoutMs: 200, timeoutMs: 1_000 },
  validOptions: { ttlMs: NON_NEGATIVE, negativeTtlMs: NON_NEGATIVE, lookupTimeoutMs: POSITIVE, timeoutMs: POSITIVE },
  wiringConflict(_options, backends) {
    const parts = new Set(backends('backend').map(({ part }) => part));
    return parts.size > 1 ? `a resolver resolves one part, but its port backend has ${[...parts].join(', ')}` : null;
  },
  ports: {
    backend: { summary: 'the part whose name is looked up', forwards: true, many: true },
    registry: { summary: 'the registry that lists its instances', needs: ['lookup'] },
  },
  volatile: () => ({ cached: null, waiting: [], forwarded: 0, forwardedAt: 0 }),
  onAnyRequest: onRequest,
  onResult: { registry: onLookup, backend: (node, result, ref) => node.relay(ref, result) },
  queueLength: ({ volatile }) => volatile.waiting.length,
  marks: ['addresses-changed', 'lookup-failed'],
  invariants: [freshAddresses],
  bugs: {
    'caches-forever': {
      summary: 'The resolver ignores the TTL, so it keeps sending requests to an address that has been withdrawn.',
      property: 'Fresh Addresses',
      source: 'tbnobody/OpenDTU issue 1296, 2023; inverse-inc/packetfence issue 1158, 2016',
      scenario: 'resolver/dead-address',
    },
  },
});

function onRequest(node: Proxy, request: AnyRequest): void {
  const { cached, waiting } = node.volatile;
  if (cached !== null && (node.monotonic() < cached.expiresAt || node.bug('caches-forever')))
    return route(node, request);
  waiting.push(request);
  if (waiting.length > 1) return;
  const service = node.backends('backend')[0]!.part;
  node.call('registry', 'lookup', { service }, null, { timeout: ms(node.options.lookupTimeoutMs) });
}

function onLookup(node: Proxy, result: CallResult): void {
  const { volatile, options } = node;
  const requests = volatile.waiting;
  volatile.waiting = [];
  if (result.outcome === 'ok') remember(node, Array.isArray(result.value) ? result.value : []);
  else {
    node.mark('lookup-failed');
    if (volatile.cached === null || volatile.cached.addresses.length === 0 || !options.serveStale) {
      for (const { ref } of requests) node.relay(ref, { outcome: 'failed', reason: `lookup failed: ${result.reason}` });
      return;
    }
    // RFC 8767: keep the expired answer for a while, so that not every request waits for a failing lookup.
    volatile.cached.expiresAt = node.monotonic() + ms(options.ttlMs);
  }
  for (const request of requests) route(node, request);
}

/** Anyone can register any address, so those that are not nodes of the backend are ignored. */
function remember(node: Proxy, listed: readonly unknown[]): void {
  const { volatile, options } = node;
  const addresses = node.backends('backend').flatMap(({ nodes }) => nodes.filter((id) => listed.includes(id)));
  if (addresses.join() !== volatile.cached?.addresses.join()) node.mark('addresses-changed', addresses);
  const now = node.monotonic();
  const ttlMs = addresses.length === 0 ? options.negativeTtlMs : options.ttlMs;
  volatile.cached = { addresses, resolvedAt: now, expiresAt: now + ms(ttlMs) };
}

/** Uses the addresses in turn. Like a plain DNS client, it learns nothing from a failed request. */
function route(node: Proxy, request: AnyRequest): void {
  const { volatile } = node;
  const { addresses } = volatile.cached!;
  if (addresses.length === 0)
    return node.relay(request.ref, { outcome: 'failed', reason: 'no instance is registered' });
  const to = addresses[volatile.forwarded % addresses.length]!;
  volatile.forwarded += 1;
  volatile.forwardedAt = node.monotonic();
  node.forward('backend', request, request.ref, { to, timeout: ms(node.options.timeoutMs) });
}
