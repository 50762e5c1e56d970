import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { read, standingAfter, write } from '../store-course.js';
import { cutOff, oneCourse } from './workload.js';

export const happyPath: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/happy-path',
  summary: 'Nothing goes wrong: the first replica is the primary of view 0, and stays it.',
  teaches:
    'There is no election: the view-number determines the primary. A request costs a PREPARE to each backup and a ' +
    'PREPAREOK from it, as in Raft or Multi-Paxos, and never waits for a disk.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  progress: '1s',
};

export const primaryCrash: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/primary-crash',
  summary:
    'The primary crashes and forgets everything, a minority is cut off, messages get lost: clients notice only a pause.',
  teaches:
    'A view change asks f + 1 replicas for their logs and takes the one of the latest view, the longest of these. The old primary ' +
    'has nothing when it comes back, and gets all of it from the new one.',
  nodes: 5,
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.02 },
  clients: { ...mixedWorkload, stop: '9s' },
  faults: [
    { do: 'crash', whom: 'leader', at: '2s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '5s', for: '1500ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '7s', for: '500ms' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '1500ms',
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock', 'membership'] },
};

export const laggingReplica: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/lagging-replica',
  summary:
    'A replica is cut off while the others cut their logs behind checkpoints: it is sent a checkpoint and the log ' +
    'after it.',
  teaches:
    'A log cannot grow for ever. A replica that is a little late is sent the rest of the log; a replica that needs ' +
    'deleted operations gets the state that they led to.',
  nodes: 3,
  options: { checkpointAfter: 15 },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '5500ms' },
  faults: [{ do: 'partition', shape: { isolate: { random: 1, of: { not: 'leader' } } }, at: '1s', for: '2s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: { families: ['pause', 'partition', 'link', 'clock'] },
};

export const partitions: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/partitions',
  summary: 'No replica crashes, but the network is cut in all ways, also so that no majority is left: nothing is lost.',
  teaches:
    'A replica that is slow or cut off has not forgotten anything, and does not count as failed: any number of them ' +
    'is safe. Only the number of crashes is limited; see viewstamped-replication/too-many-crashes.',
  nodes: 5,
  options: { checkpointAfter: 20 },
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: { ...mixedWorkload, stop: '9500ms' },
  faults: [
    { do: 'partition', shape: { halves: true }, at: '600ms', for: '300ms', times: 10, every: '800ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1s', for: '250ms', times: 10, every: '700ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  swarm: { families: ['pause', 'partition', 'link', 'clock'] },
};

export const bugLongestLog: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-longest-log',
  summary:
    'An old primary has the longest log, with operations that no other replica has; a later view has committed one ' +
    'operation.',
  teaches:
    'The log of the latest view counts, however short it is. With --bug picks-log-by-op-number the new primary takes the longer one ' +
    'of view 0, and an acknowledged write is gone.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200, n3: 300 }),
  until: '1500ms',
  script: [write('300ms', 'c1', 'n1', 1), write('310ms', 'c2', 'n1', 2), write('600ms', 'c3', 'n2', 3)],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '450ms' },
    // n3 has the operation of view 1, and does not hear that it is committed.
    cutOff('n2', 'n3', ['Commit'], { at: '590ms' }),
    { do: 'partition', shape: { isolate: 'n2' }, at: '700ms' },
  ],
};

export const bugDuplicatedPrepareOk: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-duplicated-prepare-ok',
  summary: 'A primary reaches one backup of four, whose PREPAREOKs arrive twice; the other three change the view.',
  teaches:
    'f backups are replicas and not messages. With --bug counts-messages-not-senders two replicas pass for three, and an acknowledged ' +
    'write is gone.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n3: 200 }),
  until: '1500ms',
  script: [write('300ms', 'c1', 'n1', 1), write('900ms', 'c2', 'n3', 2)],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '250ms' },
    { do: 'link', types: ['PrepareOk'], rule: { duplicate: 1 }, at: 0 },
  ],
};

export const bugDoneTwice: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-done-twice',
  summary: 'A client repeats a request that is in the new primary’s log and not yet executed.',
  teaches:
    'A view change must hand on the client-table, too. With --bug forgets-client-table the request gets a second ' +
    'place in the log, and its value is in the list twice.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '3s',
  clients: {
    count: 1,
    operations: [{ request: 'append', args: { key: 'x', value: 1 } }],
    operationsMax: 1,
    retry: true,
    attemptTimeout: '100ms',
    timeout: '2500ms',
  },
  script: [read('2500ms', 'c2', 'n2')],
  faults: [
    // The append is prepared everywhere, and n1 does not learn of it.
    cutOff(['n2', 'n3'], 'n1', ['PrepareOk']),
    { do: 'crash', whom: 'n1', at: '600ms' },
    // Nor does n2 for a while, which is primary now.
    cutOff('n3', 'n2', ['PrepareOk'], { lasts: '1500ms', rule: { hold: true } }),
  ],
};
