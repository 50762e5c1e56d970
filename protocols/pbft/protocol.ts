import { defineProtocol, ms } from '../../engine/index.js';
import { emptyKeyValueMachine, keyValueRequests } from '../parts/key-value.js';
import { COUNT_FROM_1, POSITIVE } from '../parts/option-rules.js';
import { faultyMax, primaryOf, quorumOf } from './certificates.js';
import { invariants } from './invariants.js';
import { receivePrePrepare, receiveRequest, receiveVote } from './normal-case.js';
import { catchUp, receiveStatus, sendStatus } from './retransmission.js';
import { PAPER, type Pbft, type PbftRequest, type Replica } from './shape.js';
import { countViewChanges, receiveNewView, receiveViewChange, startViewChange } from './view-change.js';

export type {
  Pbft,
  PbftCertificate,
  PbftCheckpoint,
  PbftNewView,
  PbftProposal,
  PbftRequest,
  PbftSlot,
  PbftViewChange,
  PbftVote,
} from './shape.js';

const onRequest = (node: Replica, { signed }: { readonly signed?: PbftRequest }): void => receiveRequest(node, signed!);

/** Practical Byzantine Fault Tolerance, with signatures, checkpoints and view changes. */
export const pbft = defineProtocol<Pbft>({
  name: 'pbft',
  source: PAPER,
  summary: 'A linearizable store on 3f + 1 replicas, of which f may be Byzantine.',
  options: { checkpointEvery: 10, viewTimeoutMs: 200, viewTimeoutMsMax: 800, statusMs: 50 },
  validOptions: {
    checkpointEvery: COUNT_FROM_1,
    viewTimeoutMs: POSITIVE,
    viewTimeoutMsMax: POSITIVE,
    statusMs: POSITIVE,
  },
  optionsToTry: [{ checkpointEvery: [1, 3] }],
  faultModel: { byzantine: faultyMax, quorum: quorumOf },
  // Section 4.1: at least one of f + 1 replicas is honest.
  replyQuorum: (replicas) => faultyMax(replicas) + 1,
  guarantee: () => ({ consistency: 'linearizable', model: 'kv' }),
  durable: () => ({
    view: 0,
    isChanging: false,
    log: new Map(),
    lastExecuted: 0,
    machine: emptyKeyValueMachine(),
    stable: { sequence: 0, votes: [] },
    snapshots: new Map(),
    viewChanges: new Map(),
    newView: null,
  }),
  volatile: () => ({ waiting: new Map(), early: new Map(), isTimerRunning: false, failedViews: 0 }),
  roles: ['primary', 'backup', 'view-change'],
  termName: 'view',
  role(node) {
    const { view, isChanging } = node.durable;
    return { name: isChanging ? 'view-change' : primaryOf(node, view) === node.id ? 'primary' : 'backup', term: view };
  },
  position: ({ durable }) => durable.lastExecuted,
  marks: ['prepared', 'executed', 'rejected', 'stable-checkpoint', 'state-transfer', 'view-change', 'new-view'],
  background: { Status: true },
  requests: keyValueRequests,
  onStart(node) {
    node.setTimer('status', ms(node.options.statusMs), node.durable.lastExecuted);
    countViewChanges(node);
  },
  onRequest: { read: onRequest, write: onRequest, cas: onRequest, append: onRequest },
  onMessage: {
    Forward: (node, { request }) => receiveRequest(node, request),
    PrePrepare: receivePrePrepare,
    Prepare: (node, { vote }) => receiveVote(node, vote, 'prepare'),
    Commit: (node, { vote }) => receiveVote(node, vote, 'commit'),
    Checkpoint: (node, { vote }) => receiveVote(node, vote, 'checkpoint'),
    ViewChange: (node, { signed }) => receiveViewChange(node, signed),
    NewView: (node, { signed }) => receiveNewView(node, signed),
    Status: receiveStatus,
    CatchUp: catchUp,
  },
  onTimer: { view: (node) => startViewChange(node, node.durable.view + 1), status: sendStatus },
  invariants,
  bugs: {
    'accepts-second-pre-prepare': {
      summary: 'A backup accepts a second pre-prepare with the same view and sequence number, but another request.',
      property: 'Unique Prepare',
      source: `${PAPER}, section 4.2`,
      scenario: 'pbft/equivocation',
    },
    'votes-ignore-digest': {
      summary: 'A replica counts the votes for a sequence number without comparing their digests.',
      property: 'Unique Prepare',
      source: `${PAPER}, section 4.2`,
      scenario: 'pbft/equivocation',
    },
    'view-change-omits-prepared': {
      summary:
        'A view change reports only the requests that have committed at its sender, and not all that have prepared.',
      property: 'Agreement',
      source: `${PAPER}, section 4.4`,
      scenario: 'pbft/view-change',
    },
  },
});
