import { expect, it } from 'vitest';
import { sourceModules } from '../../bin/build-stamp.js';
import { SLOW_TESTS } from '../slow-tests.js';
import { readTree } from './repository.js';

const tree = readTree();
const quick = [...tree.keys()].filter((path) => /^tests\/.*\.test\.tsx?$/.test(path) && !SLOW_TESTS.includes(path));

it('every slow test exists', () => {
  expect(SLOW_TESTS.filter((path) => !tree.has(path))).toEqual([]);
});

it('no quick test needs a browser', () => {
  expect(
    quick.filter((path) => /from '[^']*(\/page-browser\.js|\/browsers\.js|playwright-core)'/.test(tree.get(path))),
  ).toEqual([]);
});

it.each(sourceModules())('%s/ has quick tests', (module) => {
  expect(quick.filter((path) => path.startsWith(`tests/${module}/`))).not.toEqual([]);
});
