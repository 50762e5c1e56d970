import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkTransactions } from '../../../checkers/verdict/check.js';
import { a, inTurn, r, type Step } from './transactions-history.js';

type Transaction = readonly [session: number, steps: Step[]];

function ordersOf(items: number[]): number[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((one) => ordersOf(items.filter((other) => other !== one)).map((rest) => [one, ...rest]));
}

const appended = (steps: Step[], key: string) =>
  steps.flatMap(([f, k, item]) => (f === 'append' && k === key ? [item] : []));

/** The definition: in some commit order, each read returns the appends of its causal past, and then its own. */
function isCausal(all: Transaction[]): boolean {
  const indices = [...all.keys()];
  const readsFrom = (t: number, u: number): boolean =>
    all[t]![1].some(
      ([f, key, list]) => f === 'r' && appended(all[u]![1], key).some((one) => (list as unknown[]).includes(one)),
    );
  const causes = (t: number) =>
    indices.filter((u) => u !== t && ((u < t && all[u]![0] === all[t]![0]) || readsFrom(t, u)));
  const pasts = indices.map((t) => new Set(causes(t)));
  for (const past of pasts) for (const u of past) for (const cause of causes(u)) past.add(cause);
  return ordersOf(indices).some((order) =>
    order.every((t, at) => {
      const past = order.slice(0, at).filter((u) => pasts[t]!.has(u));
      const [seen, own] = [past.flatMap((u) => all[u]![1]), all[t]![1]];
      const isRight = ([f, key, list]: Step, i: number): boolean =>
        f !== 'r' || JSON.stringify(list) === JSON.stringify(appended([...seen, ...own.slice(0, i)], key));
      return past.length === pasts[t]!.size && own.every(isRight);
    }),
  );
}

it('decides causal consistency of diverging lists as its definition does', async () => {
  const read = fc.shuffledSubarray([1, 2, 3]).map((list) => r('x', list));
  const optional = (step: fc.Arbitrary<Step>) => fc.oneof({ arbitrary: fc.constant([]), weight: 5 }, fc.tuple(step));
  const writer = (item: number) =>
    fc
      .tuple(optional(read), optional(read))
      .map(([before, after]) => [...before, a('x', item), a('y', item), ...after]);
  const other = optional(fc.shuffledSubarray([1, 2, 3]).map((list) => r('y', list)));
  const reader = fc.tuple(read, other).map(([first, rest]) => [first, ...rest]);
  const parts = [writer(1), writer(2), writer(3), reader, reader].map((steps) => fc.tuple(fc.nat(5), steps));
  const merged = { ok: 0, violation: 0, undecided: 0 };
  for (const all of await fc.sample(fc.tuple(...parts), { seed: 1, numRuns: 600, plugins: [fc.unbiased()] })) {
    const { verdict, text } = checkTransactions(inTurn(...all), { consistency: 'causal' });
    expect(verdict, JSON.stringify(all)).toBe(isCausal(all) ? 'ok' : 'violation');
    if (text().includes('replicas merge')) merged[verdict]++;
  }
  expect(Math.min(merged.ok, merged.violation)).toBeGreaterThan(5);
});
