import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { dataCentreConnections } from './course.js';

const powerFailures = {
  nodes: 3,
  until: '8s',
  network: dataCentreConnections,
  clients: {
    count: 6,
    keys: 3,
    operations: [{ request: 'read' }, { request: 'write', weight: 3 }],
    think: { exponential: { mean: '10ms' } },
    retry: true,
    stop: '7500ms',
  },
  faults: [{ do: 'crash', whom: 'all', at: '1s', for: '200ms', times: 5, every: '1100ms' }],
  check: linearizableStore,
} as const satisfies Partial<ScenarioInput>;

export const unsyncedDisk: ScenarioDefinition = {
  ...powerFailures,
  protocol: zab,
  name: 'zab/unsynced-disk',
  summary: 'The power fails five times, and disks lose or tear unsynced writes; acknowledgements wait for the sync.',
  teaches:
    'The leader sends a proposal while its own disk still works on it. Only ACK-E, ACK-LD and ACK promise something, and wait for the disk.',
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5 },
  progress: '2s',
  swarm: {},
};

export const lyingDisk: ScenarioDefinition = {
  ...powerFailures,
  protocol: zab,
  name: 'zab/lying-disk',
  summary: 'The same power failures, on disks that say that they have synced and have not: writes are lost.',
  teaches:
    'Outside of the model: a node must still have what it has acknowledged after a crash. A disk that lies makes a ' +
    'quorum forget, and no protocol that waits for the disk can know.',
  disk: { syncLatency: { uniform: ['1ms', '10ms'] }, lyingSync: 1 },
  expects: { violation: 'Primary Integrity' },
};

export const damagedDisk: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/damaged-disk',
  summary:
    'Two nodes of five come back from a crash and find their disks damaged: they stop, and the other three go on.',
  teaches:
    'A checksum tells that something is wrong, and not what was there. A node that has acknowledged a write and may ' +
    'have lost it must not count as having it: so it stops, as if it had not come back.',
  nodes: 5,
  until: '7s',
  network: dataCentreConnections,
  disk: { syncLatency: { uniform: ['1ms', '10ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [
    { do: 'crash', whom: ['n2', 'n5'], at: '1s', for: '500ms' },
    { do: 'disk', whom: ['n2', 'n5'], how: 'corrupt', at: '1200ms' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '3s',
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'disk', 'membership'] },
};
