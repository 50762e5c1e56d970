import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { cachedHash } from '../../../../programs/javascript/hashing/hash-cache.js';
import { hashActivity } from '../../../../base/node/tool-activity.js';
import { folderWith, printed, runPrograms } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';

function watchHashes() {
  const computed = vi.fn<() => void>();
  hashActivity.subscribe(computed);
  onTestFinished(() => void hashActivity.unsubscribe(computed));
  return computed;
}

describe.skipIf(lacksPackages)('password hashes', () => {
  test('equal those of the real addons, with one digest for a cold and a warm cache', async () => {
    const files = { 'main.cjs': readFileSync(new URL('cases/hashes.cjs', import.meta.url), 'utf8') };
    const real = execFileSync(process.execPath, ['main.cjs'], { cwd: folderWith(files), encoding: 'utf8' });
    const runs = [await runPrograms(files), await runPrograms(files)];
    for (const run of runs) expect(printed(run)).toEqual(real.trimEnd().split('\n'));
    expect(runs[1]!.result.digest).toBe(runs[0]!.result.digest);
  });

  test.each([
    `require('bcrypt').hash('a', 4)`,
    `require('bcryptjs').hash('a', 4)`,
    `(await import('bcryptjs')).hashSync('b', 4)`,
    `require('argon2').hash('a', { memoryCost: 64 })`,
    `require('@node-rs/argon2').hash('a', { memoryCost: 64 })`,
    `{ const salt = node.randomBytes(16); return node.scryptSync('a', salt, 8, { N: 2 }).join(); }`,
    `{ const salt = crypto.getRandomValues(new Uint8Array(16));
       const key = await crypto.subtle.importKey('raw', Buffer.from('a'), 'PBKDF2', false, ['deriveBits']);
       const options = { name: 'PBKDF2', hash: 'SHA-1', salt, iterations: 1 };
       return Buffer.from(await crypto.subtle.deriveBits(options, key, 64)).join(); }`,
  ])('differ between calls, nodes and restarts, but cost nothing in a second seed: %s', async (code) => {
    const program = `const node = require('crypto'), hash = async () => ${code};
      hash().then(console.log).then(hash).then(console.log);`;
    const setup = { nodes: 2, faults: [{ do: 'crash', target: 'n1', at: '1s', for: '1s' } as const] };
    const computed = watchHashes();
    for (const seed of ['1', '2']) {
      const lines = printed(await runPrograms(program, setup, { seed }));
      expect(new Set(lines).size).toBe(6);
      expect(computed).toHaveBeenCalledTimes(6);
    }
  });

  test('leave other random bytes to the seed', async () => {
    const program = `// scrypt needs a salt.\nconsole.log(require('crypto').randomBytes(16).join());`;
    expect(printed(await runPrograms(program, {}, { seed: '2' }))).not.toEqual(printed(await runPrograms(program)));
  });
});

test('the cache drops the hashes that were used least recently', () => {
  for (let i = 0; i <= 10_000; i++) cachedHash(['test', i], () => 'old');
  expect([1, 0].map((i) => cachedHash(['test', i], () => 'new'))).toEqual(['old', 'new']);
});
