import { defineScenario } from 'splitbrain/scenarios';
import { ORACLE, STORES, percolator } from './protocol.js';

export const scenario = defineScenario({
  protocol: percolator,
  name: 'percolator',
  summary: 'An oracle, two stores and two coordinators.',
  nodes: [ORACLE, ...STORES, 'a1', 'a2'],
  until: '5s',
  clients: {
    count: 3,
    timeout: '300ms',
    target: { nodes: ['a1', 'a2'] },
    operations: [
      {
        request: 'txn',
        args: [
          ['append', 'x', '$unique'],
          ['append', 'y', '$unique'],
        ],
      },
      {
        request: 'txn',
        args: [
          ['r', 'x', null],
          ['append', 'y', '$unique'],
        ],
      },
      { request: 'txn', args: [['append', 'x', '$unique']] },
      {
        request: 'txn',
        args: [
          ['r', 'x', null],
          ['r', 'y', null],
        ],
      },
    ],
  },
  check: { isolation: 'snapshot-isolation' },
  progress: '1s',
  swarm: { permanent: ['a1', 'a2'] },
});
