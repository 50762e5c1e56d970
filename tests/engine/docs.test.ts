import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const ROOT = path.resolve(import.meta.dirname, '../..');
const text = readFileSync(path.join(ROOT, 'docs/internals/engine.md'), 'utf8');

it('docs/internals/engine.md names only files that exist', () => {
  const named = new Set([...text.matchAll(/`((?:[a-z]+\/)?[a-z-]+)\.ts`/g)].map(([, name]) => name!));
  for (const name of named) expect(existsSync(path.join(ROOT, `engine/${name}.ts`)), name).toBe(true);
  expect(named.size).toBeGreaterThan(0);
});
