import type { FigureOf } from '../parts/figure.js';
import { showValue } from '../parts/values.js';
import type { Transactions } from './shape.js';

/** Shows the versions and locks of each key, and the running transactions. */
export const transactionsFigure: FigureOf<Transactions> = ({ volatile }) => {
  if (volatile === null) return { facts: {} };
  const { versions, locks, running, commits } = volatile;
  const cells = [...versions].flatMap(([key, all]) =>
    all.map(({ at, by, value }) => ({
      text: `${key}=${Array.isArray(value) ? `[${value.map(showValue).join(' ')}]` : showValue(value)}`,
      group: `T${by}`,
      isFinal: at !== null,
    })),
  );
  const locked = [...locks].flatMap(([key, { holders, queue }]) => [
    ...holders.map(({ id, mode }) => ({ text: `${key} ${mode}`, group: `T${id}`, isFinal: true })),
    ...queue.map(({ id, mode }) => ({ text: `${key} ${mode}?`, group: `T${id}` })),
  ]);
  return {
    facts: { commits, running: running.size === 0 ? null : [...running.keys()].map((id) => `T${id}`).join(' ') },
    rows: [{ cells }, ...(locked.length === 0 ? [] : [{ cells: locked }])],
  };
};
