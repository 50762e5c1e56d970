import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineScenario, runScenario } from '../../../../harness/index.js';
import { definePrograms } from '../../../../host/api/runtime.js';
import { inMacrotask } from '../../../../base/node/macrotask.js';
import { folderWith, printed, runPrograms } from '../../programs.js';

const MAIN = `const fs = require('fs'), path = require('path');
  const read = (file) => { try { return fs.readFileSync(file, 'utf8'); } catch (error) { return error.code; } };
  console.log(process.cwd());
  console.log(read('../../settings.json'), read(path.resolve('../web/index.html')), read('config.json'));
  console.log(read('state.json'), read('../../data/dump'));
  fs.writeFileSync('../shared.txt', 'new');
  console.log(read(__dirname + '/../shared.txt'), fs.readdirSync('..').includes('web'));`;

const FILES = {
  'settings.json': 'root',
  'data/dump': 'left behind',
  'store/web/index.html': 'sibling',
  'store/api/package.json': '{ "scripts": { "start": "node main.js" } }',
  'store/api/config.json': 'own',
  'store/api/state.json': 'left behind',
  'store/api/main.js': MAIN,
};
const IN_PLACE = ['/data/store/api', 'root sibling own', 'ENOENT ENOENT', 'new true'];

async function runIn(files: object, programs: string, env = {}, place = '') {
  const entries = Object.entries({ ...FILES, ...files }).map(([name, text]) => [place + name, text]);
  const base = join(folderWith(Object.fromEntries(entries) as typeof FILES), place, 'store/api/scenario.js');
  const protocol = definePrograms({ base, programs, env });
  const scenario = defineScenario({ name: 'test', summary: 'A test.', nodes: 1, until: '1s', protocol });
  const run = await inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events' }));
  return { lines: printed(run).filter((line) => !line.startsWith('note:')), digest: run.result.digest };
}

const NPM = { 'package.json': '{ "workspaces": ["store/*"] }' };

it.each([
  ['npm', NPM, './main.js', {}],
  ['pnpm', { 'pnpm-workspace.yaml': 'packages: [store/*]' }, 'npm start', {}],
  ['the scenario', {}, 'cd ../api && node main.js', { SPLITBRAIN_WORKSPACE: '../..' }],
])('gives a package its place in a workspace that %s declares', async (_, files, program, env) => {
  expect((await runIn(files, program, env)).lines).toEqual(IN_PLACE);
});

it('has one digest wherever the workspace is', async () => {
  expect(await runIn(NPM, 'npm start', {}, 'somewhere/deeper/')).toEqual(await runIn(NPM, 'npm start'));
});

it('shows only the package in an undeclared workspace', async () => {
  const alone = ['/data', 'ENOENT ENOENT own', 'ENOENT ENOENT', 'ENOENT false'];
  expect((await runIn({ 'package.json': '{}' }, './main.js')).lines).toEqual(alone);
});

it('refuses a workspace that is not above the package', async () => {
  await expect(runIn({}, './main.js', { SPLITBRAIN_WORKSPACE: '../web' })).rejects.toThrow(
    'SPLITBRAIN_WORKSPACE is "../web", which is no folder above',
  );
});

it.each([
  ['tsx main.mjs', 'found'],
  ['node --import tsx main.mjs', 'found'],
  ['node main.mjs', 'ERR_MODULE_NOT_FOUND'],
] as const)('with "%s" , JavaScript that imports x.js for x.ts gets: %s', async (programs, text) => {
  const files = {
    'package.json': '{}',
    'main.mjs': "console.log(await import('./settings.js').then(({ text }) => text, ({ code }) => code));",
    'settings.ts': "export const text: string = 'found';",
  };
  expect(printed(await runPrograms(files, { define: { programs } }))).toEqual([text]);
});
