import type { ScenarioInput } from '../../harness/schema/schema.js';
import { mostlyQuick, unreliableNetwork } from '../shared/key-value-workload.js';
import { succeedAtAll } from '../shared/liveness-properties.js';
import { regularSiblings } from './sibling-check.js';
import { contextualWorkload, registerWorkload, regularStore } from './workload.js';

/**
 * Twelve seconds of faults (up to 24 s with swarm testing), followed by time for the replicas to converge. Some fuzzed
 * runs lose one message in five, so anti-entropy may need many attempts.
 */
const storm = {
  nodes: 5,
  until: '30s',
  network: unreliableNetwork,
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '190ms' },
    { do: 'crash', target: { random: 2 }, at: '700ms', for: '300ms', times: 8, every: '1300ms' },
    { do: 'partition', shape: { halves: true }, at: '1200ms', for: '600ms', times: 8, every: '1400ms' },
  ],
  // In a test of 10,000 seeds, one run with 20% message loss went 2.6 s without a successful request.
  progress: '4s',
  properties: succeedAtAll('4s', 'get', 'put'),
} satisfies Partial<ScenarioInput>;

const inStorm = { antiEntropyMs: 200, handoffMs: 200, graceMs: 22_000, settledAfterMs: 24_000 };

const siblings = {
  ...storm,
  options: { ...inStorm, versions: 'dotted' },
  clients: { ...contextualWorkload, stop: '22s' },
  swarm: { late: true },
} satisfies Partial<ScenarioInput>;

const stormy: ScenarioInput = {
  ...siblings,
  name: 'quorum/stormy',
  summary:
    'No write is lost despite frequent restarts, concurrent writes and deletes, and delayed, duplicated or lost ' +
    'messages.',
  teaches:
    'This scenario checks the guarantees of an eventually consistent store: intersecting quorums see acknowledged ' +
    'writes, siblings are concurrent, no acknowledged write is lost, and replicas converge after the faults end. ' +
    'Fuzz it with --bug to find the planted bugs.',
  clients: { ...siblings.clients, operations: [...contextualWorkload.operations, { request: 'read', weight: 1 }] },
  check: { name: 'regular siblings', history: regularSiblings },
};

/** Each key acts as a register. There are no siblings, because timestamps order the writes. */
const registers = {
  ...storm,
  clocks: 'true',
  clients: { ...registerWorkload, stop: '22s' },
  check: regularStore,
  properties: succeedAtAll('4s', 'read', 'write'),
  swarm: { families: ['crash', 'pause', 'partition', 'link'], disk: true, late: true },
} as const satisfies Partial<ScenarioInput>;

/** All nodes repeatedly lose power while they have unsynced writes. */
const powerFailures = {
  nodes: 5,
  until: '14s',
  network: { latency: mostlyQuick },
  options: { ...inStorm, versions: 'dotted', r: 1, w: 1, settledAfterMs: 11_000 },
  clients: { ...contextualWorkload, count: 8, keys: 2, think: { exponential: { mean: '20ms' } }, stop: '9s' },
  faults: [{ do: 'crash', target: 'all', at: '1s', for: '100ms', times: 16, every: '450ms' }],
} satisfies Partial<ScenarioInput>;

export const storms: readonly ScenarioInput[] = [
  {
    ...powerFailures,
    name: 'quorum/unsynced-disk',
    summary: 'All nodes lose power repeatedly, and unsynced writes are lost or torn. No acknowledged write is lost.',
    teaches:
      'A replica syncs a version before acknowledging it, and a coordinator syncs its counter before sending a ' +
      'version. A crash therefore loses nothing that another node has seen, and no counter value is used twice.',
    disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5 },
    swarm: {},
  },
  {
    ...powerFailures,
    name: 'quorum/unsynced-disk-careless',
    summary:
      'The same power failures as quorum/unsynced-disk, but nodes send messages before syncing, so counter values ' +
      'are reused.',
    teaches:
      'A node whose counter was not synced restarts with an old value, and gives a new version the same number as an ' +
      'existing one.',
    disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5, syncBeforeSend: false },
    expects: { violation: 'One Version Per Dot' },
  },
  {
    ...storm,
    name: 'quorum/always-writeable',
    summary:
      'The same faults as quorum/stormy, with R = W = 1 and a sloppy quorum. Every node accepts writes, and no write ' +
      'is lost.',
    teaches:
      'Dynamo never rejects a write. One acknowledged copy, even a hint, is enough for the write to reach every ' +
      'replica eventually. Until then, reads may be stale.',
    options: { ...inStorm, versions: 'dotted', sloppy: true, r: 1, w: 1 },
    clients: { ...contextualWorkload, stop: '22s' },
    swarm: { late: true },
  },
  {
    ...registers,
    name: 'quorum/last-writer-wins',
    summary:
      'The same faults as quorum/stormy, with timestamps and perfect clocks. If two writes do not overlap, the later ' +
      'one always wins.',
    teaches:
      'With perfect clocks the last writer really does win, and a strict quorum behaves as a regular register: a ' +
      'read returns the last completed write or a concurrent one. Only one of several concurrent writes survives, ' +
      'which is acceptable for blind writes.',
    options: inStorm,
  },
  {
    ...registers,
    name: 'quorum/stormy-read-one',
    summary: 'The same faults as quorum/last-writer-wins, with R = 1 and W = 3: any single replica can serve a read.',
    teaches:
      'If every write waits for all replicas, a read needs only one, and each key is still a regular register, as ' +
      'with R = W = 2. The drawback is that writes block whenever a replica is down.',
    options: { ...inStorm, r: 1, w: 3 },
  },
  {
    ...registers,
    name: 'quorum/stormy-read-all',
    summary:
      'The same faults as quorum/last-writer-wins, with R = 3 and W = 1: a read waits for all replicas, and a write ' +
      'for only one.',
    teaches:
      'A read that waits for all replicas sees a write even if only one replica has it. The drawback is that reads ' +
      'fail whenever a replica is down.',
    options: { ...inStorm, r: 3, w: 1 },
  },
  {
    ...storm,
    name: 'quorum/stormy-members',
    summary:
      'The same faults as quorum/stormy, plus nodes that join and leave the ring and power failures during key ' +
      'transfers.',
    teaches:
      'Keys move safely even if the sender or receiver crashes, or if they disagree about the ring. No acknowledged ' +
      'write is lost, and all nodes eventually agree on the ring.',
    options: { ...inStorm, versions: 'dotted', ring: ['n1', 'n2', 'n3', 'n4'] },
    clients: { ...contextualWorkload, stop: '22s' },
    swarm: {
      late: true,
      requests: [
        { request: 'join', args: { node: '$node' } },
        { request: 'leave', args: { node: '$node' } },
      ],
      powerCutsAfter: ['ring-changed', 'gave-away'],
    },
  },
  stormy,
  {
    ...siblings,
    nodes: 4,
    name: 'quorum/stormy-small',
    summary:
      'The same faults as quorum/stormy, with three or four nodes. The quorum, repair and ring options vary by seed.',
    teaches:
      'Read repair and hints only speed up convergence; anti-entropy alone is sufficient. This scenario is meant for ' +
      'fuzzing; without swarm testing it behaves like quorum/stormy.',
    swarm: { ...siblings.swarm, nodesMin: 3, options: true },
  },
];
