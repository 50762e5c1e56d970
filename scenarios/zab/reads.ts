import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { servedWithin } from '../shared/liveness-properties.js';
import { fixedSchedule, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Clients read from random nodes and write through the leader. */
const readers = {
  nodes: 3,
  until: '6s',
  network: { latency: { uniform: ['1ms', '20ms'] } },
  clients: {
    count: 6,
    keys: 2,
    operations: [{ request: 'read', weight: 4 }, { request: 'write' }],
    target: 'random',
    think: { exponential: { mean: '10ms' } },
    retry: true,
  },
  check: linearizableStore,
} as const satisfies Partial<ScenarioInput>;

export const localReads: ScenarioInput = {
  ...readers,
  name: 'zab/local-reads',
  summary:
    'Every node serves reads immediately from its local state, so a node that is one message behind returns a stale ' +
    'value.',
  teaches:
    'ZooKeeper’s reads are local, which makes them fast but not linearizable. A write is acknowledged once the ' +
    'leader has committed it, when its COMMIT may still be in flight to the follower that serves the next read.',
  options: { reads: 'local' },
  expects: { violation: 'linearizable' },
  swarm: NO_ADDED_FAULTS,
};

export const syncReads: ScenarioInput = {
  ...readers,
  name: 'zab/sync-reads',
  summary: 'The clients from zab/local-reads, but a node syncs with the leader before each read, so no read is stale.',
  teaches:
    'The reply to a sync arrives after every COMMIT that the leader sent earlier. That guarantees a fresh read as ' +
    'long as the leader has not been deposed.',
  options: { reads: 'sync' },
};

export const syncDeposed: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/sync-deposed',
  summary:
    'The leader and one follower are partitioned and have not noticed. A client does a sync and a read at that ' +
    'follower.',
  teaches:
    'ZooKeeper’s leader answers a sync without contacting a quorum, so a deposed leader also answers until its next ' +
    'quorum check. A sync followed by a read is therefore not always linearizable, unlike a broadcast read (reads: ' +
    'broadcast).',
  nodes: 5,
  options: { reads: 'sync', tickMs: 500 },
  until: '1500ms',
  script: [write('250ms', 'c1', 'n5', 1), write('420ms', 'c1', 'n4', 2), read('470ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '300ms' }],
  expects: { violation: 'linearizable' },
};

export const broadcastDeposed: ScenarioInput = {
  ...syncDeposed,
  name: 'zab/broadcast-deposed',
  summary:
    'The partition from zab/sync-deposed with broadcast reads. The old leader cannot commit the read, so it does not ' +
    'reply.',
  teaches:
    'A broadcast read needs a quorum, just like a write. A deposed leader has none, so it cannot return a stale ' +
    'value.',
  options: { reads: 'broadcast', tickMs: 500 },
  script: [...syncDeposed.script!, read('480ms', 'c3', 'n5'), read('490ms', 'c4', 'n4')],
  properties: servedWithin('100ms', 'c1', 'c4'),
  expects: 'ok',
};

export const readModes: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/read-modes',
  summary: 'n1 reads locally and the other nodes sync before reading, while a write is waiting for acknowledgements.',
  teaches:
    'A sync waits for the writes that the leader proposed before it. A local read does not wait at all, although a ' +
    'node serves no reads until it has joined a leader.',
  nodes: 3,
  options: { reads: 'sync' },
  nodeOptions: { n1: { reads: 'local' } },
  until: '1s',
  script: [
    { ...read('1ms', 'c1', 'n1'), target: ['n1', 'n3'] },
    write('300ms', 'c2', 'n3', 1),
    read('320ms', 'c3', 'n2'),
    read('320ms', 'c4', 'n2'),
    read('320ms', 'c5', 'n3'),
    read('520ms', 'c6', 'n1'),
    read('520ms', 'c7', 'n2'),
  ],
  // The slow disk delays the commit, and n1's SYNC requests are blocked.
  disk: { syncLatency: '30ms' },
  faults: [{ do: 'link', from: 'n1', to: 'n3', types: ['SYNC'], rule: { hold: true }, at: 0 }],
  properties: servedWithin('300ms', 'c1', 'c2', 'c3', 'c4', 'c5', 'c6', 'c7'),
};

export const bugLateSync: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/bug-late-sync',
  summary: 'n1 sends a sync that has to wait for a write, restarts, and sends another sync after a second write.',
  teaches:
    'A restarted follower numbers its syncs from 1 again. With --bug answers-earlier-life, the delayed reply to the ' +
    'old sync 1 is mistaken for the reply to the new one, and n1 returns the first of the two values.',
  nodes: 3,
  options: { reads: 'sync', syncLimit: 40, initLimit: 40 },
  disk: { syncLatency: '30ms' },
  until: '2s',
  script: [
    write('299ms', 'c1', 'n3', 1),
    read('310ms', 'c2', 'n1'),
    write('500ms', 'c3', 'n3', 2),
    read('600ms', 'c4', 'n1'),
  ],
  faults: [
    // Hold n2's messages to the leader n3, which delays the first write and therefore n1's sync.
    { do: 'link', from: 'n2', to: 'n3', rule: { hold: true }, at: '290ms', for: '200ms' },
    { do: 'crash', target: 'n1', at: '325ms', for: '20ms' },
    { do: 'link', from: 'n3', to: 'n1', types: ['SYNC'], rule: { latency: '400ms' }, at: 0 },
  ],
};
