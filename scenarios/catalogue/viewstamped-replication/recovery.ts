import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { standingAfter, write } from '../store-course.js';
import { cutOff, oneCourse } from './workload.js';

export const recovery: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/recovery',
  summary:
    'One replica after the other crashes and forgets everything; each gets it back from the others before the next one.',
  teaches:
    'Nothing is on a disk, so a restart is a recovery: the replica asks the others, and takes the state of the primary of the latest ' +
    'view that f + 1 of them tell of. Old operations come as a checkpoint.',
  nodes: 3,
  options: { checkpointAfter: 30 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [1, 2, 3, 1, 2, 3].map((n, i) => ({ do: 'crash' as const, whom: `n${n}`, at: `${1 + i}s`, for: '100ms' })),
  check: linearizableStore,
  progress: '1500ms',
};

export const tooManyCrashes: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/too-many-crashes',
  summary: 'Three replicas of five crash within a moment and come back: the group never answers again.',
  teaches:
    'A limit of replicas without disks: three of five have forgotten everything, two cannot know what the three had ' +
    'promised, and so all wait for ever. With disks (Raft, Multi-Paxos) a restart would heal it.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', whom: { random: 3 }, at: '1s', for: '20ms' }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugOldPrimary: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-old-primary',
  summary: 'A replica recovers; it reaches the primary of an old view, and of the latest view only a backup.',
  teaches:
    'Only the primary of the latest view has all that was committed. With --bug recovers-without-primary n4 recovers in view 0, to ' +
    'which n1 and n5 still hold, and the three of them commit something else than view 1 had.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 200 }),
  until: '1500ms',
  script: [write('600ms', 'c1', 'n2', 1), write('900ms', 'c2', 'n1', 2)],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '250ms', for: '440ms' },
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n5'],
          ['n2', 'n3'],
        ],
      },
      at: '690ms',
    },
    { do: 'partition', shape: { groups: ['n2', 'n4'] }, at: '690ms' },
    { do: 'crash', whom: 'n4', at: '700ms', for: '10ms' },
  ],
};

export const bugOldResponse: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-old-response',
  summary: 'A replica crashes twice. After the second crash it gets late answers to its first recovery.',
  teaches:
    'The nonce tells answers apart. With --bug ignores-nonce n2 recovers to a state from before the write that it has ' +
    'helped to commit, and in the next view that write is gone.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '1500ms',
  script: [write('600ms', 'c1', 'n1', 1)],
  faults: [
    // The first recovery: n1 is asked several times, as n3 answers late. All but one of n1’s answers are late.
    { do: 'crash', whom: 'n2', at: '300ms', for: '10ms' },
    cutOff('n3', 'n2', ['RecoveryResponse'], { lasts: '500ms', rule: { hold: true } }),
    cutOff('n1', 'n2', ['RecoveryResponse'], { at: '350ms', lasts: '410ms', rule: { hold: true } }),
    // n1 and n2 commit the write, without n3.
    cutOff('n1', 'n3', null, { at: '590ms' }),
    // The second recovery: n1’s answers to it are lost, the late ones arrive. Then n1 is gone.
    cutOff('n1', 'n2', ['RecoveryResponse', 'Commit', 'Prepare', 'NewState'], { at: '690ms' }),
    { do: 'crash', whom: 'n2', at: '700ms', for: '10ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '800ms' },
  ],
};

export const bugAnswersInViewChange: ScenarioDefinition = {
  // The correct protocol answers no client here, so there is no history to check.
  network: oneCourse.network,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-answers-in-view-change',
  summary: 'A view change is under way when a replica recovers that had taken part in it.',
  teaches:
    'A replica that is changing the view must not answer a recovery, or the recovered replica may come back into the ' +
    'view that is being left. With --bug answers-recovery-in-view-change, n5 does, and helps to commit a write there ' +
    'that view 1 begins without.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 500 }),
  until: '1500ms',
  script: [write('750ms', 'c1', 'n1', 1)],
  faults: [
    // n2, n3 and n5 start the change to view 1; n1 and n4 do not hear of it.
    cutOff('n1', 'n2', null),
    cutOff(['n2', 'n3', 'n5'], ['n1', 'n4'], ['StartViewChange']),
    // n2 has its own DOVIEWCHANGE and n3’s; n5’s is late.
    cutOff('n5', 'n2', ['DoViewChange'], { lasts: '850ms', rule: { hold: true } }),
    cutOff('n3', 'n2', ['DoViewChange'], { at: '600ms' }),
    // n5 crashes and recovers, which n2 does not hear of.
    cutOff('n5', 'n2', ['Recovery'], { at: '600ms' }),
    { do: 'crash', whom: 'n5', at: '620ms', for: '5ms' },
    cutOff(['n2', 'n3'], 'n5', ['StartViewChange'], { at: '610ms' }),
    cutOff('n1', 'n3', null, { at: '700ms' }),
  ],
};
