import { expect, it } from 'vitest';
import { changesBetween } from '../../engine/trace/changes.js';
import { changesInWords } from '../../fuzz/explain/changes-in-words.js';

function told(was: readonly string[], is: readonly string[]): string[] {
  const [before, after] = [was, is].map((log) => ({ durable: { log }, volatile: {} }));
  return changesInWords({ changes: changesBetween(before, after), before, after, marked: undefined });
}

it('tells a log that has lost its beginning from one whose entries were overwritten', () => {
  expect(told(['a', 'b', 'c'], ['c', 'd'])).toEqual(['log loses its first 2 items, and gets d']);
  expect(told(['a', 'b'], ['c'])).toEqual(['log loses all its 2 items, and gets c']);
  expect(told(['a', 'b'], ['a', 'c'])).toEqual(['log[1] was b, is c']);
  expect(told(['a', 'b', 'c'], ['a', 'b'])).toEqual(['log[2] was c, is gone']);
});
