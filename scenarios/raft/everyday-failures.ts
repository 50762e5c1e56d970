import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload, mostlyQuick } from '../shared/key-value-workload.js';
import { fiveBusyServers, storeInDataCentre, theLeaderStays } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'raft/happy-path',
  summary: 'No faults: one leader is elected, and clients read and write through it.',
  teaches:
    'Raft in normal operation: the servers elect a leader, which replicates every write to the followers and replies ' +
    'as soon as a majority has stored it.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  progress: '1s',
};

/**
 * The checks in raft/happy-path are lenient, because users may add faults to that scenario. This variant fails on any
 * event that should not occur in a fault-free run.
 */
export const steadyLeader: ScenarioInput = {
  ...happyPath,
  name: 'raft/steady-leader',
  summary:
    'The happy path with strict checks: the first leader must stay in place, and every request must get a reply.',
  teaches:
    'Heartbeats are enough to maintain leadership. Without faults, no follower has a reason to start an election.',
  properties: [
    theLeaderStays('1s'),
    { name: 'every client is answered', property: 'always', holds: { not: { event: 'info' } } },
    { name: 'no read is refused', property: 'always', holds: { not: { event: 'fail', name: 'read' } } },
  ],
  swarm: NO_ADDED_FAULTS,
};

export const leaderCrash: ScenarioInput = {
  name: 'raft/leader-crash',
  summary:
    'The leader crashes and restarts, a minority is partitioned, and messages are lost. Clients notice only a pause.',
  teaches: 'As long as a majority is up and connected, clients are served and no acknowledged write is lost.',
  nodes: 5,
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.02 },
  clients: { ...mixedWorkload, stop: '9s' },
  faults: [
    { do: 'crash', target: 'leader', at: '2s', for: '2s' },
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

export const minorityPartition: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/minority-partition',
  summary:
    'Two of five servers, both followers, are partitioned for two seconds. The other three continue without a pause.',
  teaches:
    'The two followers cannot win an election, but each attempt increments their term. When they reconnect, their ' +
    'higher term forces the leader to step down unnecessarily. raft/pre-vote shows the remedy.',
  nodes: 5,
  until: '6s',
  clients: { ...mixedWorkload, stop: '5500ms' },
  faults: [{ do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '1500ms', for: '2s' }],
  progress: '1500ms',
  swarm: {},
};

export const majorityPartition: ScenarioInput = {
  ...minorityPartition,
  name: 'raft/majority-partition',
  summary:
    'The leader and one follower are partitioned. The other three elect a new leader, while the old one believes ' +
    'that it still leads.',
  teaches:
    'Two servers may both believe that they are the leader, but only one has a majority, so the old leader cannot ' +
    'acknowledge any write. When the partition heals, it learns of its successor and its uncommitted entries are ' +
    'overwritten.',
  faults: [
    {
      do: 'partition',
      shape: { isolate: ['leader', { random: 1, of: { not: 'leader' } }] },
      at: '1500ms',
      for: '2s',
    },
  ],
};

export const pausedLeader: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/paused-leader',
  summary:
    'The leader pauses for a second, as in a long garbage collection, and resumes believing that it still leads.',
  teaches:
    'A paused server does not know that time has passed. When it resumes, the others reply with a higher term and it ' +
    'steps down. Until then it cannot serve clients, because every reply needs confirmation from a majority.',
  faults: [{ do: 'pause', target: 'leader', at: '1500ms', for: '1s', times: 3, every: '1500ms' }],
  check: linearizableStore,
  swarm: {},
};

export const slowLeader: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/slow-leader',
  summary:
    'The leader takes 20 ms to process each message. It remains the leader, and all clients have to wait for it.',
  teaches:
    'Raft replaces a dead leader but not a slow one: as long as heartbeats arrive, no other server starts an ' +
    'election. Compare request latency before, during and after the fault.',
  faults: [{ do: 'slow', target: 'leader', processing: { uniform: ['15ms', '25ms'] }, at: '2s', for: '3s' }],
  check: linearizableStore,
};

