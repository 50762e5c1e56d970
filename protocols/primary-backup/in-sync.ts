import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { acceptsEpoch, isData } from './epochs.js';
import type { Configuration, PrimaryBackup, PrimaryBackupNode } from './shape.js';
import { takeOver } from './take-over.js';

// Maintains the set of in-sync backups, which is used only in synchronous mode.

/**
 * Returns the last configuration recorded on this node. In the initial configuration, every data node is in sync
 * because nothing has been written yet.
 */
export function configurationOf(node: PrimaryBackupNode): Configuration {
  const { configuration } = node.durable;
  if (configuration !== null) return copyOf(configuration);
  return { epoch: 1, version: 0, inSync: node.members.filter((member) => isData(node, member)) };
}

/** Copies a configuration, so that durable state, volatile state and messages never share an object. */
export function copyOf({ epoch, version, inSync }: Configuration): Configuration {
  return { epoch, version, inSync: [...inSync] };
}

export function laterConfiguration(a: Configuration | null, b: Configuration): Configuration {
  if (a === null || b.epoch > a.epoch) return b;
  return b.epoch === a.epoch && b.version > a.version ? b : a;
}

/**
 * Returns the nodes that a write must wait for, including the primary: the recorded set, any proposed set, and joining
 * backups. Until a majority has recorded a smaller set, a new primary may still be elected from the larger one.
 */
export function inSyncWith(node: PrimaryBackupNode): NodeId[] {
  const { recorded, proposed, joining } = node.volatile;
  const old = proposed !== null && node.bug('drops-before-recorded') ? proposed.configuration.inSync : recorded;
  const isAmong = (member: NodeId): boolean =>
    old.includes(member) || proposed?.configuration.inSync.includes(member) === true || joining.has(member);
  return node.members.filter(isAmong);
}

/**
 * Updates the in-sync set: adds backups that have caught up, and removes backups that have been silent for the maximum
 * election timeout.
 */
export function reconcile(node: PrimaryBackupNode): void {
  const { volatile, options } = node;
  if (options.mode !== 'synchronous' || volatile.role !== 'primary' || volatile.proposed !== null) return;
  const since = node.monotonic() - ms(options.electionTimeoutMsMax);
  for (const peer of [...volatile.joining.keys()]) {
    if ((volatile.progress.get(peer)?.heardAt ?? -1) < since) volatile.joining.delete(peer);
  }
  const wanted = node.members.filter((member) => member === node.id || isWanted(node, member, since));
  const same = wanted.length === volatile.recorded.length && wanted.every((id, i) => id === volatile.recorded[i]);
  if (!same) propose(node, wanted);
}

function isWanted(node: PrimaryBackupNode, backup: NodeId, since: number): boolean {
  const { progress, recorded, joining } = node.volatile;
  const known = progress.get(backup);
  if (known === undefined || known.heardAt < since) return false;
  if (recorded.includes(backup)) return true;
  const joinedAt = joining.get(backup);
  if (joinedAt === undefined) return false;
  return (known.seq ?? -1) >= joinedAt || node.bug('joins-before-caught-up');
}

/** Proposes the next configuration. Without witnesses it takes effect immediately. */
export function propose(node: PrimaryBackupNode, inSync: NodeId[]): void {
  const { durable, volatile, options } = node;
  node.mark('changed-in-sync', { inSync });
  volatile.version += 1;
  const configuration: Configuration = { epoch: durable.vote.epoch, version: volatile.version, inSync };
  volatile.proposed = { configuration, recorders: [node.id] };
  if (options.fencing !== 'witnesses') return becomeRecorded(node, configuration);
  durable.configuration = copyOf(configuration);
  node.broadcast({ type: 'Record', configuration });
  countRecorders(node);
}

/** Resends the proposed configuration to the nodes that have not recorded it yet. */
export function resendProposal(node: PrimaryBackupNode): void {
  const { proposed } = node.volatile;
  if (proposed === null) return;
  for (const peer of node.peers) {
    if (proposed.recorders.includes(peer)) continue;
    node.send(peer, { type: 'Record', configuration: proposed.configuration });
  }
}

export function onRecord(
  node: PrimaryBackupNode,
  { configuration }: MessageOfType<PrimaryBackup, 'Record'>,
  from: NodeId,
): void {
  const { durable } = node;
  if (!acceptsEpoch(node, configuration.epoch, from)) return;
  if (durable.vote.votedFor === null) durable.vote = { epoch: configuration.epoch, votedFor: from };
  durable.configuration = copyOf(laterConfiguration(durable.configuration, configuration));
  node.send(from, { type: 'Recorded', epoch: configuration.epoch, version: configuration.version });
}

export function onRecorded(
  node: PrimaryBackupNode,
  { epoch, version }: MessageOfType<PrimaryBackup, 'Recorded'>,
  from: NodeId,
): void {
  const { proposed } = node.volatile;
  if (proposed === null || proposed.configuration.epoch !== epoch || proposed.configuration.version !== version) return;
  if (!proposed.recorders.includes(from)) proposed.recorders.push(from);
  countRecorders(node);
}

function countRecorders(node: PrimaryBackupNode): void {
  const { proposed } = node.volatile;
  if (proposed !== null && proposed.recorders.length > node.members.length / 2) {
    becomeRecorded(node, proposed.configuration);
  }
}

function becomeRecorded(node: PrimaryBackupNode, { inSync }: Configuration): void {
  const { volatile } = node;
  volatile.recorded = [...inSync];
  volatile.proposed = null;
  for (const member of inSync) volatile.joining.delete(member);
  if (volatile.role === 'candidate') takeOver(node);
}
