import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { sameValue, showExactly, showValue } from '../values.js';
import { modelFrom, initially, type ModelOptions, type Model, type OperationRule } from './model.js';
import { failedWith } from './refusal.js';
import { READ } from '../history/signature.js';

/**
 * Formats the key for a description such as `read x`, with a leading space. Returns an empty string if there is no key.
 */
function name(operation: Operation): string {
  return operation.key === undefined ? '' : ` ${showValue(operation.key)}`;
}

// The errors that splitbrain, Maelstrom and Jepsen's etcd tests use to report a compare-and-set mismatch.
const isMismatch = failedWith(['mismatch', 'precondition-failed', 'did-not-succeed', 'not-found'], 22);
const isMissingKey = failedWith(['key-does-not-exist'], 20);

/** Aliases of `read`. */
export const READ_SYNONYMS: readonly string[] = ['get', 'r'];
export const readNames: ReadonlySet<string> = new Set(['read', ...READ_SYNONYMS]);
export const WRITE_SYNONYMS: readonly string[] = ['put', 'set', 'w'];
export const writeNames: ReadonlySet<string> = new Set(['write', ...WRITE_SYNONYMS]);
export const CAS_SYNONYMS: readonly string[] = ['compare-and-set', 'compare-and-swap'];

/**
 * The rule for a read, which returns the state.
 *
 * @param absent the value of a key that was never written. A null result or a `key-does-not-exist` failure counts as a
 *   read of this value.
 */
export function readRule(absent: Value, { nil }: ModelOptions): OperationRule<Value> {
  const seen = (operation: Operation): Value | undefined =>
    operation.output === null || isMissingKey(operation) ? absent : operation.output;
  const isSilent = ({ output }: Operation): boolean => output === null && nil === 'unknown';
  return {
    also: READ_SYNONYMS,
    signature: READ,
    pure: true,
    step(state, operation) {
      const value = seen(operation);
      return value === undefined || sameValue(value, state) ? [state] : [];
    },
    reads: seen,
    accesses: (operation) => [{ sees: isSilent(operation) ? undefined : seen(operation) }],
    observed: isMissingKey,
    silent: isSilent,
    describe(operation) {
      const value = isMissingKey(operation) ? 'nothing' : operation.output;
      return `read${name(operation)}${value === undefined ? '' : ` → ${showExactly(value)}`}`;
    },
  };
}

export function writeRule(absent: Value): OperationRule<Value> {
  return {
    also: WRITE_SYNONYMS,
    signature: { takes: 'value', replies: 'unclear' },
    blind: true,
    step: (_state, operation) => [operation.input ?? absent],
    writes: (operation) => operation.input ?? absent,
    accesses: (operation) => [{ writes: operation.input ?? absent }],
    describe: (operation) => `write${name(operation)}=${showExactly(operation.input)}`,
  };
}

/**
 * True if the compare-and-set definitely found a different value. Other failures, such as a timeout, reveal nothing.
 */
function refused(operation: Operation): boolean {
  if (operation.outcome === 'ok') return operation.output === false;
  return isMismatch(operation) || isMissingKey(operation);
}

export function casRule(absent: Value): OperationRule<Value> {
  const pair = ({ input }: Operation): readonly Value[] => {
    const given = input as readonly Value[];
    return absent === null ? given : given.map((value) => value ?? absent);
  };
  return {
    also: CAS_SYNONYMS,
    signature: { takes: ['from', 'to'], replies: 'success' },
    step(state, operation) {
      const [from, to] = pair(operation) as readonly [Value, Value];
      if (isMissingKey(operation)) return sameValue(state, absent) ? [state] : [];
      if (refused(operation)) return sameValue(state, from) ? [] : [state];
      return sameValue(state, from) ? [to] : [];
    },
    pure: refused,
    observed: refused,
    reads: (operation) => (isMissingKey(operation) ? absent : refused(operation) ? undefined : pair(operation)[0]),
    writes: (operation) => (refused(operation) ? undefined : pair(operation)[1]),
    accesses(operation) {
      const [expects, writes] = pair(operation);
      if (isMissingKey(operation)) return [{ expects, sees: absent }];
      // A compare-and-set that failed with some other error is treated like a mismatch here. It wrote nothing, and it
      // probably found a different value as well.
      if (refused(operation) || operation.outcome === 'failed') return [{ expects }];
      return [{ expects, writes, ...(operation.outcome === 'ok' && { sees: expects }) }];
    },
    badInput: (input) => (Array.isArray(input) && input.length === 2 ? undefined : 'a pair [from, to]'),
    describe: (operation) =>
      `cas${name(operation)} ${(operation.input as readonly Value[]).map(showExactly).join('→')}${refused(operation) ? ' refused' : ''}`,
  };
}

function registerGiven(known: ModelOptions): Model<Value> {
  const initial = initially(known, null);
  return modelFrom<Value>({
    name: 'register',
    summary: 'a single value that supports read and write; it is null before the first write',
    init: initial,
    initial,
    given: (more) => registerGiven({ ...known, ...more }),
    operations: { read: readRule(null, known), write: writeRule(null) },
  });
}

/** A read/write register that starts as null. */
export const register = registerGiven({});

function casRegisterGiven(known: ModelOptions): Model<Value> {
  const initial = initially(known, null);
  return modelFrom<Value>({
    name: 'cas-register',
    summary: 'a register with compare-and-set [from, to]',
    init: initial,
    initial,
    given: (more) => casRegisterGiven({ ...known, ...more }),
    operations: { read: readRule(null, known), write: writeRule(null), cas: casRule(null) },
  });
}

/**
 * A register with compare-and-set, whose input is `[from, to]`. A mismatch is reported as `ok` with the value `false`,
 * or as `fail` with an error such as `mismatch`, `precondition-failed` or `key-does-not-exist`. Any other `fail` only
 * means that the operation had no effect.
 */
export const casRegister = casRegisterGiven({});
