import type { NodeId, PicturedNode } from '../../engine/index.js';
import { remember } from '../parts/maps.js';
import type { CommitNode, Decision, LogRecord, Transaction, TwoPhaseCommit } from './shape.js';

/* The distributed transaction (DT) log of section 7.4, which every node keeps in both of its roles. */

/** Returns the latest record of a transaction, or undefined if the node has never seen it or has forgotten it. */
export function findRecord(node: CommitNode, txn: Transaction): LogRecord | undefined {
  return node.volatile.unforced.get(txn) ?? node.durable.log.get(txn);
}

/** Returns the latest record of each transaction. An unforced record replaces the one on disk, until the node crashes. */
export function recordsOf({
  durable,
  volatile,
}: Pick<PicturedNode<TwoPhaseCommit>, 'durable' | 'volatile'>): ReadonlyMap<Transaction, Readonly<LogRecord>> {
  return new Map([...durable.log, ...(volatile?.unforced ?? [])]);
}

/** A client asks for an outcome soon after the decision, so only the latest keys are kept. */
const KEYS_MAX = 100;

/** Remembers the key that a client has given to a transaction, if it has given one. */
export function noteKey({ volatile }: CommitNode, txn: Transaction, key: string | undefined): void {
  if (key !== undefined) remember((volatile.named ??= new Map()), key, txn, KEYS_MAX);
}

/** @param isForced True if the record must reach the disk, so that it survives a crash. */
export function writeRecord(node: CommitNode, txn: Transaction, record: LogRecord, isForced: boolean): void {
  node.volatile.unforced.delete(txn);
  const log = isForced ? node.durable.log : node.volatile.unforced;
  log.set(txn, record);
}

/**
 * Logs a decision on this node.
 *
 * @param why The rule that caused an abort. Omitted if another node made the decision.
 */
export function logDecision(
  node: CommitNode,
  txn: Transaction,
  decision: Decision,
  coordinator: NodeId,
  isForced: boolean,
  why?: string,
): void {
  writeRecord(node, txn, { state: decision, coordinator }, isForced);
  node.volatile.asked.delete(txn);
  node.mark(decision, { txn }, why);
}

/** Garbage collection: deletes all that this node knows about a finished transaction. */
export function forget(node: CommitNode, txn: Transaction): void {
  node.durable.log.delete(txn);
  node.volatile.unforced.delete(txn);
  node.volatile.awaited.delete(txn);
  node.volatile.unflushed.delete(txn);
}
