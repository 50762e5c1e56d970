import type { Operation } from '../history/operation.js';
import { identityOfState, type AnyModel } from '../models/model.js';
import { after } from '../models/steps.js';

/** The limit on the number of configurations times the number of operations. */
const WORK_MAX = 50_000;

/**
 * Returns every state in which `failing` could take effect, in any legal order of the other operations. For example, a
 * read that overlaps an addition of 7 could find 0 or 7.
 *
 * @returns no states if they do not explain the violation, because `failing` is legal in one, or if there are too many
 *   orders to try
 */
export function possibleStates(model: AnyModel, operations: readonly Operation[], failing: Operation): unknown[] {
  if (operations.some(({ f }) => model.rule(f)?.begin !== undefined)) return [];
  const checked = operations.find(({ id }) => id === failing.id) ?? failing;
  const found = new Map<string, unknown>();
  const configurations = new Map([['', { left: operations, state: model.init(failing.key) as unknown }]]);
  // Map iteration also visits the entries added during the loop.
  for (const { left, state } of configurations.values()) {
    const firstReturn = left.reduce((first, one) => Math.min(first, one.return), Infinity);
    for (const next of left.filter(({ call }) => call < firstReturn)) {
      const states = after(model, state, next);
      if ((next === checked && states.length > 0) || configurations.size * operations.length > WORK_MAX) return [];
      if (next === checked) found.set(identityOfState(model, state), state);
      const rest = left.filter((one) => one !== next);
      for (const one of states)
        configurations.set(`${rest.map(({ id }) => id).join()} ${identityOfState(model, one)}`, {
          left: rest,
          state: one,
        });
    }
  }
  return [...found.values()];
}
