import { ms, type MessageOfType, type NodeId, type Start } from '../../engine/index.js';
import { armElectionTimer, electionTimedOut } from '../parts/election-timer.js';
import { acceptsEpoch, adoptEpoch, stepDown, isData } from './epochs.js';
import { configurationOf, copyOf, laterConfiguration, propose } from './in-sync.js';
import type { Position, PrimaryBackup, PrimaryBackupNode } from './shape.js';
import { leadAll, takeOver } from './take-over.js';

// -- Start-up and restart --

export function onStart(node: PrimaryBackupNode, { reason, damage }: Start): void {
  const { durable, volatile, options } = node;
  // The damage may have destroyed acknowledged writes or votes that other nodes rely on, so this node must halt.
  if (damage.length > 0) return node.halt(`the disk is damaged: ${damage.map(({ field }) => field).join(', ')}`);
  durable.lives += 1;
  repairVote(node);
  if (node.bug('forgets-vote') && reason !== 'first') durable.vote = { epoch: durable.vote.epoch, votedFor: null };
  if (!isData(node, node.id)) {
    volatile.role = 'witness';
  } else if (options.primary === node.id && reason === 'first') {
    leadAll(node, 0);
  } else if (options.failover === 'automatic') {
    armElectionTimer(node);
  } else if (options.primary === node.id) {
    // Either the operator has just promoted this node, or it was the primary and has restarted. In the second case, it
    // resumes as primary unless it knows of a later epoch.
    if (reason === 'upgrade' || options.fencing === 'witnesses') tryToBecomePrimary(node);
    else if (durable.vote.epoch === durable.replica.epoch) leadAll(node, null);
  }
}

/** Repairs the effect of a torn write, which may have persisted new state without the matching epoch. */
function repairVote(node: PrimaryBackupNode): void {
  const { durable } = node;
  const epoch = Math.max(durable.replica.epoch, durable.configuration?.epoch ?? 0);
  if (epoch > durable.vote.epoch) durable.vote = { epoch, votedFor: null };
}

// -- Failure detection: a primary that is silent for a whole timeout is presumed dead --

/**
 * The number of election timeouts that an out-of-sync node waits before it stands for election again. The pause leaves
 * time for another node to win, or for a newer configuration to arrive.
 */
const OUT_OF_SYNC_TIMEOUTS = 3;

export function onElectionTimer(node: PrimaryBackupNode): void {
  const { volatile } = node;
  if (volatile.role === 'primary') return;
  // With manual failover, a promoted node retries until there is a primary, but it never tries to replace an existing
  // primary.
  if (node.options.failover === 'manual' && volatile.primary !== null) return;
  if (!electionTimedOut(node)) return;
  if (volatile.letsPass === 0) return tryToBecomePrimary(node);
  volatile.letsPass -= 1;
  armElectionTimer(node);
}

/** Tries to become primary. Without witnesses there is no election, and the node simply takes over. */
function tryToBecomePrimary(node: PrimaryBackupNode): void {
  const { durable, options } = node;
  if (options.fencing === 'witnesses') return claim(node);
  if (options.fencing === 'epochs') durable.vote = { epoch: durable.vote.epoch + 1, votedFor: node.id };
  takeOver(node);
}

// -- Elections with witnesses: a majority grants each epoch to at most one node --

function claim(node: PrimaryBackupNode): void {
  const { durable, volatile } = node;
  const epoch = durable.vote.epoch + 1;
  // The vote is synced before any message is sent. From now on, this node does not acknowledge updates from an older
  // primary.
  durable.vote = { epoch, votedFor: node.id };
  volatile.early = new Map();
  volatile.role = 'candidate';
  volatile.primary = null;
  volatile.proposed = null;
  volatile.version = 0;
  volatile.grants = [node.id];
  volatile.found = configurationOf(node);
  const { replica } = durable;
  node.mark('became-candidate', { epoch });
  node.broadcast({ type: 'Claim', epoch, position: { epoch: replica.epoch, seq: replica.seq } });
  armElectionTimer(node);
  countGrants(node);
}

export function onClaim(
  node: PrimaryBackupNode,
  { epoch, position }: MessageOfType<PrimaryBackup, 'Claim'>,
  from: NodeId,
): void {
  const { durable, volatile } = node;
  // A node that is still receiving messages from a primary does not vote. This rule is needed only for liveness.
  if (hearsPrimary(node)) return;
  if (!acceptsEpoch(node, epoch, from)) return;
  if (durable.vote.votedFor !== null && durable.vote.votedFor !== from) return;
  if (isAheadOf(node, position)) return;
  durable.vote = { epoch, votedFor: from };
  volatile.timerResetAt = node.monotonic();
  node.send(from, { type: 'Grant', epoch, configuration: configurationOf(node) });
}

function hearsPrimary(node: PrimaryBackupNode): boolean {
  const { role, heardPrimaryAt } = node.volatile;
  if (role === 'primary') return true;
  return heardPrimaryAt !== null && node.monotonic() - heardPrimaryAt < ms(node.options.electionTimeoutMsMin);
}

/**
 * Returns true if this node is more up to date than the candidate, and so must not vote for it. The rule applies only
 * outside synchronous mode, where backups may lag.
 */
function isAheadOf(node: PrimaryBackupNode, { epoch, seq }: Position): boolean {
  if (node.options.mode === 'synchronous') return false;
  const { replica } = node.durable;
  return replica.epoch > epoch || (replica.epoch === epoch && replica.seq > seq);
}

export function onGrant(
  node: PrimaryBackupNode,
  { epoch, configuration }: MessageOfType<PrimaryBackup, 'Grant'>,
  from: NodeId,
): void {
  const { durable, volatile } = node;
  if (volatile.role !== 'candidate' || epoch !== durable.vote.epoch || volatile.grants.includes(from)) return;
  volatile.grants.push(from);
  volatile.found = copyOf(laterConfiguration(volatile.found, configuration));
  countGrants(node);
}

/**
 * Checks whether this candidate has won the election. Any majority includes a node with the latest recorded
 * configuration. In synchronous mode, the candidate must be in that configuration's in-sync set.
 */
function countGrants(node: PrimaryBackupNode): void {
  const { volatile, options } = node;
  if (volatile.proposed !== null || volatile.grants.length <= node.members.length / 2) return;
  if (options.mode !== 'synchronous') return takeOver(node);
  if (volatile.found?.inSync.includes(node.id) === true || node.bug('promotes-out-of-sync')) {
    // Restart the election timer, because getting a majority to record the configuration may take as long as collecting
    // the votes did.
    armElectionTimer(node);
    return propose(node, [node.id]);
  }
  node.mark('not-in-sync', undefined, 'this node is not in the latest in-sync set known to a majority');
  volatile.letsPass = OUT_OF_SYNC_TIMEOUTS;
  stepDown(node);
}

export function onRefuse(node: PrimaryBackupNode, { epoch }: MessageOfType<PrimaryBackup, 'Refuse'>): void {
  if (epoch > node.durable.vote.epoch) adoptEpoch(node, epoch);
}