export const quorumLoss: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/quorum-loss',
  summary:
    'Links fail until only one follower can reach all other servers. The leader must step down so that this follower ' +
    'can take over.',
  teaches:
    'A partition need not have two sides. Here no server is fully isolated, but only one is connected to a ' +
    'majority. The leader must detect that it has lost its majority (checkQuorum), or the others would wait for it ' +
    'forever.',
  options: { preVote: true, checkQuorum: true },
  faults: [{ do: 'partition', shape: { hub: { random: 1, of: { not: 'leader' } } }, at: '1500ms', for: '4s' }],
  check: linearizableStore,
};

export const quorumLossStuck: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/quorum-loss-stuck',
  summary:
    'The link failures of raft/quorum-loss, with pre-vote but no checkQuorum. The leader has no majority but ' +
    'cannot be replaced.',
  teaches:
    'Pre-vote without checkQuorum makes this failure worse. The only well-connected server still hears from the ' +
    'leader, so it neither campaigns nor votes, but the leader cannot reach any other server. Plain Raft recovers ' +
    '(--set options.preVote=false), because a higher term deposes the leader. Pre-vote with checkQuorum also ' +
    'recovers.',
  nodes: 5,
  options: { preVote: true, checkQuorum: false },
  until: '6s',
  clients: { ...mixedWorkload, start: '1600ms', stop: '5500ms' },
  faults: [{ do: 'partition', shape: { hub: { random: 1, of: { not: 'leader' } } }, at: '1500ms' }],
  progress: '3500ms',
  expects: { violation: 'progress' },
};

export const quorumLossForGood: ScenarioInput = {
  ...quorumLossStuck,
  name: 'raft/quorum-loss-for-good',
  summary: 'The links fail as in raft/quorum-loss but are never repaired. The leader still steps down.',
  teaches:
    'With checkQuorum, a leader steps down when it stops hearing from a majority. The only well-connected server can ' +
    'then take over, and clients need not wait for the links to be repaired.',
  options: { preVote: true, checkQuorum: true },
  expects: 'ok',
};

export const restartAll: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/restart-all',
  summary: 'All servers crash at the same time and restart. The log survives.',
  teaches:
    'Only the term, the vote and the log must survive a crash. Everything else is rebuilt: the servers elect a ' +
    'leader and reapply the log from the beginning or from the latest snapshot.',
  nodes: 5,
  until: '7s',
  clients: { ...mixedWorkload, stop: '6500ms' },
  faults: [{ do: 'crash', target: 'all', at: '2s', for: '500ms', times: 2, every: '2s' }],
  progress: '1500ms',
  swarm: {},
};

export const rollingUpgrade: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/rolling-upgrade',
  summary: 'Servers are restarted one at a time to turn on pre-vote and checkQuorum, while clients keep working.',
  teaches:
    'A cluster is upgraded one server at a time, so that a majority is always up. Old and new servers must ' +
    'interoperate during the upgrade. Clients notice only the restart of the leader.',
  faults: ['n1', 'n2', 'n3', 'n4', 'n5'].map((target, i) => ({
    do: 'upgrade' as const,
    target,
    options: { preVote: true, checkQuorum: true },
    at: `${i + 1}s`,
  })),
  check: linearizableStore,
  swarm: { families: ['partition', 'link', 'pause'] },
};

export const bugOldVote: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/bug-old-vote',
  summary: 'The leader crashes permanently, and the other servers elect a new one.',
  teaches:
    'A vote applies to one term only. With --bug keeps-old-vote, the four remaining servers keep starting elections, ' +
    'and each denies the others its vote because it voted in an earlier term.',
  nodes: 5,
  // Make every server vote for n1 first.
  nodeOptions: { n1: { electionTimeoutMsMin: 100, electionTimeoutMsMax: 110 } },
  until: '5s',
  clients: { ...mixedWorkload, start: '1600ms', stop: '4500ms' },
  faults: [{ do: 'crash', target: 'n1', at: '1500ms' }],
  progress: '2500ms',
};
