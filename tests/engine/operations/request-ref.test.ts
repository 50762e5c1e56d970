import { expect, it } from 'vitest';
import { clientOfRef, formatRef, parseRef } from '../../../engine/operations/request-ref.js';

it('reads back the parts of a ref', () => {
  const ref = formatRef('c12', 1_907, 30);
  expect(parseRef(ref)).toEqual([1_907, 30]);
  expect(clientOfRef(ref)).toBe(11);
});

it('does not read a damaged ref as that of another request', () => {
  expect(parseRef('c1#1:.2')).toEqual([NaN, 2]);
  expect(parseRef('c1#17./')).toEqual([17, NaN]);
});

it.each(['n1#1.1', 'c01#1.1', 'c0#1.1', 'c1x#1.1', 'c#1.1', 'c1'])('finds no client in %s', (ref) => {
  expect(clientOfRef(ref)).toBe(-1);
});
