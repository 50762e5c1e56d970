import { abd } from '../../../protocols/abd/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore, mostlyQuick } from '../key-value-workload.js';
import { succeedAfterFaults } from '../liveness-properties.js';
import { readersAndWriters } from './workload.js';

const weather = {
  nodes: 5,
  until: '9s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, torn: 0.3 },
  clients: { ...readersAndWriters, stop: '8500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '5ms', times: 50, every: '110ms' },
    { do: 'crash', whom: { random: 2 }, at: '700ms', for: '300ms', times: 6, every: '900ms' },
    { do: 'partition', shape: { isolate: { random: 2 } }, at: '1200ms', for: '400ms', times: 6, every: '900ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  properties: succeedAfterFaults('2500ms', 'read', 'write'),
  swarm: { late: true, powerCutsAfter: ['kept-newer'] },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioDefinition = {
  ...weather,
  protocol: abd,
  name: 'abd/stormy',
  summary:
    'Nodes restart all the time, minorities are cut off, messages are late, doubled or lost: every register stays atomic.',
  teaches:
    'Nothing here depends on time. Whatever is late, doubled or lost, two majorities share a node, and tags say what is newer. Fuzz it ' +
    'with --bug.',
};

export const stormySingleWriter: ScenarioDefinition = {
  ...weather,
  protocol: abd,
  name: 'abd/stormy-single-writer',
  summary:
    'The same weather for the registers of one writer, which asks no other node before it writes, and restarts like all others.',
  teaches:
    'A writer that does not ask must find its own highest tag on its disk after every crash: it holds a value before any other node does.',
  options: { writer: 'n1' },
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  nodes: 4,
  name: 'abd/stormy-small',
  summary: 'The storm of abd/stormy with three or four nodes, as each seed has it.',
  teaches:
    'Of three nodes any two share only one, so that each forgotten write or doubled answer counts. Fuzz it: without a swarm it is abd/stormy.',
  options: {},
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};
