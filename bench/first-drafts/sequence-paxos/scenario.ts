import { defineScenario } from 'splitbrain/scenarios';
import { sequencePaxos } from './protocol.js';

export const scenario = defineScenario({
  protocol: sequencePaxos,
  name: 'sequence-paxos',
  summary: 'Three servers.',
  nodes: 3,
  until: '6s',
  clients: { count: 3, keys: 2, operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: {},
});
