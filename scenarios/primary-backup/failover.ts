import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { fixedSchedule, read, write } from '../shared/scripted-workload.js';
import { takingOverAfter, threeAndTwoWitnesses, throughBoth, twoAndAWitness } from './configurations.js';

export const happyPath: ScenarioInput = {
  name: 'primary-backup/happy-path',
  summary: 'With no faults, the primary executes each request, replicates it to both backups, and replies.',
  teaches:
    'A write takes one round trip to all backups, so clients wait for the slowest backup. A majority-based log waits ' +
    'only for the fastest majority.',
  nodes: 3,
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  check: linearizableStore,
  progress: '1s',
};

export const primaryCrash: ScenarioInput = {
  ...threeAndTwoWitnesses,
  name: 'primary-backup/primary-crash',
  summary: 'The primary crashes and rejoins as a backup. Later, a partition isolates the new primary and one witness.',
  teaches:
    'An in-sync backup takes over with its own state, and the other nodes must copy that state before they are in ' +
    'sync again. Clients see an outage of one timeout plus two round trips.',
  until: '7s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [
    { do: 'crash', target: { role: 'primary' }, at: '1s', for: '1s' },
    { do: 'partition', shape: { isolate: [{ role: 'primary' }, 'w1'] }, at: '3s', for: '1s' },
  ],
  check: linearizableStore,
  progress: '2500ms',
  swarm: {},
};

export const manualFailover: ScenarioInput = {
  name: 'primary-backup/manual-failover',
  summary: 'The primary crashes. An operator confirms that it is down, and promotes the backup 1.5 seconds later.',
  teaches:
    'There is no failure detector or witness; an operator decides. This is safe if the primary is really down and ' +
    'the backup was in sync at the time, as it is here. Clients wait until the operator acts.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4500ms' },
  faults: [
    { do: 'crash', target: 'n1', at: '1s' },
    { do: 'upgrade', target: 'n2', options: { primary: 'n2' }, at: '2500ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
};

/**
 * The backup is partitioned away, so the primary removes it from the in-sync set and continues alone. The primary
 * crashes just before the partition heals.
 */
const droppedBackup = {
  script: [write('1500ms', 'c1', 'n1', 1), read('3s', 'c2', 'n2')],
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '1s', for: '1s' },
    { do: 'crash', target: 'n1', at: '1900ms', for: '1600ms' },
    { do: 'upgrade', target: 'n2', options: { primary: 'n2' }, at: '2500ms' },
  ],
  until: '5s',
  network: dataCentre,
  check: linearizableStore,
} as const satisfies Partial<ScenarioInput>;

export const manualFailoverOutOfSync: ScenarioInput = {
  ...droppedBackup,
  name: 'primary-backup/manual-failover-out-of-sync',
  summary:
    'The primary continues without a partitioned backup and then crashes. The operator promotes the out-of-date ' +
    'backup.',
  teaches:
    'Confirming that the old primary is down is not enough: the backup must also have been in sync. Without a ' +
    'witness, no surviving node knows whether it was. The operator forces the failover, and the write that only n1 ' +
    'has is lost.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  expects: { violation: 'linearizable' },
};

export const manualFailoverWitness: ScenarioInput = {
  ...droppedBackup,
  name: 'primary-backup/manual-failover-witness',
  summary:
    'The operator promotes an out-of-date backup. The backup learns from a witness that it is not in sync, and ' +
    'refuses to take over.',
  teaches:
    'The witness has recorded which nodes are in sync. The failover that would lose a write is refused, and clients ' +
    'wait until n1 is back.',
  ...twoAndAWitness,
  options: { ...twoAndAWitness.options, failover: 'manual' },
  script: [...droppedBackup.script, read('4200ms', 'c3', 'n1')],
  progress: '1s',
};

