import { defineProtocol, ms, type Node, type NodeId } from '../../engine/index.js';
import { COMMITMENT_EXPLORATION } from '../parts/atomic-commitment.js';
import { POSITIVE, PROBABILITY, TIME_OR_NULL } from '../parts/option-rules.js';
import { bugs } from './bugs.js';
import { invariants } from './invariants.js';
import type { Decision, LogRecord, Transaction, TwoPhaseCommit } from './shape.js';

export type { Decision, Transaction, TwoPhaseCommit } from './shape.js';

type Site = Node<TwoPhaseCommit>;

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

  /**
   * Recovers from the log (section 7.4). A coordinator aborts an undecided transaction and resends the decision of a
   * decided one. An uncertain participant runs the termination protocol.
   */
  onStart(node, { reason }) {
    node.volatile.restarted = reason !== 'first';
    for (const [txn, { state, coordinator }] of [...node.durable.log]) {
      if (coordinator === node.id) decide(node, txn, state === 'commit' ? 'commit' : 'abort', node.peers);
      else if (state === 'yes') askForDecision(node, txn, coordinator);
      else armTimeout(node, txn);
    }
  },

  requests: { begin: { 'no?': 'array' }, outcome: { txn: 'string' } },
  onRequest: {
    begin(node, { ref: txn, args }) {
      const no = args.no ?? null;
      if (node.peers.length === 0) return node.fail(txn, 'a transaction takes two nodes at least');
      if (!votesYes(node, no)) return node.reply(txn, 'abort'); // The coordinator votes first, so no other node is involved yet.
      // Under presumed abort, an unknown transaction counts as aborted, so the start record need not be forced.
      write(node, txn, 'start', node.id, node.options.presume !== 'abort');
      node.volatile.awaited.set(txn, [...node.peers]);
      node.broadcast({ type: 'VoteReq', txn, no });
      armTimeout(node, txn);
    },
    outcome(node, { ref, args }) {
      const state = find(node, args.txn)?.state ?? 'unknown';
      node.reply(ref, state === 'start' || state === 'yes' ? 'undecided' : state);
    },
  },

  onMessage: {
    VoteReq(node, { txn, no }, coordinator) {
      const refused = find(node, txn) !== undefined; // Another participant's DecisionReq arrived first and made this node abort.
      if (!refused && votesYes(node, no)) {
        write(node, txn, 'yes', coordinator, true);
        node.send(coordinator, { type: 'Yes', txn });
      } else {
        if (!refused) conclude(node, txn, 'abort', coordinator, isAcknowledged(node, 'abort'), 'it voted No');
        node.send(coordinator, { type: 'No', txn });
      }
      armTimeout(node, txn);
    },
    Yes(node, { txn }, from) {
      if (find(node, txn)?.state === 'start' && removeAwaited(node, txn, from) === 0)
        decide(node, txn, 'commit', node.peers);
    },
    No(node, { txn }, from) {
      const others = node.peers.filter((peer) => peer !== from);
      if (find(node, txn)?.state === 'start') decide(node, txn, 'abort', others, `${from} voted No`);
      else removeAwaited(node, txn, from); // A node that votes No has decided, so the vote counts as an acknowledgement.
    },
    Commit: (node, { txn }, from) => learn(node, txn, 'commit', from),
    Abort: (node, { txn }, from) => learn(node, txn, 'abort', from),
    Ack(node, { txn }, from) {
      if (find(node, txn)?.state === 'start') return; // The sender learned of a No vote before this coordinator did.
      if (removeAwaited(node, txn, from) === 0 && node.options.cooperative) node.send(from, { type: 'Forget', txn });
    },
    DecisionReq(node, { txn, coordinator }, from) {
      const state = find(node, txn)?.state;
      if (state === 'commit' || state === 'abort') return sendDecision(node, from, txn, state);
      if (state !== undefined) return; // This node is also uncertain, or is still collecting votes.
      if (node.id !== coordinator) {
        // This node has not voted, so it may abort unilaterally. Force the record so that it can never vote Yes later.
        conclude(node, txn, 'abort', coordinator, true, 'it was queried for the decision before it had voted');
        armTimeout(node, txn);
        sendDecision(node, from, txn, 'abort');
      } else if (node.options.presume !== 'nothing') {
        sendDecision(node, from, txn, node.options.presume);
      }
    },
    Forget: (node, { txn }) => forget(node, txn),
    Flush: (node, { txn }, from) => node.send(from, { type: 'Flushed', txn }),
    Flushed: (node, { txn }, from) => flushed(node, txn, from),
  },

  onConnection: {
    // A reset drops all messages in flight, including any DecisionReq.
    reset(node, peer) {
      for (const txn of [...node.volatile.unflushed.keys()]) flushed(node, txn, peer);
    },
  },

  onTimer: {
    timeout(node, { txn }) {
      const record = find(node, txn);
      if (record === undefined) return;
      const { state, coordinator } = record;
      const awaited = node.volatile.awaited.get(txn) ?? [];
      if (state === 'start')
        return decide(node, txn, 'abort', node.peers, `timed out waiting for votes from ${awaited.join(', ')}`);
      if (state === 'yes') return askForDecision(node, txn, coordinator);
      // Without cooperative termination only the coordinator is ever queried, so a participant may forget its decision.
      if (coordinator === node.id ? awaited.length === 0 : !node.options.cooperative) return forget(node, txn);
      for (const peer of awaited) sendDecision(node, peer, txn, state);
      for (const peer of node.volatile.unflushed.get(txn) ?? []) node.send(peer, { type: 'Flush', txn });
      if (coordinator !== node.id) acknowledge(node, txn, coordinator);
      armTimeout(node, txn);
    },
  },

  roles: ['blocked', 'coordinator', 'uncertain', 'participant'],
  marks: ['abort', 'blocked', 'commit'],
  role({ id, durable, volatile }) {
    const records = [...durable.log, ...volatile.unforced].map(([, record]) => record);
    if ([...volatile.asked.values()].some((times) => times >= 2)) return { name: 'blocked' };
    if (records.some(({ coordinator }) => coordinator === id)) return { name: 'coordinator' };
    return { name: records.some(({ state }) => state === 'yes') ? 'uncertain' : 'participant' };
  },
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

