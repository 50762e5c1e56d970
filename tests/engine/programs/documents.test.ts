import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { differenceOf, occurrenceTest, partInWords } from '../../../engine/programs/documents.js';

test.each([
  ['a field', { a: { b: 1 } }, { a: { b: 2 } }, ['1 at document.a.b', '2 at document.a.b']],
  ['a missing field', { a: 1 }, { a: 1, toString: null }, [undefined, 'null at document.toString']],
  ['an element that shifts the others', [1, 2, 3], [1, 3], ['2 in document', undefined]],
  ['a repeated element', [1, 1], [1], ['2 copies of 1 in document', undefined]],
  ['a field of an element', [0, { v: 1 }], [0, { v: 2 }], ['1 at document[1].v', '2 at document[1].v']],
  ['the order', [0, 1, 2], [0, 2, 1], ['1 before 2 in document', '2 before 1 in document']],
  ['a type', [1], ['1'], ['1 in document', '"1" in document']],
  ['a passage', { text: 'ad' }, { text: 'abcd' }, [undefined, '"bc" in document.text']],
])('documents that differ in %s', (_, first, second, parts) => {
  expect(differenceOf(first, second).map((part) => part && partInWords(part))).toEqual(parts);
});

test('any two documents have a difference with a part, unless they are equal', async () => {
  const document = fc.json({ maxDepth: 3 }).map((text) => JSON.parse(text));
  const similar = fc.array(fc.oneof(fc.nat(2), fc.array(fc.nat(1), { maxLength: 2 })), { maxLength: 4 });
  const pair = fc.oneof(fc.tuple(document, document), fc.tuple(similar, similar));
  await fc.assert(
    fc.property(pair, ([first, second]) => {
      const parts = differenceOf(first, second)?.filter((part) => part !== undefined) ?? [];
      expect(parts.length === 0).toBe(JSON.stringify(first) === JSON.stringify(second));
    }),
    { seed: 1 },
  );
});

test('a value occurs as an element, a key or a word, but not as a part of another number', () => {
  const occurs = occurrenceTest({ list: [1, { id: 'a' }], 'item-2': true, text: '3, buy milk; 17' });
  expect([1, 2, 3, { key: 'a' }, 'buy milk'].map(occurs)).toEqual([true, true, true, true, true]);
  expect([7, 0, 'mil'].map(occurs)).toEqual([false, false, false]);
});
