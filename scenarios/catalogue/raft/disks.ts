import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore } from '../key-value-workload.js';
import { oneCourse, standingAfter, write } from '../store-course.js';
import { blackouts, busyWriters, manyBlackouts, slowDisk } from './workload.js';

export const unsyncedDisk: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/unsynced-disk',
  summary: 'Servers crash, and their disks lose or tear what was not synced; messages wait for the sync.',
  teaches:
    'Data is safe when the disk has synced it, not when it was written. A vote or an acknowledgement is sent only ' +
    'after the sync, so the crashes lose nothing that matters.',
  nodes: 3,
  until: '8s',
  network: dataCentre,
  disk: slowDisk,
  clients: busyWriters,
  faults: blackouts,
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};

export const unsyncedDiskCareless: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/unsynced-disk-careless',
  summary:
    'The disks and crashes of raft/unsynced-disk, but servers do not wait for the sync: acknowledged writes are lost.',
  teaches:
    'Without the wait for the disk everything is faster, and wrong: after a power failure a majority has lost entries ' +
    'that clients had been told were safe.',
  ...manyBlackouts,
  nodes: 3,
  network: dataCentre,
  disk: { ...slowDisk, syncBeforeSend: false },
  check: linearizableStore,
  expects: { violation: 'Leader Completeness' },
};

export const lyingDisk: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/lying-disk',
  summary: 'The disks report that data is synced, although nearly always it is not; then the power fails.',
  teaches:
    'Raft relies on its disks. A disk that reports a sync which has not happened may lose entries that a majority has ' +
    'acknowledged, and no server can notice it. Raft’s model excludes this fault.',
  ...manyBlackouts,
  nodes: 3,
  network: dataCentre,
  disk: { ...slowDisk, lyingSync: 0.95 },
  check: linearizableStore,
  expects: { violation: 'Leader Completeness' },
};

export const bugCorruptTail: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-corrupt-tail',
  summary:
    'Two servers of three have an entry. It is damaged on the disk of one, which restarts; then the other one is ' +
    'gone.',
  teaches:
    'A torn entry at the end of a log was never acknowledged and may be dropped. A damaged entry may be committed, so ' +
    'the server must stay down, even if the cluster is then left without a majority. With --bug ' +
    'truncates-corrupt-tail, a committed write is lost.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '2s',
  disk: {},
  script: [write('320ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'partition', name: 'before', shape: { isolate: 'n3' }, at: '250ms' },
    { do: 'disk', whom: 'n2', how: 'corrupt', field: 'log', at: '500ms' },
    { do: 'heal', name: 'before', at: '520ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '520ms' },
    { do: 'crash', whom: 'n2', at: '520ms', for: '30ms' },
  ],
};
