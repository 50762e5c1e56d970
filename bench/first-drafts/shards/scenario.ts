import { defineScenario } from 'splitbrain/scenarios';
import { shards } from './protocol.js';

export const scenario = defineScenario({
  protocol: shards,
  name: 'shards',
  summary: 'A controller, three groups and two shards.',
  nodes: ['ctl', 'g1', 'g2', 'g3'],
  until: '6s',
  clients: {
    count: 3,
    keys: 2,
    target: 'random',
    retry: true,
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: false },
});
