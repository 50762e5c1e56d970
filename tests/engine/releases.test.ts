import { expect, it } from 'vitest';
import { RELEASES } from '../../engine/releases.js';
import { VERSION } from '../../harness/version.js';
import { readFileSync } from 'node:fs';

it('has a row for this version, and for every release in the changelog', () => {
  const changelog = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
  const released = changelog.match(/(?<=^## )\d+\.\d+\.\d+/gm) ?? [];
  expect(Object.keys(RELEASES)).toEqual(expect.arrayContaining([VERSION, ...released]));
});
