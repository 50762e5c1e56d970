import { defineProtocol, ms, type MessageOfType, type MessageType, type NodeId } from '../../engine/index.js';
import { keyValueRequests } from '../parts/key-value.js';
import { COUNT_FROM_0, COUNT_FROM_1, NODE_NAMES, NON_NEGATIVE, POSITIVE } from '../parts/option-rules.js';
import { onAntiEntropyTimer, onCompare, onExchange } from './anti-entropy.js';
import { quorumBugs } from './bugs.js';
import {
  beginRead,
  beginWrite,
  neededFor,
  onFetched,
  onReplicasTimer,
  onReplicated,
  onRequestTimer,
} from './coordinator.js';
import { onHandedOff, onHandoff, onHandoffTimer } from './handoff.js';
import { quorumInvariants } from './invariants.js';
import { membershipAfter, onChange, onMembers } from './membership.js';
import { initialReplicas, ringOf } from './placement.js';
import { transferKeys, onCopied, onFetch, onRepair, onReplicate } from './replica.js';
import type { Quorum, QuorumNode } from './shape.js';
import { quorumImpossibility } from './given-state/impossibility.js';
import { quorumNotation } from './given-state/notation.js';

export type { Quorum, QuorumBug, QuorumOptions } from './shape.js';

/** Wraps a handler so that receiving any message from a node clears the suspicion that the node is down. */
function clearingSuspicion<K extends MessageType<Quorum>>(
  handler: (node: QuorumNode, message: MessageOfType<Quorum, K>, from: NodeId) => void,
): (node: QuorumNode, message: MessageOfType<Quorum, K>, from: NodeId) => void {
  return (node, message, from) => {
    const { suspects } = node.volatile;
    if (suspects.size > 0) suspects.delete(from);
    handler(node, message, from);
  };
}

/**
 * Restores state after a restart. Counters are recomputed because a crash may have persisted a version without its
 * counter.
 */
function restore(node: QuorumNode): void {
  const { durable, volatile, options } = node;
  durable.membership ??= membershipAfter(node, {});
  volatile.ring = ringOf(durable.membership, options.virtualNodes);
  for (const replicas of [durable.store, ...durable.hints.values()]) {
    for (const [key, versions] of replicas) {
      for (const { dot } of versions) {
        if (dot.actor !== durable.actor) continue;
        durable.counters.set(key, Math.max(dot.counter, durable.counters.get(key) ?? 0));
      }
    }
  }
  transferKeys(node);
}

const NAMES_MAX = 1_073_741_823;

const LEVELS = ['ONE', 'QUORUM', 'ALL'] as const;

