import { defineProtocol, ms } from '../../engine/index.js';
import { NON_NEGATIVE, POSITIVE, TIME_OR_NULL } from '../parts/option-rules.js';
import { bugs } from './bugs.js';
import { answer, call, respond, timedOut, type Site } from './calls.js';
import { check, election, halt, newCoordinator, ready, continueElection } from './election.js';
import { invariants } from './invariants.js';
import { announce, announced, answered, challenged, electionByTextbook } from './textbook.js';
import { timeoutMsMin, type Bully, type Calls } from './shape.js';

export type { Bully } from './shape.js';

/** Garcia-Molina's bully election, with a textbook variant and a partition-tolerant quorum variant. */
export const bully = defineProtocol<Bully>({
  name: 'bully',
  // The paper assumes that messages arrive and are answered in bounded time, and that writes are atomic.
  faultModel: {
    families: ['crash'],
    optionalFamilies: ({ quorum }) => (quorum ? ['partition', 'link'] : []),
    disk: false,
  },
  source: 'Garcia-Molina 1982',
  summary: 'Leader election in which the highest-priority live node halts all lower nodes and becomes coordinator.',
  options: {
    variant: 'garcia-molina',
    callMs: 25,
    checkMs: 100,
    quorum: false,
    electsAtStart: true,
    handoverMs: 0,
    repairedAfterMs: null,
  },
  validOptions: {
    variant: ['garcia-molina', 'textbook'],
    callMs: POSITIVE,
    checkMs: POSITIVE,
    electsAtStart: [true, false, 'highest'],
    handoverMs: NON_NEGATIVE,
    repairedAfterMs: TIME_OR_NULL,
  },
  optionConflict: ({ variant, quorum }) =>
    variant === 'textbook' && quorum
      ? 'quorum: true needs variant: garcia-molina, because the textbook variant halts no node and cannot count a majority'
      : null,
  durable: () => ({ lives: 0 }),
  volatile: () => ({ s: 'Down', c: null, h: null, up: [], calls: null, callsMade: 0, toHalt: [] }),

  /** Recovery(i): a restarted node has lost its volatile state and starts an election. */
  onStart(node, { reason }) {
    node.durable.lives++;
    armTimeout(node);
    const { electsAtStart } = node.options;
    const defers = electsAtStart === 'highest' && reason === 'first' && node.id !== node.members.at(-1);
    if (electsAtStart !== false && !defers) callElection(node);
  },

  requests: { elect: {} },
  onRequest: {
    /**
     * Starts an election, unless an election or a check is already in progress. A check in progress will start an
     * election itself if one is needed.
     */
    elect(node, { ref }) {
      if (!isElecting(node)) callElection(node);
      node.reply(ref, true);
    },
  },

  onMessage: {
    AreYouThere: (node, { call }, from) => respond(node, from, call, true),
    AreYouNormal: (node, { call }, from) => respond(node, from, call, follows(node, from)),
    Halt(node, { call }, from) {
      halt(node, from);
      armTimeout(node);
      respond(node, from, call, true);
    },
    NewCoordinator: (node, { call }, from) => respond(node, from, call, newCoordinator(node, from)),
    Ready: (node, { call }, from) => respond(node, from, call, ready(node, from)),
    Response: (node, { call, yes }, from) => proceed(node, answer(node, from, call, yes)),

    Election: (node, _, from) => challenged(node, from),
    Answer: answered,
    Coordinator: (node, _, from) => announced(node, from),
  },

  onTimer: {
    onTimeout: (node, { number }) => proceed(node, timedOut(node, number)),
    check,
    /** Timeout(i): probes the coordinator, or starts an election if there is none. */
    timeout(node) {
      armTimeout(node);
      const { s, c, calls } = node.volatile;
      if (calls !== null) return; // A call is already in progress.
      if (c === null || (s !== 'Normal' && s !== 'Reorganization')) return callElection(node);
      if (c !== node.id) return call(node, 'IsCoordinatorThere', 'AreYouThere', [c]);
      // This node's reorganization was interrupted by a follower failure. It then deferred to a higher node, which has
      // since failed, so it must restart the election.
      if (s === 'Reorganization' && !node.bug('waits-for-itself')) callElection(node);
    },
  },

  background: { AreYouThere: true, AreYouNormal: true, Response: ({ yes }) => yes },
  roles: ['leader', 'follower', 'recovering', 'election', 'reorganization'],
  marks: ['became-coordinator', 'election', 'stepped-down'],
  role({ id, volatile: { s, c } }) {
    if (s === 'Normal') return { name: c === id ? 'leader' : 'follower' };
    return { name: s === 'Down' ? 'recovering' : s.toLowerCase() };
  },
  service: {
    says: 'follows a coordinator that it can reach',
    provider: ({ volatile: { s, c } }) => (s === 'Normal' ? c : null),
  },
  exploration: {
    // The algorithm assumes that a live node answers a call within `callMs`.
    clock: { tickMs: 25, delayTicksMax: 0 },
    sets: ['volatile.calls.yes', 'volatile.calls.no'],
    bounds: { ticks: 12 },
  },
  invariants,
  bugs,
});

/** Moves to the next phase after a call has completed. */
function proceed(node: Site, completed: Calls | null): void {
  if (completed === null) return;
  if (completed.phase === 'Election') return announce(node);
  if (completed.phase === 'Announcement') return electionByTextbook(node);
  if (completed.phase !== 'IsCoordinatorThere') return continueElection(node, completed);
  if (completed.yes.length === 0) callElection(node);
}

/**
 * Returns true while this node is running an election or a check. Probing the coordinator does not count, because an
 * election can safely interrupt the probe.
 */
function isElecting({ volatile: { calls } }: Site): boolean {
  return calls !== null && calls.phase !== 'IsCoordinatorThere';
}

function callElection(node: Site): void {
  if (node.options.variant === 'textbook') electionByTextbook(node);
  else election(node);
}

/**
 * The response to AreYouNormal. Deviation: the paper checks only that the node is in state Normal. Here the node must
 * also follow the sender, so that a node with a different coordinator triggers an election.
 */
function follows({ volatile: { s, c } }: Site, coordinator: string): boolean {
  return s === 'Normal' && c === coordinator;
}

function armTimeout(node: Site): void {
  const shortest = ms(timeoutMsMin(node));
  node.setTimer('timeout', node.random.integer('timeout', shortest, 2 * shortest));
}
