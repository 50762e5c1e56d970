import { readFileSync } from 'node:fs';
import { subset } from 'semver';
import { expect, it } from 'vitest';

const { packages } = JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'));

it('every locked package supports each version of Node that splitbrain does', () => {
  const supported = packages[''].engines.node;
  const narrower = Object.keys(packages).filter((path) => !subset(supported, packages[path].engines?.node ?? '*'));
  expect(narrower).toEqual([]);
});
