import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { theLeaderStays } from './workload.js';

export const happyPath: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/happy-path',
  summary: 'Nothing goes wrong: one leader is elected, and clients read and write through it.',
  teaches:
    'How Raft works without faults: the servers elect a leader, which copies every write to the others and answers as ' +
    'soon as a majority has it.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  progress: '1s',
};

/** Faults may be added to the happy path. Here, whatever is not as it should be without any is a violation. */
export const steadyLeader: ScenarioDefinition = {
  ...happyPath,
  name: 'raft/steady-leader',
  summary: 'The happy path, judged strictly: the first leader stays, and every request is answered.',
  teaches:
    'Heartbeats are all that a leader needs to stay one. Without faults, no follower has a reason to stand for election.',
  properties: [
    theLeaderStays('1s'),
    { name: 'every client is answered', property: 'always', holds: { not: { event: 'info' } } },
    { name: 'no read is refused', property: 'always', holds: { not: { event: 'fail', name: 'read' } } },
  ],
};

export const leaderCrash: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/leader-crash',
  summary: 'The leader crashes and comes back, a minority is cut off, messages get lost: clients notice only a pause.',
  teaches:
    'A majority is enough: as long as a majority is up and connected, clients are served, and no acknowledged write ' +
    'is lost.',
  nodes: 5,
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.02 },
  clients: { ...mixedWorkload, stop: '9s' },
  faults: [
    { do: 'crash', whom: 'leader', at: '2s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '5s', for: '1500ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '7s', for: '500ms' },
  ],
  check: linearizableStore,
  properties: [
    { property: 'one leader a term', leads: { mark: 'became-leader' }, term: 'term' },
    {
      name: 'a leader follows',
      property: 'leadsTo',
      when: { inside: { enter: { mark: 'became-leader' }, leave: { mark: 'stepped-down' }, max: 0 } },
      then: { mark: 'became-leader' },
      within: '1500ms',
    },
  ],
  progress: '1500ms',
  swarm: {},
};

export const minorityPartition: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/minority-partition',
  summary: 'Two followers of five are cut off for two seconds: the other three go on without a pause.',
  teaches:
    'The two followers cannot win an election, but each attempt raises their term. When they come back, their higher ' +
    'term makes the leader step down without need. raft/pre-vote shows the remedy.',
  nodes: 5,
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '5500ms' },
  faults: [{ do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '1500ms', for: '2s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const majorityPartition: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/majority-partition',
  summary:
    'The leader is cut off with one follower: the other three elect a new leader, while the old one believes that it ' +
    'still leads.',
  teaches:
    'Two servers may both believe that they lead, but only one of them has a majority. So the old leader acknowledges ' +
    'no write. When the network heals, it learns of its successor, and its uncommitted entries are overwritten.',
  nodes: 5,
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '5500ms' },
  faults: [
    {
      do: 'partition',
      shape: { isolate: ['leader', { random: 1, of: { not: 'leader' } }] },
      at: '1500ms',
      for: '2s',
    },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const pausedLeader: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/paused-leader',
  summary:
    'The leader freezes for a second, as in a long garbage collection, and wakes up believing that it still leads.',
  teaches:
    'A frozen server does not know that time has passed. When it wakes up, the others answer it with a higher term, ' +
    'and it steps down. Until then it answers no client, because each answer needs a majority that still follows it.',
  nodes: 5,
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: [{ do: 'pause', whom: 'leader', at: '1500ms', for: '1s', times: 3, every: '1500ms' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const slowLeader: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/slow-leader',
  summary: 'The leader needs 20 ms for every message: it stays the leader, and all clients wait for it.',
  teaches:
    'Raft replaces a dead leader, but not a slow one: as long as its heartbeats arrive, no other server stands for ' +
    'election. Compare the latency of requests before, during and after.',
  nodes: 5,
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: [{ do: 'slow', whom: 'leader', processing: { uniform: ['15ms', '25ms'] }, at: '2s', for: '3s' }],
  check: linearizableStore,
  progress: '1500ms',
};

export const quorumLoss: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/quorum-loss',
  summary:
    'Links fail until only one follower still reaches all others: the leader must step down, and that follower take ' +
    'over.',
  teaches:
    'A partition need not have two sides. Here every server is connected to another one, but only one is connected to ' +
    'a majority. The leader must notice that it has lost its majority (checkQuorum), or the others would wait for it ' +
    'for ever.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: [{ do: 'partition', shape: { hub: { random: 1, of: { not: 'leader' } } }, at: '1500ms', for: '4s' }],
  check: linearizableStore,
  progress: '1500ms',
};

export const quorumLossStuck: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/quorum-loss-stuck',
  summary:
    'The links of raft/quorum-loss fail, with pre-vote alone: the leader without a majority stays, and cannot be ' +
    'replaced.',
  teaches:
    'Pre-vote alone makes this worse. The one server that still reaches all others hears the leader, so it neither ' +
    'stands for election nor votes, and the leader reaches no other server. Plain Raft recovers (--set ' +
    'options.preVote=false), because a higher term deposes the leader. With pre-vote and checkQuorum together it ' +
    'recovers, too.',
  nodes: 5,
  options: { preVote: true, checkQuorum: false },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '1600ms', stop: '5500ms' },
  faults: [{ do: 'partition', shape: { hub: { random: 1, of: { not: 'leader' } } }, at: '1500ms' }],
  check: linearizableStore,
  progress: '3500ms',
  expects: { violation: 'progress' },
};

