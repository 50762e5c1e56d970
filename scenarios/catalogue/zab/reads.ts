import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore } from '../key-value-workload.js';
import { servedWithin } from '../liveness-properties.js';
import { oneCourse, read, write } from './course.js';

/** Clients read from whomever they like, and write through the leader. */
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

export const localReads: ScenarioDefinition = {
  ...readers,
  protocol: zab,
  name: 'zab/local-reads',
  summary:
    'Every node answers reads at once, from its own state: one that is a message behind answers with an old value.',
  teaches:
    "ZooKeeper's reads are local: fast, and not linearizable. A write is answered when the leader has committed it, " +
    'and its COMMIT may still be on its way to the follower that a client reads from.',
  options: { reads: 'local' },
  expects: { violation: 'linearizable' },
};

export const syncReads: ScenarioDefinition = {
  ...readers,
  protocol: zab,
  name: 'zab/sync-reads',
  summary: 'The same clients, but a node asks the leader for a sync before it answers: no read returns an old value.',
  teaches:
    'The answer to a sync comes behind every COMMIT that the leader has sent before. While the leader is the leader, that is enough.',
  options: { reads: 'sync' },
};

export const syncDeposed: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/sync-deposed',
  summary: 'The leader is cut off with one follower and has not noticed; a client asks for a sync and reads there.',
  teaches:
    "ZooKeeper's sync asks the leader, and the leader answers without asking the others. So a deposed leader answers, " +
    'too, until it counts its followers again, and sync and read are not always linearizable. A read that is ' +
    'broadcast (reads: broadcast) is.',
  nodes: 5,
  options: { reads: 'sync', tickMs: 500 },
  until: '1500ms',
  script: [write('250ms', 'c1', 'n5', 1), write('420ms', 'c1', 'n4', 2), read('470ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '300ms' }],
  expects: { violation: 'linearizable' },
};

export const broadcastDeposed: ScenarioDefinition = {
  ...syncDeposed,
  name: 'zab/broadcast-deposed',
  summary:
    'The partition of zab/sync-deposed with broadcast reads: the old leader cannot commit the read, and does not answer it.',
  teaches:
    'A broadcast read needs a quorum, like a write. A deposed leader has none, so it cannot return an old value.',
  options: { reads: 'broadcast', tickMs: 500 },
  script: [...syncDeposed.script!, read('480ms', 'c3', 'n5'), read('490ms', 'c4', 'n4')],
  properties: servedWithin('100ms', 'c1', 'c4'),
  expects: 'ok',
};

export const readModes: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/read-modes',
  summary: 'n1 reads locally and the other nodes read after a sync, while a write waits for its acknowledgements.',
  teaches:
    'A sync waits for the writes that the leader has proposed before it. A local read waits for nothing, not even for the leader, ' +
    'but a node serves no reads until it has joined a leader.',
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
  // The write is committed late, and n1 cannot ask for a sync.
  disk: { syncLatency: '30ms' },
  faults: [{ do: 'link', from: 'n1', to: 'n3', types: ['SYNC'], rule: { hold: true }, at: 0 }],
  properties: servedWithin('300ms', 'c1', 'c2', 'c3', 'c4', 'c5', 'c6', 'c7'),
};

export const bugLateSync: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-late-sync',
  summary:
    'n1 asks the leader for a sync that has to wait for a write, restarts, and asks for another one after a second write.',
  teaches:
    'A follower that has restarted counts its questions from 1 again. With --bug answers-earlier-life the answer to its earlier question 1 ' +
    'arrives late, passes for that to its next one, and n1 answers with the first of two values.',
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
    // n3 leads, and hears nothing of n2 for a while: so the first write waits, and with it the sync of n1.
    { do: 'link', from: 'n2', to: 'n3', rule: { hold: true }, at: '290ms', for: '200ms' },
    { do: 'crash', whom: 'n1', at: '325ms', for: '20ms' },
    { do: 'link', from: 'n3', to: 'n1', types: ['SYNC'], rule: { latency: '400ms' }, at: 0 },
  ],
};
