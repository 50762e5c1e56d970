import { abd } from '../../../protocols/abd/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore } from '../key-value-workload.js';
import { oneCourse, read, write } from '../store-course.js';
import { evenNetwork, readersAndWriters } from './workload.js';

export const happyPath: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/happy-path',
  summary: 'Nothing goes wrong: clients read and write through any node, and there is no leader.',
  teaches:
    'Each operation asks a majority twice: for the highest tag, and to hold it. Any two majorities share a node, and that is all ' +
    'that is needed.',
  nodes: 3,
  until: '4s',
  network: dataCentre,
  clients: { ...readersAndWriters, stop: '3500ms' },
  check: linearizableStore,
  progress: '1s',
};

export const minorityCrash: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/minority-crash',
  summary:
    'Two nodes of five crash at once and come back, then two others are cut off. There is no leader to wait for.',
  teaches:
    'Without a leader there is no failover: an operation needs any three of five. Only requests to the crashed nodes ' +
    'themselves stay without an answer.',
  nodes: 5,
  until: '6s',
  network: dataCentre,
  clients: { ...readersAndWriters, stop: '5500ms' },
  faults: [
    { do: 'crash', whom: ['n1', 'n2'], at: '1s', for: '1s' },
    { do: 'partition', shape: { isolate: ['n3', 'n4'] }, at: '2500ms', for: '1s' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const singleWriter: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/single-writer',
  summary: 'As first published: only n1 writes, in one round trip; all nodes read, in two. n1 crashes and comes back.',
  teaches:
    'A single writer knows the highest tag, because it is its own. That saves a round trip, but makes the store ' +
    'depend on one node: without n1 writes fail, while reads go on.',
  nodes: 3,
  options: { writer: 'n1' },
  until: '5s',
  network: dataCentre,
  clients: { ...readersAndWriters, stop: '4500ms' },
  faults: [{ do: 'crash', whom: 'n1', at: '1s', for: '1s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const majorityLost: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/majority-lost',
  summary: 'Three nodes of five crash and do not come back: the two that are left can neither read nor write.',
  teaches:
    'Two halves that cannot hear each other look the same as one half that has crashed. So with half of the nodes ' +
    'gone, the others may not answer, not even a read. The paper proves that no algorithm does better.',
  nodes: 5,
  options: { giveUpMs: 500 },
  until: '4s',
  network: dataCentre,
  clients: { ...readersAndWriters, stop: '3900ms' },
  faults: [{ do: 'crash', whom: ['n3', 'n4', 'n5'], at: 0 }],
  check: linearizableStore,
  progress: '2s',
  expects: { violation: 'progress' },
};

export const repeatedWrite: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/repeated-write',
  summary:
    'A client gets no answer to its write and repeats it through the same node, after others have written: it is back.',
  teaches:
    'A repeated write is a second write. A log can tell the two apart, as every replica executes them in one order; registers ' +
    'cannot, so a client that is not answered must not ask again.',
  nodes: 3,
  until: '1s',
  network: evenNetwork,
  clients: { count: 3, operations: [], retry: true, timeout: '800ms' },
  script: [
    write('100ms', 'c1', 'n1', 1),
    read('150ms', 'c3', 'n2'),
    write('200ms', 'c2', 'n2', 2),
    read('280ms', 'c3', 'n2'),
    read('420ms', 'c3', 'n2'),
  ],
  faults: [{ do: 'link', from: 'n1', to: 'c1', rule: { loss: 1 }, at: 0, for: '200ms' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const wipedDisk: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/wiped-disk',
  summary: 'n1 and n2 hold a write; n2 comes back with an empty disk and makes a majority with n3: the write is gone.',
  teaches:
    'A majority must consist of nodes that remember. A node that has lost its disk must not answer as if it had never ' +
    'stored anything; here it does, and a read misses an acknowledged write.',
  nodes: 3,
  network: oneCourse.network,
  until: '1s',
  script: [write('100ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n3')],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '200ms' },
    { do: 'crash', whom: 'n2', disk: 'wiped', at: '200ms', for: '50ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '260ms' },
  ],
  check: oneCourse.check,
  expects: { violation: 'linearizable' },
};

export const unsyncedDisk: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/unsynced-disk',
  summary:
    'The power fails for all nodes three times, and disks lose or tear unsynced writes; answers wait for the sync.',
  teaches:
    'In the paper a crashed process never comes back. Here it does, and must still have all that it has acknowledged. So an ' +
    'acknowledgement leaves only after the disk has synced.',
  nodes: 3,
  until: '5s',
  network: dataCentre,
  disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
  clients: { ...readersAndWriters, think: { exponential: { mean: '20ms' } }, stop: '4500ms' },
  faults: [{ do: 'crash', whom: 'all', at: '1s', for: '200ms', times: 3, every: '900ms' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const bugForgottenRegister: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-forgotten-register',
  summary: 'n1 and n2 hold a write; n2 restarts, n1 is cut off, and n3 is asked.',
  teaches:
    'A replica must still have what it has acknowledged. With --bug forgets-registers n2 comes back empty: it and n3 ' +
    'are a majority, and neither knows of the write.',
  nodes: 3,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [write('100ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n3')],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '200ms' },
    { do: 'crash', whom: 'n2', at: '200ms', for: '50ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '260ms' },
  ],
};
