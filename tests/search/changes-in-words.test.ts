import { expect, it } from 'vitest';
import type { Plain } from '../../engine/index.js';
import { changesBetween } from '../../engine/trace/changes.js';
import { changesInWords } from '../../search/explain/changes-in-words.js';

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

it('tells of a record the fields that differ', () => {
  const toldOf = (was: Plain, is: Plain): string[] => {
    const [before, after] = [was, is].map((replica) => ({ durable: { replica }, volatile: {} }));
    return changesInWords({ changes: changesBetween(before, after), before, after, marked: undefined });
  };
  const was = { epoch: 2, seq: 1, inSync: ['n1'] };
  expect(toldOf(was, { ...was, epoch: 3, seq: 0 })).toEqual(['replica was {epoch 2, seq 1}, is {epoch 3, seq 0}']);
  expect(toldOf(was, { ...was, seq: 5 })).toEqual(['replica.seq was 1, is 5']);
  expect(toldOf(was, { ...was, inSync: ['n1', 'n2'] })).toEqual(['replica.inSync gets n2']);
});
