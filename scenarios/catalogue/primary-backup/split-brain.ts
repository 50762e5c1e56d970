import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { oneCourse, write } from '../store-course.js';
import { pair, takingOverAfter, throughBoth, twoAndAWitness } from './configurations.js';

export const pairFailStop: ScenarioDefinition = {
  ...pair,
  protocol: primaryBackup,
  name: 'primary-backup/pair-fail-stop',
  summary: 'Two nodes, no epochs, no witness. The primary crashes for good; the backup notices, and goes on.',
  teaches:
    'As long as silence means a crash, and crashed nodes stay away, two nodes are enough; a log with a majority needs ' +
    'more. The next scenarios break just this assumption.',
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  faults: [{ do: 'crash', whom: 'n1', at: '1s' }],
  check: linearizableStore,
  progress: '1s',
};

export const falseSuspicion: ScenarioDefinition = {
  ...pair,
  protocol: primaryBackup,
  name: 'primary-backup/false-suspicion',
  summary: 'The same two nodes; the primary only freezes for a while, is taken for dead, and wakes up as a primary.',
  teaches:
    'A failure detector that goes by time cannot tell slow from dead. Each of the two takes the other one for crashed, does without ' +
    'it, and answers clients: there are two stores now.',
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  script: throughBoth('1400ms', '1600ms'),
  faults: [{ do: 'pause', whom: 'n1', at: '1s', for: '250ms' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const splitBrain: ScenarioDefinition = {
  ...pair,
  protocol: primaryBackup,
  name: 'primary-backup/split-brain',
  summary: 'Two nodes with automatic failover, and the link between them is cut: both are primary.',
  teaches:
    'That copies are synchronous does not help: the primary takes the silent backup for crashed, and does without it, just as the ' +
    'backup takes over. Two nodes alone cannot tell a cut from a crash.',
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  script: throughBoth('1400ms', '1600ms'),
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const splitBrainEpochs: ScenarioDefinition = {
  ...pair,
  protocol: primaryBackup,
  name: 'primary-backup/split-brain-epochs',
  summary:
    'The same cut, with epochs: when it heals the old primary gives way, and all that it has acknowledged is gone.',
  teaches:
    'An epoch that the new primary gives itself ends the split when the cut heals, and does not prevent it: the old ' +
    'primary needs no other node to go on, so no node tells it of the new epoch.',
  options: { ...pair.options, fencing: 'epochs' },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '3500ms' },
  script: throughBoth('1400ms', '1600ms'),
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const splitBrainWitness: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/split-brain-witness',
  summary:
    'The primary is cut off from its backup and from a witness that holds no data: it can neither drop the one nor go on.',
  teaches:
    'A third vote decides. The backup takes over, as two of three grant it an epoch. The old primary may go on ' +
    'without the backup only if two of three record that, which they refuse. So it answers no client, and steps down ' +
    'when it learns of the new epoch.',
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4500ms' },
  script: throughBoth('1600ms', '1900ms'),
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '2s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

/** For a while nobody hears n1, and n2 takes over; of what n2 and n3 say, n1 hears only how they answer it. */
export const bugStalePrimary: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/bug-stale-primary',
  summary:
    'The primary is not heard for a while, and another one takes over; then a client writes through the old one.',
  teaches:
    'A node that has seen a higher epoch refuses the lower one, and says so. With --bug ignores-epochs the backups ' +
    'tell the old primary that they have its update: they mean another one with the same number.',
  nodes: 3,
  nodeOptions: takingOverAfter(['n1', 'n2', 'n3'], { n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1500ms',
  script: [
    write('100ms', 'c1', 'n1', 1),
    ...[2, 3, 4].map((value) => write(`${440 + 30 * value}ms`, 'c2', 'n2', value)),
    write('700ms', 'c3', 'n1', 5),
  ],
  faults: [
    { do: 'link', from: 'n1', to: ['n2', 'n3'], rule: { loss: 1 }, at: '190ms', for: '200ms' },
    {
      ...{ do: 'link', from: ['n2', 'n3'], to: 'n1', rule: { loss: 1 }, at: '190ms' },
      types: ['Claim', 'Record', 'Heartbeat', 'Copy', 'State'],
    },
  ],
};

export const bugEarlyDrop: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/bug-early-drop',
  summary:
    'The primary is cut off from all nodes, and wants to go on without its backup, which has taken over meanwhile.',
  teaches:
    'To do without a backup is to take from it the right to take over: that needs a majority. With --bug drops-before-recorded the primary ' +
    'acknowledges a write as soon as it has asked.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('650ms', 'c2', 'n1', 2)],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '800ms' }],
};
