import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { oneCourse, read, write } from '../store-course.js';
import { takingOverAfter, threeAndTwoWitnesses, throughBoth, twoAndAWitness } from './configurations.js';

export const happyPath: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/happy-path',
  summary: 'Nothing goes wrong: the primary executes requests, copies the changes to both backups, and answers.',
  teaches:
    'One round trip to all backups for a write. It is the slowest of them that clients wait for; a log with a majority waits for the ' +
    'quicker half.',
  nodes: 3,
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  check: linearizableStore,
  progress: '1s',
};

export const primaryCrash: ScenarioDefinition = {
  ...threeAndTwoWitnesses,
  protocol: primaryBackup,
  name: 'primary-backup/primary-crash',
  summary: 'The primary crashes and comes back as a backup; then the next primary is cut off with one witness.',
  teaches:
    'A backup in sync takes over with its own state, and all others copy this state before they count as in sync ' +
    'again. Clients notice a pause of a time-out and two round trips.',
  until: '7s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [
    { do: 'crash', whom: { role: 'primary' }, at: '1s', for: '1s' },
    { do: 'partition', shape: { isolate: [{ role: 'primary' }, 'w1'] }, at: '3s', for: '1s' },
  ],
  check: linearizableStore,
  progress: '2500ms',
  swarm: {},
};

export const manualFailover: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/manual-failover',
  summary:
    'The primary crashes. An operator makes sure that it is off, and makes the backup primary a second and a half later.',
  teaches:
    'There is no failure detector and no witness: a person decides. That is safe if the primary is off, and if the ' +
    'backup was in sync when it failed, as here. Clients wait until the operator acts.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4500ms' },
  faults: [
    { do: 'crash', whom: 'n1', at: '1s' },
    { do: 'upgrade', whom: 'n2', options: { primary: 'n2' }, at: '2500ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
};

/** The link is cut, the primary leaves the backup out and goes on alone, and fails when the link is mended. */
const droppedBackup = {
  script: [write('1500ms', 'c1', 'n1', 1), read('3s', 'c2', 'n2')],
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '1s', for: '1s' },
    { do: 'crash', whom: 'n1', at: '1900ms', for: '1600ms' },
    { do: 'upgrade', whom: 'n2', options: { primary: 'n2' }, at: '2500ms' },
  ],
  until: '5s',
  network: dataCentre,
  check: linearizableStore,
} as const satisfies Partial<ScenarioInput>;

export const manualFailoverOutOfSync: ScenarioDefinition = {
  ...droppedBackup,
  protocol: primaryBackup,
  name: 'primary-backup/manual-failover-out-of-sync',
  summary:
    'The backup was cut off, and the primary went on without it. Then the primary is off indeed, and the operator promotes the backup.',
  teaches:
    'That the old primary is off is not enough: the backup must have been in sync when it failed, and without a witness no node that is ' +
    'left knows. The operator forces the failover, and the write that only n1 has is lost.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  expects: { violation: 'linearizable' },
};

export const manualFailoverWitness: ScenarioDefinition = {
  ...droppedBackup,
  protocol: primaryBackup,
  name: 'primary-backup/manual-failover-witness',
  summary: 'The same course with a witness: the backup is told to take over, learns that it was left out, and refuses.',
  teaches:
    'The witness has recorded which nodes are in sync. So the failover that would lose a write does not happen, and clients wait until n1 is back.',
  ...twoAndAWitness,
  options: { ...twoAndAWitness.options, failover: 'manual' },
  script: [...droppedBackup.script, read('4200ms', 'c3', 'n1')],
  progress: '1s',
};

