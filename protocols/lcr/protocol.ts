import { defineProtocol, ms, type Node } from '../../engine/index.js';
import { electionProperties, type ElectionStatus } from '../parts/election-properties.js';
import { identityOf, validNumbering } from '../parts/identities.js';
import { POSITIVE } from '../parts/option-rules.js';
import { arrive, endRound, newRounds, restOfRound } from '../parts/rounds.js';
import { successor } from '../parts/topology.js';
import { bugs } from './bugs.js';
import type { Incoming, Lcr } from './shape.js';

export type { LcrOptions } from './shape.js';

type Process = Node<Lcr>;

/** The Le Lann–Chang–Roberts leader election on a synchronous ring (Lynch 1996, section 3.3). */
export const lcr = defineProtocol<Lcr>({
  name: 'lcr',
  // The synchronous model has no failures.
  faultModel: { families: [], disk: false },
  source: 'Lynch 1996, section 3.3, after Le Lann 1977 and Chang, Roberts 1979',
  summary:
    'Leader election on a synchronous ring. Each UID advances one hop per round until it reaches a process with a ' +
    'larger one.',
  options: { placement: 'random', identities: [], roundMs: 20 },
  validOptions: {
    ...validNumbering,
    roundMs: POSITIVE,
  },
  durable: () => ({ identity: null }),
  volatile: () => ({
    status: 'unknown',
    leader: null,
    send: null,
    report: null,
    learnedInRound: null,
    halted: false,
    rounds: newRounds(),
  }),

  onStart(node) {
    node.durable.identity ??= identityOf(node);
    node.volatile.rounds.startedAt = node.monotonic();
    node.volatile.send = node.durable.identity;
    msgs(node);
  },

  onMessage: {
    Uid: (node, { round, uid }) => receive(node, round, { kind: 'uid', uid }),
    Report: (node, { round, uid }) => receive(node, round, { kind: 'report', uid }),
  },

  onTimer: {
    round(node) {
      const { volatile } = node;
      const ended = volatile.rounds.round;
      volatile.send = null;
      volatile.report = null;
      for (const incoming of endRound(volatile.rounds)) trans(node, incoming, ended);
      msgs(node);
    },
  },

  roles: ['candidate', 'leader', 'non-leader'],
  marks: ['elected', 'too-late'],
  role: ({ volatile: { status } }) => ({ name: status === 'unknown' ? 'candidate' : status }),
  // A tick is one round, within which every message arrives.
  exploration: { options: { roundMs: 20 }, clock: { tickMs: 20, delayTicksMax: 0 } },
  invariants: electionProperties<Lcr>('Lynch 1996, section 3.3'),
  bugs,
});

/** The message-generation function. Also sets the timer that ends the round. */
function msgs(node: Process): void {
  const { volatile } = node;
  const { round } = volatile.rounds;
  const next = successor(node.members, node.id);
  if (volatile.send !== null) node.send(next, { type: 'Uid', round, uid: volatile.send });
  if (volatile.report !== null) {
    node.send(next, { type: 'Report', round, uid: volatile.report });
    if (volatile.status === 'non-leader') volatile.halted = true; // A non-leader halts after relaying the report.
  }
  if (volatile.halted) return;
  node.setTimer('round', restOfRound(volatile.rounds, ms(node.options.roundMs), node.monotonic()));
}

/** The transition function. */
function trans(node: Process, { kind, uid }: Incoming, round: number): void {
  const { volatile } = node;
  const own = node.durable.identity!;
  if (kind === 'report') {
    if (uid === own) volatile.halted = true; // The report has gone around the ring.
    else if (volatile.leader === null) learn(node, 'non-leader', uid, round);
  } else if (uid === own) {
    if (volatile.leader !== null) return; // A duplicated message.
    learn(node, 'leader', uid, round);
    node.mark('elected', { uid, round });
  } else if (uid > own || node.bug('relays-smaller')) {
    volatile.send = uid;
  }
}

function learn(node: Process, status: ElectionStatus, leader: number, round: number): void {
  node.volatile.status = status;
  node.volatile.leader = leader;
  node.volatile.learnedInRound = round;
  if (status === 'non-leader' && node.bug('halts-before-relaying')) node.volatile.halted = true;
  else node.volatile.report = leader;
}

function receive(node: Process, round: number, incoming: Incoming): void {
  if (node.volatile.halted || arrive(node.volatile.rounds, round, incoming)) return;
  node.mark('too-late', { round, now: node.volatile.rounds.round });
}
