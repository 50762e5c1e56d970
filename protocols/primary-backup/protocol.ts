import { defineProtocol } from '../../engine/index.js';
import { electionTimeoutConflict, validElectionTimeouts } from '../parts/election-timer.js';
import { commandHandlers, emptyKeyValueMachine, keyValueRequests, linearizableKeyValue } from '../parts/key-value.js';
import { COUNT_FROM_0, COUNT_FROM_1, NODE_NAME, NODE_NAMES, NON_NEGATIVE, POSITIVE } from '../parts/option-rules.js';
import { onCopy, onHeartbeat, onState } from './backup.js';
import { primaryBackupBugs } from './bugs.js';
import { onRead, onUpdate } from './client.js';
import { onAcknowledge, onHeartbeatTimer, sendCopies, serve } from './copying.js';
import { onClaim, onElectionTimer, onGrant, onRefuse, onStart } from './failover.js';
import { onRecord, onRecorded } from './in-sync.js';
import { primaryBackupInvariants } from './invariants.js';
import { promisesLinearizability } from './promises.js';
import type { PrimaryBackup } from './shape.js';

export { promisesLinearizability } from './promises.js';
export type { Fencing, Mode, PrimaryBackup, PrimaryBackupBug, PrimaryBackupOptions } from './shape.js';

/** A primary-backup key-value store with configurable replication, failover and fencing. */
export const primaryBackup = defineProtocol<PrimaryBackup>({
  name: 'primary-backup',
  // Only an in-sync node may take over, so the loss of the last one stops the system.
  faultModel: { permanent: false, disk: true },
  source: 'Alsberg and Day 1976; Budhiraja, Marzullo, Schneider, Toueg 1993; Lin et al., PacificA, 2008',
  summary: 'A primary replicates updates to backups; the options select the replication mode, failover and fencing.',
  options: {
    mode: 'synchronous',
    acknowledgements: 1,
    copyDelayMs: 0,
    failover: 'automatic',
    fencing: 'witnesses',
    primary: 'n1',
    witnesses: [],
    heartbeatMs: 50,
    electionTimeoutMsMin: 150,
    electionTimeoutMsMax: 300,
    readMode: 'confirmed',
    windowMax: 500,
    updatesPerCopyMax: 64,
    sessionsMax: 1_000,
  },
  validOptions: {
    mode: ['synchronous', 'semi-synchronous', 'asynchronous'],
    acknowledgements: COUNT_FROM_0,
    copyDelayMs: NON_NEGATIVE,
    failover: ['automatic', 'manual'],
    fencing: ['none', 'epochs', 'witnesses'],
    primary: NODE_NAME,
    witnesses: NODE_NAMES,
    heartbeatMs: POSITIVE,
    ...validElectionTimeouts,
    readMode: ['confirmed', 'local', 'replica'],
    windowMax: COUNT_FROM_1,
    updatesPerCopyMax: COUNT_FROM_1,
    sessionsMax: COUNT_FROM_0,
  },
  optionConflict: (options) =>
    options.witnesses.includes(options.primary)
      ? `the primary ${options.primary} must not be one of the witnesses, which hold no data`
      : electionTimeoutConflict(options),
  optionsToTry: [
    { windowMax: [1, 2] },
    { updatesPerCopyMax: [1, 2] },
    // A narrower range of election timeouts causes more split votes (Raft paper, Figure 16).
    { electionTimeoutMsMin: [150], electionTimeoutMsMax: [175, 200], heartbeatMs: [50] },
  ],
  durable: () => ({
    vote: { epoch: 1, votedFor: null },
    replica: { epoch: 1, seq: 0, machine: emptyKeyValueMachine() },
    configuration: null,
    lives: 0,
  }),
  volatile: () => ({
    role: 'backup',
    primary: null,
    heardPrimaryAt: null,
    letsPass: 0,
    grants: [],
    found: null,
    recorded: [],
    proposed: null,
    version: 0,
    joining: new Map(),
    progress: new Map(),
    updates: new Map(),
    copied: 0,
    copiedBefore: 0,
    round: 0,
    waiting: [],
    early: new Map(),
    tookOverFrom: null,
    acknowledged: null,
    timerResetAt: 0,
    electionTimeout: 0,
  }),
  onStart,
  onMessage: {
    Copy: onCopy,
    State: onState,
    Heartbeat: onHeartbeat,
    Acknowledge: onAcknowledge,
    Claim: onClaim,
    Grant: onGrant,
    Record: onRecord,
    Recorded(node, message, from) {
      onRecorded(node, message, from);
      serve(node);
    },
    Refuse: onRefuse,
  },
  onTimer: {
    election: onElectionTimer,
    heartbeat: onHeartbeatTimer,
    copy: (node, _, seq) => sendCopies(node, Number(seq)),
  },
  guarantee: (options, nodes) =>
    promisesLinearizability(options, nodes) ? linearizableKeyValue(options.sessionsMax) : null,
  requests: keyValueRequests,
  onRequest: {
    ...commandHandlers(onUpdate),
    read: (node, { ref, args }) => onRead(node, ref, args.key),
  },
  termName: 'epoch',
  background: { Heartbeat: true, Acknowledge: true },
  roles: ['backup', 'candidate', 'primary', 'witness'],
  marks: [
    'became-candidate',
    'changed-in-sync',
    'gave-way',
    'installed-state',
    'not-in-sync',
    'refused-epoch',
    'took-over',
    'waited-for-earlier',
  ],
  role: ({ durable, volatile }) => ({ name: volatile.role, term: durable.vote.epoch }),
  position: ({ durable, volatile }) => (volatile.role === 'witness' ? null : durable.replica.seq),
  invariants: primaryBackupInvariants,
  bugs: primaryBackupBugs,
});
