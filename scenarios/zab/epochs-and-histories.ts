import type { ScenarioInput } from '../../harness/schema/schema.js';
import { fixedSchedule, write } from './workload.js';

export const scenarios: readonly ScenarioInput[] = [
  {
    ...fixedSchedule,
    name: 'zab/bug-missed-proposal',
    summary:
      'A follower joins late, and the leader proposes and commits a write while the follower’s ACK-LD is in flight.',
    teaches:
      'Once a follower has been sent the history, it must be sent every later proposal, even before it acknowledges. ' +
      'With --bug proposes-to-acknowledged, n1 has the first and third writes but never receives the second.',
    nodes: 3,
    until: '1s',
    script: [write('200ms', 'c1', 'n3', 1), write('450ms', 'c1', 'n3', 2), write('700ms', 'c1', 'n3', 3)],
    faults: [
      { do: 'crash', target: 'n1', at: '1ms', for: '300ms' },
      { do: 'link', from: 'n1', to: 'n3', types: ['ACK-LD'], rule: { hold: true }, at: '250ms', for: '300ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-whole-history',
    summary:
      'A follower joins late and receives a proposal that only the leader has. Both are then partitioned from the ' +
      'others.',
    teaches:
      'The history sent to a follower that joins late may end with uncommitted proposals. The COMMIT-LD message ' +
      'tells the follower how much of that history is committed. With --bug delivers-whole-history, n1 delivers a ' +
      'write that is missing from the next epoch.',
    nodes: 5,
    options: { syncLimit: 20 },
    until: '1500ms',
    script: [write('350ms', 'c1', 'n5', 1), write('900ms', 'c2', 'n4', 2)],
    faults: [
      { do: 'crash', target: 'n1', at: '1ms', for: '400ms' },
      { do: 'link', from: 'n5', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '500ms' },
      { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '650ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-kept-uncommitted',
    summary: 'A partitioned leader has a write on disk that no other node has, and later rejoins as a follower.',
    teaches:
      'A follower must report the last transaction in its log, not in its database, so that the leader can truncate ' +
      'the rest (TRUNC). With --bug keeps-uncommitted, n3 keeps the write and delivers it before the new epoch’s ' +
      'write.',
    nodes: 3,
    options: { synchronization: 'zookeeper' },
    until: '1500ms',
    script: [write('200ms', 'c1', 'n3', 1), write('320ms', 'c1', 'n3', 2), write('1s', 'c2', 'n2', 3)],
    faults: [
      { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '200ms' },
      { do: 'partition', shape: { isolate: 'n3' }, at: '350ms', for: '450ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-unsynced-history',
    summary:
      'The leader restarts with a write that no other node has. The power fails as soon as its new epoch is ' +
      'established.',
    teaches:
      'ACK-LD guarantees that the history is on disk, and the leader commits on that basis. With --bug ' +
      'acknowledges-unsynced, the history is only in memory. The write is delivered, but after the power failure ' +
      'only the old leader has it, and that node never restarts.',
    nodes: 3,
    disk: { syncLatency: '40ms' },
    until: '2500ms',
    script: [write('300ms', 'c1', 'n3', 1), write('1500ms', 'c2', 'n2', 2)],
    faults: [
      { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '280ms', for: '300ms' },
      { do: 'crash', target: 'n3', at: '400ms', for: '2ms' },
      { do: 'crash', target: 'n3', when: { mark: 'became-leader', node: 'n3', from: '400ms' } },
      { do: 'crash', target: ['n1', 'n2'], when: { mark: 'became-leader', node: 'n3', from: '400ms' }, for: '5ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-epoch-before-history',
    summary:
      'A follower that is missing a write crashes during synchronization, and the leader then crashes permanently.',
    teaches:
      '`currentEpoch` indicates how recent a history is, so it must not reach the disk before the history does. With ' +
      '--bug updates-epoch-first, n1 restarts with the new epoch but without the write. It wins the election against ' +
      'n2, which has the write, and the write is lost.',
    nodes: 3,
    disk: { syncLatency: '40ms' },
    until: '2500ms',
    script: [write('250ms', 'c1', 'n3', 1), write('1500ms', 'c2', 'n1', 2)],
    faults: [
      { do: 'crash', target: 'n1', at: '1ms', for: '400ms' },
      { do: 'crash', target: 'n3', at: '400ms', for: '2ms' },
      { do: 'link', from: 'n3', to: 'n2', types: ['NEWLEADER'], rule: { hold: true }, at: '400ms' },
      {
        do: 'crash',
        target: 'n1',
        when: { delivered: 'NEWLEADER', node: 'n1', from: '400ms' },
        after: '60ms',
        for: '5ms',
      },
      { do: 'crash', target: 'n3', when: { delivered: 'NEWLEADER', node: 'n1', from: '400ms' }, after: '60ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-forgotten-epoch',
    summary:
      'A follower promises an epoch to a leader, restarts, and forms a quorum with a node that has never seen that ' +
      'epoch.',
    teaches:
      'A promise must survive a restart, because a leader may still rely on it. With --bug forgets-accepted-epoch, ' +
      'n2 promises epoch 1 twice: first to n3, and then to itself.',
    nodes: 3,
    until: '1s',
    script: [write('700ms', 'c1', 'n2', 1)],
    faults: [
      { do: 'partition', name: 'first', shape: { isolate: 'n1' }, at: 0, for: '150ms' },
      { do: 'link', from: 'n3', types: ['NEWLEADER'], rule: { hold: true }, at: 0 },
      { do: 'partition', name: 'then', shape: { isolate: 'n3' }, at: '140ms' },
      { do: 'crash', target: 'n2', at: '145ms', for: '5ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-epoch-again',
    summary: 'Two prospective leaders choose the same epoch, and a follower moves from one to the other.',
    teaches:
      'A leader may count a promise only if it raises the follower’s accepted epoch. Otherwise both leaders could ' +
      'become established in the same epoch. A follower that has already accepted the epoch may join, but does not ' +
      'count towards the quorum of promises. With --bug accepts-epoch-again, it does count.',
    nodes: 5,
    until: '1s',
    script: [write('800ms', 'c1', 'n4', 1)],
    faults: [
      {
        do: 'partition',
        name: 'first',
        shape: {
          groups: [
            ['n5', 'n3', 'n2'],
            ['n4', 'n1'],
          ],
        },
        at: 0,
        for: '150ms',
      },
      { do: 'link', from: 'n5', to: 'n2', types: ['NEWEPOCH'], rule: { hold: true }, at: 0 },
      {
        do: 'partition',
        name: 'then',
        shape: {
          groups: [
            ['n5', 'n3'],
            ['n4', 'n2', 'n1'],
          ],
        },
        at: '150ms',
        for: '250ms',
      },
      { do: 'partition', name: 'last', shape: { isolate: 'n5' }, at: '400ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/bug-repeated-ack',
    summary:
      'A follower acknowledges a proposal, restarts, and acknowledges it again. The other three followers never ' +
      'receive it.',
    teaches:
      'A quorum counts followers, not messages. With --bug counts-acks-not-ackers, n5 counts its own ACK and two ' +
      'from n1 as three of five and replies to the client. The write is lost when both nodes are partitioned.',
    nodes: 5,
    options: { syncLimit: 20 },
    until: '1500ms',
    script: [write('320ms', 'c1', 'n5', 1), write('1s', 'c2', 'n4', 2)],
    faults: [
      {
        do: 'link',
        from: 'n5',
        to: ['n2', 'n3', 'n4'],
        types: ['PROPOSE'],
        rule: { hold: true },
        at: '300ms',
        for: '500ms',
      },
      { do: 'crash', target: 'n1', at: '350ms', for: '5ms' },
      { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '700ms' },
    ],
  },
];
