import type { DeepReadonly } from '../../engine/index.js';
import { laterBallot } from '../parts/ballot.js';
import { copyKeyValueMachine } from '../parts/key-value.js';
import { copyOfConfigurations, currentConfiguration, initialConfigurations } from './configuration.js';
import type { MultiPaxosDurable, MultiPaxosNode, Snapshot } from './shape.js';

// The snapshot and the votes are separate fields on disk, and a crash may persist one without the other. The snapshot
// is therefore written first, and the votes that it covers are discarded in a later step.

export function snapshotSlot(durable: DeepReadonly<MultiPaxosDurable>): number {
  return durable.snapshot === null ? 0 : durable.snapshot.slot;
}

/**
 * Takes a snapshot after every `snapshotAfter` executed slots, and also whenever a new configuration takes effect. The
 * second rule ensures that a restarted node never depends on members of the previous configuration, which may have been
 * shut down.
 */
export function takeSnapshot(node: MultiPaxosNode): void {
  const { durable, volatile, options } = node;
  const upTo = snapshotSlot(durable);
  const hasNewConfiguration = currentConfiguration(volatile).from > upTo + 1;
  if (volatile.executed - upTo < options.snapshotAfter && !hasNewConfiguration) return;
  node.mark('took-snapshot', { slot: volatile.executed });
  durable.snapshot = {
    slot: volatile.executed,
    bal: durable.maxBal,
    machine: copyKeyValueMachine(volatile.machine),
    configurations: copyOfConfigurations(
      node.bug('omits-configuration') ? initialConfigurations(node) : volatile.configurations,
    ),
  };
  forgetChosen(node, volatile.executed - options.snapshotAfter);
}

/**
 * Discards the chosen entries up to slot `upTo`. `takeSnapshot` retains some entries that the snapshot already covers,
 * so that a slightly lagging learner can catch up without a snapshot.
 */
function forgetChosen(node: MultiPaxosNode, upTo: number): void {
  const { chosen } = node.volatile;
  for (const slot of [...chosen.keys()]) if (slot <= upTo) chosen.delete(slot);
}

/**
 * Discards the votes for slots that the snapshot covers. This is called before a vote is recorded. It must not be
 * called in the step that writes the snapshot, because a crash could then lose both the votes and the snapshot.
 */
export function discardCoveredVotes(durable: MultiPaxosDurable): void {
  const upTo = snapshotSlot(durable);
  if (durable.votes.size === 0 || upTo === 0) return;
  const first = durable.votes.keys().next().value;
  if (first === undefined || first > upTo) return;
  for (const slot of [...durable.votes.keys()]) if (slot <= upTo) durable.votes.delete(slot);
}

/** Installs a snapshot that is ahead of this node's state. Votes for later slots are kept. */
export function installSnapshot(node: MultiPaxosNode, snapshot: DeepReadonly<Snapshot>): void {
  const { durable, volatile } = node;
  if (snapshot.slot <= volatile.executed) return;
  durable.snapshot = {
    slot: snapshot.slot,
    bal: snapshot.bal,
    machine: copyKeyValueMachine(snapshot.machine),
    configurations: copyOfConfigurations(snapshot.configurations),
  };
  volatile.configurations = copyOfConfigurations(snapshot.configurations);
  volatile.machine = copyKeyValueMachine(snapshot.machine);
  volatile.executed = snapshot.slot;
  forgetChosen(node, snapshot.slot);
  // The outcome of these requests is unknown, so their clients get no reply.
  for (const slot of [...volatile.waiting.keys()]) if (slot <= snapshot.slot) volatile.waiting.delete(slot);
  for (const slot of [...volatile.proposals.keys()]) if (slot <= snapshot.slot) volatile.proposals.delete(slot);
  node.mark('installed-snapshot', { slot: snapshot.slot });
}

/**
 * Restores the state from the snapshot and votes after a restart. A crash may have persisted a snapshot or a vote
 * without the matching promise, so `maxBal` is raised to cover both. Otherwise, a node that has learned commands from
 * one ballot could promise a lower ballot.
 */
export function restore(node: MultiPaxosNode): void {
  const { durable, volatile } = node;
  discardCoveredVotes(durable);
  if (durable.snapshot !== null) durable.maxBal = laterBallot(durable.maxBal, durable.snapshot.bal);
  for (const { bal } of durable.votes.values()) durable.maxBal = laterBallot(durable.maxBal, bal);
  volatile.configurations = copyOfConfigurations(durable.snapshot?.configurations ?? initialConfigurations(node));
  if (durable.snapshot === null) return;
  volatile.machine = copyKeyValueMachine(durable.snapshot.machine);
  volatile.executed = durable.snapshot.slot;
}
