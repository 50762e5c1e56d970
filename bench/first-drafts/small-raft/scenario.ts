import { defineScenario } from 'splitbrain/scenarios';
import { smallRaft } from './protocol.js';

export const scenario = defineScenario({
  protocol: smallRaft,
  name: 'small-raft',
  summary: 'Three servers, and clients that each transfer the leadership once.',
  nodes: 3,
  until: '6s',
  clients: {
    count: 3,
    keys: 2,
    operations: [
      { request: 'read', weight: 10 },
      { request: 'write', weight: 10 },
      { request: 'transfer', args: { to: '$node' }, times: 1 },
    ],
  },
  check: { consistency: 'linearizable', model: 'kv', leaveOut: ['transfer'] },
  progress: '2s',
  swarm: {},
});
