import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deepCopy } from '../../../../analysis/search/explore/model/deep-copy.js';
import { encode, hashOf } from '../../../../analysis/search/explore/model/encoding.js';
import { declarationsOf, FieldRules } from '../../../../analysis/search/explore/model/field-rules.js';

const { value: values } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, undefined, true, false, 0, 1, -1, 0.5, 4_294_967_296, 1n, '', '1', 'a', 'ab', 'a\0', 'null'),
    fc.array(tie('value'), { maxLength: 2 }),
    fc.array(tie('value'), { maxLength: 2 }).map((items) => new Set(items)),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 2 }).map((entries) => new Map(entries)),
    fc.dictionary(fc.constantFrom('a', 'b'), tie('value'), { noNullPrototype: true }),
  ),
}));

/** Returns a string that differs exactly between different values. */
function spelled(value: unknown, isOrdered: boolean): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify([typeof value, String(value)]);
  const items = (Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.entries(value)).map((item) =>
    spelled(item, isOrdered),
  );
  return `${value.constructor.name}(${(isOrdered || Array.isArray(value) ? items : items.sort()).join()})`;
}

const rulesOf = (exploration: object) => new FieldRules(declarationsOf({ exploration } as never));

describe('encode', () => {
  it.each([true, false])('is equal exactly for equal values, with isOrdered %s', async (isOrdered) => {
    const samples = await fc.sample(values, { seed: 1, numRuns: 3_000 });
    const rules = isOrdered ? FieldRules.NONE : FieldRules.UNORDERED;
    const encodings = samples.map((value) => encode(value, rules));
    const spellings = samples.map((value) => spelled(value, isOrdered));
    const pairs = new Set(encodings.map((encoding, i) => encoding + spellings[i]));
    expect(pairs.size).toBeGreaterThan(500);
    expect([new Set(encodings).size, new Set(spellings).size]).toEqual([pairs.size, pairs.size]);
    expect(samples.map((value) => encode(deepCopy(value), rules))).toEqual(encodings);
  });

  it('applies the rules for a field together with those for any field', () => {
    const rules = rulesOf({
      sets: ['volatile.*.votes'],
      ignored: ['volatile.a.note'],
      saturating: { 'volatile.*.count': 2 },
    }).at('volatile');
    const isSame = (x: object, y: object): boolean => encode(x, rules) === encode(y, rules);
    expect(isSame({ a: { votes: [1, 2], note: 1, count: 2 } }, { a: { votes: [2, 1], note: 2, count: 9 } })).toBe(true);
    expect(isSame({ b: { note: 1 } }, { b: { note: 2 } })).toBe(false);
    expect(isSame({ a: { count: 1 } }, { a: { count: 2 } })).toBe(false);
    expect(isSame({ a: { votes: [1, 1, 2] } }, { a: { votes: [1, 2, 2] } })).toBe(false);
  });

  it('keeps the positions of the items in a sparse list', () => {
    const leaders = (term: number): string[] => Object.assign([], { [term]: 'n1', length: 4 });
    expect(encode(leaders(2))).not.toBe(encode(leaders(3)));
  });

  it('copies and encodes a memory with a cycle', () => {
    const ring: { next: unknown } = { next: null };
    ring.next = ring;
    const copy = deepCopy(ring);
    expect([copy === ring, copy.next === copy, encode(copy)]).toEqual([false, true, encode(ring)]);
    expect(encode({ next: ring })).not.toBe(encode(ring));
  });
});

it('sums of the hashes of similar parts collide about as often as random numbers do', () => {
  const hashes = ['n1', 'n2', 'n3'].map((id) =>
    Array.from({ length: 40 }, (_, term) =>
      hashOf('node', encode({ id, votes: new Set([term, 99]) }, FieldRules.NONE)),
    ),
  );
  // 64,000 random numbers of 24 bits have 122 collisions on average. Those of sums come in clusters, so they vary more.
  for (const half of [0, 1]) {
    const sums = hashes.reduce((all, slot) => all.flatMap((sum) => slot.map((hash) => sum + hash[half]!)), [0]);
    for (const shift of [0, 8])
      expect(64_000 - new Set(sums.map((sum) => (sum >> shift) & 0xffffff)).size).toBeLessThan(400);
  }
});
