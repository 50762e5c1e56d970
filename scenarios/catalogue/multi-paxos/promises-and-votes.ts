import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { oneCourse, standingAfter, write } from '../store-course.js';

export const flexibleQuorums: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/flexible-quorums',
  summary:
    'Two votes of five choose a command, and four promises make a leader: three followers crash, and it goes on.',
  teaches:
    'Only quorums of different phases have to meet. Phase 2 is the one that every command pays for, so it may have the smaller ' +
    'quorum: four of five still meet every two.',
  nodes: 5,
  options: { q1: 4, q2: 2 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: [{ do: 'crash', whom: { random: 3, of: { not: 'leader' } }, at: '1s', for: '3s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const flexibleQuorumsStuck: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/flexible-quorums-stuck',
  summary:
    'The same quorums, and the leader crashes with one other node: three of five are up, and cannot elect a leader.',
  teaches:
    'The price of a small quorum for phase 2: phase 1 needs four of five, so that with two nodes gone, the leader ' +
    'among them, nothing works any more, though a majority is up.',
  nodes: 5,
  options: { q1: 4, q2: 2 },
  until: '8s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [
    { do: 'crash', whom: 'leader', at: '1s' },
    { do: 'crash', whom: { random: 1 }, at: '1050ms' },
  ],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};

/** n1 and n2 on one side, the rest on the other: each side has enough promises and enough votes. */
export const bugUnsafeQuorums: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/bug-unsafe-quorums',
  summary: 'Two promises and two votes of five are said to be enough: nodes refuse to start.',
  teaches:
    'q1 + q2 must exceed the number of nodes, or a new leader may hear from none of those that have chosen. The correct protocol ' +
    'halts with that; with --bug accepts-unsafe-quorums both sides of a partition choose for the same slot.',
  nodes: 5,
  options: { q1: 2, q2: 2, checkQuorum: false },
  nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
  until: '1s',
  network: { latency: { uniform: ['1ms', '5ms'] } },
  script: [write('300ms', 'c1', 'n1', 1), write('700ms', 'c2', 'n3', 2)],
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '200ms' }],
};

export const bugLastPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-last-promise',
  summary: 'A new leader hears of two votes for one slot: an old one that failed, and one that was chosen.',
  teaches:
    'For each slot the vote in the highest ballot decides. With --bug adopts-last-promise, n2 takes the one that it hears of ' +
    'last, which is n1’s, and an acknowledged write is gone.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 600, n3: 300 }),
  until: '2s',
  script: [write('300ms', 'c1', 'n1', 1), write('650ms', 'c2', 'n3', 2)],
  faults: [
    // n1 alone votes for 1.
    { do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' },
    // n3 leads, and 2 is chosen by n2 and n3; n2 is not told so.
    { do: 'link', from: 'n3', to: 'n2', types: ['Heartbeat'], rule: { loss: 1 }, at: 0 },
    // n3 is gone when n2 stands. n1 is back, and only answers.
    { do: 'partition', shape: { isolate: 'n3' }, at: '800ms' },
    { do: 'link', from: 'n1', types: ['Heartbeat', 'Phase1a', 'Phase2a'], rule: { loss: 1 }, at: '250ms' },
  ],
};

export const bugForgottenPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-forgotten-promise',
  summary: 'An acceptor promises a new leader, restarts, and is then asked to vote by the old one.',
  teaches:
    'A promise counts as long as the ballot it was given to. With --bug forgets-promise, n2 votes for both leaders after its ' +
    'restart, and both have their command executed in slot 1.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1s',
  script: [write('250ms', 'c1', 'n1', 1), write('580ms', 'c2', 'n3', 2)],
  faults: [
    { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: '200ms' },
    { do: 'link', from: 'n2', to: 'n1', types: ['Nack'], rule: { loss: 1 }, at: 0 },
    { do: 'link', from: 'n1', to: 'n2', types: ['Phase2a'], rule: { hold: true }, at: 0, for: '700ms' },
    { do: 'crash', whom: 'n2', at: '550ms', for: '10ms' },
    { do: 'link', from: 'n3', to: 'n2', types: ['Phase2a', 'Heartbeat'], rule: { hold: true }, at: 0, for: '800ms' },
  ],
};

export const bugIgnoredVotes: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-ignored-votes',
  summary:
    'A node that was cut off becomes leader: it learns only from the promises which commands were chosen meanwhile.',
  teaches:
    'In Raft a leader must have a complete log. Here any node may lead, because it first learns which commands may ' +
    'have been chosen. With --bug ignores-promised-votes it does not, and gives slot 1 to another command.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1s',
  script: [write('300ms', 'c1', 'n1', 1), write('700ms', 'c2', 'n3', 2)],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '150ms' },
    { do: 'crash', whom: 'n1', at: '350ms' },
  ],
};

export const bugOwnVote: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-own-vote',
  summary: 'A node has voted for a command that was not chosen, and is told that its slot is.',
  teaches:
    'If a slot is chosen, a node’s own vote in it need not be the chosen one. Only a vote in the ballot of the leader ' +
    'that reports the slot is known to be right. With --bug learns-any-vote, n2 executes a command that no other node ' +
    'does.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
  until: '1s',
  script: [write('300ms', 'c1', 'n1', 1), write('620ms', 'c2', 'n3', 2)],
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '250ms', for: '450ms' }],
};

export const bugOldPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-old-promise',
  summary:
    'n2 learns from the second leader, n4, by its heartbeats alone; then the first one’s request for a promise arrives, late.',
  teaches:
    'A node that learns from a ballot has to promise it. With --bug learns-unpromised n2 promises n1 the older ballot ' +
    'and hands it a snapshot with commands that n4 has had chosen; n1 announces these slots, and n3 takes its own ' +
    'vote of the older ballot for the chosen command.',
  nodes: 7,
  options: { ...oneCourse.options, snapshotAfter: 3 },
  nodeOptions: standingAfter(7, { n1: 150, n4: 200 }),
  until: '1s',
  script: [
    write('290ms', 'c1', 'n1', 1),
    ...[2, 3, 4].map((value) => write(`${500 + 10 * value}ms`, 'c2', 'n4', value)),
  ],
  faults: [
    { do: 'link', from: 'n1', to: 'n2', types: ['Phase1a'], rule: { hold: true }, at: 0, for: '650ms' },
    // n1 and n3 are cut off from the others. n2 is not, but hears only the heartbeats of n4.
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n3'],
          ['n4', 'n5', 'n6', 'n7'],
        ],
      },
      at: '280ms',
    },
    { do: 'link', from: 'n4', to: 'n2', types: ['Phase1a', 'Phase2a'], rule: { loss: 1 }, at: 0 },
    // Otherwise n3 might get the snapshot before it hears how far n1 is.
    { do: 'link', from: 'n1', to: 'n3', types: ['InstallSnapshot'], rule: { loss: 1 }, at: 0 },
  ],
};

export const bugDuplicatedVote: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-duplicated-vote',
  summary: 'A leader reaches one node of five, whose votes arrive twice; the other three elect another leader.',
  teaches:
    'A quorum is made of acceptors and not of messages. With --bug counts-votes-not-voters two nodes pass for three, and an ' +
    'acknowledged write is gone.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
  until: '1s',
  script: [write('300ms', 'c1', 'n1', 1), write('650ms', 'c2', 'n3', 2)],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '250ms' },
    { do: 'link', types: ['Phase2b'], rule: { duplicate: 1 }, at: 0 },
  ],
};
