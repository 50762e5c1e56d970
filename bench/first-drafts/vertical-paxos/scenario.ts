import { defineScenario } from 'splitbrain/scenarios';
import { verticalPaxos } from './protocol.js';

export const scenario = defineScenario({
  protocol: verticalPaxos,
  name: 'vertical-paxos',
  summary: 'A configuration master and four servers.',
  nodes: ['master', 's1', 's2', 's3', 's4'],
  until: '5s',
  clients: { count: 3, keys: 2, timeout: '500ms', operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  // A configuration may shrink to one node, whose loss then ends the service by design.
  swarm: { permanent: false },
});
