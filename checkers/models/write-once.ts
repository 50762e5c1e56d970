import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { QUERY, READ } from '../history/signature.js';
import { isList, sameValue, showExactly, showValue } from '../values.js';
import { modelFrom, type OperationRule } from './model.js';
import { READ_SYNONYMS } from './register.js';

const DECISIONS: readonly Value[] = ['commit', 'abort'];
/** The replies of a node that does not know a decision. Another node may know it, so they reveal nothing. */
const NO_ANSWERS: readonly (Value | undefined)[] = ['undecided', 'unknown'];

function hasNoVote({ input }: Operation): boolean {
  return isList(input) && input.length > 0;
}

function describe(operation: Operation): string {
  const { f, key, input, output } = operation;
  const object = key === undefined ? '' : ` ${showValue(key)}`;
  const proposal = f === 'propose' ? ` ${showExactly(input)}` : hasNoVote(operation) ? ' with a No vote' : '';
  return `${f}${object}${proposal}${output === undefined ? '' : ` → ${showExactly(output)}`}`;
}

/** The first operation chooses one of its candidates, and every operation returns the chosen value. */
function choosing(candidatesOf: (operation: Operation) => readonly Value[]): OperationRule<Value> {
  return {
    signature: QUERY,
    step(state, operation) {
      const chosen = state === null ? candidatesOf(operation) : [state];
      return chosen.filter((value) => operation.output === undefined || sameValue(value, operation.output));
    },
    describe,
  };
}

const learning: OperationRule<Value> = {
  signature: READ,
  pure: true,
  step: (state, { output }) => (output === undefined || sameValue(output, state) ? [state] : []),
  describe,
};

/**
 * A write-once register, which is the specification of consensus. `propose` writes its value unless the register has one,
 * and returns the register's value. `learn` returns that value, or null.
 *
 * Atomic commitment has one such register for each transaction, which `key` names. `begin` proposes `commit` or `abort`,
 * but only `abort` if its input lists a node that votes No. `outcome` is like `learn`, except that `undecided` and `unknown`
 * are no answer.
 */
export const writeOnce = modelFrom<Value>({
  name: 'write-once',
  summary: 'a register that keeps the first proposal, as consensus and atomic commitment do',
  init: () => null,
  keepsFirstUpdate: true,
  show: (state) => (state === null ? 'undecided' : showExactly(state)),
  operations: {
    propose: choosing(({ input }) => [input]),
    learn: { ...learning, also: ['read', ...READ_SYNONYMS] },
    begin: { ...choosing((operation) => (hasNoVote(operation) ? ['abort'] : DECISIONS)), also: ['beginNamed'] },
    outcome: { ...learning, silent: ({ output }) => NO_ANSWERS.includes(output) },
  },
});
