import type { ScenarioInput } from '../../harness/schema/schema.js';

type Clients = NonNullable<ScenarioInput['clients']>;
type RequestedStep = readonly [f: 'r' | 'append' | 'w', key: string, value: string | null];

export const read = (key: string): RequestedStep => ['r', key, null];
export const append = (key: string): RequestedStep => ['append', key, '$unique'];
export const write = (key: string): RequestedStep => ['w', key, '$unique'];

/** Clients that repeatedly submit one of these transactions, chosen uniformly at random. */
export function clientsOf(transactions: readonly (readonly RequestedStep[])[], more: Partial<Clients> = {}): Clients {
  return {
    count: 6,
    operations: transactions.map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) })),
    think: { exponential: { mean: '10ms' } },
    timeout: '3s',
    ...more,
  };
}

/**
 * Transactions with a mix of conflicts: reads between writes, writes in opposite orders, read-modify-writes, and cycles
 * of two or three transactions.
 */
export const mixed: readonly (readonly RequestedStep[])[] = [
  [read('x'), append('y'), read('z')],
  [read('y'), append('x')],
  [append('x'), append('y')],
  [append('y'), append('z'), append('x')],
  [read('x'), append('x')],
  [read('z'), append('y'), append('z')],
  [read('x'), read('y'), read('z')],
  [append('z'), read('x'), read('z')],
];

/** Both transactions read x and y, and each writes a different one of the two keys, which produces write skew. */
export const skewed: readonly (readonly RequestedStep[])[] = [
  [read('x'), read('y'), append('x')],
  [read('x'), read('y'), append('y')],
];

/** Pairs of concurrent transactions, each pair using two items that do not exist yet. */
export const phantoms: NonNullable<ScenarioInput['script']> = Array.from({ length: 10 }, (_, i) => {
  const [one, other] = [`a${i + 1}`, `b${i + 1}`];
  const at = `${10 + 60 * i}ms`;
  return [
    { at, client: `c${2 * i + 1}`, request: 'txn', args: [[...read(one)], [...read(other)], [...append(one)]] },
    { at, client: `c${2 * i + 2}`, request: 'txn', args: [[...read(one)], [...read(other)], [...append(other)]] },
  ];
}).flat();
