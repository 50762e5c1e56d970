import { defineProtocol } from '../../engine/index.js';
import { commandHandlers, emptyKeyValueMachine, keyValueRequests, linearizableKeyValue } from '../parts/key-value.js';
import { COUNT_FROM_1, NON_NEGATIVE, POSITIVE } from '../parts/option-rules.js';
import { onAck, onCommit, onCommitLeader, onPropose, sendAck } from './broadcast.js';
import { zabBugs } from './bugs.js';
import { onCommand, onRead } from './client.js';
import { onOpen, onReset } from './connections.js';
import { restore } from './delivery.js';
import { onAckEpoch, onCEpoch, onNewEpoch, sendAckEpoch } from './discovery.js';
import { onFinalizeTimer, onNotification } from './election.js';
import { emptyHistory } from './history.js';
import { zabInvariants } from './invariants.js';
import { onPing, onTick } from './liveness.js';
import { lookForLeader, onNotificationTimer } from './looking.js';
import type { Token, Zab, ZabNode } from './shape.js';
import { noteDatabaseLoaded } from './stale-database.js';
import { onSync } from './synced-reads.js';
import {
  logLate,
  onAckLeader,
  onDiff,
  onNewLeader,
  onSnap,
  onTrunc,
  sendAckLeader,
  updateCurrentEpoch,
} from './synchronization.js';
import { zabImpossibility, zabUnseenEvents } from './given-state/impossibility.js';
import { zabNotation } from './given-state/notation.js';

export type { Zab, ZabBug, ZabOptions } from './shape.js';

