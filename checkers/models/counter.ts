import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { counterMonitor, type CounterRole } from '../monitors/counter.js';
import { showValue } from '../values.js';
import { modelFrom, initially, ModelOptionError, type ModelOptions, type Model } from './model.js';
import { READ, UPDATE } from '../history/signature.js';

const ADD_NAMES: readonly string[] = ['increment', 'inc'];
const READ_NAMES: readonly string[] = ['get', 'r'];

function counterGiven(known: ModelOptions): Model<number> {
  const initial = initially(known, 0);
  return modelFrom<number>({
    name: 'counter',
    summary: 'a counter that starts at 0, with add (increment, decrement) and read',
    init(key) {
      const first = initial(key);
      if (Number.isSafeInteger(first)) return first as number;
      throw new ModelOptionError(
        `a counter cannot start at ${showValue(first)}`,
        'The initial value must be an integer.',
      );
    },
    given: (more) => counterGiven({ ...known, ...more }),
    operations: {
      add: {
        also: ADD_NAMES,
        signature: UPDATE,
        blind: true,
        step: (state, { input }) => [state + amount(input)],
        badInput,
      },
      decrement: {
        also: ['dec'],
        signature: UPDATE,
        blind: true,
        step: (state, { input }) => [state - amount(input)],
        badInput,
      },
      read: {
        also: READ_NAMES,
        signature: READ,
        pure: true,
        step: (state, { output }) => (output === undefined || (output ?? 0) === state ? [state] : []),
        reads: ({ output }) => countIn(output),
        ...(known.nil === 'unknown' && { silent: ({ output }) => output === null }),
      },
    },
    monitors: [counterMonitor(roleOf)],
    gathers(operation) {
      const role = roleOf(operation);
      if ('add' in role) return { amount: role.add };
      return typeof role.read === 'number' ? { sum: role.read } : undefined;
    },
  });
}

/**
 * An integer counter with `add` and `read`, starting at 0. Without an argument, `increment` adds 1 and `decrement`
 * subtracts 1. An absent counter reads as 0 or as null.
 */
export const counter = counterGiven({});

function roleOf({ f, input, output }: Operation): CounterRole {
  if (f === 'read' || READ_NAMES.includes(f)) return { read: countIn(output) };
  return { add: f === 'add' || ADD_NAMES.includes(f) ? amount(input) : -amount(input) };
}

function countIn(output: Value | undefined): Value | undefined {
  return output === null ? 0 : output;
}

function amount(input: unknown): number {
  return typeof input === 'number' ? input : 1;
}

function badInput(input: unknown): string | undefined {
  return input === null || Number.isSafeInteger(input) ? undefined : 'an integer, or null for 1';
}
