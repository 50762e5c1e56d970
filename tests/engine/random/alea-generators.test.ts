import * as fc from 'fast-check';
import alea from 'seedrandom/lib/alea.js';
import { expect, it } from 'vitest';
import { AleaGenerators, firstNumbers } from '../../../engine/random/alea-generators.js';

it('matches seedrandom for any seed and any interleaving of draws', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.string(), { minLength: 1, maxLength: 40 }),
      fc.array(fc.nat(), { maxLength: 200 }),
      (seeds, turns) => {
        const ours = new AleaGenerators();
        const mine = seeds.map((seed) => ours.seed(-1, seed));
        const theirs = seeds.map((seed) => alea(seed));
        for (const turn of turns) {
          const which = turn % seeds.length;
          expect(ours.next(mine[which]!)).toBe(theirs[which]!());
        }
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

it('computes the first number of any seed without a generator', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.string(), (prefix, rest) => {
      expect(firstNumbers(prefix)(rest)).toBe(alea(prefix + rest)());
    }),
    { seed: 1 },
  );
});

it('still matches seedrandom after a million draws', () => {
  const ours = new AleaGenerators();
  const mine = ours.seed(-1, 'long');
  const theirs = alea('long');
  let same = true;
  for (let i = 0; i < 1_000_000; i++) same &&= ours.next(mine) === theirs();
  expect(same).toBe(true);
});

it('starts a fresh sequence when a generator is reused or reseeded', () => {
  const ours = new AleaGenerators();
  const first = ours.seed(-1, 'a');
  ours.next(first);
  ours.release(first);
  const second = ours.seed(-1, 'b');
  expect(second).toBe(first);
  expect(ours.next(second)).toBe(alea('b')());
  expect(ours.next(ours.seed(second, 'c'))).toBe(alea('c')());
});
