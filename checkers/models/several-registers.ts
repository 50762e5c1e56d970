import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { canonical, isValueRecord, sameValue } from '../values.js';
import {
  modelFrom,
  initially,
  type InitialValues,
  type ModelOptions,
  type Model,
  type OperationRule,
} from './model.js';
import { readNames, READ_SYNONYMS, WRITE_SYNONYMS } from './register.js';
import { TRANSACTION } from '../history/signature.js';

// The written values, keyed by the canonical string of the register name.
type Registers = { readonly [name: string]: Value };

function written(state: Registers, values: readonly (readonly [Value, Value])[]): Registers {
  const next: { [name: string]: Value } = { ...state };
  for (const [name, value] of values) next[canonical(name)] = value;
  return next;
}

/** Returns the value of one register. */
type At = (state: Registers, key: Value | undefined, name: Value) => Value;

function heldFrom(initial: InitialValues): At {
  return (state, key, name) => {
    const held = state[canonical(name)];
    return held === undefined ? initial(key, name) : held;
  };
}

/**
 * Returns a function that maps a read result to the observed value. With `nil: 'unknown'`, a null result maps to
 * undefined.
 */
function observedWith({ nil }: ModelOptions): (seen: Value) => Value | undefined {
  return (seen) => (seen === null && nil === 'unknown' ? undefined : seen);
}

function multiRegisterGiven(known: ModelOptions): Model<Registers> {
  const initial = initially(known, null);
  const at = heldFrom(initial);
  const observed = observedWith(known);
  return modelFrom<Registers>({
    name: 'multi-register',
    summary: 'several registers written and read atomically: write {x: 1, y: 2}, read [x, y]',
    init: () => ({}),
    initial,
    given: (more) => multiRegisterGiven({ ...known, ...more }),
    operations: {
      write: {
        also: WRITE_SYNONYMS,
        signature: { takes: 'record', replies: 'unclear' },
        blind: true,
        step: (state, { input }) => [written(state, Object.entries(input as Registers))],
        accesses: ({ input }) => Object.entries(input as Registers).map(([name, value]) => ({ name, writes: value })),
        badInput: (input) => (isValueRecord(input) ? undefined : 'an object of names and values, such as {"x": 1}'),
      },
      read: {
        also: READ_SYNONYMS,
        signature: { takes: 'list', replies: 'result' },
        pure: true,
        blind: ({ input, output }) =>
          isValueRecord(output) &&
          (input as readonly string[]).every((name) => observed(output[name] ?? null) === undefined),
        step(state, { key, input, output }) {
          if (output === undefined) return [state];
          if (!isValueRecord(output)) return [];
          const fits = (input as readonly Value[]).every((name) => {
            const seen = observed(output[String(name)] ?? null);
            return seen === undefined || sameValue(seen, at(state, key, name));
          });
          return fits ? [state] : [];
        },
        accesses({ input, output }) {
          if (!isValueRecord(output)) return [];
          return (input as readonly string[]).map((name) => ({ name, sees: observed(output[name] ?? null) }));
        },
        badInput: (input) =>
          Array.isArray(input) && input.every((name) => typeof name === 'string') ? undefined : 'a list of names',
      },
      txn: transactionRule(known),
    },
  });
}

/**
 * Several registers that are accessed atomically. `write` takes an object such as `{x: 1, y: 2}`. `read` takes a list
 * of names and returns an object of the same form. The model also accepts the `txn` operation of
 * `transactionalRegister`, which Knossos's `multi-register` model uses.
 */
export const multiRegister = multiRegisterGiven({});

type Micro = readonly [f: string, name: Value, value: Value];

// Elle uses r and w, and Knossos uses read and write.
const isRead = (f: Value | undefined): boolean => typeof f === 'string' && readNames.has(f);
const isWrite = (f: Value | undefined): boolean => f === 'write' || WRITE_SYNONYMS.includes(f as string);

function transactionRule(known: ModelOptions): OperationRule<Registers> {
  const at = heldFrom(initially(known, null));
  const observed = observedWith(known);
  const stepsOf = ({ input, output }: Operation): readonly Micro[] => (output ?? input) as unknown as readonly Micro[];
  return {
    also: ['transaction'],
    signature: TRANSACTION,
    step(state, operation) {
      const { key, output } = operation;
      let now = state;
      for (const [f, name, value] of stepsOf(operation)) {
        if (isWrite(f)) now = written(now, [[name, value]]);
        else if (output !== undefined && observed(value) !== undefined && !sameValue(value, at(now, key, name)))
          return [];
      }
      return [now];
    },
    accesses: (operation) =>
      stepsOf(operation).map(([f, name, value]) => {
        if (isWrite(f)) return { name, writes: value };
        return { name, sees: operation.output === undefined ? undefined : observed(value) };
      }),
    pure: ({ input }) => (input as unknown as readonly Micro[]).every(([f]) => isRead(f)),
    blind: (operation) => stepsOf(operation).every(([f, , value]) => isWrite(f) || observed(value) === undefined),
    badInput: (input) =>
      Array.isArray(input) && input.every(isMicro) ? undefined : 'a list of ["r", name, null] and ["w", name, value]',
  };
}

function transactionalRegisterGiven(known: ModelOptions): Model<Registers> {
  return modelFrom<Registers>({
    name: 'transactional-register',
    summary: 'registers with transactions such as [["r", x, null], ["w", y, 1]]; checks strict serializability',
    init: () => ({}),
    initial: initially(known, null),
    given: (more) => transactionalRegisterGiven({ ...known, ...more }),
    operations: { txn: transactionRule(known) },
  });
}

/**
 * Registers with transactions. `txn` takes `[["r", name, null], ["w", name, value], …]` and returns the same list with
 * the read values filled in. Each transaction is atomic, so a linearizable history is strictly serializable.
 */
export const transactionalRegister = transactionalRegisterGiven({});

function isMicro(value: Value): boolean {
  return Array.isArray(value) && value.length === 3 && (isRead(value[0] as Value) || isWrite(value[0] as Value));
}
