import type { History, Value } from '../../engine/history.js';
import { HistoryError } from '../history/well-formed.js';
import { sameValue } from '../values.js';
import { textOf, transactionsOf, type MicroOperation, type Transaction, type TransactionKind } from './transaction.js';

/**
 * Parses the transactions of a history whose registers start with the value `initial`. The checkers represent the
 * initial version of a register as null. When a read returned the initial value, its `value` field is therefore set to
 * null, and the original value is kept in `recorded`.
 *
 * @throws HistoryError in the same cases as `transactionsOf`, and if a transaction writes the initial value.
 */
export function transactionsFrom(
  history: History,
  kind: TransactionKind | 'auto',
  initial: Value | ((key: Value) => Value) | undefined,
): ReturnType<typeof transactionsOf> {
  const found = transactionsOf(history, kind);
  if (initial === undefined || initial === null) return found;
  const initialOf = typeof initial === 'function' ? initial : (): Value => initial;
  const transactions = found.transactions.map((transaction): Transaction => {
    const operations = transaction.operations.map((step): MicroOperation => {
      if (step.f === 'append' || step.value === null || !sameValue(step.value, initialOf(step.key))) return step;
      if (step.f === 'w') throw writesInitial(transaction, step);
      return { ...step, value: null, recorded: step.value };
    });
    return { ...transaction, operations };
  });
  return { kind: found.kind, transactions };
}

function writesInitial({ call, id }: Transaction, write: MicroOperation): HistoryError {
  return new HistoryError([
    {
      code: 'bad-input',
      at: call,
      index: id,
      message: `${textOf(write)} writes the initial value`,
      expected: 'a value other than the initial value',
      hint: 'A read must identify the write that it saw. The model transactional-register allows repeated values.',
    },
  ]);
}
