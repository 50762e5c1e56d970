import { join } from 'node:path';
import { expect, test } from 'vitest';
import { notCheckedIn } from '../../../../harness/check/coverage.js';
import { folderWith, printed, runPrograms } from '../../programs.js';

test('SPLITBRAIN_SHOW_FILES shows the listed entries, and no others', async () => {
  const main = `const fs = require('fs');
    console.log(fs.readFileSync('db/seed.db') + fs.readFileSync('data/a/b'), fs.existsSync('db/seed.db-wal'));`;
  const files = { 'main.js': main, 'db/seed.db': 'x', 'db/seed.db-wal': 'old', 'data/a/b': 'y' };
  const run = await runPrograms(files, { define: { env: { SPLITBRAIN_SHOW_FILES: 'db/seed.db, ./data/,' } } });
  expect(printed(run)).toEqual([
    expect.stringMatching(/seed\.db-wal starts absent.*SPLITBRAIN_SHOW_FILES/),
    'xy false',
  ]);
});

test.each([
  { listed: '', output: 'undefined [] false' },
  { listed: 'config', output: 'undefined [] false' },
  { listed: './.env, config/n1.env', output: 'one [A=private] true' },
])('private files of variables are read only if they are listed, here "$listed"', async ({ listed, output }) => {
  const main = `const fs = require('fs');
    console.log(process.env.NAME, '[' + fs.readFileSync('.env') + ']', fs.existsSync(__dirname + '/config/n1.env'));`;
  const files = { 'package.json': '{}', 'main.js': main, '.env': 'A=private', 'config/n1.env': 'NAME=one' };
  const define = { programs: 'node --env-file=config/n1.env main.js', env: { SPLITBRAIN_SHOW_FILES: listed } };
  const base = join(folderWith(files), 'scenario.yaml');
  expect(printed(await runPrograms({}, { define: { ...define, base } })).at(-1)).toBe(output);
});

test.each([
  { programs: 'node --env-file=n1.env -e 0', gaps: ['the settings in n1.env'] },
  { programs: `node -e "require('fs').existsSync('.env')"`, gaps: ['the settings in .env'] },
  { programs: `node --env-file=n2.env -e "require('fs').existsSync('.env.local')"`, gaps: [] },
])('a hidden file is reported if it exists, and $programs looks for it', async ({ programs, gaps }) => {
  const base = join(folderWith({ 'package.json': '{}', '.env': 'A=1', 'n1.env': 'B=2' }), 'scenario.yaml');
  const { coverage } = await runPrograms({}, { define: { programs, base } });
  expect(
    notCheckedIn(coverage)
      .map(({ check }) => check)
      .filter((check) => check.includes('.env')),
  ).toEqual(gaps);
});
