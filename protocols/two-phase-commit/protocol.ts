import { defineProtocol } from '../../engine/index.js';
import { COMMITMENT_EXPLORATION, COMMITMENT_SERVICE, isCommit } from '../parts/atomic-commitment.js';
import { POSITIVE, PROBABILITY, TIME_OR_NULL } from '../parts/option-rules.js';
import { bugs } from './bugs.js';
import {
  abortForMissingVotes,
  answerAsCoordinator,
  begin,
  onAck,
  onNo,
  onYes,
  recoverAsCoordinator,
  repeatDecision,
} from './coordinator.js';
import { invariants } from './invariants.js';
import { findRecord, forget, recordsOf } from './log.js';
import {
  answerAsParticipant,
  askForDecision,
  flushed,
  learn,
  onConnectionReset,
  onVoteReq,
  recoverAsParticipant,
  repeatAck,
} from './participant.js';
import type { TwoPhaseCommit } from './shape.js';

export type { Decision, Transaction, TwoPhaseCommit } from './shape.js';

/** Two-phase commit, with optional presumed abort, presumed commit and cooperative termination. */
export const twoPhaseCommit = defineProtocol<TwoPhaseCommit>({
  name: 'two-phase-commit',
  // Participants block for as long as their coordinator is down.
  faultModel: { permanent: false, disk: true },
  source: 'Bernstein, Hadzilacos, Goodman 1987, chapter 7; Gray 1978; Mohan, Lindsay, Obermarck 1986',
  summary: 'Atomic commitment: either all nodes commit or none does, but a node that has voted Yes may block.',
  // Presumed abort and presumed commit rely on connections: messages stay in order, and no message arrives after its
  // connection is lost.
  transport: 'connection',
  options: { presume: 'nothing', cooperative: false, yesProbability: 0.9, timeoutMs: 200, repairedAfterMs: null },
  validOptions: {
    presume: ['nothing', 'commit', 'abort'],
    yesProbability: PROBABILITY,
    timeoutMs: POSITIVE,
    repairedAfterMs: TIME_OR_NULL,
  },
  optionsToTry: [
    { presume: ['commit', 'abort'] },
    { cooperative: [true] },
    { yesProbability: [0.5, 1] },
    { timeoutMs: [50] },
  ],
  durable: () => ({ log: new Map() }),
  volatile: () => ({
    unforced: new Map(),
    awaited: new Map(),
    asked: new Map(),
    unflushed: new Map(),
    restarted: false,
  }),

  onStart(node, { reason }) {
    node.volatile.restarted = reason !== 'first';
    for (const [txn, record] of [...node.durable.log]) {
      if (record.coordinator === node.id) recoverAsCoordinator(node, txn, record);
      else recoverAsParticipant(node, txn, record);
    }
  },

  requests: {
    begin: { 'no?': 'array' },
    beginNamed: { key: 'string', 'no?': 'array' },
    outcome: { 'txn?': 'string', 'key?': 'string' },
    newKey: {},
  },
  onRequest: {
    begin: (node, { ref, args }) => begin(node, ref, args.no ?? null),
    beginNamed: (node, { ref, args }) => begin(node, ref, args.no ?? null, args.key),
    outcome(node, { ref, args }) {
      const txn = args.key === undefined ? args.txn : node.volatile.named?.get(args.key);
      const state = (txn === undefined ? undefined : findRecord(node, txn))?.state ?? 'unknown';
      node.reply(ref, state === 'start' || state === 'yes' ? 'undecided' : state);
    },
    newKey: (node, { ref }) => node.reply(ref, ref),
  },

  onMessage: {
    VoteReq: onVoteReq,
    Yes: onYes,
    No: onNo,
    Commit: (node, { txn }, from) => learn(node, txn, 'commit', from),
    Abort: (node, { txn }, from) => learn(node, txn, 'abort', from),
    Ack: onAck,
    DecisionReq(node, { txn, coordinator }, from) {
      if (coordinator === node.id) answerAsCoordinator(node, txn, from);
      else answerAsParticipant(node, txn, coordinator, from);
    },
    Forget: (node, { txn }) => forget(node, txn),
    Flush: (node, { txn }, from) => node.send(from, { type: 'Flushed', txn }),
    Flushed: (node, { txn }, from) => flushed(node, txn, from),
  },

  onConnection: { reset: onConnectionReset },

  onTimer: {
    // A transaction has one timer. Its latest record shows what the node has been waiting for.
    timeout(node, { txn }) {
      const record = findRecord(node, txn);
      if (record === undefined) return;
      const { state, coordinator } = record;
      if (state === 'start') abortForMissingVotes(node, txn);
      else if (state === 'yes') askForDecision(node, txn, coordinator);
      else if (coordinator === node.id) repeatDecision(node, txn, state);
      else repeatAck(node, txn, coordinator);
    },
  },

  roles: ['blocked', 'coordinator', 'uncertain', 'participant'],
  marks: ['abort', 'blocked', 'commit'],
  role({ id, durable, volatile }) {
    const records = [...recordsOf({ durable, volatile }).values()];
    if ([...volatile.asked.values()].some((times) => times >= 2)) return { name: 'blocked' };
    if (records.some(({ coordinator }) => coordinator === id)) return { name: 'coordinator' };
    return { name: records.some(({ state }) => state === 'yes') ? 'uncertain' : 'participant' };
  },
  service: { ...COMMITMENT_SERVICE, answers: { begin: isCommit, beginNamed: isCommit } },
  exploration: {
    bounds: { nodes: 3 },
    sets: ['volatile.awaited.*', 'volatile.unflushed.*'],
    saturating: { 'volatile.asked.*': 2 },
    ...COMMITMENT_EXPLORATION,
    eventually: [
      {
        name: 'every participant decides',
        holds: ({ nodes }) =>
          nodes.every((node) =>
            [...node.durable.log].every(([txn, { state }]) => state !== 'yes' || node.volatile.unforced?.has(txn)),
          ),
      },
    ],
  },
  invariants,
  bugs,
});
