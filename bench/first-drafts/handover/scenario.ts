import { defineScenario } from 'splitbrain/scenarios';
import { handover } from './protocol.js';

export const scenario = defineScenario({
  protocol: handover,
  name: 'handover',
  summary: 'Three nodes, reads at any node, and an occasional hand-over.',
  nodes: 3,
  until: '4s',
  clients: {
    count: 3,
    keys: 2,
    operations: [
      { request: 'read', weight: 10 },
      { request: 'write', weight: 10 },
      { request: 'transfer', weight: 1, args: { to: '$node' } },
    ],
    target: 'random',
    think: '20ms',
    timeout: '500ms',
  },
  check: { consistency: 'linearizable', model: 'kv', leaveOut: ['transfer'] },
  progress: '2s',
  swarm: {},
});
