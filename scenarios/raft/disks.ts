import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore } from '../shared/key-value-workload.js';
import { standingAfter, write } from '../shared/scripted-workload.js';
import {
  blackouts,
  busyWriters,
  manyBlackouts,
  slowDisk,
  storeInDataCentre,
  threeScriptedServers,
} from './workload.js';

export const unsyncedDisk: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/unsynced-disk',
  summary: 'Crashes lose or tear unsynced writes, but servers wait for the sync before sending messages.',
  teaches:
    'Data is durable only once it has been synced. Votes and acknowledgements are sent after the sync, so the ' +
    'crashes lose nothing that another server relies on.',
  nodes: 3,
  until: '8s',
  disk: slowDisk,
  clients: busyWriters,
  faults: blackouts,
  progress: '2s',
  swarm: {},
};

export const unsyncedDiskCareless: ScenarioInput = {
  name: 'raft/unsynced-disk-careless',
  summary:
    'The disks and crashes of raft/unsynced-disk, but servers do not wait for the sync, so acknowledged writes are ' +
    'lost.',
  teaches:
    'Skipping the sync is faster but unsafe: after a power failure, a majority has lost entries that were ' +
    'acknowledged to clients.',
  ...manyBlackouts,
  nodes: 3,
  network: dataCentre,
  disk: { ...slowDisk, syncBeforeSend: false },
  check: linearizableStore,
  expects: { violation: 'Leader Completeness' },
};

export const lyingDisk: ScenarioInput = {
  ...unsyncedDiskCareless,
  name: 'raft/lying-disk',
  summary: 'The disks report nearly every sync as complete without performing it, and then the power fails.',
  teaches:
    'Raft relies on its disks. A disk that lies about a sync can lose entries that a majority has acknowledged, and ' +
    'no server can detect it. This fault is outside Raft’s model.',
  disk: { ...slowDisk, lyingSync: 0.95 },
};

export const bugCorruptTail: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-corrupt-tail',
  summary:
    'Two of three servers store an entry. One of the two restarts with its copy corrupted, just as the other is ' +
    'partitioned.',
  teaches:
    'A torn entry at the end of a log was never acknowledged and can be dropped. A corrupt entry may be committed, ' +
    'so the server must stay down, even if that leaves the cluster without a majority. With --bug ' +
    'truncates-corrupt-tail, a committed write is lost.',
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '2s',
  disk: {},
  script: [write('320ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'partition', name: 'before', shape: { isolate: 'n3' }, at: '250ms' },
    { do: 'disk', target: 'n2', how: 'corrupt', field: 'log', at: '500ms' },
    { do: 'heal', name: 'before', at: '520ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '520ms' },
    { do: 'crash', target: 'n2', at: '520ms', for: '30ms' },
  ],
};
