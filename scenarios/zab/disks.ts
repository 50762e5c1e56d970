import type { ScenarioInput } from '../../harness/schema/schema.js';
import { powerFailures } from '../shared/fault-plans.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { dataCentreConnections } from './workload.js';

export const unsyncedDisk: ScenarioInput = {
  ...powerFailures,
  name: 'zab/unsynced-disk',
  summary: 'Five power failures lose or tear unsynced writes, but nodes wait for the sync before acknowledging.',
  teaches:
    'The leader sends a proposal while it is still writing the proposal to its own disk. Only the acknowledgements ' +
    '(ACK-E, ACK-LD and ACK) promise that data is durable, so they are the only messages that must wait for a sync.',
  network: dataCentreConnections,
  check: linearizableStore,
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5 },
  progress: '2s',
  swarm: {},
};

export const lyingDisk: ScenarioInput = {
  ...powerFailures,
  name: 'zab/lying-disk',
  summary:
    'The power failures of zab/unsynced-disk on disks that report syncs without performing them, so writes are lost.',
  teaches:
    'Zab assumes that acknowledged data survives a crash. A disk that lies about a sync can make a whole quorum ' +
    'forget a write, and no protocol can detect that.',
  network: dataCentreConnections,
  check: linearizableStore,
  disk: { syncLatency: { uniform: ['1ms', '10ms'] }, lyingSync: 1 },
  expects: { violation: 'Primary Integrity' },
};

export const damagedDisk: ScenarioInput = {
  name: 'zab/damaged-disk',
  summary: 'Two of five nodes restart with corrupt disks. They halt, and the other three continue.',
  teaches:
    'A checksum detects corruption but cannot restore the data. A node that may have lost an acknowledged write ' +
    'must not be counted as having that write, so it halts and stays down.',
  nodes: 5,
  until: '7s',
  network: dataCentreConnections,
  disk: { syncLatency: { uniform: ['1ms', '10ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [
    { do: 'crash', target: ['n2', 'n5'], at: '1s', for: '500ms' },
    { do: 'disk', target: ['n2', 'n5'], how: 'corrupt', at: '1200ms' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '3s',
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'disk', 'membership'] },
};
