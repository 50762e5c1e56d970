import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sampled } from '../../../optional.js';
import { planHashes, SYSTEM_NAMES } from './plan-hashes.js';

const pinned = JSON.parse(readFileSync(new URL('plans.json', import.meta.url), 'utf8'));

it('every system is pinned', () => expect(Object.keys(pinned)).toEqual(SYSTEM_NAMES));

it.each(sampled(SYSTEM_NAMES, { every: 2 }))('seeds have the pinned plans and runs with %s', async (name) => {
  expect(await planHashes([name])).toEqual({ [name]: pinned[name] });
});
