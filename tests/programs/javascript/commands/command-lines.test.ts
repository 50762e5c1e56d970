import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { commandProgram, whyNoCommand } from '../../../../programs/command-program.js';
import { folderWith, printed, runPrograms, type Setup } from '../../programs.js';

const SHOW = 'console.log([process.env.A, ...process.argv.slice(2)].join("|"))';
const PROJECT = {
  'package.json': JSON.stringify({
    name: 'app',
    main: 'dist/main',
    scripts: {
      start: 'A=$npm_package_name node dist/main',
      prejob: 'echo $npm_lifecycle_event',
      job: 'tool x',
      postjob: 'echo after',
      piped: 'node . | tool',
      loop: 'npm run loop',
    },
  }),
  'dist/main.js': SHOW,
  'typed.ts': `let unused: number; ${SHOW}`,
  'test/a b.js': SHOW,
  'set.cjs': 'process.env.A = "required"',
  'set.mjs': 'await 0; process.env.A += " imported"',
  '.env.example': 'A=file',
  'db/migrate.js': 'globalThis.old = 1; setTimeout(() => require("fs").writeFileSync("state", "migrated"), 9)',
  'node_modules/@x/cli/package.json': '{ "bin": { "tool": "run" } }',
  'node_modules/@x/cli/run': `#!/usr/bin/env node\n${SHOW}`,
  'node_modules/.bin/tool': '#!/bin/sh\nexec node  "$basedir/../@x/cli/run" "$@"\n',
  'node_modules/.bin/wrap': `#!/usr/bin/env node
    require('child_process').spawn(process.argv[2], process.argv.slice(3), { stdio: 'inherit', env: { A: 'wrapped' } })`,
};

const scenarioFile = (): string => join(folderWith(PROJECT), 'test/scenario.yaml');
const run = (programs: string, setup: Setup = {}) =>
  runPrograms({}, { ...setup, define: { base: scenarioFile(), programs, env: { B: 'b c', MAIN: 'dist/main' } } });

test.each([
  ['./a b.js', ''],
  ['../dist/main.js start --port 8080', '|start|--port|8080'],
  ['A=1 node --max_old_space_size=99 $MAIN $B "$B" ${C:-d}', '1|b|c|b c|d'],
  ['node --env-file .env.example --env-file-if-exists=none .', 'file'],
  ['NODE_OPTIONS="-r ./set.cjs" node --import ./set.mjs .', 'required imported'],
  ['cd dist && node -p "process.cwd()"', '/data/dist'],
  ['npm start --silent -- -x', 'app|-x'],
  ['yarn job -y', 'prejob,|x|-y,after'],
  ['pnpm tool 1 && npx -y @x/cli@2 2', '|1,|2'],
  ['tsx watch typed.ts 1; ts-node -T -r tsconfig-paths/register typed 2; node --import tsx typed.ts 3', '|1,|2,|3'],
  ['nodemon -w src --exec tsx typed.ts 1', '|1'],
  ['for n in 1 2; do if [ -d dist ]; then tool $(echo $n | tr 1 x); fi; done', '|x,|2'],
  ['wrap tool 1', 'wrapped|1'],
  ['node -e "process.exit(1)" && echo no || echo yes', 'yes'],
  [`node db/migrate && node -p "require('fs').readFileSync('state') + typeof old"`, 'migratedundefined'],
])('%s', async (line, output) => {
  const result = await run(line);
  expect(result.result.violations).toEqual([]);
  expect(printed(result).join()).toBe(output);
});

test.each([
  ['npm run nope', /package\.json has no script "nope"; its scripts: start, /],
  ['npm run piped', /in the script "piped": node in a pipeline.* is not supported/],
  ['npm run loop', /calls itself/],
  ['npm ci && npm start', /npm ci is not supported/],
  ['tool && node build/main', /there is no file .*build\/main/],
  ['node --frob .', /the flag --frob of node/],
  ['python app.py', /python: command not found/],
  ['node "x', /syntax error at column/],
  ['mkdir -m 700 a && node .', /the option -m of mkdir is not supported/],
  ['node . {a,b}', /the shell syntax "{a,b}" is not supported/],
  ['node . &', /not supported/],
])('%s is rejected before the run', (line, message) => {
  expect(whyNoCommand(line, scenarioFile())).toMatch(message);
});

test('a failed command fails the node, the last command receives signals, and a restart repeats the line', async () => {
  const failed = await run('node -e "process.exit(4)" && tool');
  expect(failed.result.violations[0]!.message).toContain('exited with status 4');
  const server = "setTimeout(() => {}, 2000); process.on('SIGTERM', console.log)";
  const stopped = await run(`tool 1 && node -e "${server}"`, { faults: [{ do: 'shutdown', target: 'n1', at: '1s' }] });
  expect(printed(stopped)).toEqual(['|1', 'SIGTERM 15', '|1']);
});

test('a command that keeps the next one from starting is a warning', async () => {
  const { warnings } = await run('node -e "setInterval(() => {}, 5000)" && tool');
  expect(JSON.stringify(warnings)).toContain('the next command cannot start');
});

test('the files of every command are inputs of a campaign', () => {
  const scenario = scenarioFile();
  expect(commandProgram('wrap node db/migrate && npm start', scenario).inputs).toEqual(
    ['package.json', 'db/migrate.js', 'dist/main.js'].map((name) => join(scenario, '../..', name)),
  );
});

test('mkdir creates a folder on the simulated disk, also for a child process', async () => {
  const write = `const fs = require('fs'); fs.writeFileSync('x', ''); require('child_process').execSync('mkdir b'); fs.readdirSync('/data/var/a').sort().join()`;
  expect(printed(await run(`mkdir -p var/a && cd var/a && node -p "${write}"`))).toEqual(['b,x']);
  expect(existsSync(join(scenarioFile(), '../../var'))).toBe(false);
  const again = await run('mkdir dist 2>/dev/null || tool exists; tool end');
  expect(printed(again)).toEqual(['|exists', '|end']);
});

test('a line exports nothing, expands patterns and has utilities', async () => {
  const child = `require('child_process').spawnSync('mkdir a', { shell: true }).status`;
  const line = `A=1; tool *.cjs; node -p "${child}"`;
  const setup = { define: { base: scenarioFile(), programs: line } };
  expect(printed(await runPrograms({}, setup))).toEqual(['|set.cjs', '0']);
});

test('any line is accepted or rejected with a reason', async () => {
  const scenario = scenarioFile();
  const words = 'node npm yarn npx nodemon env sh cd exec run start constructor . -r -e -c -- --prefix --config A=1 &&';
  const unit = fc.constantFrom(...words.split(' ').map((word) => `${word} `), ...'"\'$(){}<>|;\\`\0'.split(''));
  await fc.assert(
    fc.property(fc.string({ unit }), (line) => whyNoCommand(line, scenario) !== ''),
    { seed: 1, numRuns: 500 },
  );
});
