import type { ScenarioInput } from '../../harness/schema/schema.js';
import { gossip } from '../../protocols/gossip/protocol.js';
import { loadBalancer } from '../../protocols/load-balancer/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { rounds } from './experiments/rounds.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { read, write } from '../caching/workload.js';
import { readsWrittenValues } from '../shared/reply-checks.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const happyPath: ScenarioInput = {
  name: 'gossip/happy-path',
  summary: 'One write spreads from n1 to twelve nodes by push–pull gossip.',
  teaches:
    'The number of nodes that have the write grows exponentially, although no node coordinates the others. Compare ' +
    '--set options.style=push, in which the last nodes wait longest, with pull, in which the start is slowest.',
  nodes: 12,
  options: { repairedAfterMs: 0 },
  script: [write(50, 'c1', 'n1', 1), read(1_500, 'c2', 'n12')],
  until: '3s',
  swarm: NO_ADDED_FAULTS,
};

const staleRead: ScenarioInput = {
  name: 'gossip/stale-read',
  summary: 'A write is acknowledged at n1, and a later read at n5 misses it.',
  teaches: 'Gossip promises only that replicas converge. A node acknowledges a write before any other node has it.',
  nodes: 5,
  options: { staggered: false },
  script: [write(110, 'c1', 'n1', 1), read(150, 'c1', 'n5')],
  check: { consistency: 'read-your-writes', model: 'kv' },
  expects: { violation: 'read-your-writes' },
  until: '1s',
  swarm: NO_ADDED_FAULTS,
};

const overtakenWrite: ScenarioInput = {
  name: 'gossip/overtaken-write',
  summary: 'The two sides of a partition write different keys. After it heals, every node pulls the key that it lacks.',
  teaches:
    'A node must compare versions key by key. With --bug compares-highest-version, the side that wrote y last ' +
    'appears to be up to date, and never receives the older write of x.',
  nodes: 4,
  options: { style: 'pull', repairedAfterMs: 1_000 },
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: 0, for: '1s' }],
  script: [
    write(200, 'c1', 'n1', 1),
    { at: '600ms', client: 'c2', request: 'write', args: { key: 'y', value: 2 }, target: 'n3' },
  ],
  until: '3500ms',
};

const behindBalancer: SystemDefinition = {
  name: 'gossip/behind-balancer',
  summary:
    'A load balancer spreads requests over five replicas while a partition divides them. Every request succeeds.',
  teaches:
    'Each side keeps serving its own values. After the partition, the write with the latest timestamp wins, and ' +
    'all reads agree.',
  parts: {
    edge: { protocol: loadBalancer, uses: { backends: 'db' } },
    db: { protocol: gossip, nodes: 5, options: { repairedAfterMs: 1_500 } },
  },
  clients: {
    count: 2,
    keys: 2,
    think: { exponential: { mean: '120ms' } },
    operations: [{ request: 'read' }, { request: 'write', times: 4 }],
  },
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['db-1', 'db-2'],
          ['db-3', 'db-4', 'db-5'],
        ],
      },
      at: '100ms',
      for: '1400ms',
    },
  ],
  check: { consistency: 'eventual', model: 'kv', settle: '2500ms' },
  finalReads: false,
  availability: 1,
  until: '6s',
};

const stormy: ScenarioInput = {
  name: 'gossip/stormy',
  summary: 'Random faults hit four replicas that accept writes. The style of gossip varies by seed.',
  teaches: 'Gossip needs no recovery procedure: the ordinary rounds repair whatever a fault has left behind.',
  nodes: 4,
  options: { repairedAfterMs: 9_600 },
  clients: {
    count: 3,
    keys: 6,
    target: 'random',
    timeout: '200ms',
    think: { uniform: ['10ms', '900ms'] },
    operations: [{ request: 'read' }, { request: 'write', weight: 3, times: 8 }],
  },
  progress: '2s',
  // A scenario with properties runs to its end, where Convergence is checked.
  properties: [{ property: 'eventually', name: 'a read succeeds', holds: { event: 'ok', name: 'read' }, within: '5s' }],
  until: '12s',
  swarm: { options: { style: ['push', 'pull', 'push-pull'], staggered: [true, false] } },
  check: readsWrittenValues,
};

export const scenarios = scenariosOf(gossip, [happyPath, staleRead, overtakenWrite, behindBalancer, stormy, rounds]);
