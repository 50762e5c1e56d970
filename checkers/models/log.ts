import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { canonical, sameValue } from '../values.js';
import { modelFrom } from './model.js';
import { QUERY, READ } from '../history/signature.js';

type Entries = readonly Value[];

/**
 * A log with offsets starting at 0. `append` returns the offset of the new entry. `read` takes an offset and returns
 * its entry, or null beyond the end. `length` returns the first free offset.
 */
export const log = modelFrom<Entries>({
  name: 'log',
  summary: 'a log with append (returns the offset), read (takes an offset; null beyond the end) and length',
  init: () => [],
  operations: {
    append: {
      also: ['send'],
      signature: QUERY,
      step: (state, { input, output }) => (output === undefined || output === state.length ? [[...state, input]] : []),
    },
    read: {
      also: ['get', 'r', 'poll'],
      signature: QUERY,
      pure: true,
      step: (state, { input, output }) => {
        return output === undefined || sameValue(output, state[input as number] ?? null) ? [state] : [];
      },
      badInput: (input) => (Number.isSafeInteger(input) ? undefined : 'an offset'),
    },
    length: {
      also: ['size'],
      signature: READ,
      pure: true,
      step: (state, { output }) => (output === undefined || (output ?? 0) === state.length ? [state] : []),
    },
  },
  foresee: (required) => whereOffsetsAreKnown(required),
});

/**
 * Returns a predicate for pruning the search. Each log entry must match the value that an append or a read reported for
 * the entry's offset.
 */
function whereOffsetsAreKnown(required: readonly Operation[]): (state: Entries) => boolean {
  const known = new Map<number, string>();
  for (const { f, input, output } of required) {
    if (f === 'append' || f === 'send') {
      if (typeof output === 'number') known.set(output, canonical(input));
    } else if (output !== undefined && output !== null && typeof input === 'number') {
      known.set(input, canonical(output));
    }
  }
  // Only the last entry needs testing, because the earlier entries were tested when they were appended.
  return (state) => {
    const at = state.length - 1;
    const wanted = known.get(at);
    return wanted === undefined || wanted === canonical(state[at]);
  };
}
