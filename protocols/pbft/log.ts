import { clone, digestOf } from '../../engine/index.js';
import { copyKeyValueMachine } from '../parts/key-value.js';
import { quorumFor } from './certificates.js';
import type { PbftCheckpoint, PbftSlot, PbftVote, Replica } from './shape.js';

/** Section 4.3: true if the number is between the water marks h and H. */
export function isInWindow(node: Replica, sequence: number, h = node.durable.stable.sequence): boolean {
  return sequence > h && sequence <= h + 2 * node.options.checkpointEvery;
}

export function slotAt({ durable: { log } }: Replica, sequence: number): PbftSlot {
  if (!log.has(sequence)) {
    const votes = { prepare: new Map(), commit: new Map(), checkpoint: new Map() };
    log.set(sequence, { proposal: null, ...votes, prepared: null, committed: null });
  }
  return log.get(sequence)!;
}

export const VOTE_TYPES = { prepare: 'Prepare', commit: 'Commit', checkpoint: 'Checkpoint' } as const;
export type VotePhase = keyof typeof VOTE_TYPES;

/** Signs a vote, logs it and multicasts it. */
export function castVote(node: Replica, phase: VotePhase, about: Omit<PbftVote['value'], 'phase'>): void {
  const vote = node.sign({ phase, view: about.view, sequence: about.sequence, digest: about.digest });
  slotAt(node, about.sequence)[phase].set(node.id, vote);
  node.broadcast({ type: VOTE_TYPES[phase], vote });
}

/** Section 4.3: the replica keeps a copy of its state, and announces the digest. */
export function takeCheckpoint(node: Replica): void {
  const { machine, snapshots, lastExecuted: sequence } = node.durable;
  snapshots.set(sequence, copyKeyValueMachine(machine));
  castVote(node, 'checkpoint', { view: 0, sequence, digest: digestOf(machine) });
  checkStable(node, sequence);
}

export function checkStable(node: Replica, sequence: number): void {
  const { checkpoint } = slotAt(node, sequence);
  const own = checkpoint.get(node.id);
  const votes = own && quorumFor(node, checkpoint.values(), own.value);
  if (votes) adoptCheckpoint(node, { sequence, votes });
}

/** Discards everything up to a stable checkpoint. A replica that has not executed that far must then fetch the state. */
export function adoptCheckpoint(node: Replica, stable: PbftCheckpoint): void {
  const { durable } = node;
  const { sequence } = stable;
  if (sequence <= durable.stable.sequence) return;
  durable.stable = clone(stable);
  for (const old of [...durable.log.keys()].filter((one) => one <= sequence)) durable.log.delete(old);
  for (const old of [...durable.snapshots.keys()].filter((one) => one < sequence)) durable.snapshots.delete(old);
  node.mark('stable-checkpoint', { sequence });
}
