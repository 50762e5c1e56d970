import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { write } from '../shared/scripted-workload.js';
import { chainPartition, fiveBusyServers, flapping, n1LeadsFirst, storeInDataCentre } from './workload.js';

export const deafLeader: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/deaf-leader',
  summary: 'The leader can send but not receive messages. It notices the missing replies and steps down.',
  teaches:
    'The leader cannot commit anything, yet its heartbeats stop the other servers from starting an election. A ' +
    'leader must therefore check that a majority is replying. With --set options.checkQuorum=false, no write ' +
    'succeeds until the link heals.',
  options: { preVote: true, checkQuorum: true },
  faults: [{ do: 'partition', shape: { from: { not: 'leader' }, to: 'leader' }, at: '2s', for: '3s' }],
  check: linearizableStore,
  swarm: {},
};

export const flappingLink: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/flapping-link',
  summary: 'The link between the leader and one follower fails and recovers twice a second.',
  teaches:
    'One bad link disrupts all five servers: the follower misses heartbeats, starts an election, and deposes a ' +
    'leader that the others can still reach. No write is lost, but compare the number of elections with ' +
    'raft/pre-vote.',
  faults: flapping,
  check: linearizableStore,
};

export const preVote: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/pre-vote',
  summary: 'The flapping link from raft/flapping-link, but with pre-vote enabled, so the leader stays in place.',
  teaches:
    'Before incrementing its term, a server asks the others whether they would vote for it. They decline because ' +
    'they have a leader, so the term does not change and the leader stays. Try --set options.preVote=false.',
  options: { preVote: true, checkQuorum: true },
  faults: flapping,
  check: linearizableStore,
  swarm: {},
};

/** The constrained-election scenario from Omni-Paxos (Ng, Haridi, Carbone, EuroSys 2023). */
export const constrainedElection: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/constrained-election',
  summary:
    'The leader is isolated, and the only server that can reach a majority lacks the latest entries, so no leader is ' +
    'elected.',
  teaches:
    'A new leader needs all committed entries and votes from a majority, and here no server has both. This is a ' +
    'limitation of Raft’s election that pre-vote and checkQuorum do not fix. Protocols that elect a leader first and ' +
    'update its log afterwards can recover.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  nodeOptions: { n1: { electionTimeoutMsMin: 100, electionTimeoutMsMax: 120 } },
  until: '6s',
  clients: { ...mixedWorkload, start: '1600ms', stop: '5500ms' },
  script: [write('1100ms', 'c11', 'n1', 1), write('1200ms', 'c11', 'n1', 2)],
  faults: [
    // n3 misses the writes.
    { do: 'partition', name: 'behind', shape: { isolate: 'n3' }, at: '1s' },
    { do: 'heal', name: 'behind', at: '1500ms' },
    // The leader, n1, is isolated. n2, n4 and n5 can reach only n3.
    { do: 'partition', shape: { groups: [['n3', 'n2'], ['n3', 'n4'], ['n3', 'n5'], ['n1']] }, at: '1500ms' },
  ],
  progress: '3500ms',
  expects: { violation: 'progress' },
};

export const chained: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/chained',
  summary:
    'Three servers form a chain. The two at the ends cannot communicate and keep deposing each other until the ' +
    'middle one wins.',
  teaches:
    'The end server that is not the leader receives no heartbeats, so it starts an election with a higher term and ' +
    'the middle server follows it. Then the other end does the same. The cycle stops when the middle server happens ' +
    'to win, because both ends can reach it. Compare raft/chained-pre-vote.',
  nodes: 3,
  nodeOptions: n1LeadsFirst,
  until: '8s',
  clients: { ...mixedWorkload, stop: '7500ms' },
  faults: chainPartition,
};

export const chainedPreVote: ScenarioInput = {
  ...chained,
  name: 'raft/chained-pre-vote',
  summary:
    'The servers form a chain as in raft/chained, but pre-vote and checkQuorum are enabled, so the leader stays in ' +
    'place.',
  teaches:
    'The middle server hears from the leader, so it denies the pre-vote from the far end. The term does not change ' +
    'and the leader stays. The server at the far end still receives no entries, because the middle server does not ' +
    'forward them.',
  options: { preVote: true, checkQuorum: true },
  properties: [
    {
      name: 'the leader stays',
      property: 'always',
      holds: { not: { mark: 'stepped-down', detail: { from: 'leader' } } },
    },
  ],
  progress: '1500ms',
};

export const chainedPreVoteAlone: ScenarioInput = {
  ...chainedPreVote,
  name: 'raft/chained-pre-vote-alone',
  summary:
    'The servers form a chain as in raft/chained-pre-vote, but without checkQuorum or writes, so only pre-vote ' +
    'protects the leader.',
  teaches:
    'With checkQuorum, the middle server would deny the real vote anyway. After a write, it would deny the pre-vote ' +
    'because the far server’s log is behind. Here it denies the pre-vote only because it hears from the leader, and ' +
    'that rule alone prevents a disruptive election.',
  options: { preVote: true },
  clients: { ...mixedWorkload, operations: [{ request: 'read' }], stop: '7500ms' },
};
