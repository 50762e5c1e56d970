import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { write } from '../store-course.js';
import { firstAtTheEnd, flapping, parted } from './workload.js';

export const deafLeader: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/deaf-leader',
  summary:
    'The leader receives nothing any more, but the others still hear it: it notices the missing answers, and steps ' +
    'down.',
  teaches:
    'Its heartbeats keep the others from standing for election, although it can commit nothing. So a leader must ' +
    'check that a majority answers. Run it with --set options.checkQuorum=false: no write succeeds until the link ' +
    'heals.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: [{ do: 'partition', shape: { from: { not: 'leader' }, to: 'leader' }, at: '2s', for: '3s' }],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const flappingLink: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/flapping-link',
  summary: 'The link between the leader and one follower breaks and heals, twice a second.',
  teaches:
    'One bad link disturbs all five servers: the follower misses heartbeats, stands for election, and deposes a ' +
    'leader that all others still hear. No write is lost, but compare how often a leader is elected here and in ' +
    'raft/pre-vote.',
  nodes: 5,
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: flapping,
  check: linearizableStore,
  progress: '1500ms',
};

export const preVote: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/pre-vote',
  summary: 'The flapping link of raft/flapping-link, but servers ask first whether they could win: one leader stays.',
  teaches:
    'Before a server raises its term, it asks the others whether they would vote for it. They hear a leader and ' +
    'refuse, so the term does not rise, and the leader stays. Try --set options.preVote=false.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: flapping,
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

/** Omni-Paxos (Ng, Haridi, Carbone, EuroSys 2023): the constrained election. */
export const constrainedElection: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/constrained-election',
  summary:
    'The leader is gone, and the only server that reaches a majority lacks the latest entries: Raft elects no leader.',
  teaches:
    'A new leader needs all committed entries, and votes from a majority. Here no server has both. Pre-vote and ' +
    'checkQuorum make no difference: this is a limit of Raft’s election. Protocols that elect a leader first and ' +
    'bring its log up to date afterwards recover.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  nodeOptions: { n1: { electionTimeoutMsMin: 100, electionTimeoutMsMax: 120 } },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '1600ms', stop: '5500ms' },
  script: [write('1100ms', 'c11', 'n1', 1), write('1200ms', 'c11', 'n1', 2)],
  faults: [
    // n3 misses what is written.
    { do: 'partition', name: 'behind', shape: { isolate: 'n3' }, at: '1s' },
    { do: 'heal', name: 'behind', at: '1500ms' },
    // n1, the leader, reaches no other server; n2, n4 and n5 reach n3 only.
    { do: 'partition', shape: { groups: [['n3', 'n2'], ['n3', 'n4'], ['n3', 'n5'], ['n1']] }, at: '1500ms' },
  ],
  check: linearizableStore,
  progress: '3500ms',
  expects: { violation: 'progress' },
};

export const chained: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/chained',
  summary:
    'Of three servers in a chain, the outer two do not hear each other: they depose each other until the middle one ' +
    'leads.',
  teaches:
    'The outer server that does not lead hears no leader. So it stands for election with a higher term, and the ' +
    'middle one follows it. Then the other outer server does the same. This ends when the middle one happens to win, ' +
    'because both others hear it. Compare with raft/chained-pre-vote.',
  nodes: 3,
  nodeOptions: firstAtTheEnd,
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: parted,
  check: linearizableStore,
};

export const chainedPreVote: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/chained-pre-vote',
  summary: 'The chain of raft/chained, with pre-vote and quorum checks: one leader stays.',
  teaches:
    'The server in the middle hears the leader, so it refuses the pre-vote of the server at the other end. The term ' +
    'does not rise, and the leader stays. (The server at the other end still gets no entries, as the one in the ' +
    'middle does not pass them on.)',
  nodes: 3,
  nodeOptions: firstAtTheEnd,
  options: { preVote: true, checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: parted,
  check: linearizableStore,
  properties: [
    {
      name: 'the leader stays',
      property: 'always',
      holds: { not: { mark: 'stepped-down', detail: { from: 'leader' } } },
    },
  ],
  progress: '1500ms',
};

export const chainedPreVoteAlone: ScenarioDefinition = {
  ...chainedPreVote,
  name: 'raft/chained-pre-vote-alone',
  summary: 'The chain of raft/chained-pre-vote without quorum checks and writes: pre-vote alone keeps the leader.',
  teaches:
    'With quorum checks the server in the middle would refuse the vote itself. After a write it would refuse the pre-vote, too, as the log ' +
    'of the server at the other end is behind. Here it refuses only because it hears the leader. Otherwise the election would depose that ' +
    'leader.',
  options: { preVote: true },
  clients: { ...mixedWorkload, operations: [{ request: 'read' }], stop: '7500ms' },
};
