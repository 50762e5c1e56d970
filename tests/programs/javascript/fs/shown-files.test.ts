import { join } from 'node:path';
import { expect, test } from 'vitest';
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
  expect(printed(await runPrograms({}, { define: { ...define, base } }))).toEqual([output]);
});