export const quorumLossForGood: ScenarioDefinition = {
  ...quorumLossStuck,
  name: 'raft/quorum-loss-for-good',
  summary: 'The links of raft/quorum-loss fail and never heal: the leader steps down all the same.',
  teaches:
    'With checkQuorum, a leader that no majority answers gives up by itself. So the one server that still reaches all others can lead, ' +
    'and clients need not wait until the links are repaired.',
  options: { preVote: true, checkQuorum: true },
  expects: 'ok',
};

export const restartAll: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/restart-all',
  summary: 'All servers crash at once and come back: the log is still there.',
  teaches:
    'Only the term, the vote and the log must survive a crash. The rest is found again: the servers elect a leader, ' +
    'and apply the log from its beginning or from the latest snapshot.',
  nodes: 5,
  until: '7s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [{ do: 'crash', whom: 'all', at: '2s', for: '500ms', times: 2, every: '2s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const rollingUpgrade: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/rolling-upgrade',
  summary:
    'One server after the other is restarted with pre-vote and quorum checks switched on, while clients go on ' +
    'working.',
  teaches:
    'A cluster is upgraded one server at a time, so that a majority is always up. For a while, old and new servers ' +
    'must work together. Clients notice only the restart of the leader.',
  nodes: 5,
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: ['n1', 'n2', 'n3', 'n4', 'n5'].map((whom, i) => ({
    do: 'upgrade' as const,
    whom,
    options: { preVote: true, checkQuorum: true },
    at: `${i + 1}s`,
  })),
  check: linearizableStore,
  progress: '1500ms',
  swarm: { families: ['partition', 'link', 'pause'], disk: true },
};

export const bugOldVote: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/bug-old-vote',
  summary: 'The leader crashes and does not come back: the others elect a new one.',
  teaches:
    'A vote binds in one term only. With --bug keeps-old-vote, the four remaining servers stand for election again ' +
    'and again, and each refuses the others because it has voted in an earlier term.',
  nodes: 5,
  // All vote for n1 first.
  nodeOptions: { n1: { electionTimeoutMsMin: 100, electionTimeoutMsMax: 110 } },
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '1600ms', stop: '4500ms' },
  faults: [{ do: 'crash', whom: 'n1', at: '1500ms' }],
  check: linearizableStore,
  progress: '2500ms',
};
