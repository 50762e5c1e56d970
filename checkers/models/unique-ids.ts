import { uniqueIdsMonitor } from '../monitors/unique-ids.js';
import { canonical } from '../values.js';
import { modelFrom } from './model.js';
import { READ } from '../history/signature.js';

/** An id generator whose `generate` operation never returns the same id twice. */
export const uniqueIds = modelFrom<ReadonlySet<string>>({
  name: 'unique-ids',
  summary: 'an id generator that never returns the same id twice',
  init: () => new Set(),
  operations: {
    generate: {
      also: ['next-id', 'new-id'],
      signature: READ,
      step(state, { output }) {
        if (output === undefined) return [state];
        const id = canonical(output);
        return state.has(id) ? [] : [new Set([...state, id])];
      },
      about: ({ output }) => output,
    },
  },
  answersMin: 2,
  monitors: [uniqueIdsMonitor],
  show: (state) => `${state.size} ids issued`,
});
