import type { ScenarioInput } from '../../harness/schema/schema.js';
import { powerFailures } from '../shared/fault-plans.js';
import { dataCentre, linearizableStore } from '../shared/key-value-workload.js';

export const unsyncedDisk: ScenarioInput = {
  ...powerFailures,
  name: 'multi-paxos/unsynced-disk',
  summary: 'Five power failures lose or tear unsynced writes, but nodes wait for the sync before responding.',
  teaches:
    'A node sends a promise or a vote only after it is on disk, so a power failure loses nothing that another node ' +
    'has seen.',
  network: dataCentre,
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5 },
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};

export const unsyncedDiskCareless: ScenarioInput = {
  ...powerFailures,
  name: 'multi-paxos/unsynced-disk-careless',
  summary:
    'Power failures as in multi-paxos/unsynced-disk, but nodes respond before syncing, so acknowledged writes are ' +
    'lost.',
  teaches:
    'Paxos assumes that acceptors never forget. If they do not wait for the disk, a power failure breaks that ' +
    'assumption.',
  until: '16s',
  network: dataCentre,
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5, syncBeforeSend: false },
  clients: { ...powerFailures.clients, stop: '15500ms' },
  faults: [{ do: 'crash', target: 'all', at: '1s', for: '200ms', times: 12, every: '1100ms' }],
  check: linearizableStore,
  expects: { violation: 'Agreement' },
};
