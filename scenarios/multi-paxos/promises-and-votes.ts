import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { fixedSchedule, standingAfter, write } from '../shared/scripted-workload.js';

export const scenarios: readonly ScenarioInput[] = [
  {
    name: 'multi-paxos/flexible-quorums',
    summary:
      'With five nodes, phase 1 needs four promises and phase 2 only two votes, so the leader survives three ' +
      'follower crashes.',
    teaches:
      'Only quorums from different phases have to intersect, and any four of five nodes intersect any two. Every ' +
      'command goes through phase 2, so that phase benefits most from a small quorum.',
    nodes: 5,
    options: { q1: 4, q2: 2 },
    until: '8s',
    network: dataCentre,
    clients: { ...mixedWorkload, stop: '7500ms' },
    faults: [{ do: 'crash', target: { random: 3, of: { not: 'leader' } }, at: '1s', for: '3s' }],
    check: linearizableStore,
    progress: '1500ms',
    // Phase 1 needs more than a majority.
    swarm: { permanent: false },
  },
  {
    name: 'multi-paxos/flexible-quorums-stuck',
    summary:
      'With the quorum sizes of multi-paxos/flexible-quorums, the leader and one other node crash. The other three ' +
      'cannot elect a leader.',
    teaches:
      'A small phase 2 quorum has a cost: phase 1 needs four of five nodes. If the leader and one other node fail, ' +
      'the cluster is unavailable even though a majority is up.',
    nodes: 5,
    options: { q1: 4, q2: 2 },
    until: '8s',
    network: dataCentre,
    clients: mixedWorkload,
    faults: [
      { do: 'crash', target: 'leader', at: '1s' },
      { do: 'crash', target: { random: 1 }, at: '1050ms' },
    ],
    check: linearizableStore,
    progress: '3s',
    expects: { violation: 'progress' },
  },
];

