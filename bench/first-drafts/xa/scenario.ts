import { defineScenario } from 'splitbrain/scenarios';
import { xa } from './protocol.js';

export const scenario = defineScenario({
  protocol: xa,
  name: 'xa',
  summary: 'A coordinator and two resource managers.',
  nodes: ['coordinator', 'rm1', 'rm2'],
  until: '6s',
  clients: { count: 3, keys: 2, operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: false },
});
