import type { ScenarioInput } from '../../harness/schema/schema.js';
import { twoAgainstThree } from '../shared/fault-plans.js';
import { mixedWorkload } from '../shared/key-value-workload.js';
import { invariantsOnly, standingAfter, write } from '../shared/scripted-workload.js';
import {
  administer,
  fiveBusyServers,
  linearizableWithAdministration,
  storeInDataCentre,
  threeScriptedServers,
} from './workload.js';

export const leadershipTransfer: ScenarioInput = {
  ...fiveBusyServers,
  name: 'raft/leadership-transfer',
  summary: 'Leadership is transferred from server to server. One of the transfers targets a server that is isolated.',
  teaches:
    'The leader stops accepting requests, brings its successor up to date, and tells it to start an election ' +
    'immediately. This takes a round trip instead of an election timeout. The other servers grant their votes ' +
    'despite having a leader, because the leader requested the election. If the successor does not take over within ' +
    'an election timeout, the old leader resumes.',
  options: { preVote: true, checkQuorum: true },
  script: ['n1', 'n2', 'n3', 'n4', 'n5'].map((to, i) => administer(`${i + 1}s`, 'transferLeadership', { to })),
  faults: [{ do: 'partition', shape: { isolate: 'n4' }, at: '3900ms', for: '800ms' }],
  check: linearizableWithAdministration,
  swarm: {},
};

export const bugDuplicatedVote: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-duplicated-vote',
  summary: 'The network is partitioned and duplicates every vote. A candidate with two of five voters must not win.',
  teaches:
    'A candidate must count distinct voters rather than messages. With --bug counts-votes-not-voters, n1 counts ' +
    'its own vote and two copies of n2’s vote as three of five, while the other side elects n3. The term then has ' +
    'two leaders.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n3: 160 }),
  until: '1s',
  faults: [
    { do: 'partition', shape: twoAgainstThree, at: 0, for: '400ms' },
    { do: 'link', types: ['RequestVoteReply'], rule: { duplicate: 1 }, at: 0 },
  ],
};

export const bugForgottenVote: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-forgotten-vote',
  summary: 'A server votes, restarts immediately, and is asked for its vote by another candidate in the same term.',
  teaches:
    'A vote must be on disk before it is sent, so that it survives a restart. With --bug forgets-vote, n2 votes ' +
    'twice, and n1 and n3 both become leader of the same term.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 160 }),
  until: '1s',
  faults: [
    { do: 'link', from: 'n1', to: 'n3', rule: { loss: 1 }, at: 0, for: '300ms' },
    { do: 'link', from: 'n1', to: 'n2', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '300ms' },
    { do: 'crash', target: 'n2', when: { mark: 'vote-granted', node: 'n2' }, for: '1ms' },
  ],
};

/**
 * n1, n2 and n3 are candidates in term 1, and n2 wins. n1 learns this from a heartbeat, and then n3's RequestVote
 * arrives. n2's no-op is dropped, because otherwise n1 would reject n3 for having a shorter log.
 */
export const bugClearedVote: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-cleared-vote',
  summary:
    'A candidate that has lost the election receives a delayed RequestVote from another candidate in the same term.',
  teaches:
    'A candidate’s vote for itself is binding for the whole term, even after another candidate has won. With --bug ' +
    'clears-vote-on-step-down, n1 forgets that vote and votes a second time.',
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
 * The voters elect n1 and learn from a heartbeat that it is the leader. Then n5's RequestVotes for the same term
 * arrive. n1's no-op is dropped, because otherwise the voters would reject n5 for having a shorter log.
 */
export const bugDelayedVoteRequest: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-delayed-vote-request',
  summary: 'The servers are already following a leader when another candidate’s delayed RequestVotes arrive.',
  teaches:
    'A vote is binding for the whole term, even after the election, because a RequestVote may be delayed. With --bug ' +
    'clears-vote-on-leader, the followers vote again and n5 becomes a second leader of the term.',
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

/** n3 falls behind n1 and n2. Then n1 crashes, and n3 asks n2 for its vote. */
export const bugStaleCandidate: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-stale-candidate',
  summary: 'A server that missed two writes during a partition starts an election.',
  teaches:
    'Only a server with all committed entries may become leader, so voters reject a candidate whose log is behind ' +
    'theirs. With --bug skips-log-check (or refuses-only-if-both-higher), n3 wins and two acknowledged writes are ' +
    'lost.',
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1500ms',
  script: [write('300ms', 'c1', 'n1', 1), write('350ms', 'c1', 'n1', 2)],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '350ms' },
    { do: 'crash', target: 'n1', at: '600ms' },
  ],
};

/**
 * n1 keeps appending while partitioned, and n2 and n3 commit two entries in term 2. When n2 crashes, n1 has the longer
 * log.
 */
export const bugLongStaleLog: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-long-stale-log',
  summary:
    'A partitioned old leader appends entries that no other server has. Its log is the longest but is not up to ' +
    'date.',
  teaches:
    'The log whose last entry has the higher term is more up to date; length matters only if the terms are equal. ' +
    'With --bug compares-length-only, a candidate with five uncommitted entries wins and a committed entry is lost.',
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '2500ms',
  script: [
    ...[260, 270, 280, 290, 300].map((at, i) => write(`${at}ms`, `c${i + 1}`, 'n1', i + 1)),
    write('800ms', 'c6', 'n2', 9),
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '750ms' },
    { do: 'crash', target: 'n2', at: '1s' },
  ],
};

/**
 * The sequence of events differs from the original bug report, in which the voter never timed out because the old
 * leader could still reach it.
 */
export const bugFormerLeader: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/bug-former-leader',
  summary: 'One of three servers is down. The leader is briefly partitioned, steps down, and starts a new election.',
  teaches:
    'A server that has recently heard from a leader denies votes in order to protect that leader. If the leader ' +
    'itself asks for a vote, it has stepped down and needs no protection. With --bug refuses-former-leader, the only ' +
    'other server denies the vote and no leader is elected.',
  nodes: 3,
  options: { preVote: true, checkQuorum: true },
  nodeOptions: standingAfter(3, { n1: 150 }),
  until: '5s',
  clients: { ...mixedWorkload, stop: '4500ms' },
  faults: [
    { do: 'crash', target: 'n3', at: '800ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '400ms' },
  ],
  progress: '2s',
};
