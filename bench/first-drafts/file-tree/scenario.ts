import { defineScenario } from 'splitbrain/scenarios';
import { model } from './model.js';
import { fileTree, GATEWAYS } from './protocol.js';

const name = { $oneOf: ['a', 'b', 'c', 'd', 'f', 'g'] };
const to = { $oneOf: ['/', 'a', 'b', 'c', 'd'] };

export const scenario = defineScenario({
  protocol: fileTree,
  name: 'file-tree',
  summary: 'Clients make, move, remove and look up four directories and two files.',
  nodes: ['g1', 'g2', 'tree', 'inodes'],
  until: '3s',
  clients: {
    count: 3,
    target: { nodes: GATEWAYS },
    operations: [
      { request: 'make', args: { name, to, value: '$unique' }, weight: 2 },
      { request: 'move', args: { name, to }, weight: 2 },
      { request: 'remove', args: { name } },
      { request: 'stat', args: { name }, weight: 2 },
    ],
  },
  check: { consistency: 'linearizable', model },
  swarm: {},
});
