import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { oneCourse, write } from './course.js';

export const bugMissedProposal: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-missed-proposal',
  summary: 'A follower joins late; while its ACK-LD is on its way, the leader proposes and commits.',
  teaches:
    'A follower that was sent the history must be sent all that comes after it, acknowledged or not. With --bug ' +
    'proposes-to-acknowledged, n1 has the first write and the third, and never hears of the second.',
  nodes: 3,
  until: '1s',
  script: [write('200ms', 'c1', 'n3', 1), write('450ms', 'c1', 'n3', 2), write('700ms', 'c1', 'n3', 3)],
  faults: [
    { do: 'crash', whom: 'n1', at: '1ms', for: '300ms' },
    { do: 'link', from: 'n1', to: 'n3', types: ['ACK-LD'], rule: { hold: true }, at: '250ms', for: '300ms' },
  ],
};

export const bugWholeHistory: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-whole-history',
  summary:
    'A follower joins late and is given a proposal that only the leader has; both are then cut off from the others.',
  teaches:
    'The history that a late follower is given need not be committed: COMMIT-LD says how far it is. With --bug ' +
    'delivers-whole-history, n1 delivers a write that the next epoch knows nothing of.',
  nodes: 5,
  options: { syncLimit: 20 },
  until: '1500ms',
  script: [write('350ms', 'c1', 'n5', 1), write('900ms', 'c2', 'n4', 2)],
  faults: [
    { do: 'crash', whom: 'n1', at: '1ms', for: '400ms' },
    { do: 'link', from: 'n5', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '500ms' },
    { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '650ms' },
  ],
};

export const bugKeptUncommitted: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-kept-uncommitted',
  summary: 'A leader that is cut off has a write on its disk that no other node has; it comes back as a follower.',
  teaches:
    'A follower must report the last transaction of its log, not of its database, so that the leader can have the ' +
    'rest cut (TRUNC). With --bug keeps-uncommitted, n3 keeps the write, and delivers it before that of the new ' +
    'epoch.',
  nodes: 3,
  options: { synchronization: 'zookeeper' },
  until: '1500ms',
  script: [write('200ms', 'c1', 'n3', 1), write('320ms', 'c1', 'n3', 2), write('1s', 'c2', 'n2', 3)],
  faults: [
    { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '200ms' },
    { do: 'partition', shape: { isolate: 'n3' }, at: '350ms', for: '450ms' },
  ],
};

export const bugUnsyncedHistory: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-unsynced-history',
  summary:
    'The leader alone has a write, and comes back with it; as soon as the new epoch is established, the power fails.',
  teaches:
    'ACK-LD says that the history is on the disk, and the leader commits it for that. With --bug acknowledges-unsynced, it was in ' +
    'memory: the write is delivered, and after the power failure only the old leader has it, which does not come back.',
  nodes: 3,
  disk: { syncLatency: '40ms' },
  until: '2500ms',
  script: [write('300ms', 'c1', 'n3', 1), write('1500ms', 'c2', 'n2', 2)],
  faults: [
    { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '280ms', for: '300ms' },
    { do: 'crash', whom: 'n3', at: '400ms', for: '2ms' },
    { do: 'crash', whom: 'n3', when: { mark: 'became-leader', node: 'n3', from: '400ms' } },
    { do: 'crash', whom: ['n1', 'n2'], when: { mark: 'became-leader', node: 'n3', from: '400ms' }, for: '5ms' },
  ],
};

export const bugEpochBeforeHistory: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-epoch-before-history',
  summary:
    'A follower that lacks a write is being brought up to date when it crashes; then the leader is gone for good.',
  teaches:
    'currentEpoch says how recent a history is, so it must not reach the disk before the history. With --bug updates-epoch-first, n1 comes ' +
    'back with the epoch and without the write, wins over n2, which has the write, and the write is lost.',
  nodes: 3,
  disk: { syncLatency: '40ms' },
  until: '2500ms',
  script: [write('250ms', 'c1', 'n3', 1), write('1500ms', 'c2', 'n1', 2)],
  faults: [
    { do: 'crash', whom: 'n1', at: '1ms', for: '400ms' },
    { do: 'crash', whom: 'n3', at: '400ms', for: '2ms' },
    { do: 'link', from: 'n3', to: 'n2', types: ['NEWLEADER'], rule: { hold: true }, at: '400ms' },
    { do: 'crash', whom: 'n1', when: { delivered: 'NEWLEADER', node: 'n1', from: '400ms' }, after: '60ms', for: '5ms' },
    { do: 'crash', whom: 'n3', when: { delivered: 'NEWLEADER', node: 'n1', from: '400ms' }, after: '60ms' },
  ],
};

export const bugForgottenEpoch: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-forgotten-epoch',
  summary:
    'A follower promises an epoch to a leader, restarts, and finds itself with a node that has never heard of it.',
  teaches:
    'A promise counts for as long as a leader may rely on it. With --bug forgets-accepted-epoch, n2 promises epoch 1 ' +
    'twice: to n3, and then to itself.',
  nodes: 3,
  until: '1s',
  script: [write('700ms', 'c1', 'n2', 1)],
  faults: [
    { do: 'partition', name: 'first', shape: { isolate: 'n1' }, at: 0, for: '150ms' },
    { do: 'link', from: 'n3', types: ['NEWLEADER'], rule: { hold: true }, at: 0 },
    { do: 'partition', name: 'then', shape: { isolate: 'n3' }, at: '140ms' },
    { do: 'crash', whom: 'n2', at: '145ms', for: '5ms' },
  ],
};

export const bugEpochAgain: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-epoch-again',
  summary: 'Two leaders choose the same number for their epochs, and a follower comes from one to the other.',
  teaches:
    'Only a promise for a higher epoch counts; otherwise both leaders could be established in the same one. A follower that comes with the ' +
    'same epoch may join, but adds no promise. With --bug accepts-epoch-again it does.',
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
};

export const bugRepeatedAck: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/bug-repeated-ack',
  summary:
    'A follower acknowledges a proposal, restarts, joins again, and so acknowledges it again; the other three have not got it.',
  teaches:
    'A quorum is one of followers, not of messages. With --bug counts-acks-not-ackers, n5 takes its own acknowledgement and two of n1 for ' +
    'three of five, answers the client, and the write is lost when both are cut off.',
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
    { do: 'crash', whom: 'n1', at: '350ms', for: '5ms' },
    { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '700ms' },
  ],
};
