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

// CI has that folder, so it would not notice such a test.
it('no quick test needs the data beside the repository unless it can skip', () => {
  const readers = quick.filter((path) => !path.startsWith('tests/tidy/') && /\.\.\/shared\//.test(tree.get(path)));
  expect(readers).not.toEqual([]);
  expect(readers.filter((path) => !tree.get(path).includes('.skipIf('))).toEqual([]);
});

it('every test that changes how modules load is listed as isolated in vitest.config.ts', () => {
  const mocking = [...tree.keys()].filter(
    (path) => /^tests\/.*\.test\.tsx?$/.test(path) && /\bvi\.(mock|doMock|hoisted)\(/.test(tree.get(path)),
  );
  expect(mocking).not.toEqual([]);
  expect(mocking.filter((path) => !tree.get('vitest.config.ts').includes(`'${path}'`))).toEqual([]);
});

it.each(sourceModules())('%s/ has quick tests', (module) => {
  expect(quick.filter((path) => path.startsWith(`tests/${module}/`))).not.toEqual([]);
});