export const wrongOperator: ScenarioInput = {
  name: 'primary-backup/wrong-operator',
  summary: 'The primary is partitioned from both its backup and the operator, who then promotes the backup.',
  teaches:
    'An operator can also mistake a partition for a crash. Power off the old primary first, or let a witness decide. ' +
    'Otherwise both nodes act as primary and accept different writes.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  script: throughBoth('2s', '2300ms'),
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '2s' },
    { do: 'upgrade', target: 'n2', options: { primary: 'n2' }, at: '1500ms' },
  ],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const twoSites: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/two-sites',
  summary:
    'An active site, a standby site 40 ms away, and a witness at a third site. The active site fails for three ' +
    'seconds.',
  teaches:
    'Every write pays an 80 ms round trip to the standby site, and in return failover loses no data. Failover takes ' +
    'one timeout plus two round trips; see primary-backup/switch-over-gap.',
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
  faults: [{ do: 'crash', target: { zone: 'active' }, at: '2s', for: '3s' }],
  check: linearizableStore,
  progress: '2s',
  swarm: {},
};

export const lastCopy: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/last-copy',
  summary:
    'The primary continues without its partitioned backup and then crashes permanently. The backup must not take over.',
  teaches:
    'Primary-backup can keep running with a single copy, whereas a majority protocol would stop. However, if that ' +
    'last copy crashes too, the store must wait for it to return, because failing over would lose writes.',
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4900ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '300ms', for: '1200ms' },
    { do: 'crash', target: 'n1', at: '1200ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  expects: { violation: 'progress' },
};

export const bugLaggingBackup: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/bug-lagging-backup',
  summary: 'The primary continues without a partitioned backup, and crashes just as the backup reconnects.',
  teaches:
    'The witness votes for the backup but reports that it is not in sync, so the backup must not take over. With ' +
    '--bug promotes-out-of-sync, it takes over anyway, and the writes that it missed are lost.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '2s',
  script: [write('100ms', 'c1', 'n1', 1), write('700ms', 'c1', 'n1', 2)],
  faults: [
    { do: 'partition', shape: { isolate: 'n2' }, at: '200ms', for: '600ms' },
    { do: 'crash', target: 'n1', at: '790ms' },
  ],
};

/**
 * n2 wins the vote for epoch 2, but its `Record` messages are delayed. n3 cannot reach n2, and also requests votes for
 * epoch 2.
 */
export const bugForgottenVote: ScenarioInput = {
  ...threeAndTwoWitnesses,
  name: 'primary-backup/bug-forgotten-vote',
  summary: 'Both witnesses grant an epoch and restart. Another backup then requests the same epoch.',
  teaches:
    'A witness stores no data, but its vote must be durable. With --bug forgets-vote, it grants epoch 2 twice, and ' +
    'that epoch has two primaries.',
  nodeOptions: takingOverAfter(threeAndTwoWitnesses.nodes, { n2: 250, n3: 400 }),
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'crash', target: 'n1', at: '190ms' },
    { do: 'link', from: 'n2', to: 'n3', rule: { loss: 1 }, bothWays: true, at: '160ms' },
    { do: 'link', from: 'n2', types: ['Record'], rule: { hold: true }, at: 0, for: '620ms' },
    { do: 'crash', target: ['w1', 'w2'], at: '480ms', for: '10ms' },
  ],
};

export const bugEarlyJoin: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/bug-early-join',
  summary: 'A node rejoins as a backup, its state transfer is lost, and the primary crashes.',
  teaches:
    'A backup is not in sync until its state transfer has completed. With --bug joins-before-caught-up, it is ' +
    'recorded as in sync immediately and takes over with its old state, so an acknowledged write is lost.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n1: 400, n2: 200 }),
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '2s',
  script: [write('100ms', 'c1', 'n1', 1), write('480ms', 'c2', 'n2', 2)],
  faults: [
    { do: 'crash', target: 'n1', at: '200ms', for: '350ms' },
    { do: 'link', from: 'n2', to: 'n1', types: ['State'], rule: { loss: 1 }, at: 0 },
    { do: 'crash', target: 'n2', at: '800ms' },
  ],
};
