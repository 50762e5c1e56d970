import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { invariantsOnly, oneCourse, standingAfter, write } from '../store-course.js';
import { administer, linearizableWithAdministration } from './workload.js';

export const leadershipTransfer: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/leadership-transfer',
  summary: 'Leadership is handed from server to server; one of them is cut off when it is its turn.',
  teaches:
    'The leader stops taking requests, brings its successor up to date, and tells it to start an election at once. ' +
    'That takes a round trip instead of an election time-out. The others vote although they hear a leader, because ' +
    'the leader itself has asked for the election. If the successor does not take over within an election time-out, ' +
    'the old leader goes on.',
  nodes: 5,
  options: { preVote: true, checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  script: ['n1', 'n2', 'n3', 'n4', 'n5'].map((to, i) => administer(`${i + 1}s`, 'transferLeadership', { to })),
  faults: [{ do: 'partition', shape: { isolate: 'n4' }, at: '3900ms', for: '800ms' }],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: {},
};

export const bugDuplicatedVote: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-duplicated-vote',
  summary:
    'The network is partitioned and delivers every vote twice: a candidate with two voters of five must not win.',
  teaches:
    'A majority is counted in voters, not in messages. With --bug counts-votes-not-voters, n1 counts its own vote and ' +
    'two copies of n2’s vote as three of five, while the other side elects n3: two leaders in one term.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n3: 160 }),
  until: '1s',
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
      },
      at: 0,
      for: '400ms',
    },
    { do: 'link', types: ['RequestVoteReply'], rule: { duplicate: 1 }, at: 0 },
  ],
};

export const bugForgottenVote: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-forgotten-vote',
  summary: 'A server votes, restarts at once, and is asked for its vote by another candidate of the same term.',
  teaches:
    'A vote must be on the disk before it is sent, so that it survives a restart. With --bug forgets-vote, n2 votes ' +
    'twice, and n1 and n3 both lead the same term.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 160 }),
  until: '1s',
  faults: [
    { do: 'link', from: 'n1', to: 'n3', rule: { loss: 1 }, at: 0, for: '300ms' },
    { do: 'link', from: 'n1', to: 'n2', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '300ms' },
    { do: 'crash', whom: 'n2', when: { mark: 'vote-granted', node: 'n2' }, for: '1ms' },
  ],
};

/**
 * n1, n2 and n3 stand in term 1, and n2 wins. n1 learns that from a heartbeat; then n3's request for n1's vote arrives.
 * n2's no-op is lost, because n1 would refuse n3 for its shorter log if it had the no-op.
 */
export const bugClearedVote: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-cleared-vote',
  summary: 'A candidate that has lost gets a late request for its vote from another candidate of the same term.',
  teaches:
    'A candidate votes for itself, and this vote binds for the whole term, even after another candidate has won. With ' +
    '--bug clears-vote-on-step-down, n1 forgets its vote and votes a second time.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n2: 150, n3: 150 }),
  until: '1s',
  faults: [
    { do: 'link', from: 'n1', rule: { latency: '30ms' }, at: 0, for: '400ms' },
    { do: 'link', from: 'n3', types: ['RequestVote'], rule: { latency: '100ms' }, at: 0, for: '200ms' },
    { do: 'link', from: 'n2', to: 'n1', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '200ms' },
  ],
};

/**
 * All vote for n1 and learn from a heartbeat that it leads; then n5's requests of the same term arrive. n1's no-op is
 * lost, because the voters would refuse n5 for its shorter log if they had the no-op.
 */
export const bugDelayedVoteRequest: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-delayed-vote-request',
  summary: 'All servers follow a leader when another candidate’s late requests for their votes arrive.',
  teaches:
    'A vote binds for the whole term, even when the election is over, because a request may be late. With --bug ' +
    'clears-vote-on-leader the followers vote again, and n5 becomes a second leader of the term.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n5: 151 }),
  until: '1s',
  faults: [
    { do: 'link', from: 'n5', types: ['RequestVote'], rule: { latency: '100ms' }, at: 0, for: '250ms' },
    { do: 'partition', shape: { from: 'n1', to: 'n5' }, at: 0, for: '400ms' },
    { do: 'link', from: 'n1', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '220ms' },
    {
      do: 'link',
      from: 'n1',
      types: ['AppendEntries'],
      rule: { loss: 1 },
      when: { delivered: 'AppendEntries', node: 'n2' },
      for: '150ms',
    },
    { do: 'link', from: 'n1', types: ['AppendEntries'], rule: { latency: '2ms' }, at: 0 },
  ],
};

/** n3 falls behind while n1 and n2 go on; then n1 is gone, and n3 asks n2 for its vote. */
export const bugStaleCandidate: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-stale-candidate',
  summary: 'A server that was cut off and has missed two writes stands for election.',
  teaches:
    'Only a server with all committed entries may lead, so voters refuse a candidate whose log is behind theirs. With ' +
    '--bug skips-log-check (or refuses-only-if-both-higher), n3 wins, and two acknowledged writes are lost.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1500ms',
  script: [write('300ms', 'c1', 'n1', 1), write('350ms', 'c1', 'n1', 2)],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '350ms' },
    { do: 'crash', whom: 'n1', at: '600ms' },
  ],
};

/**
 * n1, cut off, goes on appending; n2 and n3 commit two entries of term 2; then n2 is gone, and n1's log is the longer.
 */
export const bugLongStaleLog: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-long-stale-log',
  summary:
    'An old leader, cut off, appends entries that no other server has. Its log is the longest, but not up to date.',
  teaches:
    'Of two logs, the one whose last entry has the higher term is more up to date. The length matters only if these ' +
    'terms are equal. With --bug compares-length-only, a candidate with five uncommitted entries wins, and a ' +
    'committed one is lost.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '2500ms',
  script: [
    ...[260, 270, 280, 290, 300].map((at, i) => write(`${at}ms`, `c${i + 1}`, 'n1', i + 1)),
    write('800ms', 'c6', 'n2', 9),
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '750ms' },
    { do: 'crash', whom: 'n2', at: '1s' },
  ],
};

/** Our own course of events. In the report, the voter never timed out because the old leader still reached it. */
export const bugFormerLeader: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/bug-former-leader',
  summary:
    'One server of three is gone. The leader is cut off for a moment, steps down, and stands for election again.',
  teaches:
    'A server that hears a leader refuses its vote to others, to protect that leader. If the leader itself asks for ' +
    'the vote, it has stepped down and needs no protection. With --bug refuses-former-leader, the only other server ' +
    'refuses, and no leader is elected.',
  nodes: 3,
  options: { preVote: true, checkQuorum: true },
  nodeOptions: standingAfter(3, { n1: 150 }),
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '4500ms' },
  faults: [
    { do: 'crash', whom: 'n3', at: '800ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '400ms' },
  ],
  check: linearizableStore,
  progress: '2s',
};
