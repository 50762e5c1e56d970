import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { folderWith, printed, runPrograms } from '../../programs.js';
import { lacksPackages, PACKAGES } from '../../test-packages.js';

const read = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');

// Each `.txt` file is the output of its program on the real library: better-sqlite3 12.11.1, sqlite3 5.1.7, libsql
// 0.5.29 or Node 26. The test also runs that library if it can. `npm rebuild --prefix tests/programs/packages` builds
// the first two.
describe.each([
  ['better-sqlite3', lacksPackages, existsSync(join(PACKAGES, 'better-sqlite3/build/Release/better_sqlite3.node'))],
  ['sqlite3', lacksPackages, existsSync(join(PACKAGES, '@vscode/sqlite3/build/Release/vscode-sqlite3.node'))],
  ['libsql', lacksPackages, true],
  ['node-sqlite', false, true],
])('%s', (name, isMissing, hasReal) => {
  const files = { 'main.cjs': read(`${name}.cjs`), 'show.cjs': read('show.cjs') };
  const expected = read(`${name}.txt`).trimEnd().split('\n');

  test.skipIf(isMissing)('has the recorded results, types and errors', async () => {
    expect(printed(await runPrograms(files))).toEqual(expected);
    if (!hasReal) return;
    const { stdout } = await promisify(execFile)(process.execPath, ['main.cjs'], { cwd: folderWith(files) });
    expect(stdout.trimEnd().split('\n')).toEqual(expected);
  });
});
