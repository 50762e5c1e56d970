import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { standingAfter, write } from '../shared/scripted-workload.js';
import { cutOff, fixedSchedule } from './workload.js';

export const recovery: ScenarioInput = {
  name: 'viewstamped-replication/recovery',
  summary:
    'The replicas crash one at a time and lose all state. Each recovers from the others before the next one crashes.',
  teaches:
    'Nothing is stored on disk, so every restart is a recovery. The replica collects f + 1 responses and adopts the ' +
    'state of the primary of the latest view that they report. Older operations arrive as a checkpoint.',
  nodes: 3,
  options: { checkpointAfter: 30 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [1, 2, 3, 1, 2, 3].map((n, i) => ({ do: 'crash' as const, target: `n${n}`, at: `${1 + i}s`, for: '100ms' })),
  check: linearizableStore,
  progress: '1500ms',
};

export const tooManyCrashes: ScenarioInput = {
  name: 'viewstamped-replication/too-many-crashes',
  summary: 'Three of five replicas crash at the same time and restart. The group never serves a request again.',
  teaches:
    'This is the limit of diskless replication. Three replicas have lost all state, and the other two cannot know ' +
    'what they had promised, so all five wait forever. A protocol with stable storage, such as Raft or Multi-Paxos, ' +
    'would recover.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', target: { random: 3 }, at: '1s', for: '20ms' }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugOldPrimary: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/bug-old-primary',
  summary: 'A recovering replica can reach the primary of an old view, but only a backup from the latest view.',
  teaches:
    'Only the primary of the latest view is guaranteed to have every committed operation. With --bug ' +
    'recovers-without-primary, n4 recovers into view 0, where n1 and n5 still are, and the three commit an operation ' +
    'that conflicts with view 1.',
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
    { do: 'crash', target: 'n4', at: '700ms', for: '10ms' },
  ],
};

export const bugOldResponse: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/bug-old-response',
  summary:
    'A replica crashes twice. During its second recovery, it receives delayed responses from its first recovery.',
  teaches:
    'The nonce identifies which recovery a response belongs to. With --bug ignores-nonce, n2 recovers to a state ' +
    'from before a write that it helped to commit, and the next view loses that write.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '1500ms',
  script: [write('600ms', 'c1', 'n1', 1)],
  faults: [
    // First recovery: n3's response is delayed, so n2 asks n1 several times. All but one of n1's responses are delayed.
    { do: 'crash', target: 'n2', at: '300ms', for: '10ms' },
    cutOff('n3', 'n2', ['RecoveryResponse'], { lasts: '500ms', rule: { hold: true } }),
    cutOff('n1', 'n2', ['RecoveryResponse'], { at: '350ms', lasts: '410ms', rule: { hold: true } }),
    // n1 and n2 commit the write without n3.
    cutOff('n1', 'n3', null, { at: '590ms' }),
    // Second recovery: n1's new responses are lost and the delayed ones arrive. Then n1 is partitioned.
    cutOff('n1', 'n2', ['RecoveryResponse', 'Commit', 'Prepare', 'NewState'], { at: '690ms' }),
    { do: 'crash', target: 'n2', at: '700ms', for: '10ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '800ms' },
  ],
};

export const bugAnswersInViewChange: ScenarioInput = {
  // The correct protocol replies to no client here, so there is no history to check.
  network: fixedSchedule.network,
  name: 'viewstamped-replication/bug-answers-in-view-change',
  summary: 'A replica joins a view change, crashes, and recovers while the view change is still in progress.',
  teaches:
    'A replica must not respond to RECOVERY during a view change, or the recovering replica may rejoin the view ' +
    'that is being abandoned. With --bug answers-recovery-in-view-change, n5 rejoins view 0 and helps to commit a ' +
    'write that is then missing from view 1.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 500 }),
  until: '1500ms',
  script: [write('750ms', 'c1', 'n1', 1)],
  faults: [
    // n2, n3 and n5 start the change to view 1, which n1 and n4 do not learn about.
    cutOff('n1', 'n2', null),
    cutOff(['n2', 'n3', 'n5'], ['n1', 'n4'], ['StartViewChange']),
    // n2 has its own DOVIEWCHANGE and n3's, but n5's is delayed.
    cutOff('n5', 'n2', ['DoViewChange'], { lasts: '850ms', rule: { hold: true } }),
    cutOff('n3', 'n2', ['DoViewChange'], { at: '600ms' }),
    // n5 crashes and recovers without n2 noticing.
    cutOff('n5', 'n2', ['Recovery'], { at: '600ms' }),
    { do: 'crash', target: 'n5', at: '620ms', for: '5ms' },
    cutOff(['n2', 'n3'], 'n5', ['StartViewChange'], { at: '610ms' }),
    cutOff('n1', 'n3', null, { at: '700ms' }),
  ],
};
