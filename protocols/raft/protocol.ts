import { defineProtocol } from '../../engine/index.js';
import { electionTimeoutConflict, EXPIRED_TIMEOUTS, validElectionTimeouts } from '../parts/election-timer.js';
import { commandHandlers, emptyKeyValueMachine, keyValueRequests, linearizableKeyValue } from '../parts/key-value.js';
import { COUNT_FROM_0, COUNT_FROM_1, NODE_NAMES, NON_NEGATIVE, POSITIVE } from '../parts/option-rules.js';
import { onAppendEntries } from './append-entries.js';
import { raftBugs } from './bugs.js';
import { onRead, onUpdate } from './client.js';
import { onElectionTimer, onPreVote, onPreVoteReply, onRequestVote, onRequestVoteReply } from './election.js';
import { raftInvariants } from './invariants.js';
import { onAppendEntriesReply, onHeartbeatTimer, onInstallSnapshotReply } from './leader.js';
import { lastLogIndex, lastLogTerm, termAt } from './log.js';
import { onAddLearner, onAddServer, onChangeMembers, onRemoveServer } from './membership.js';
import { onBatchTimer } from './replication.js';
import { onStart } from './restart.js';
import type { Raft } from './shape.js';
import { onInstallSnapshot } from './snapshot.js';
import { onTimeoutNow, onTransferLeadership } from './transfer.js';
import { raftImpossibility, raftUnseenEvents } from './given-state/impossibility.js';
import { raftNotation } from './given-state/notation.js';

export type * from './shape.js';

