import { defineScenario } from 'splitbrain/scenarios';
import { MASTER, chain } from './protocol.js';

export const scenario = defineScenario({
  protocol: chain,
  name: 'chain',
  summary: 'A master and a chain of three.',
  nodes: [MASTER, 's1', 's2', 's3'],
  until: '5s',
  clients: { count: 3, keys: 2, timeout: '300ms', operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '1s',
  // The chain may shrink to one node, whose loss then ends the service by design.
  swarm: { permanent: false },
});
