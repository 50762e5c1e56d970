import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { twoAndAWitness } from './configurations.js';

export const wipedDisk: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/wiped-disk',
  summary: 'A backup that is recorded as in sync restarts with an empty disk, and then the primary crashes.',
  teaches:
    'The in-sync set lists the nodes that had all writes, and assumes that they still do. A node that has lost its ' +
    'disk must rejoin as a new node. Here it keeps its identity and becomes primary with no data.',
  until: '3s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '2500ms' },
  faults: [
    { do: 'crash', target: 'n2', disk: 'wiped', at: '1s', for: '10ms' },
    { do: 'crash', target: 'n1', at: '1050ms' },
  ],
  check: linearizableStore,
  expects: { violation: 'Acknowledged Writes Survive' },
};

export const unsyncedDisk: ScenarioInput = {
  name: 'primary-backup/unsynced-disk',
  summary: 'All nodes lose power three times, and unsynced writes are lost or torn. Replies wait for the disk sync.',
  teaches:
    'A replica, including the primary, counts as having a write only once the write is on its disk. No acknowledged ' +
    'write is therefore lost, even if all replicas lose power at the same time.',
  nodes: 3,
  until: '6s',
  network: dataCentre,
  disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '5500ms' },
  faults: [{ do: 'crash', target: 'all', at: '1s', for: '200ms', times: 3, every: '1200ms' }],
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};
