import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { compileCached } from '../../../host/input/loading/compile-cache.js';
import { Workplace } from '../cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const cached = (folder: string, key: string, code: string, error?: Error): string =>
  compileCached(key, () => ({ code, error }), place.path(folder)).code;

it('compiles once for each key, unless compiling fails', () => {
  expect(cached('once', 'a', 'failed', new Error('syntax'))).toBe('failed');
  expect([cached('once', 'a', 'first'), cached('once', 'a', 'second')]).toEqual(['first', 'first']);
});

it('has a limited number of entries, and never confuses keys that share one', () => {
  const keys = Array.from({ length: 300 }, (_, i) => String(i));
  expect(keys.map((key) => cached('full', key, key))).toEqual(keys);
  expect(readdirSync(place.path('full')).length).toBeLessThan(keys.length);
});

it('ignores a partly written entry', () => {
  cached('torn', 'a', 'first');
  const file = join(place.path('torn'), ...readdirSync(place.path('torn')));
  writeFileSync(file, readFileSync(file).subarray(0, -1));
  expect(cached('torn', 'a', 'second')).toBe('second');
});

it('works without a writable folder', () => {
  expect(cached(place.write('file', ''), 'a', 'first')).toBe('first');
});
