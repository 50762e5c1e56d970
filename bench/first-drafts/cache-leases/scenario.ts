import { defineScenario } from 'splitbrain/scenarios';
import { cacheLeases } from './protocol.js';

export const scenario = defineScenario({
  protocol: cacheLeases,
  name: 'cache-leases',
  summary: 'A file server and three caches.',
  nodes: ['server', 'cache1', 'cache2', 'cache3'],
  until: '5s',
  clients: {
    count: 3,
    keys: 2,
    target: { nodes: ['cache1', 'cache2', 'cache3'] },
    timeout: '500ms',
    operations: [{ request: 'read', weight: 3 }, { request: 'write' }],
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: { not: 'server' } },
});
