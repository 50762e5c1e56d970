import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { initShape, type InitReport } from '../../report/json/init-report.js';
import { Workplace } from './workplace.js';

const SCENARIO = 'splitbrain/scenario.yaml';
const LISTEN = "require('http').createServer((_, response) => response.end()).listen(4321, 'localhost');";

function application(files: Record<string, string | Uint8Array>, scripts: object = {}): Workplace {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('package.json', JSON.stringify({ scripts: { start: 'node server.js', ...scripts } }));
  for (const [name, text] of Object.entries(files)) place.write(name, text);
  return place;
}

async function init(place: Workplace): Promise<InitReport> {
  const { status, stdout, stderr } = await place.run(['init', '--json']);
  expect(stderr).toBe('');
  const report = initShape.strict().parse(JSON.parse(stdout));
  expect(status).toBe(report.obstacles.length > 0 ? 1 : 0);
  return report;
}

const summary = ({ obstacles }: InitReport): string =>
  obstacles.map(({ kind, message }) => `${kind}: ${message}`).join('\n');

it('writes what the trial shows, hides private files, and checks later edits', async () => {
  const server = `const fs = require('fs');
    const seen = process.env.LEAK + fs.readFileSync('.env') + fs.readFileSync(__dirname + '/.env');
    if (seen.includes('hush') || fs.existsSync('.env.local')) throw new Error(seen);
    if (process.env.NODE_ENV !== 'staging') process.exit(1);
    if (!process.env.COOKIE_SECRET) throw new Error('COOKIE_SECRET is required');
    require('net').connect(6379).unref();
    fetch('https://api.rates.test/').then(() => setTimeout(() => { ${LISTEN} }, 7000));`;
  const sample = Buffer.from('\ufeffNODE_ENV=staging\r\n', 'utf16le');
  const files = { 'server.js': server, '.env': 'LEAK=hush', '.env.local': '', '.env.example': sample };
  const place = application(files, { start: 'node --env-file=.env server.js' });
  expect(await init(place)).toMatchObject({
    written: [SCENARIO, 'splitbrain/client.mjs', 'splitbrain/rates.mjs'],
    listening: [{ node: 'web', port: 4321 }],
    served: ['home'],
    obstacles: [],
  });
  expect(await place.run(['run', SCENARIO])).toMatchObject({ status: 0 });

  const edited = readFileSync(place.path(SCENARIO), 'utf8').replace(/.*localhost:6379.*\n/, '');
  place.write(SCENARIO, edited);
  const { stdout } = await place.run(['init']);
  expect(stdout).toMatch(/connects to localhost:6379, where nothing listens\n +remedy: add "localhost:6379: NODE"/);
  expect(readFileSync(place.path(SCENARIO), 'utf8')).toBe(edited);
});

it('reports obstacles that hide each other', async () => {
  const files = {
    'migrate.js': "console.error('no such table'); process.exit(3);",
    'node_modules/images/index.js': "module.exports = require('./images.node');",
    'node_modules/images/images.node': '',
    'late.mjs': "import { a } from 'second'; import net from 'net'; a(); net.connect(27017, 'store').on('error', a);",
    'server.js': `try { require('optional'); } catch {}
      require('first').setUp();
      require('images').resize();
      require('repl').start();
      require('child_process').execSync('ffmpeg -version');
      if (!process.env.REGION) throw new Error('REGION is not set');
      import('./late.mjs');`,
  };
  const report = await init(application(files, { migrate: 'node migrate.js' }));
  const expected = [
    /crash: .*status 3/,
    /module: .*first/,
    /refusal: .*addon of images/,
    /refusal: .*repl/,
    /refusal: .*ffmpeg/,
    /variable: .*REGION/,
    /module: .*second/,
    /unsupported: MongoDB/,
  ];
  expect(summary(report).split('\n')).toEqual(expected.map((pattern) => expect.stringMatching(pattern) as string));
  expect(report.obstacles[0]!.output).toEqual(['no such table']);
});

it('reports a server that never listens, in the only application of a workspace', async () => {
  const place = application({
    'package.json': '{ "workspaces": ["apps/*"] }',
    'apps/api/package.json': '{ "scripts": { "start": "node ." } }',
    'apps/api/index.js': "console.log('usage: api serve');",
  });
  expect(await init(place)).toMatchObject({
    scenario: `apps/api/${SCENARIO}`,
    obstacles: [{ kind: 'listen', output: ['usage: api serve'] }],
  });
  expect(await place.refusal(['init', 'apps'])).toContain('there is no file apps/package.json');
});

it('names every new host of an edited scenario, and writes its stub', async () => {
  const place = application({
    [SCENARIO]: 'name: a\nsummary: A.\nnodes: [web]\nprograms: { web: npm start }\nuntil: 1s',
    'server.js': "fetch('https://one.test').then(() => fetch('http://two.test:81'));",
  });
  const report = await init(place);
  expect(summary(report)).toMatch(/host: .*one.test.*host: .*two.test/s);
  expect(report.written).toEqual(['splitbrain/one.mjs', 'splitbrain/two.mjs']);
});

it('shows the message of a long error, and says that .env is hidden', async () => {
  const server = "console.error(Object.assign(new Error('no user'), [...'abcdefghijklmnop']));";
  const { obstacles, notes } = await init(application({ 'server.js': server, '.env': 'USER=ann' }));
  expect(obstacles[0]!.output![0]).toBe('Error: no user');
  expect(notes).toEqual([expect.stringContaining('envFile: ../.env')]);
});

it('looks past missing packages and a missing build', async () => {
  const place = application({
    'package.json': '{ "scripts": { "start": "node dist/main", "build": "tsc" }, "dependencies": { "absent": "1" } }',
    'src/main.ts': "import { use } from 'absent'; use(); require('repl').start();",
  });
  expect(summary(await init(place))).toMatch(/^install: .*absent\nbuild: .*dist\/main\nrefusal: .*repl.*$/);
});