/** The Raft protocol: its options and the handler for each event. See the README in this folder for a reading order. */
export const raft = defineProtocol<Raft>({
  name: 'raft',
  faultModel: { disk: true, quorum: 'majority' },
  source:
    'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (extended version), 2014; Ongaro, Consensus: Bridging Theory and Practice, 2014',
  summary:
    'A replicated log with a strong leader: elections, replication, snapshots, membership changes, client sessions and linearizable reads.',
  options: {
    electionTimeoutMsMin: 150,
    electionTimeoutMsMax: 300,
    heartbeatMs: 75,
    preVote: false,
    checkQuorum: false,
    readMode: 'readIndex',
    leaseDriftMax: 0.01,
    snapshotAfter: 200,
    entriesPerAppendMax: 64,
    pipelineMax: 1,
    batchMs: 0,
    pendingMax: 1_000,
    sessionsMax: 1_000,
    voters: [],
    catchUpRoundsMax: 10,
    refillsWipedFollowers: false,
  },
  validOptions: {
    ...validElectionTimeouts,
    heartbeatMs: POSITIVE,
    readMode: ['readIndex', 'lease', 'local', 'log'],
    leaseDriftMax: { min: 0, below: 1 },
    snapshotAfter: COUNT_FROM_1,
    entriesPerAppendMax: COUNT_FROM_1,
    pipelineMax: COUNT_FROM_1,
    batchMs: NON_NEGATIVE,
    pendingMax: COUNT_FROM_1,
    sessionsMax: COUNT_FROM_0,
    voters: NODE_NAMES,
    catchUpRoundsMax: COUNT_FROM_1,
  },
  optionConflict: electionTimeoutConflict,
  optionsToTry: [
    { snapshotAfter: [1, 2, 5] },
    { entriesPerAppendMax: [1, 2] },
    { pipelineMax: [2, 3] },
    { batchMs: [5] },
    { pendingMax: [2] },
    { preVote: [false, true], checkQuorum: [false, true] },
    // A narrower timeout range causes more split votes; see Figure 16.
    { electionTimeoutMsMin: [150], electionTimeoutMsMax: [175, 200], heartbeatMs: [50, 75] },
    // Swarm testing makes clocks run up to 20% fast or slow, so the lease must allow for that much drift.
    { readMode: ['lease'], leaseDriftMax: [0.21] },
  ],
  durable: () => ({ currentTerm: 0, votedFor: null, log: [], snapshot: null }),
  volatile: () => ({
    role: 'follower',
    leader: null,
    configurations: [],
    others: [],
    commitIndex: 0,
    lastApplied: 0,
    machine: emptyKeyValueMachine(),
    timerResetAt: 0,
    electionTimeout: 0,
    leaderHeardAt: null,
    votes: [],
    progress: {},
    termStartIndex: 0,
    round: 0,
    reads: [],
    change: null,
    transfer: null,
    gathering: false,
    leaseGivenUp: false,
    updates: new Map(),
  }),
  onStart,
  onMessage: {
    RequestVote: onRequestVote,
    RequestVoteReply: onRequestVoteReply,
    PreVote: onPreVote,
    PreVoteReply: onPreVoteReply,
    AppendEntries: onAppendEntries,
    AppendEntriesReply: onAppendEntriesReply,
    TimeoutNow: onTimeoutNow,
    InstallSnapshot: onInstallSnapshot,
    InstallSnapshotReply: onInstallSnapshotReply,
  },
  onTimer: {
    election: onElectionTimer,
    heartbeat: onHeartbeatTimer,
    batch: onBatchTimer,
  },
  // Lease reads are linearizable only while the clocks behave.
  guarantee: ({ readMode, sessionsMax }) =>
    readMode === 'readIndex' || readMode === 'log' ? linearizableKeyValue(sessionsMax) : null,
  requests: {
    ...keyValueRequests,
    addServer: { server: 'string' },
    addLearner: { server: 'string' },
    removeServer: { server: 'string' },
    changeMembers: { voters: 'array' },
    transferLeadership: { to: 'string' },
  },
  onRequest: {
    ...commandHandlers(onUpdate),
    read: onRead,
    addServer: onAddServer,
    addLearner: onAddLearner,
    removeServer: onRemoveServer,
    changeMembers: onChangeMembers,
    transferLeadership: onTransferLeadership,
  },
  background: { AppendEntries: ({ entries }) => entries.length === 0, AppendEntriesReply: true },
  roles: ['follower', 'pre-candidate', 'candidate', 'leader'],
  marks: [
    'abandoned-change',
    'appended-configuration',
    'became-candidate',
    'became-leader',
    'became-pre-candidate',
    'began-catch-up',
    'began-transfer',
    'caught-up',
    'commit-blocked-by-old-term',
    'compacted-log',
    'dropped-contradicted-log',
    'dropped-torn-tail',
    'gave-up-transfer',
    'installed-snapshot',
    'lease-read-served',
    'lost-quorum',
    'read-index-served',
    'refused-append',
    'rejected-pre-vote',
    'rejected-vote',
    'removed-itself',
    'retried-session-request',
    'sent-snapshot',
    'stepped-down',
    'told-to-stand',
    'truncated-log',
    'update-overwritten',
    'vote-granted',
  ],
  role: (node) => ({ name: node.volatile.role, term: node.durable.currentTerm }),
  position({ durable, volatile: { lastApplied, commitIndex, configurations } }) {
    const { voters, oldVoters, learners } = configurations.at(-1)!.configuration;
    return {
      index: lastApplied,
      members: [...voters, ...learners],
      voters,
      oldVoters,
      learners,
      asOf: { index: lastLogIndex(durable), term: lastLogTerm(durable) },
      committed: { index: commitIndex, term: termAt(durable, commitIndex) ?? 0 },
    };
  },
  exploration: {
    mergesIncarnations: true,
    bounds: { nodes: 3 },
    ...EXPIRED_TIMEOUTS,
    symmetric: true,
    sets: [
      'volatile.votes',
      'volatile.others',
      'volatile.progress',
      'volatile.configurations.*.configuration.voters',
      'durable.snapshot.configuration.configuration.voters',
      'messages.InstallSnapshot.snapshot.configuration.configuration.voters',
    ],
    ignored: [
      // These fields appear only in messages.
      'memory.Log Matching.seen.*.*.at',
      'memory.State Machine Safety.applied.*.at',
      // This memory is only a cache. If all of it is ignored, each check starts from the initial, empty one.
      'memory.Latest Configuration In Force',
    ],
  },
  givenState: {
    notation: raftNotation,
    example: {
      votedFor: { term: 1, candidate: 'n1' },
      log: [{ index: 1, term: 1, command: { op: 'noop' }, session: null }],
      snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1, configuration: null, machine: null },
    },
    impossibility: raftImpossibility,
    unseenEvents: raftUnseenEvents,
  },
  invariants: raftInvariants,
  bugs: raftBugs,
});
