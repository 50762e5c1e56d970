import type { Value } from '../../engine/history.js';
import { canonical, sameValue } from '../values.js';
import { modelFrom } from './model.js';
import { holds } from './set.js';
import { QUERY } from '../history/signature.js';

/**
 * Write-snapshot: each operation adds a value and returns all values present when it ends. Two overlapping operations
 * may each see the other's value, which no order of atomic operations explains. This task motivated interval-sequential
 * objects (Castañeda, Rajsbaum and Raynal, "Unifying concurrent objects and distributed tasks", JACM 2018).
 */
export const writeSnapshot = modelFrom<ReadonlySet<string>>({
  name: 'write-snapshot',
  summary: 'an operation that adds a value and then returns all values; other operations may run in between',
  init: () => new Set(),
  operations: {
    'write-snapshot': {
      signature: QUERY,
      begin: (values, { input }) => [new Set([...values, canonical(input)])],
      step: (values, { output }) => (output === undefined || holds(values, output) ? [values] : []),
    },
  },
  show: (values) => `{${[...values].join(', ')}}`,
});

type Offer = readonly [id: number, value: Value];

/**
 * The state of an exchanger: the offers that are waiting for a partner, and the values delivered to matched operations
 * that have not returned yet.
 */
interface ExchangerState {
  readonly waiting: readonly Offer[];
  readonly given: readonly Offer[];
}

const leave = (offers: readonly Offer[], id: number): readonly Offer[] => offers.filter((offer) => offer[0] !== id);

/**
 * An exchanger: two overlapping `exchange` operations swap their inputs. An operation that finds no partner returns
 * null.
 */
export const exchanger = modelFrom<ExchangerState>({
  name: 'exchanger',
  summary: 'two concurrent operations swap their values; an operation that finds no partner returns null',
  init: () => ({ waiting: [], given: [] }),
  operations: {
    exchange: {
      signature: QUERY,
      begin: ({ waiting, given }, { id, input }) => [
        { waiting: [...waiting, [id, input]], given },
        ...waiting.map(([other, value]) => ({
          waiting: leave(waiting, other),
          given: [...given, [other, input] as const, [id, value] as const],
        })),
      ],
      step({ waiting, given }, { id, output }) {
        const own = given.find((offer) => offer[0] === id);
        const fits = output === undefined || sameValue(output, own === undefined ? null : own[1]);
        return fits ? [{ waiting: leave(waiting, id), given: leave(given, id) }] : [];
      },
      badInput: (input) => (input === null ? 'a value other than null, which stands for no partner' : undefined),
    },
  },
  show: ({ waiting }) => `${waiting.length} waiting`,
});