export const wrongOperator: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/wrong-operator',
  summary:
    'The same pair. The link is cut, and the operator, cut off from the primary as well, makes the backup primary.',
  teaches:
    'A person may take a cut for a crash as well. Switch the old primary off first (or let a witness decide): ' +
    'otherwise both go on, each with its own writes.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  script: throughBoth('2s', '2300ms'),
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '2s' },
    { do: 'upgrade', whom: 'n2', options: { primary: 'n2' }, at: '1500ms' },
  ],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const twoSites: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/two-sites',
  summary:
    'One site works, the other, 40 ms away, stands by; a witness at a third place. The working site fails for three seconds.',
  teaches:
    'Every write pays for the way to the other site, 80 ms; in return the switch loses nothing. How long it takes: a time-out and two ' +
    'round trips, see primary-backup/switch-over-gap.',
  zones: { active: ['n1'], passive: ['n2'], elsewhere: ['w1'] },
  options: { ...twoAndAWitness.options, heartbeatMs: 100, electionTimeoutMsMin: 300, electionTimeoutMsMax: 450 },
  until: '8s',
  network: {
    latency: { uniform: ['1ms', '3ms'] },
    links: [
      { from: 'n1', to: ['n2', 'w1'], latency: { uniform: ['38ms', '42ms'] } },
      { from: ['n2', 'w1'], to: 'n1', latency: { uniform: ['38ms', '42ms'] } },
      { from: 'n2', to: 'w1', latency: { uniform: ['38ms', '42ms'] } },
      { from: 'w1', to: 'n2', latency: { uniform: ['38ms', '42ms'] } },
    ],
  },
  clients: { ...mixedWorkload, attemptTimeout: '400ms', timeout: '3s', stop: '7500ms' },
  faults: [{ do: 'crash', whom: { zone: 'active' }, at: '2s', for: '3s' }],
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};

export const lastCopy: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/last-copy',
  summary:
    'The backup is cut off, the primary goes on alone, and crashes for good: the backup is back, and may not take over.',
  teaches:
    'Two copies can go on with the last one, where a majority would have stopped. The price comes with the next ' +
    'crash: the store waits for that one disk, because taking over without it would lose writes.',
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4900ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '300ms', for: '1200ms' },
    { do: 'crash', whom: 'n1', at: '1200ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  expects: { violation: 'progress' },
};

export const bugLaggingBackup: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/bug-lagging-backup',
  summary: 'A backup is cut off, the primary goes on without it, and crashes when the backup is back.',
  teaches:
    'The witness votes for the backup, and tells it that it is not in sync: so it must not take over. With --bug ' +
    'promotes-out-of-sync it does, and the writes that it lacks are gone.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '2s',
  script: [write('100ms', 'c1', 'n1', 1), write('700ms', 'c1', 'n1', 2)],
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '200ms', for: '600ms' },
    { do: 'crash', whom: 'n1', at: '790ms' },
  ],
};

/** n2 has its votes for epoch 2 and asks for the record, which takes long. n3, which cannot hear n2, asks for votes for epoch 2 as well. */
export const bugForgottenVote: ScenarioDefinition = {
  ...threeAndTwoWitnesses,
  protocol: primaryBackup,
  name: 'primary-backup/bug-forgotten-vote',
  summary: 'Both witnesses grant an epoch, restart, and are asked for the same epoch by another backup.',
  teaches:
    'A witness holds no data, but its vote is data. With --bug forgets-vote it grants epoch 2 twice, and two nodes are primary in it.',
  nodeOptions: takingOverAfter(threeAndTwoWitnesses.nodes, { n2: 250, n3: 400 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'crash', whom: 'n1', at: '190ms' },
    { do: 'link', from: 'n2', to: 'n3', rule: { loss: 1 }, bothWays: true, at: '160ms' },
    { do: 'link', from: 'n2', types: ['Record'], rule: { hold: true }, at: 0, for: '620ms' },
    { do: 'crash', whom: ['w1', 'w2'], at: '480ms', for: '10ms' },
  ],
};

export const bugEarlyJoin: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/bug-early-join',
  summary: 'A node comes back as a backup, the state that it must copy is late, and the primary crashes.',
  teaches:
    'A node that is being sent the state does not have it yet. With --bug joins-before-caught-up the node is recorded ' +
    'as in sync at once, takes over with what it had before, and an acknowledged write is gone.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n1: 400, n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '2s',
  script: [write('100ms', 'c1', 'n1', 1), write('480ms', 'c2', 'n2', 2)],
  faults: [
    { do: 'crash', whom: 'n1', at: '200ms', for: '350ms' },
    { do: 'link', from: 'n2', to: 'n1', types: ['State'], rule: { loss: 1 }, at: 0 },
    { do: 'crash', whom: 'n2', at: '800ms' },
  ],
};
