import { defineScenario } from 'splitbrain/scenarios';
import { CONTROLLER, isr } from './protocol.js';

export const scenario = defineScenario({
  protocol: isr,
  name: 'isr',
  summary: 'A controller and three brokers.',
  nodes: [CONTROLLER, 'b1', 'b2', 'b3'],
  until: '5s',
  clients: { count: 3, keys: 2, timeout: '300ms', operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '1s',
  // The in-sync set may shrink to one node, whose loss then ends the service by design.
  swarm: { permanent: false },
});
