import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { applyChanges } from '../../../engine/index.js';

it('shares unchanged parts with the previous state', () => {
  const before = {
    durable: { log: [{ n: 1 }, { n: 2 }], term: 1 },
    volatile: { votes: new Map([['n1', { term: 1 }]]) },
  };
  const after = applyChanges(before, [
    { path: ['durable', 'log', 1, 'n'], to: 3 },
    { path: ['durable', 'term'], to: 2 },
  ]) as typeof before;
  expect(after.durable).toEqual({ log: [{ n: 1 }, { n: 3 }], term: 2 });
  expect(after.durable.log[0]).toBe(before.durable.log[0]);
  expect(after.volatile).toBe(before.volatile);
  expect(before.durable.log[1]).toEqual({ n: 2 });
});

it('starts from undefined and creates missing parents', () => {
  const first = applyChanges(undefined, [{ path: ['durable'], to: { log: [1, 2] } }]);
  expect(first).toEqual({ durable: { log: [1, 2] } });
  expect(
    applyChanges(first, [{ path: ['volatile', 'votes', 'n1'], to: true }, { path: ['durable', 'log', 1] }]),
  ).toEqual({
    durable: { log: [1] },
    volatile: { votes: { n1: true } },
  });
});

it('does not modify or freeze its arguments, even when a change edits a value that an earlier one assigned', () => {
  const before = { volatile: { votes: new Map([['n1', { term: 1 }]]) } };
  const durable = { log: [1] };
  const after = applyChanges(before, [
    { path: ['durable'], to: durable },
    { path: ['durable', 'log', 1], to: 2 },
    { path: ['volatile', 'votes', 'n1', 'term'], to: 2 },
  ]);
  expect(after).toEqual({ durable: { log: [1, 2] }, volatile: { votes: new Map([['n1', { term: 2 }]]) } });
  expect([before, durable]).toEqual([{ volatile: { votes: new Map([['n1', { term: 1 }]]) } }, { log: [1] }]);
  expect([before, before.volatile, durable, durable.log, after].some(Object.isFrozen)).toBe(false);
});

it('gives the same state for a batch as for one change at a time', async () => {
  const path = fc.array(fc.constantFrom('a', 'b'), { maxLength: 3 });
  const to = fc.constantFrom(1, { a: { b: 2 } }, new Map([['b', { a: 3 }]]));
  const change = fc.record({ path, to }, { requiredKeys: ['path'] });
  await fc.assert(
    fc.property(fc.array(change), (changes) => {
      const start = { a: { a: {} } };
      expect(applyChanges(start, changes)).toEqual(changes.reduce((state, one) => applyChanges(state, [one]), start));
    }),
    { seed: 1, numRuns: 500 },
  );
});