/** A Dynamo-style store. Every node replicates some of the keys and coordinates any request that it receives. */
export const quorum = defineProtocol<Quorum>({
  name: 'quorum',
  faultModel: {
    // A minority of the nodes can be a majority of one key's replicas.
    permanent: false,
    disk: true,
    quorum: (_, { r, w }) => Math.min(r, w),
    requestQuorum({ name, args }, _, { n, r, w }) {
      const { consistency } = (args ?? {}) as { readonly consistency?: unknown };
      const level = LEVELS.find((known) => known === consistency);
      return neededFor(n, level, name === 'write' || name === 'put' ? w : r);
    },
    replicas: initialReplicas,
  },
  source:
    'DeCandia et al., Dynamo, SOSP 2007; Preguiça et al., Dotted Version Vectors, 2010; Bailis et al., PBS, VLDB 2012',
  summary:
    'A leaderless key-value store: reads wait for R of N replicas, writes wait for W, and replicas converge later.',
  options: {
    n: 3,
    r: 2,
    w: 2,
    versions: 'timestamps',
    sloppy: false,
    hintedHandoff: true,
    readRepair: true,
    antiEntropyMs: 1_000,
    handoffMs: 500,
    replicaTimeoutMs: 50,
    suspectMs: 500,
    requestTimeoutMs: 800,
    graceMs: 3_600_000,
    virtualNodes: 16,
    ring: [],
    batchMax: 64,
    settledAfterMs: 0,
  },
  validOptions: {
    n: COUNT_FROM_1,
    r: COUNT_FROM_1,
    w: COUNT_FROM_1,
    versions: ['timestamps', 'vectors', 'dotted'],
    antiEntropyMs: COUNT_FROM_0,
    handoffMs: COUNT_FROM_0,
    replicaTimeoutMs: POSITIVE,
    suspectMs: NON_NEGATIVE,
    requestTimeoutMs: POSITIVE,
    graceMs: NON_NEGATIVE,
    virtualNodes: COUNT_FROM_1,
    ring: NODE_NAMES,
    batchMax: COUNT_FROM_1,
    settledAfterMs: NON_NEGATIVE,
  },
  optionConflict: ({ n, r, w }) =>
    Math.max(r, w) > n ? `r (${r}) and w (${w}) must not exceed n (${n}), the number of replicas per key` : null,
  optionsToTry: [
    { readRepair: [false] },
    { hintedHandoff: [false] },
    { virtualNodes: [1, 4] },
    { batchMax: [1, 2] },
    // In each of these combinations R + W > N, so read and write quorums always intersect.
    { n: [3], r: [2, 3], w: [2, 3] },
  ],
  durable: () => ({ store: new Map(), hints: new Map(), counters: new Map(), actor: null, membership: null }),
  volatile: () => ({
    ring: { tokens: [], owners: [] },
    operations: new Map(),
    suspects: new Map(),
    begun: null,
    answered: null,
    touched: [],
  }),
  onStart(node, { reason, damage }) {
    const { durable, options } = node;
    // Disk damage may have destroyed acknowledged writes. If this node kept replying, a quorum read could miss those
    // writes.
    if (damage.length > 0) return node.halt(`the disk is damaged: ${damage.map(({ field }) => field).join(', ')}`);
    durable.actor ??= reason === 'first' ? node.id : `${node.id}~${node.random.integer('name', 0, NAMES_MAX)}`;
    restore(node);
    if (options.handoffMs > 0) node.setTimer('handoff', ms(node.random.integer('handoff', 1, options.handoffMs)));
    if (options.antiEntropyMs > 0) {
      node.setTimer('antiEntropy', ms(node.random.integer('anti-entropy-start', 1, options.antiEntropyMs)));
    }
  },
  onMessage: {
    Replicate: clearingSuspicion<'Replicate'>(onReplicate),
    Replicated: clearingSuspicion<'Replicated'>(onReplicated),
    Fetch: clearingSuspicion<'Fetch'>(onFetch),
    Fetched: clearingSuspicion<'Fetched'>(onFetched),
    Repair: clearingSuspicion<'Repair'>(onRepair),
    Handoff: clearingSuspicion<'Handoff'>(onHandoff),
    HandedOff: clearingSuspicion<'HandedOff'>(onHandedOff),
    Copied: onCopied,
    Compare: clearingSuspicion<'Compare'>(onCompare),
    Exchange: clearingSuspicion<'Exchange'>(onExchange),
    Members: clearingSuspicion<'Members'>(onMembers),
  },
  onTimer: {
    replicas: onReplicasTimer,
    request: onRequestTimer,
    handoff: onHandoffTimer,
    antiEntropy: onAntiEntropyTimer,
  },
  requests: {
    ...keyValueRequests,
    read: { key: 'string', 'consistency?': LEVELS },
    write: { key: 'string', value: 'any', 'consistency?': LEVELS },
    get: { key: 'string', 'consistency?': LEVELS },
    put: { key: 'string', value: 'any', 'context?': 'any', 'consistency?': LEVELS },
    join: { node: 'string' },
    leave: { node: 'string' },
  },
  onRequest: {
    read: (node, { ref, args: { key, consistency } }) => beginRead(node, { kind: 'read', ref, key, consistency }),
    write(node, { ref, args: { key, value, consistency } }) {
      if (node.options.versions !== 'timestamps')
        return node.fail(ref, 'without a context nothing is replaced: use put');
      beginWrite(node, { kind: 'write', ref, key, value, context: null, consistency });
    },
    get: (node, { ref, args: { key, consistency } }) => beginRead(node, { kind: 'get', ref, key, consistency }),
    put(node, { ref, args: { key, value, context, consistency } }) {
      beginWrite(node, { kind: 'put', ref, key, value, context: context ?? {}, consistency });
    },
    // `cas` and `append` need a total order on a key's updates, which this store does not provide.
    cas: (node, { ref }) => node.fail(ref, 'not in an eventually consistent store'),
    append: (node, { ref }) => node.fail(ref, 'not in an eventually consistent store'),
    join: (node, { ref, args }) => onChange(node, ref, args.node, true),
    leave: (node, { ref, args }) => onChange(node, ref, args.node, false),
  },
  background: { Compare: ({ level }) => level === 0, Members: true },
  roles: ['replica', 'outside'],
  marks: [
    'asked-stand-in',
    'collected-tombstone',
    'found-difference',
    'gave-away',
    'handed-off',
    'kept-hint',
    'repaired',
    'ring-changed',
    'siblings',
  ],
  role: ({ id, durable }) => ({ name: durable.membership?.members.includes(id) === false ? 'outside' : 'replica' }),
  exploration: {
    untimed: 'any node coordinates, and a timer replaces a silent replica',
    mergesIncarnations: true,
    bounds: { nodes: 3 },
    unchecked: { deadlock: 'a write that times out at its coordinator gets no reply' },
  },
  givenState: {
    notation: quorumNotation,
    example: {
      store: new Map([['x', [{ value: null, dot: { actor: 'n1', counter: 1 }, context: null, timestamp: 0 }]]]),
    },
    impossibility: quorumImpossibility,
  },
  invariants: quorumInvariants,
  bugs: quorumBugs,
});
