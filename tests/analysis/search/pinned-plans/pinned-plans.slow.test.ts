import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { planHashes } from './plan-hashes.js';

it('seeds have the pinned plans and runs', async () => {
  expect(await planHashes()).toEqual(JSON.parse(readFileSync(new URL('plans.json', import.meta.url), 'utf8')));
});
