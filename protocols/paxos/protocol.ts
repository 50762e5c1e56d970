import { defineProtocol } from '../../engine/index.js';
import { showBallot } from '../parts/ballot.js';
import { NODE_NAMES, POSITIVE } from '../parts/option-rules.js';
import { onPhase1a, onPhase2a } from './acceptor.js';
import { paxosBugs } from './bugs.js';
import { onAlive, onAliveTimer, watchPeers } from './distinguished.js';
import { paxosInvariants } from './invariants.js';
import { learn, onPhase2b } from './learner.js';
import { onForward, onNack, onPhase1b, onPropose, onRetry, resumeGivenBallot } from './proposer.js';
import { paxosImpossibility, paxosUnseenEvents } from './given-state/impossibility.js';
import { paxosNotation } from './given-state/notation.js';
import { acceptorsOf, type Paxos } from './shape.js';

export type { Paxos, PaxosBug, PaxosOptions, Value } from './shape.js';

/**
 * Single-decree Paxos. By default, every node is a proposer, an acceptor and a learner. These roles communicate by messages, even
 * within a single node.
 */
export const paxos = defineProtocol<Paxos>({
  name: 'paxos',
  faultModel: { disk: true },
  source: 'Lamport, The Part-Time Parliament, 1998; Paxos Made Simple, 2001',
  summary: 'Single-decree Paxos (the Synod): nodes agree on one value using two-phase ballots.',
  options: {
    timeoutMs: 100,
    cure: 'back-off',
    heartbeatMs: 50,
    learners: 'all',
    acceptors: [],
  },
  validOptions: {
    timeoutMs: POSITIVE,
    cure: ['none', 'back-off', 'distinguished'],
    heartbeatMs: POSITIVE,
    learners: ['all', 'distinguished'],
    acceptors: NODE_NAMES,
  },
  optionsToTry: [{ cure: ['distinguished'], heartbeatMs: [25, 50] }, { learners: ['distinguished'] }],
  durable: () => ({ lastTried: 0, acceptor: { maxBal: null, maxVBal: null, maxVal: null }, outcome: null }),
  volatile: () => ({
    proposal: null,
    ballot: null,
    phase: 'idle',
    promises: [],
    highestSeen: 0,
    attempts: 0,
    votes: new Map(),
    waiting: [],
    promised: 0,
    heardAt: new Map(),
  }),
  onStart(node, { damage }) {
    const { acceptor } = node.durable;
    // A damaged disk may have lost a promise or a vote. If the node kept responding without it, a second value could be
    // chosen.
    if (damage.length > 0) return node.halt(`the disk is damaged: ${damage.map(({ field }) => field).join(', ')}`);
    if (node.bug('forgets-promise')) node.durable.acceptor = { ...acceptor, maxBal: acceptor.maxVBal };
    if (!acceptorsOf(node).includes(node.id)) node.durable.isProposerOnly = true;
    watchPeers(node);
    resumeGivenBallot(node);
  },
  onMessage: {
    Phase1a: onPhase1a,
    Phase1b: onPhase1b,
    Phase2a: onPhase2a,
    Phase2b: onPhase2b,
    Nack: onNack,
    Learned: (node, { val }) => learn(node, val),
    Forward: onForward,
    Alive: (node, _, from) => onAlive(node, from),
  },
  onTimer: { retry: onRetry, alive: onAliveTimer },
  requests: { propose: { value: 'any', 'ballot?': 'number' } },
  onRequest: { propose: onPropose },
  termName: 'ballot',
  background: { Alive: true },
  roles: ['proposer', 'acceptor', 'learner'],
  marks: [
    'abandoned-ballot',
    'adopted-value',
    'began-ballot',
    'began-phase-2',
    'learned',
    'promised',
    'refused-phase-1',
    'refused-phase-2',
    'voted',
  ],
  role({ durable, volatile }) {
    if (volatile.phase !== 'idle') return { name: 'proposer', term: showBallot(volatile.ballot) };
    if (durable.isProposerOnly) return { name: durable.outcome === null ? 'proposer' : 'learner' };
    return { name: durable.outcome === null ? 'acceptor' : 'learner', term: showBallot(durable.acceptor.maxBal) };
  },
  service: { says: 'answers a proposal', answers: { propose: () => true } },
  exploration: {
    mergesIncarnations: true,
    sets: ['volatile.votes'],
    ignored: ['volatile.attempts', 'memory.Agreement.chosen.how'],
    bounds: { nodes: 3, messages: 10 },
  },
  givenState: {
    notation: paxosNotation,
    example: { acceptor: { maxBal: { number: 1, node: 'n1' }, maxVBal: { number: 1, node: 'n1' } } },
    impossibility: paxosImpossibility,
    unseenEvents: paxosUnseenEvents,
  },
  invariants: paxosInvariants,
  bugs: paxosBugs,
});
