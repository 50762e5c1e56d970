import { defineScenario } from 'splitbrain/scenarios';
import { MASTER, hermes } from './protocol.js';

export const scenario = defineScenario({
  protocol: hermes,
  name: 'hermes',
  summary: 'A membership service and three replicas.',
  nodes: [MASTER, 'r1', 'r2', 'r3'],
  until: '5s',
  clients: {
    count: 3,
    keys: 2,
    timeout: '300ms',
    target: 'random',
    operations: [{ request: 'read' }, { request: 'write' }, { request: 'cas' }],
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '1s',
  // All members but one may be shadows, and the loss of that one then ends the service by design.
  swarm: { permanent: false },
});
