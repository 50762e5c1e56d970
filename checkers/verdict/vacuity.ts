import type { History, Value } from '../../engine/history.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { counts, isBlind, isPure, type AnyModel } from '../models/model.js';
import { after } from '../models/steps.js';
import { transactionsOf, type Transaction } from '../transactions/transaction.js';
import type { TransactionOptions } from '../transactions/transactions.js';
import { canonical, sameValue } from '../values.js';

/*
 * A history can pass a check vacuously, without testing the store. For example, a store that rejects every write or
 * never responds to reads is linearizable. These functions return the reason why a check is vacuous, or null if the
 * check is meaningful.
 */

const NO_OPERATIONS = 'the history has no operations';
const NO_ANSWERS = 'no operation is known to have taken effect';
const NO_READS = 'no read succeeded, so no result was compared with the writes';

/**
 * Explains why this history would pass a check of `level` without testing anything. Returns null if the check is
 * meaningful.
 */
export function whyOperationsVacuous(history: History, model: AnyModel, level: string): string | null {
  const { answersMin = 1 } = model;
  const isCompared = (one: Operation): boolean =>
    one.outcome !== 'unknown' && counts(model, one) && !isBlind(model, one);
  const isApplied = (one: Operation): boolean => one.outcome === 'ok' && !isPure(model, one);
  const operations = operationsOf(history);
  if (operations.length === 0) return NO_OPERATIONS;
  if (!operations.some((one) => one.outcome !== 'unknown' && counts(model, one))) return NO_ANSWERS;
  const compared = operations.filter(isCompared);
  if (compared.length === 0) return NO_READS;
  if (compared.length < answersMin) return `model ${model.name} needs at least ${answersMin} results to compare`;
  const updates = operations.filter((one) => !isPure(model, one));
  // Even if no write was acknowledged, one of them must have taken effect if a read returned something other than the
  // initial state.
  const seesInitial = (one: Operation): boolean => after(model, model.init(one.key), one).length > 0;
  if (updates.length > 0 && !updates.some(isApplied) && compared.every(seesInitial)) return noWriteApplied(updates);
  const precondition = PRECONDITIONS.get(level);
  if (precondition === undefined) return null;
  const accesses = operations.flatMap((one): ClientAccess[] => {
    if (isPure(model, one)) return isCompared(one) ? [{ ...one, isRead: true }] : [];
    return one.outcome === 'failed' ? [] : [{ ...one, isRead: false }];
  });
  return precondition.holds(accesses) ? null : precondition.otherwise;
}

/**
 * Explains why this history of transactions would pass an isolation check without testing anything. Returns null if the
 * check is meaningful.
 */
export function whyTransactionsVacuous(history: History, { kind, initial }: TransactionOptions): string | null {
  const reads = ({ outcome, operations }: Transaction): boolean =>
    outcome === 'ok' && operations.some(({ f }) => f === 'r');
  const writes = ({ operations }: Transaction): boolean => operations.some(({ f }) => f !== 'r');
  const isApplied = (one: Transaction): boolean => one.outcome === 'ok' && writes(one);
  const { transactions } = transactionsOf(history, kind ?? 'auto');
  if (transactions.length === 0) return NO_OPERATIONS;
  if (!transactions.some(({ outcome }) => outcome === 'ok')) return 'no transaction is known to have committed';
  const readers = transactions.filter(reads);
  if (readers.length === 0) return 'no committed transaction read anything, so no result was compared with the writes';
  const writers = transactions.filter(writes);
  if (writers.length === 0 || writers.some(isApplied)) return null;
  const isInitial = (key: Value, value: Value): boolean =>
    value === null || sameValue(value, []) || sameValue(value, typeof initial === 'function' ? initial(key) : initial);
  const seesInitial = readers.every(({ operations }) => operations.every(({ key, value }) => isInitial(key, value)));
  return seesInitial ? noWriteApplied(writers) : null;
}

/** Explains why a check is vacuous when none of the `writes` was acknowledged or observed. */
export function noWriteApplied(writes: readonly Pick<Operation, 'outcome'>[]): string {
  const [all, failed] = [writes.length, writes.filter(({ outcome }) => outcome === 'failed').length];
  const fate = failed === all ? 'failed' : failed === 0 ? 'had no result' : 'failed or had no result';
  return `${all === 1 ? 'the only write' : `all ${all} writes`} ${fate}, so the history shows nothing about the store`;
}

/** A successful read, or an update that may have taken effect. */
type ClientAccess = Operation & { readonly isRead: boolean };

interface Precondition {
  readonly holds: (accesses: readonly ClientAccess[]) => boolean;
  readonly otherwise: string;
}

/**
 * Some consistency levels only constrain certain patterns of operations, such as a read that follows a write by the
 * same client. This table lists the pattern that a history must contain in order to test each of these levels.
 */
const PRECONDITIONS: ReadonlyMap<string, Precondition> = new Map([
  [
    'read-your-writes',
    {
      holds: inSession('write', 'read', ({ process, key }) => canonical([process, key])),
      otherwise: 'no client read a key after writing it',
    },
  ],
  ['monotonic-reads', { holds: inSession('read', 'read'), otherwise: 'no client had two successful reads' }],
  ['monotonic-writes', { holds: inSession('write', 'write'), otherwise: 'no client wrote twice' }],
  ['writes-follow-reads', { holds: inSession('read', 'write'), otherwise: 'no client wrote after reading' }],
  ['safe', { holds: hasQuietRead, otherwise: 'every read overlaps a write, and may therefore return any value' }],
]);

/**
 * Returns a predicate that is true if some session has an access of kind `first` followed later by an access of kind
 * `second`.
 */
function inSession(
  first: 'read' | 'write',
  second: 'read' | 'write',
  sessionOf: (access: ClientAccess) => unknown = ({ process }) => process,
): Precondition['holds'] {
  return (accesses) => {
    const started = new Set<unknown>();
    return accesses.some((access) => {
      const kind = access.isRead ? 'read' : 'write';
      if (kind === second && started.has(sessionOf(access))) return true;
      if (kind === first) started.add(sessionOf(access));
      return false;
    });
  };
}

/** True if at least one read does not overlap any write to its key. The accesses must be in invocation order. */
function hasQuietRead(accesses: readonly ClientAccess[]): boolean {
  const writesEnd = new Map<string, number>();
  // For each key, the earliest return among the reads that began after all previous writes had ended.
  const readEnd = new Map<string, number>();
  for (const { isRead, key, call, return: end } of accesses) {
    const name = canonical(key);
    const [writing, reading] = [writesEnd.get(name) ?? -1, readEnd.get(name) ?? Infinity];
    if (reading < call) return true;
    if (!isRead) {
      writesEnd.set(name, Math.max(writing, end));
      readEnd.delete(name);
    } else if (writing < call) readEnd.set(name, Math.min(reading, end));
  }
  return readEnd.size > 0;
}
