import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { twoAndAWitness } from './configurations.js';

export const wipedDisk: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/wiped-disk',
  summary: 'A backup that is recorded as in sync comes back with an empty disk, and is asked to take over.',
  teaches:
    'The record names the nodes that had the writes, and trusts that they still have them. A node that has lost its ' +
    'disk must come back as a new node; here it does not, and takes over with nothing.',
  until: '3s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '2500ms' },
  faults: [
    { do: 'crash', whom: 'n2', disk: 'wiped', at: '1s', for: '10ms' },
    { do: 'crash', whom: 'n1', at: '1050ms' },
  ],
  check: linearizableStore,
  expects: { violation: 'Acknowledged Writes Survive' },
};

export const unsyncedDisk: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/unsynced-disk',
  summary:
    'The power fails for all nodes three times, and disks lose or tear unsynced writes; answers wait for the sync.',
  teaches:
    'A copy counts when it is on the disk, the primary’s own too. Then nothing is lost even if all copies lose their power at once.',
  nodes: 3,
  until: '6s',
  network: dataCentre,
  disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '5500ms' },
  faults: [{ do: 'crash', whom: 'all', at: '1s', for: '200ms', times: 3, every: '1200ms' }],
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};