/** Makes the coordinator's decision, or repeats it after a crash. */
function decide(node: Site, txn: Transaction, decision: Decision, targets: readonly NodeId[], why?: string): void {
  // An abort record need not be forced to disk under presumed abort or presumed commit. Under presumed abort, recovery
  // treats a missing record as an abort. Under presumed commit, it does the same for a `start` record with no decision.
  const forced = decision === 'commit' || node.options.presume === 'nothing';
  conclude(node, txn, decision, node.id, forced && !node.bug('forgets-decision'), why);
  const awaited = isAcknowledged(node, decision) && !node.bug('forgets-before-acknowledged') ? [...targets] : [];
  node.volatile.awaited.set(txn, awaited);
  for (const peer of targets) sendDecision(node, peer, txn, decision);
  node.reply(txn, decision);
  armTimeout(node, txn);
}

/** Handles a decision that a participant receives from the coordinator or from another participant. */
function learn(node: Site, txn: Transaction, decision: Decision, from: NodeId): void {
  const record = find(node, txn);
  if (record?.state === 'yes') {
    if (node.options.cooperative && node.volatile.asked.has(txn)) flush(node, txn);
    // Force the record if it will be acknowledged, because the acknowledgement promises that the record is durable.
    conclude(node, txn, decision, record.coordinator, isAcknowledged(node, decision));
    armTimeout(node, txn);
  }
  if (isAcknowledged(node, decision)) acknowledge(node, txn, record?.coordinator ?? from);
}

/**
 * Before acknowledging a decision, a participant that has queried its peers must ensure that none of its queries is
 * still in flight. A late query could reach a peer that has forgotten the transaction. That peer would conclude that it
 * had never voted, and would abort. Connections are FIFO, so a Flush round trip proves that the query has been
 * delivered.
 */
