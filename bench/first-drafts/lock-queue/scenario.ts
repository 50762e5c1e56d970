import { defineScenario } from 'splitbrain/scenarios';
import { lockQueue } from './protocol.js';

export const scenario = defineScenario({
  protocol: lockQueue,
  name: 'lock-queue',
  summary: 'A lock server and two workers.',
  nodes: ['server', 'w1', 'w2'],
  until: '6s',
  clients: { count: 3, keys: 2, target: 'random', operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: false },
});
