import { afterEach, expect, it, vi } from 'vitest';
import type * as Optional from '../optional.js';

afterEach(() => void vi.unstubAllEnvs());

/** The module reads the mode as it loads, so each mode needs its own copy. */
function loadedIn(mode: string): Promise<typeof Optional> {
  vi.stubEnv('SPLITBRAIN_TEST_MODE', mode);
  return import(new URL(`../optional.ts?${mode}`, import.meta.url).href);
}

const CASES = ['a', 'b', 'c', 'd', 'e'];

it.each(['rest', 'all', 'test'])('the mode %s runs every sweep in full', async (mode) => {
  const { byTier, NIGHTLY, sampled } = await loadedIn(mode);
  expect(byTier(20, 200)).toBe(200);
  expect(sampled(CASES, { every: 3 })).toEqual(CASES);
  expect(NIGHTLY).toEqual({});
});

it('the default tier runs a sample, which is never empty', async () => {
  const { byTier, sampled } = await loadedIn('default-tier');
  expect(byTier(20, 200)).toBe(20);
  expect(sampled(CASES, { every: 3, from: 1 })).toEqual(['b', 'e']);
  expect(sampled(CASES, { every: 9, from: 7 })).toEqual(['c']);
});
