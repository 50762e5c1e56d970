import { defineScenario } from 'splitbrain/scenarios';
import { abd } from './abd.js';

export const scenario = defineScenario({
  protocol: abd,
  name: 'busy',
  summary: 'Thirty clients use a register through a crash and a partition.',
  nodes: 3,
  until: '10s',
  network: { loss: 0.01 },
  clients: {
    count: 30,
    think: { exponential: { mean: '1ms' } },
    target: 'random',
    timeout: '200ms',
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  faults: [
    { do: 'crash', target: 'n2', at: '2s', for: '1s' },
    { do: 'partition', shape: { groups: [['n1', 'n2'], ['n3']] }, at: '5s', for: '2s' },
  ],
  swarm: { strategies: 'as-written' },
});
