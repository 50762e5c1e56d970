import {
  defineProtocol,
  emptyLine,
  type MessageHandlers,
  type NodeId,
  type RequestOutcome,
} from '../../engine/index.js';
import { emptyKeyValueMachine, keyValueRequests } from '../parts/key-value.js';
import { countReboot, monotonicAcrossReboots } from '../parts/reboot-clock.js';
import {
  onDone,
  onInvalidate,
  onMiss,
  onOtherRequest,
  onRead,
  onRefused,
  onServerCallEnded,
  onValue,
  onWrite,
  retryOrFailRequests,
} from './application.js';
import { bugs } from './bugs.js';
import { fenceFlushes, onCall, onServed } from './built-in-store.js';
import { onCacheCallEnded, onFlush, onPut, recoverStoreCalls } from './cache-writes.js';
import { forgetReaders, onDelete, onFill, onGet, onLeaseTimeout } from './cache.js';
import { invariants } from './invariants.js';
import { type Caching, type CallId, OVERLOADED, type Site } from './shape.js';
import { releaseConnection } from './store.js';
import { builtInStoreOf, roleOf, servesClients, someApplicationServer } from './topology.js';

export type { Caching } from './shape.js';

const onMessage: MessageHandlers<Caching> = {
  Get: onGet,
  Fill: onFill,
  Delete: onDelete,
  Put: onPut,
  Value: onValue,
  Miss: onMiss,
  Done: onDone,
  Call: (node, { call }, from) => onCall(node, call, from),
  Answer: (node, answer) => onStoreOutcome(node, answer, { outcome: 'ok', value: answer.value }),
  Refused: (node, refused, from) =>
    from === builtInStoreOf(node) ? onStoreOutcome(node, refused, OVERLOADED) : onRefused(node, refused),
};

/**
 * A cache in front of a store, with cache-aside, read-through, write-through, write-back and write-around strategies.
 * The store is the part behind the `store` port, or else a built-in node.
 */
export const caching = defineProtocol<Caching>({
  name: 'caching',
  faultModel: { disk: true },
  source: 'Nishtala et al., Scaling Memcache at Facebook, NSDI 2013; Vattani, Chierichetti and Lowenstein 2015',
  summary: 'Application servers, a cache and a store, with six caching strategies and their consistency trade-offs.',
  // Ordered delivery ensures that the cache sees changes in the order in which the built-in store applied them.
  transport: 'connection',
  options: {
    reads: 'aside',
    writes: 'aside',
    ttlMs: 10_000,
    ttlJitter: 0,
    refreshAhead: 0,
    capacity: 1_000,
    eviction: 'lru',
    leases: true,
    leaseMs: 500,
    flushMs: 100,
    connections: 20,
    timeoutMs: 1_000,
    threads: 4,
    storeMs: 2,
    storeTimes: 'exponential',
    waitingMax: 10_000,
  },
  validOptions: {
    reads: ['aside', 'through', 'uncached'],
    writes: ['aside', 'through', 'back', 'around'],
    ttlMs: { min: 0 },
    ttlJitter: { min: 0, max: 1 },
    refreshAhead: { min: 0, max: 1 },
    capacity: { min: 0, integer: true },
    eviction: ['lru', 'lfu'],
    leaseMs: { above: 0 },
    flushMs: { min: 0 },
    connections: { min: 1, integer: true },
    timeoutMs: { above: 0 },
    threads: { min: 1, integer: true },
    storeMs: { min: 0 },
    storeTimes: ['constant', 'exponential'],
    waitingMax: { min: 0, integer: true },
  },
  ports: {
    store: { summary: 'the store whose values are cached', optional: true, forwards: true, needs: ['read', 'write'] },
  },
  wiringConflict: (_, backends, nodes) =>
    backends('store').length === 0 && nodes < 3
      ? `without its port store, caching needs at least 3 nodes (cache, store and application server), got ` +
        `${nodes}; connect the port with uses: { store: PART }`
      : null,
  durable: () => ({ machine: emptyKeyValueMachine(), writes: 0 }),
  volatile: () => ({
    lastNumber: 0,
    cache: { byKey: new Map(), byRank: new Map(), fetches: new Map(), savings: new Map(), hits: 0, misses: 0 },
    store: emptyLine(),
    served: 0,
    asked: new Map(),
    connections: emptyLine(),
  }),

  onStart(node, start) {
    countReboot(node, start);
    if (node.backends('store').length > 0) node.volatile.hasPort = true;
    node.volatile.lastNumber = node.bug('leases-begin-anew') ? 0 : monotonicAcrossReboots(node);
  },
  onConnection: {
    open(node, peer) {
      const { members, volatile } = node;
      const [cache] = members;
      const store = builtInStoreOf(node);
      if (node.id === store) {
        if (peer === cache) fenceFlushes(node);
        return;
      }
      if (peer === store) volatile.connections = emptyLine();
      if (node.id !== cache) retryOrFailRequests(node, peer);
      else if (peer === store) recoverStoreCalls(node);
      else forgetReaders(node, peer);
    },
  },
  requests: { read: keyValueRequests.read, write: keyValueRequests.write, invalidate: { key: 'string' } },
  onRequest: { read: atServer(onRead), write: atServer(onWrite), invalidate: atServer(onInvalidate) },
  onAnyRequest: atServer(onOtherRequest),
  onMessage,
  onResult: { store: withLoopback((node, outcome, call) => onStoreOutcome(node, call, outcome)) },
  onTimer: {
    served: onServed,
    leaseIsOver: withLoopback(onLeaseTimeout),
    flush: onFlush,
    noConnection: withLoopback((node, call) => endCall(node, call, OVERLOADED)),
  },
  queueLength: ({ volatile }) => volatile.connections.waiting.length + volatile.store.waiting.length,
  roles: ['cache', 'store', 'application'],
  marks: ['lease-over', 'refused-fill'],
  role: (node) => ({ name: roleOf(node) }),
  invariants,
  bugs,
});

function onStoreOutcome(node: Site, call: CallId, outcome: RequestOutcome): void {
  // A node abandons its calls when its connection to the built-in store breaks. The store may still reply over the new
  // connection, but such a call does not occupy a slot in the new connection pool.
  const { asked, lastAbandoned = 0 } = node.volatile;
  if (roleOf(node) === 'cache' ? call.number <= lastAbandoned : !asked.has(call.number)) return;
  releaseConnection(node);
  endCall(node, call, outcome);
}

function endCall(node: Site, { number, key }: CallId, outcome: RequestOutcome): void {
  if (node.volatile.asked.has(number)) onServerCallEnded(node, number, outcome);
  else onCacheCallEnded(node, number, key, outcome);
}

/** Wraps a request handler so that only application servers run it. The other nodes redirect the caller. */
function atServer<R extends { readonly ref: string }>(handler: (node: Site, request: R) => void) {
  return withLoopback((node, request: R) => {
    if (servesClients(node)) handler(node, request);
    else node.redirect(request.ref as never, someApplicationServer(node));
  });
}

/** Wraps a handler so that it also handles the messages that a single node posts to itself. */
function withLoopback<Rest extends unknown[]>(handler: (node: Site, ...rest: Rest) => void) {
  return (node: Site, ...rest: Rest): void => {
    handler(node, ...rest);
    for (let next; (next = node.volatile.loopback?.shift()) !== undefined;)
      (onMessage[next.type] as (node: Site, message: object, from: NodeId) => void)(node, next, node.id);
  };
}
