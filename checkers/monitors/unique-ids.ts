import type { Operation } from '../history/operation.js';
import type { Monitor } from '../models/model.js';
import { ValueMap } from '../value-map.js';

/** Checks that no id is returned twice. If all ids differ, any order is valid. Indeterminate operations are ignored. */
export const uniqueIdsMonitor: Monitor = {
  name: 'unique-ids',
  judge(_model, operations, cut) {
    const given = new ValueMap<Operation>();
    const order = operations.filter((operation) => operation.output !== undefined && operation.return <= cut);
    for (const operation of order) {
      const first = given.get(operation.output);
      if (first !== undefined) return { verdict: 'violation', part: [first, operation] };
      given.set(operation.output, operation);
    }
    return { verdict: 'ok', order };
  },
  online() {
    const given = new ValueMap<true>();
    return ({ output }) => {
      const isNew = output === undefined || given.get(output) === undefined;
      given.set(output, true);
      return isNew;
    };
  },
};
