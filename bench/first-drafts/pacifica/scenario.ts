import { defineScenario } from 'splitbrain/scenarios';
import { pacifica } from './protocol.js';

export const scenario = defineScenario({
  protocol: pacifica,
  name: 'pacifica',
  summary: 'A configuration manager and three replicas.',
  nodes: ['manager', 'r1', 'r2', 'r3'],
  until: '5s',
  clients: { count: 3, keys: 2, timeout: '300ms', operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '1s',
  // The replica group may shrink to one node, whose loss then ends the service by design.
  swarm: { permanent: false },
});
