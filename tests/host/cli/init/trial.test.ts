import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import type { InitReport } from '../../../../analysis/report/json/init-report.js';
import { folderWith } from '../../../programs/programs.js';
import { lacksPostgres } from '../../../programs/web/services/postgres/script.js';
import { Workplace } from '../workplace.js';
import { NIGHTLY } from '../../../optional.js';

const SCENARIO = 'splitbrain/scenario.yaml';
const LISTEN = "require('http').createServer((_, response) => response.end()).listen(3000, process.env.HOST);";
const MANIFEST = '{ "scripts": { "start": "node server.js" } }';
const TRY_TPUT = "try { require('child_process').execFileSync('tput'); } catch {}";

async function init(files: Record<string, string>, folder = '.') {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  for (const [name, text] of Object.entries({ [`${folder}/package.json`]: MANIFEST, ...files }))
    place.write(name, text);
  const report = JSON.parse((await place.run(['init', folder, '--json'])).stdout) as InitReport;
  const problems = report.obstacles.map(({ kind, message }) => `${kind}: ${message}`).join('\n');
  return { ...report, problems, text: readFileSync(place.path(`${folder}/${SCENARIO}`), 'utf8') };
}

it('turns the obstacles of the manifests into notes once the application serves', async () => {
  const { problems, notes } = await init({
    'package.json': '{ "main": "server.js", "dependencies": { "unused": "1" } }',
    '.env.example': 'MONGODB_URI=mongodb://localhost/app',
    'server.js': LISTEN,
  });
  expect(problems).toBe('');
  expect(notes.join('\n')).toMatch(/serves, although .*unused.*\n.*serves, although MongoDB/);
});

it('reports the uncaught error first, and blames no executable whose failure was caught', async () => {
  const server = `${TRY_TPUT} require('net').connect(9200).on('error', () => {});
    setTimeout(() => require('fs').readFileSync('a.json'), 1000);`;
  const { problems, obstacles } = await init({ 'server.js': server });
  expect(problems).toMatch(/^crash: .*a\.json.*\nconnection: .*9200.*$/);
  expect(obstacles[0]!.remedy).not.toContain('may follow');
});

it('blames an executable whose failure the application reports in its own words', async () => {
  const server = `${TRY_TPUT} try { require('child_process').execSync('git'); } catch { throw new Error('Install Git'); } ${LISTEN}`;
  expect((await init({ 'server.js': server })).problems).toMatch(/^refusal: the application runs git,.*$/);
});

it('says that a server listens only on its own localhost', async () => {
  const { problems } = await init({
    'server.js': LISTEN,
    [SCENARIO]: `{ name: a, summary: A., nodes: [web], programs: { web: npm start }, env: { HOST: localhost }, until: 2s,
      client: ./home.mjs, clients: { count: 1, start: 1s, operations: [{ request: home }] } }`,
    'splitbrain/home.mjs': "export const home = async () => (await fetch('http://web:3000')).status;",
  });
  expect(problems).toMatch(/^listen: .*its own localhost:3000.*$/);
});

it.each([
  ['built', { 'out-js/server.js': LISTEN }, 'cd out-js && node server.js', /^$/],
  ['not built', {}, '../server.ts', /^$/],
  ['not built, and fails', { 'server.ts': 'throw 1;' }, 'cd out-js && node server.js', /^build: .* out-js\/server.js/],
])('starts a script that is meant for the output of the compiler (%s)', async (_, built, command, expected) => {
  const files = { 'tsconfig.json': '{ "compilerOptions": { "outDir": "./out-js" } }', 'server.ts': LISTEN, ...built };
  const { problems, text } = await init(files);
  expect(problems).toMatch(expected);
  expect(text).toContain(`web: ${command}`);
});

it('shows the files that a start misses, also above a package that is in no declared workspace', async () => {
  const server = `for (const file of ['words.txt', require('path').resolve('../limits.json')]) require('fs').readFileSync(file); ${LISTEN}`;
  const files = { '.git': '', 'limits.json': '{}', 'api/words.txt': '', 'api/server.js': server };
  const { problems, text } = await init(files, 'api');
  expect(problems).toBe('');
  expect(text).toMatch(/SPLITBRAIN_SHOW_FILES: words.txt, ..\/limits.json\n +SPLITBRAIN_WORKSPACE: \.\.\n/);
});

it('makes up a key pair, and the secrets that no error names', async () => {
  const server = `const { sign, verify } = require('crypto'), { env } = process, data = Buffer.from('a');
    if (env.ANALYTICS_KEY) throw new Error('an optional feature is on');
    if (!env.PAYMENT_KEY) throw new Error('no apiKey provided');
    for (const name of ['JWT_PRIVATE_KEY', 'JWT_PUBLIC_KEY_BASE64']) if (!env[name]) throw new Error(name);
    const signature = sign('sha256', data, env.JWT_PRIVATE_KEY);
    if (verify('sha256', data, atob(env.JWT_PUBLIC_KEY_BASE64), signature) && env.SESSION_SECRET) { ${LISTEN} }`;
  expect((await init({ 'server.js': server })).problems).toBe('');
});

it.skipIf(lacksPostgres)('creates the database for which the application asks', NIGHTLY, async () => {
  const folder = folderWith({
    'package.json': '{ "main": "server.js", "dependencies": { "pg": "8" } }',
    '.env.example': 'DEV_DB_URL=postgres://dev@localhost/site_dev\nPROD_DB_URL=postgres://live@localhost/site_live',
    'server.js': `new (require('pg').Client)(process.env.PROD_DB_URL).connect().then(() => { ${LISTEN} });`,
  });
  const place = new Workplace();
  onTestFinished(() => place.remove());
  expect(await place.run(['init', folder])).toMatchObject({ status: 0 });
  expect(readFileSync(`${folder}/${SCENARIO}`, 'utf8')).toContain('database: site_live');
});

it.each([
  ['.toolrc', "if (!require('fs').existsSync('.toolrc')) throw new Error('no configuration');"],
  [
    'database.json',
    "if (!require('fs').existsSync('database.json')) throw new Error(`no file '${process.cwd()}/database.json'`);",
  ],
])('shows %s to an application that fails after looking for it', async (name, check) => {
  const { problems, text } = await init({ [name]: '{}', 'server.js': check + LISTEN });
  expect([problems, text]).toEqual(['', expect.stringContaining(`SPLITBRAIN_SHOW_FILES: ${name}`)]);
});