function flush(node: Site, txn: Transaction): void {
  if (node.bug('acknowledges-with-question-open')) return;
  node.volatile.unflushed.set(txn, [...node.peers]);
  node.broadcast({ type: 'Flush', txn });
}

function flushed(node: Site, txn: Transaction, peer: NodeId): void {
  const left = node.volatile.unflushed.get(txn)?.filter((other) => other !== peer);
  if (left === undefined) return;
  if (left.length > 0) return void node.volatile.unflushed.set(txn, left);
  node.volatile.unflushed.delete(txn);
  const record = find(node, txn);
  if (record !== undefined) acknowledge(node, txn, record.coordinator);
}

function acknowledge(node: Site, txn: Transaction, coordinator: NodeId): void {
  if (!node.volatile.unflushed.has(txn)) node.send(coordinator, { type: 'Ack', txn });
}

/** The termination protocol. A participant that gets no answer is blocked and can only keep asking. */
function askForDecision(node: Site, txn: Transaction, coordinator: NodeId): void {
  if (node.bug('presumes-abort-after-yes')) return conclude(node, txn, 'abort', coordinator, true);
  const times = (node.volatile.asked.get(txn) ?? 0) + 1;
  node.volatile.asked.set(txn, times);
  if (times === 2) node.mark('blocked', { txn });
  const message = { type: 'DecisionReq', txn, coordinator } as const;
  for (const peer of node.options.cooperative ? node.peers : [coordinator]) node.send(peer, message);
  armTimeout(node, txn);
}

/**
 * Returns true if participants must acknowledge the decision. A decision that matches the presumed outcome normally
 * needs no acknowledgement. With cooperative termination every decision needs one, because the coordinator must tell
 * the participants when they may forget the transaction.
 */
function isAcknowledged(node: Site, decision: Decision): boolean {
  return node.options.presume !== decision || node.options.cooperative;
}

function votesYes(node: Site, no: readonly NodeId[] | null): boolean {
  return no === null ? !node.random.chance('vote-no', 1 - node.options.yesProbability) : !no.includes(node.id);
}

/**
 * Logs a decision on this node.
 *
 * @param why The rule that caused an abort. Omitted if another node made the decision.
 */
function conclude(
  node: Site,
  txn: Transaction,
  decision: Decision,
  coordinator: NodeId,
  forced: boolean,
  why?: string,
): void {
  write(node, txn, decision, coordinator, forced);
  node.volatile.asked.delete(txn);
  node.mark(decision, { txn }, why);
}

function write(node: Site, txn: Transaction, state: LogRecord['state'], coordinator: NodeId, forced: boolean): void {
  node.volatile.unforced.delete(txn);
  (forced ? node.durable.log : node.volatile.unforced).set(txn, { state, coordinator });
}

function find(node: Site, txn: Transaction): LogRecord | undefined {
  return node.volatile.unforced.get(txn) ?? node.durable.log.get(txn);
}

function forget(node: Site, txn: Transaction): void {
  node.durable.log.delete(txn);
  node.volatile.unforced.delete(txn);
  node.volatile.awaited.delete(txn);
  node.volatile.unflushed.delete(txn);
}

/** Removes a node from the awaited list and returns the number of nodes still awaited. */
function removeAwaited(node: Site, txn: Transaction, who: NodeId): number {
  const awaited = (node.volatile.awaited.get(txn) ?? []).filter((peer) => peer !== who);
  if (node.volatile.awaited.has(txn)) node.volatile.awaited.set(txn, awaited);
  return awaited.length;
}

function sendDecision(node: Site, to: NodeId, txn: Transaction, decision: Decision): void {
  node.send(to, { type: decision === 'commit' ? 'Commit' : 'Abort', txn });
}

/** Restarts the transaction's timeout timer. */
function armTimeout(node: Site, txn: Transaction): void {
  node.setTimer('timeout', ms(node.options.timeoutMs), { txn }, txn);
}
