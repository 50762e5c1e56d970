import { readdirSync, readFileSync } from 'node:fs';
import { inflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadScenario } from '../../../host/api/node.js';
import { expectFixed } from '../../../host/api/testing.js';
import { privateLeaves, secretMask, terminalMask } from '../../../host/workers/secret-settings.js';
import { sampled } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const SETTINGS = { 'env.DATABASE_URL': 'postgres://ann:CANARY@db/shop', 'env.API_KEY': 'key <CANARY> & "1"' };
const SET = Object.entries(SETTINGS).flatMap(([path, value]) => ['--set', `${path}=${value}`]);

/** Returns the text of a file, with that of the compressed parts of a page. */
function contentOf(file: string): string {
  const text = readFileSync(place.path(file), 'utf8');
  const unpacked = Array.from(text.matchAll(/"([\w+/]{40,}={0,2})"/g), ([, packed]) => {
    try {
      return inflateRawSync(Buffer.from(packed, 'base64')).toString();
    } catch {
      return '';
    }
  });
  return [text, ...unpacked].join('\n');
}

describe('a secret in --set', () => {
  beforeAll(async () => {
    const program =
      'console.log("logged", process.env.DATABASE_URL, process.env.API_KEY); throw new Error(process.env.API_KEY);';
    place.write('server.cjs', program);
    place.write('a.yaml', '{ name: a, summary: a, programs: ./server.cjs, nodes: 1, until: 10ms }');
    const outputs = ['--junit', 'report.xml'];
    const { stdout } = await place.run(['fuzz', 'a.yaml', '--runs', '1', '--json', ...outputs, ...SET]);
    const [{ repro }] = JSON.parse(stdout).failures;
    await place.run(['run', 'a.yaml', '--html', 'run.html', ...SET]);
    await place.run(['explain', repro, '--html', 'explain.html']);
    await place.run(['export', repro, '--to', 'html', '--out', 'export.html']);
    await place.run(['export', repro, '--to', 'test', '--out', 'a.test.js']);
  });

  it.each(['report.xml', 'run.html', 'explain.html', 'export.html', 'a.test.js'])('is not in %s', (file) => {
    expect(contentOf(file).match(/.{0,60}CANARY.{0,20}/g)).toBeNull();
  });

  it('is masked in the output of its program, which a page has', () => {
    expect(contentOf('run.html')).toContain('logged *** ***');
  });

  it.each(sampled(['run', 'run --json', 'fuzz --runs 1'], { every: 3, from: 2 }))(
    'is not in the output of %s',
    (command) => {
      const { stdout, stderr } = place.spawn([...command.split(' '), 'a.yaml', ...SET]);
      expect(stdout).toContain('***');
      expect(stdout + stderr).not.toContain('CANARY');
    },
  );

  it.each(sampled(['replay', 'replay --json', 'explain'], { every: 3, from: 2 }))(
    'is not in the output of %s, which reads it from a repro',
    (command) => {
      const { stdout, stderr } = place.spawn(command.split(' '));
      expect(stdout).toContain('***');
      expect(stdout + stderr).not.toContain('CANARY');
    },
  );

  it('is not in the failure of a test', async () => {
    const run = { seed: '1', property: 'no-exceptions', settings: SETTINGS };
    const { message } = await expectFixed(await loadScenario(place.path('a.yaml')), run).catch((error) => error);
    expect(message).toContain('***');
    expect(message).not.toContain('CANARY');
  });

  it('is in no file name', () => {
    expect(readdirSync(place.folder, { recursive: true }).join()).not.toContain('CANARY');
  });

  it('is read from the environment by an exported test', () => {
    const test = contentOf('a.test.js');
    expect(test).toContain("const API_KEY = process.env['API_KEY'];");
    expect(test).toContain("'env.DATABASE_URL': DATABASE_URL");
  });
});

it("a secret option is not in the plan of an exported test, or in the name of the plan's file", async () => {
  const [more, world] = ["options: { db: '', password: '' },", "swarm: { families: ['pause'] }"];
  place.write('options.ts', toyScenario({ more, world, onMessage: "throw new Error('broken');" }));
  const set = '--set options.db=postgres://ann:CANARY@db/shop --set options.password=CANARY-2';
  const { stdout } = await place.run(`fuzz options.ts --runs 1 --json ${set}`.split(' '));
  const [{ small }] = JSON.parse(stdout).failures;
  await place.run(['export', small.repro, '--to', 'test', '--out', 'options.test.js']);
  const test = contentOf('options.test.js');
  expect(test).toMatch(/options: \{\s+db: OPTIONS_DB,\s+password: OPTIONS_PASSWORD/);
  expect(small.repro + test).not.toContain('CANARY');
});

it('the terminal shows a long value that is no secret, and a URL without its password', () => {
  const settings = { 'env.URL': 'http://db:80/a', 'env.DB': 'postgres://ann:CANARY@db/shop' };
  expect(Object.values(settings).map(terminalMask(settings))).toEqual(['http://db:80/a', 'postgres://***@db/shop']);
});

it('an ordinary setting is no secret', () => {
  expect(privateLeaves({ 'env.LEVEL': 'read-committed', options: '{"token":3,"needsPassword":true}' })).toEqual([]);
  expect(privateLeaves({ 'env.MODE': 'fast', 'env.URL': 'http://db:8', 'options.keys': '3' })).toEqual([]);
});

it('a password of seven characters is masked anywhere, and a PIN beside its name', () => {
  const mask = terminalMask({ 'env.DB_PASS': 'hunter2', 'env.ADMIN_PIN': '73914682' });
  expect(mask('login with hunter2, ADMIN_PIN=73914682')).toBe('login with ***, ADMIN_PIN=***');
});

it('a short secret is masked only beside its name', () => {
  const mask = secretMask({ 'env.TOKEN': '1' });
  expect(mask('{"env.TOKEN":"1","seed":"1","runs":1}')).toBe('{"env.TOKEN":"***","seed":"1","runs":1}');
});
