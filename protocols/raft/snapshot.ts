import type { MessageOfType, NodeId } from '../../engine/index.js';
import { copyKeyValueMachine } from '../parts/key-value.js';
import { configurationAt, copyOfPlaced, installConfiguration } from './configuration.js';
import { lastIncludedIndex, lastLogIndex, termAt, truncateFrom } from './log.js';
import { followLeader } from './roles.js';
import type { Raft, RaftNode } from './shape.js';

/**
 * Section 7: saves the state machine after every `snapshotAfter` applied entries, so that the log can be compacted (see
 * `discardCovered`).
 */
export function takeSnapshot(node: RaftNode): void {
  const { durable, volatile, options } = node;
  const included = lastIncludedIndex(durable);
  if (volatile.lastApplied - included < options.snapshotAfter) return;
  const lastIncludedTerm = termAt(durable, volatile.lastApplied);
  if (lastIncludedTerm === undefined) return;
  node.mark('compacted-log', { from: included + 1, to: volatile.lastApplied });
  durable.snapshot = {
    lastIncludedIndex: volatile.lastApplied,
    lastIncludedTerm,
    configuration: configurationAt(node, volatile.lastApplied),
    machine: copyKeyValueMachine(volatile.machine),
  };
}

/** Deviation: the snapshot is one message. In Figure 13 it is sent in chunks (`offset`, `data`, `done`). */
export function sendSnapshot(node: RaftNode, follower: NodeId): void {
  const { durable, volatile } = node;
  if (durable.snapshot === null) return;
  node.mark('sent-snapshot', { to: follower, lastIncludedIndex: durable.snapshot.lastIncludedIndex });
  node.send(follower, {
    type: 'InstallSnapshot',
    term: durable.currentTerm,
    snapshot: durable.snapshot,
    round: volatile.round,
    sentAt: node.monotonic(),
  });
}

/** Figure 13, InstallSnapshot RPC, receiver. */
export function onInstallSnapshot(node: RaftNode, message: MessageOfType<Raft, 'InstallSnapshot'>, from: NodeId): void {
  const { durable, volatile } = node;
  const { lastIncludedIndex: index } = message.snapshot;
  // 1. Reject a snapshot from an older term.
  const refused = message.term < durable.currentTerm;
  if (!refused) {
    followLeader(node, message.term, from);
    if (node.bug('refuses-newer-snapshot') && index > lastLogIndex(durable)) return;
    // A delayed snapshot must not roll back the state machine.
    if (index > volatile.lastApplied) install(node, message.snapshot);
  }
  node.send(from, {
    type: 'InstallSnapshotReply',
    term: durable.currentTerm,
    lastIncludedIndex: refused && !node.bug('credits-refused-snapshot') ? 0 : index,
    round: message.round,
    sentAt: message.sentAt,
  });
}

function install(node: RaftNode, snapshot: MessageOfType<Raft, 'InstallSnapshot'>['snapshot']): void {
  const { durable, volatile } = node;
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot;
  // Rule 6: if the log contains the snapshot's last entry, keep the entries after it. Rule 7: otherwise, discard the
  // log. The suffix is discarded here; the prefix covered by the snapshot is discarded in a later step (see
  // `discardCovered`).
  const conflict = node.bug('keeps-conflicting-entry') ? index + 1 : index;
  if (termAt(durable, index) !== term) truncateFrom(node, conflict);
  durable.snapshot = {
    lastIncludedIndex: index,
    lastIncludedTerm: term,
    configuration: copyOfPlaced(snapshot.configuration),
    machine: copyKeyValueMachine(snapshot.machine),
  };
  // 8. Reset the state machine, and use the snapshot's configuration.
  volatile.machine = copyKeyValueMachine(snapshot.machine);
  volatile.lastApplied = index;
  volatile.commitIndex = Math.max(volatile.commitIndex, index);
  installConfiguration(node, snapshot.configuration, index);
  forgetUpdatesUpTo(node, index);
  node.mark('installed-snapshot', { lastIncludedIndex: index, term });
}

/**
 * Drops the waiting clients whose entries the snapshot covers. The snapshot does not reveal whether their updates were
 * applied, so these clients get no reply and may retry.
 */
function forgetUpdatesUpTo(node: RaftNode, index: number): void {
  const { updates } = node.volatile;
  for (const waitingAt of [...updates.keys()]) {
    if (waitingAt <= index) updates.delete(waitingAt);
  }
}
