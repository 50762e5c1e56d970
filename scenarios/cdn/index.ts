import { cdn, type Cdn } from '../../protocols/cdn/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { ttlTradeOff } from './experiments/ttl.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { bothAreServed, read, write } from '../caching/workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

function edges(options: Partial<Cdn['options']>, originNodes = 1): SystemDefinition['parts'] {
  return {
    edge: { protocol: cdn, nodes: 3, uses: { origin: 'origin' }, options },
    origin: { protocol: raft, nodes: originNodes },
  };
}

/** A read never returns a value that was overwritten before the read began. */
const regular = { consistency: 'regular', model: 'kv' } as const;

/** edge-3 caches x=1 at 0.7 s, and cannot hear from edge-1 when x changes at 1 s. It is read every 200 ms. */
const missedPurge = {
  script: [
    write(500, 'c1', 'edge-1', 1),
    write(1_000, 'c1', 'edge-1', 2),
    ...Array.from({ length: 13 }, (_, i) => read(700 + 200 * i, 'c2', 'edge-3')),
  ],
  faults: [{ do: 'link', from: 'edge-1', to: 'edge-3', rule: { loss: 1 }, at: '950ms', for: '300ms' }],
  check: regular,
  until: '3500ms',
} satisfies Partial<SystemDefinition>;

const readers = {
  count: 6,
  keys: 1,
  start: '500ms',
  target: 'random',
  think: { exponential: { mean: '40ms' } },
  operations: [{ request: 'read' }],
} as const satisfies SystemDefinition['clients'];

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...missedPurge,
    name: 'cdn/lost-purge',
    summary: 'A best-effort purge is lost, so one edge serves the old content until its TTL expires.',
    teaches:
      'The network fault lasts 300 ms, but edge-3 stays stale until 2.7 s, two seconds after it fetched the value. ' +
      'The writer was told that the write had succeeded. cdn/acknowledged-purge shows the fix.',
    parts: edges({ purges: 'best-effort', ttlMs: 2_000 }),
    expects: { violation: 'regular' },
  },
  {
    ...missedPurge,
    name: 'cdn/acknowledged-purge',
    summary: 'The same loss as in cdn/lost-purge, but the purge is resent until every edge has acknowledged it.',
    teaches:
      'No edge serves the old content once the write has succeeded. In exchange, the write takes as long as the ' +
      'fault lasts, and one unreachable edge would make the outcome of every write unknown.',
    parts: edges({ ttlMs: 2_000 }),
  },
  {
    name: 'cdn/purge-during-fetch',
    summary: 'A purge overtakes a slow reply from the origin. The edge does not cache the value in that reply.',
    teaches:
      'The purge finds no entry to remove, so it must also mark the fetch in progress. With --bug ' +
      'caches-purged-fetch, the old value arrives after the purge and stays for a whole TTL.',
    parts: edges({}),
    network: { links: [{ from: 'origin', to: 'edge-2', latency: '300ms' }] },
    script: [
      write(500, 'c1', 'edge-1', 1),
      read(700, 'c2', 'edge-2'),
      write(800, 'c1', 'edge-1', 2),
      read(950, 'c3', 'edge-2'),
      read(1_500, 'c2', 'edge-2'),
    ],
    check: regular,
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'cdn/origin-down',
    summary: 'The origin is down for longer than the TTL. With stale-if-error, every read still succeeds.',
    teaches:
      'Each read waits for a fetch to time out, and then gets the stale value. With --bug stale-needs-error-reply, ' +
      'the edges serve stale content only after an error reply, which a crashed origin never sends.',
    parts: edges({ ttlMs: 500, staleIfErrorMs: 5_000, timeoutMs: 200 }),
    clients: readers,
    faults: [{ do: 'crash', target: 'origin', at: '1200ms', for: '1200ms' }],
    properties: ['fail', 'info'].map((event) => ({
      property: 'always',
      name: event === 'fail' ? 'no read fails' : 'no read has an unknown outcome',
      holds: { not: { event: event as 'fail' | 'info' } },
    })),
    until: '3500ms',
  },
  {
    name: 'cdn/stale-while-revalidate',
    summary:
      'The origin is 200 ms away. Edges refresh expired content in the background, so only the first reads wait.',
    teaches:
      'Readers trade freshness for latency. With --set parts.edge.options.staleWhileRevalidateMs=0, they wait for ' +
      'the origin again each time that the TTL expires.',
    parts: edges({ ttlMs: 500, staleWhileRevalidateMs: 1_000 }),
    network: { links: [{ from: 'origin', to: 'edge', latency: '200ms' }] },
    clients: readers,
    properties: [
      { property: 'eventually', name: 'an edge revalidates', holds: { mark: 'stale-while-revalidate' }, within: '2s' },
    ],
    until: '3s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'cdn/stormy',
    summary:
      'Random faults hit three edges, a Raft origin and the network. Coalescing and stale responses vary by seed.',
    teaches:
      'With acknowledged purges, no read returns a value that was overwritten before the read began. The history is ' +
      'not linearizable: while a purge is under way, one edge may serve the new value and another the old one.',
    parts: edges({ ttlMs: 300, staleIfErrorMs: 1_000, timeoutMs: 300, capacity: 2 }, 3),
    // Purges overtake these replies. The fuzzer scales disk latency to the network, so much slower ones would stall
    // Raft.
    network: { links: [{ from: 'origin', to: 'edge', latency: { uniform: ['1ms', '30ms'] } }] },
    clients: {
      count: 5,
      keys: 3,
      target: 'random',
      retry: true,
      think: { exponential: { mean: '60ms' } },
      operations: [
        { request: 'read', weight: 8 },
        { request: 'write', weight: 3 },
        { request: 'purge', args: { key: '$key' } },
      ],
    },
    check: { ...regular, leaveOut: ['purge'] },
    progress: '2s',
    properties: bothAreServed('2s'),
    until: '6s',
    swarm: {
      options: {
        'edge/coalesce': [true, false],
        'edge/ttlMs': [100, 2_000],
        'edge/staleWhileRevalidateMs': [0, 500],
        'edge/eviction': ['lru', 'lfu'],
      },
    },
  },
  ttlTradeOff,
];
