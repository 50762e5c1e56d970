import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ddmin } from '../../../analysis/diagnosis/shrink/ddmin.js';

const items = Array.from({ length: 60 }, (_, i) => i);

/** A list fails if it contains every item of at least one group. */
function failing(groups: readonly (readonly number[])[]): {
  readonly fails: (list: readonly number[]) => boolean;
  readonly first: (lists: readonly (readonly number[])[]) => Promise<number>;
} {
  const fails = (list: readonly number[]): boolean =>
    groups.some((group) => group.every((item) => list.includes(item)));
  return { fails, first: (lists) => Promise.resolve(lists.findIndex(fails)) };
}

it('returns a failing list from which no single item can be removed', async () => {
  const group = fc.uniqueArray(fc.nat(59), { maxLength: 6 });
  await fc.assert(
    fc.property(fc.array(group, { minLength: 1, maxLength: 3 }), async (groups) => {
      const { fails, first } = failing(groups);
      const left = await ddmin(items, first);
      expect(fails(left)).toBe(true);
      for (const item of left) expect(fails(left.filter((one) => one !== item))).toBe(false);
    }),
    { seed: 3, numRuns: 200 },
  );
});

it('needs few runs when only a few items of a long list matter', async () => {
  const { first } = failing([[17, 1_300]]);
  let runs = 0;
  const counting = (lists: readonly (readonly number[])[]): Promise<number> => {
    runs += lists.length;
    return first(lists);
  };
  const long = Array.from({ length: 2_000 }, (_, i) => i);
  expect(await ddmin(long, counting)).toEqual([17, 1_300]);
  expect(runs).toBeLessThan(100);
});

it('stops at the given chunk size', async () => {
  const { first } = failing([[10]]);
  expect((await ddmin(items, first, 8)).length).toBeLessThan(16);
});
