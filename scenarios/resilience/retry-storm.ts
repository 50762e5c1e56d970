import { appServer } from '../../protocols/app-server/protocol.js';
import { caching } from '../../protocols/caching/protocol.js';
import { loadBalancer } from '../../protocols/load-balancer/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { rateLimiter } from '../../protocols/rate-limiter/protocol.js';
import { resilience } from '../../protocols/resilience/protocol.js';
import { shardRouter } from '../../protocols/shard-router/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';

/** The catalogue's copy of examples/retry-storm.yaml. A test checks that the two are equal. */
export const retryStorm: SystemDefinition = {
  name: 'resilience/retry-storm',
  summary: 'The leader of one shard crashes, and retries keep the application servers overloaded for good.',
  teaches:
    'Raft elects a new leader within a second, but by then the queues are longer than the timeout. The rate limiter does ' +
    'not help, because the retries start behind it. A retryBudget of 0.1 prevents the storm.',
  parts: {
    limit: { protocol: rateLimiter, uses: { backend: 'retry' }, options: { limit: 30, burst: 5, timeoutMs: 3_000 } },
    retry: {
      protocol: resilience,
      uses: { backend: 'edge' },
      options: { timeoutMs: 400, retries: 3, retryBudget: null },
    },
    edge: { protocol: loadBalancer, uses: { backends: 'app' } },
    app: {
      protocol: appServer,
      nodes: 2,
      uses: { backend: 'cache' },
      options: { threads: 2, serviceMs: 50, serviceTimes: 'constant' },
    },
    cache: { protocol: caching, uses: { store: 'route' } },
    route: { protocol: shardRouter, uses: { shards: 'db' }, check: linearizableStore },
    db: { protocol: raft, nodes: 3, copies: 2 },
  },
  network: { latency: { uniform: ['1ms', '3ms'] } },
  clients: {
    count: 3,
    rate: 32,
    start: '500ms',
    keys: 20,
    timeout: '3s',
    operations: [{ request: 'read', weight: 2 }, { request: 'write' }],
  },
  faults: [{ do: 'crash', target: 'db1/leader', at: '2s', for: '2s' }],
  progress: '3s',
  until: '8s',
  expects: { violation: 'progress' },
};