/** Zab: primary-backup atomic broadcast over FIFO connections, with a key-value store on top. */
export const zab = defineProtocol<Zab>({
  name: 'zab',
  faultModel: { disk: true, tolerates: { reorderedWrites: true, slowSyncs: true }, quorum: 'majority' },
  source: 'Junqueira, Reed, Serafini, Zab: High-performance broadcast for primary-backup systems, DSN 2011',
  summary:
    'Primary-backup atomic broadcast over FIFO connections, where each new primary first synchronizes its ' +
    'followers.',
  transport: 'connection',
  options: {
    tickMs: 50,
    initLimit: 10,
    syncLimit: 5,
    finalizeWaitMs: 20,
    notificationMs: 50,
    notificationMsMax: 400,
    synchronization: 'paper',
    reads: 'broadcast',
    snapshotAfter: 200,
    outstandingMax: 1_000,
    sessionsMax: 1_000,
    marksDeliveries: false,
    yieldsToHigherEpoch: true,
  },
  validOptions: {
    tickMs: POSITIVE,
    initLimit: POSITIVE,
    syncLimit: POSITIVE,
    finalizeWaitMs: NON_NEGATIVE,
    notificationMs: POSITIVE,
    notificationMsMax: POSITIVE,
    synchronization: ['paper', 'zookeeper'],
    reads: ['broadcast', 'sync', 'local'],
    snapshotAfter: COUNT_FROM_1,
    outstandingMax: COUNT_FROM_1,
    sessionsMax: COUNT_FROM_1,
  },
  optionsToTry: [{ snapshotAfter: [1, 2, 5] }, { outstandingMax: [1, 2] }, { synchronization: ['zookeeper'] }],
  durable: () => ({ acceptedEpoch: 0, currentEpoch: 0, history: emptyHistory() }),
  volatile: () => ({
    state: 'looking',
    phase: 'election',
    session: 0,
    logicalclock: 0,
    vote: null,
    recvset: new Map(),
    outofelection: new Map(),
    finalizing: false,
    notificationMs: 0,
    early: new Map(),
    leader: null,
    promise: null,
    heardAt: 0,
    acknowledged: false,
    syncing: new Map(),
    syncs: 0,
    epoch: 0,
    since: 0,
    learners: new Map(),
    promised: new Map(),
    counter: 0,
    proposals: new Map(),
    waiting: new Map(),
    delivered: 0,
    machine: emptyKeyValueMachine(),
  }),
  onStart(node, { damage }) {
    // A damaged disk may have lost transactions that this node acknowledged. If the node rejoined, committed
    // transactions could be lost.
    if (damage.length > 0) return node.halt(`the disk is damaged: ${damage.map(({ field }) => field).join(', ')}`);
    if (node.bug('forgets-accepted-epoch')) node.durable.acceptedEpoch = node.durable.currentEpoch;
    restore(node);
    noteDatabaseLoaded(node);
    lookForLeader(node);
  },
  onMessage: {
    Notification: onNotification,
    CEPOCH: onCEpoch,
    NEWEPOCH: onNewEpoch,
    'ACK-E': onAckEpoch,
    DIFF: onDiff,
    TRUNC: onTrunc,
    SNAP: onSnap,
    NEWLEADER: onNewLeader,
    'ACK-LD': onAckLeader,
    'COMMIT-LD': onCommitLeader,
    PROPOSE: onPropose,
    ACK: onAck,
    COMMIT: onCommit,
    PING: (node, _, from) => onPing(node, from),
    SYNC: onSync,
  },
  onTimer: { notification: onNotificationTimer, finalize: onFinalizeTimer, tick: onTick },
  onDisk: {
    synced: (node, token) => onSynced(node, token as Token),
    failed: (node, _, error) => node.halt(`the disk refuses: ${error}`),
  },
  onConnection: { reset: onReset, open: onOpen },
  guarantee: ({ reads, sessionsMax }) => (reads === 'broadcast' ? linearizableKeyValue(sessionsMax) : null),
  requests: keyValueRequests,
  onRequest: {
    ...commandHandlers(onCommand),
    read: (node, { ref, args, session }) => onRead(node, ref, args.key, session),
  },
  termName: 'epoch',
  background: { PING: true },
  roles: ['looking', 'follower', 'prospective', 'leader'],
  marks: [
    'adopted-history',
    'became-leader',
    'broadcast',
    'delivered',
    'elected',
    'installed-snapshot',
    'joined',
    'looking',
    'lost-leader',
    'lost-quorum',
    'no-quorum',
    'not-most-recent',
    'refused-epoch',
    'retried-session-request',
    'sent-diff',
    'sent-snap',
    'sent-trunc',
    'took-snapshot',
    'truncated',
  ],
  role: ({ durable, volatile: { state, phase, epoch } }) => {
    if (state === 'looking') return { name: 'looking', term: durable.acceptedEpoch };
    if (state === 'following') return { name: 'follower', term: durable.acceptedEpoch };
    // Until a majority has reported its epochs, the leader has not chosen the new one.
    return { name: phase === 'broadcast' ? 'leader' : 'prospective', term: epoch || durable.acceptedEpoch };
  },
  position: ({ volatile }) => volatile.delivered,
  exploration: {
    untimed: 'a broken connection also starts an election',
    bounds: { nodes: 3 },
    sets: ['volatile.recvset', 'volatile.outofelection', 'volatile.proposals.*.ackers'],
    ignored: ['volatile.notificationMs'],
  },
  givenState: {
    notation: zabNotation,
    example: {
      history: {
        txns: [{ zxid: { epoch: 1, counter: 1 }, command: { op: 'write', key: 'x' }, session: null, ref: 'a' }],
      },
    },
    impossibility: zabImpossibility,
    unseenEvents: zabUnseenEvents,
  },
  invariants: zabInvariants,
  bugs: zabBugs,
});

/**
 * Runs the continuation described by `token` once a disk sync has completed. The token is ignored if the node has
 * started an election or chosen a leader since the sync began.
 */
function onSynced(node: ZabNode, token: Token): void {
  if (token.session !== node.volatile.session) return;
  switch (token.then) {
    case 'ACK-E':
      return sendAckEpoch(node, token.promise);
    case 'currentEpoch':
      return updateCurrentEpoch(node, token.epoch);
    case 'history':
      return logLate(node, token);
    case 'ACK-LD':
      return sendAckLeader(node, token.epoch, token.zxid);
    case 'ACK':
      return sendAck(node, token.zxid);
  }
}
