import { defineScenario } from 'splitbrain/scenarios';
import { bookkeeper } from './protocol.js';

export const scenario = defineScenario({
  protocol: bookkeeper,
  name: 'bookkeeper',
  summary: 'A metadata node, two writers and four bookies.',
  nodes: ['meta', 'w1', 'w2', 'b1', 'b2', 'b3', 'b4'],
  until: '5s',
  clients: {
    count: 3,
    keys: 2,
    target: { nodes: ['w1', 'w2'] },
    timeout: '500ms',
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: { not: 'meta' } },
});
