import { describe, expect, it } from 'vitest';
import { append, countEach, definedFields, getOrInsert } from '../../base/maps.js';
import { isObject, isRecord, isStrings } from '../../base/objects.js';

describe('maps', () => {
  it('makes an item only once, even if it is falsy', () => {
    const map = new Map<string, number>();
    expect([getOrInsert(map, 'x', () => 0), getOrInsert(map, 'x', () => 1)]).toEqual([0, 0]);
  });

  it('returns the index of an appended item', () => {
    const lists = new Map<string, string[]>();
    expect([append(lists, 'x', 'a'), append(lists, 'y', 'b'), append(lists, 'x', 'c')]).toEqual([0, 0, 1]);
    expect(lists.get('x')).toEqual(['a', 'c']);
  });

  it('orders counts by their first items', () => {
    expect([...countEach('bab')]).toEqual([
      ['b', 2],
      ['a', 1],
    ]);
  });

  it('leaves out undefined fields, but not null ones', () => {
    expect(definedFields({ a: undefined, b: null, c: 1 }, ['a', 'b'])).toStrictEqual({ b: null });
  });
});

it.each([
  { value: null, accepted: [] },
  { value: 'a', accepted: [] },
  { value: {}, accepted: [isObject, isRecord] },
  { value: ['a'], accepted: [isObject, isStrings] },
  { value: ['a', 1], accepted: [isObject] },
])('classifies $value', ({ value, accepted }) => {
  expect([isObject, isRecord, isStrings].filter((accepts) => accepts(value))).toEqual(accepted);
});