export const bugScenarios: readonly ScenarioInput[] = [
  // Partitions n1 and n2 from the other nodes. With quorums of two, each side can complete both phases.
  {
    name: 'multi-paxos/bug-unsafe-quorums',
    summary: 'Both quorums are configured as two of five nodes, so the nodes refuse to start.',
    teaches:
      'q1 + q2 must exceed the number of nodes, or a new leader may hear from none of the acceptors that chose a ' +
      'command. The correct protocol halts on this configuration. With --bug accepts-unsafe-quorums, both sides of a ' +
      'partition choose a command for the same slot.',
    nodes: 5,
    options: { q1: 2, q2: 2, checkQuorum: false },
    nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
    until: '1s',
    network: { latency: { uniform: ['1ms', '5ms'] } },
    script: [write('300ms', 'c1', 'n1', 1), write('700ms', 'c2', 'n3', 2)],
    faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '200ms' }],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-last-promise',
    summary:
      'A new leader receives two votes for one slot: an older vote for a failed proposal, and a vote for the chosen ' +
      'command.',
    teaches:
      'For each slot, the leader must adopt the vote with the highest ballot. With --bug adopts-last-promise, n2 ' +
      'adopts the vote that it received last, which is n1’s, and an acknowledged write is lost.',
    nodes: 3,
    nodeOptions: standingAfter(3, { n1: 150, n2: 600, n3: 300 }),
    until: '2s',
    script: [write('300ms', 'c1', 'n1', 1), write('650ms', 'c2', 'n3', 2)],
    faults: [
      // Only n1 votes for the write of 1.
      { do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' },
      // n3 becomes leader. n2 and n3 choose the write of 2, but n2 does not learn the result.
      { do: 'link', from: 'n3', to: 'n2', types: ['Heartbeat'], rule: { loss: 1 }, at: 0 },
      // When n2 starts its ballot, n3 is unreachable. n1 is reachable again, but its own requests and heartbeats are
      // dropped, so it can only respond to other nodes.
      { do: 'partition', shape: { isolate: 'n3' }, at: '800ms' },
      { do: 'link', from: 'n1', types: ['Heartbeat', 'Phase1a', 'Phase2a'], rule: { loss: 1 }, at: '250ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-forgotten-promise',
    summary: 'An acceptor makes a promise to a new leader, restarts, and is then asked to vote by the old leader.',
    teaches:
      'A promise must survive a restart. With --bug forgets-promise, n2 votes for both leaders after restarting, and ' +
      'each leader executes its own command in slot 1.',
    nodes: 3,
    nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
    until: '1s',
    script: [write('250ms', 'c1', 'n1', 1), write('580ms', 'c2', 'n3', 2)],
    faults: [
      { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: '200ms' },
      { do: 'link', from: 'n2', to: 'n1', types: ['Nack'], rule: { loss: 1 }, at: 0 },
      { do: 'link', from: 'n1', to: 'n2', types: ['Phase2a'], rule: { hold: true }, at: 0, for: '700ms' },
      { do: 'crash', target: 'n2', at: '550ms', for: '10ms' },
      { do: 'link', from: 'n3', to: 'n2', types: ['Phase2a', 'Heartbeat'], rule: { hold: true }, at: 0, for: '800ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-ignored-votes',
    summary:
      'A previously partitioned node becomes leader and must learn from the promises which commands were chosen.',
    teaches:
      'A Raft leader must have a complete log. In Multi-Paxos any node may lead, because it first learns which ' +
      'commands may have been chosen. With --bug ignores-promised-votes it skips this step and assigns slot 1 to ' +
      'another command.',
    nodes: 3,
    nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
    until: '1s',
    script: [write('300ms', 'c1', 'n1', 1), write('700ms', 'c2', 'n3', 2)],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '150ms' },
      { do: 'crash', target: 'n1', at: '350ms' },
    ],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-own-vote',
    summary: 'A node votes for a command that is not chosen, and is later told that the slot has been decided.',
    teaches:
      'A node’s own vote in a decided slot is not necessarily the chosen command. The vote can be trusted only if it ' +
      'was cast in the ballot of the leader that announces the slot. With --bug learns-any-vote, n2 executes a ' +
      'command that no other node executes.',
    nodes: 5,
    nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
    until: '1s',
    script: [write('300ms', 'c1', 'n1', 1), write('620ms', 'c2', 'n3', 2)],
    faults: [{ do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '250ms', for: '450ms' }],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-old-promise',
    summary:
      'n2 hears from the second leader, n4, only through heartbeats. Then the first leader’s delayed Phase1a arrives.',
    teaches:
      'A node must promise a ballot before learning from it. With --bug learns-unpromised, n2 promises n1’s older ' +
      'ballot and sends n1 a snapshot containing commands chosen under n4. n1 announces those slots, and n3 mistakes ' +
      'its own vote from the older ballot for the chosen command.',
    nodes: 7,
    options: { ...fixedSchedule.options, snapshotAfter: 3 },
    nodeOptions: standingAfter(7, { n1: 150, n4: 200 }),
    until: '1s',
    script: [
      write('290ms', 'c1', 'n1', 1),
      ...[2, 3, 4].map((value) => write(`${500 + 10 * value}ms`, 'c2', 'n4', value)),
    ],
    faults: [
      { do: 'link', from: 'n1', to: 'n2', types: ['Phase1a'], rule: { hold: true }, at: 0, for: '650ms' },
      // Partition n1 and n3 from the others. n2 stays connected but receives only heartbeats from n4.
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
      // Without this fault, n3 might receive the snapshot before it learns which slots n1 has executed.
      { do: 'link', from: 'n1', to: 'n3', types: ['InstallSnapshot'], rule: { loss: 1 }, at: 0 },
    ],
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-duplicated-vote',
    summary:
      'The leader can reach only one follower, whose votes are delivered twice. The other three nodes elect a ' +
      'new leader.',
    teaches:
      'A leader must count distinct acceptors rather than messages. With --bug counts-votes-not-voters, it counts ' +
      'the duplicate as a third vote, and an acknowledged write is lost.',
    nodes: 5,
    nodeOptions: standingAfter(5, { n1: 150, n3: 300 }),
    until: '1s',
    script: [write('300ms', 'c1', 'n1', 1), write('650ms', 'c2', 'n3', 2)],
    faults: [
      { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '250ms' },
      { do: 'link', types: ['Phase2b'], rule: { duplicate: 1 }, at: 0 },
    ],
  },
];
