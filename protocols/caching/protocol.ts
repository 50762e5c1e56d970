import { defineProtocol, emptyLine } from '../../engine/index.js';
import { emptyKeyValueMachine, keyValueRequests } from '../parts/key-value.js';
import { countReboot, monotonicAcrossReboots } from '../parts/reboot-clock.js';
import {
  retryOrFailRequests,
  onDone,
  onMiss,
  onRead,
  onRefused,
  onStoreAnswer,
  onValue,
  onWrite,
} from './application.js';
import { bugs } from './bugs.js';
import { recoverStoreCalls, onFlush, onPut, onStoreAnswered, onStoreRefused } from './cache-writes.js';
import { forgetReaders, onDelete, onFill, onGet, onLeaseTimeout } from './cache.js';
import { invariants } from './invariants.js';
import type { Caching } from './shape.js';
import { fenceFlushes, onCall, onServed } from './store.js';

export type { Caching } from './shape.js';

/**
 * A cache in front of a store, with cache-aside, read-through, write-through, write-back and write-around strategies.
 */
export const caching = defineProtocol<Caching>({
  name: 'caching',
  faultModel: { disk: true },
  source: 'Nishtala et al., Scaling Memcache at Facebook, NSDI 2013; Vattani, Chierichetti and Lowenstein 2015',
  summary: 'Application servers, a cache and a store, with six caching strategies and their consistency trade-offs.',
  // Ordered delivery ensures that the cache sees changes in the order in which the store applied them.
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
    threads: { min: 1, integer: true },
    storeMs: { min: 0 },
    storeTimes: ['constant', 'exponential'],
    waitingMax: { min: 0, integer: true },
  },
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
    node.volatile.lastNumber = node.bug('leases-begin-anew') ? 0 : monotonicAcrossReboots(node);
  },
  onConnection: {
    open(node, peer) {
      const { members, volatile } = node;
      const [cache, store] = members;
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
  requests: { read: keyValueRequests.read, write: keyValueRequests.write },
  onRequest: {
    read(node, request) {
      if (isApplication(node)) onRead(node, request);
      else node.redirect(request.ref, node.members[2] ?? null);
    },
    write(node, request) {
      if (isApplication(node)) onWrite(node, request);
      else node.redirect(request.ref, node.members[2] ?? null);
    },
  },
  onMessage: {
    Get: onGet,
    Fill: onFill,
    Delete: onDelete,
    Put: onPut,
    Value: onValue,
    Miss: onMiss,
    Done: onDone,
    Call: (node, { call }, from) => onCall(node, call, from),
    Answer: (node, answer) => (isApplication(node) ? onStoreAnswer(node, answer) : onStoreAnswered(node, answer)),
    Refused: (node, refused, from) =>
      isApplication(node) ? onRefused(node, refused, from) : onStoreRefused(node, refused),
  },
  onTimer: { served: onServed, leaseIsOver: onLeaseTimeout, flush: onFlush },
  roles: ['cache', 'store', 'application'],
  marks: ['lease-over', 'refused-fill'],
  role: ({ id, members }) => ({ name: id === members[0] ? 'cache' : id === members[1] ? 'store' : 'application' }),
  invariants,
  bugs,
});

function isApplication({ id, members }: { readonly id: string; readonly members: readonly string[] }): boolean {
  return id !== members[0] && id !== members[1];
}
