import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { fewSeedsLines } from '../../../../analysis/report/text/fuzz-screen.js';
import { parse } from 'yaml';
import { folderWith } from '../../../programs/programs.js';
import { Workplace } from '../workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const httpServer = (port: string): string =>
  `require('http').createServer((_, response) => response.end('hello')).listen(${port});`;
/** This program crashes without its argument. */
const NEEDS_PORT = {
  'package.json': JSON.stringify({ scripts: { start: 'node a.js' } }),
  'a.js': httpServer('process.argv[2].trim()'),
};
const nodeFlags = (...commands: string[]): string[] => commands.flatMap((command) => ['--node', command]);
const TWO_NODES = nodeFlags('node a.js 81', 'node a.js 82');

const output = async (...argv: string[]): Promise<string> => (await place.run(argv)).stdout;
const written = (folder: string, name: string): string => readFileSync(`${folder}/splitbrain/${name}`, 'utf8');

describe('a result', () => {
  const scenario = (notChecked: object): string =>
    JSON.stringify({
      name: 'pair',
      summary: 'Both nodes name one leader.',
      nodes: 2,
      programs: './a.js',
      logs: { leader: 'boss (?<leader>.)' },
      agreedLeader: { withinMs: 500 },
      until: '2s',
      swarm: { families: ['link'], permanent: false },
      notChecked,
    });
  const files = {
    'a.js': `${httpServer('80')} console.log('boss 1');`,
    'open.yaml': scenario({ 'other peers': 'to do: add nodes' }),
    'done.yaml': scenario({ 'the agreed leader': 'to do: add it', 'the proxy': 'not simulated' }),
  };

  it.each([[['run']], [['run', '--seeds', '2']], [['fuzz', '--runs', '2']]])(
    'of %j lists an open to-do under its ✓',
    async (command) => {
      const folder = folderWith(files);
      const { stdout, status } = await place.run([...command, `${folder}/open.yaml`]);
      expect(stdout).toMatch(/^✓[^]*to do: add nodes/);
      expect(status).toBe(0);
      expect(await output(...command, `${folder}/done.yaml`)).not.toContain('to do');
    },
  );

  it('says how to get more seeds only if the time limit has left few', async () => {
    const file = `${folderWith(files)}/done.yaml`;
    expect(await output('fuzz', file, '--time', '1ms', '--workers', '1')).toMatch(/few seeds +--time ended[^]*until/);
    expect(await output('fuzz', file, '--time', '1h', '--runs', '2')).not.toContain('few seeds');
  });

  it('blames a leak for few seeds', () => {
    const summary = { runs: 3, failures: [], warnings: [{ kind: 'leak' }] };
    expect(fewSeedsLines(summary, { columns: 200, paint: (_, text) => text }).join(' ')).toMatch(
      /after 3 seeds.*fix the\s+leak\s+first/,
    );
  });
});

describe('the scenario of a failed start', () => {
  it.each([
    ['without flags', []],
    ['with wrong commands', nodeFlags('node a.js', 'node a.js')],
  ])('%s is replaced', async (_, flags) => {
    const folder = folderWith(NEEDS_PORT);
    expect(await output('init', folder, ...flags)).toMatch(/^✗/);
    expect(await output('init', folder, ...TWO_NODES)).toMatch(/^✓ all 2 nodes/);
    expect(readdirSync(`${folder}/splitbrain`)).toEqual(['client.mjs', 'scenario.yaml']);
    expect(parse(written(folder, 'scenario.yaml')).nodes).toEqual(['n1', 'n2']);
    // A scenario that has started stays.
    expect(await output('init', folder, ...TWO_NODES)).toContain('scenario-2.yaml');
  });

  it.each(['scenario.yaml', 'client.mjs'])('stays after an edit of %s', async (name) => {
    const folder = folderWith(NEEDS_PORT);
    await output('init', folder);
    appendFileSync(`${folder}/splitbrain/${name}`, '\n');
    const edited = written(folder, name);
    expect(await output('init', folder, ...TWO_NODES)).toContain('scenario-2.yaml');
    expect(written(folder, name)).toBe(edited);
  });

  it('comes with a remedy that begins with the whole advice on --node', async () => {
    expect(await output('init', folderWith(NEEDS_PORT))).toMatch(/remedy: for a cluster, [^…\n]*--node[^…\n]*\n/);
  });
});

it('lists restart policies, and gives a remedy for depends_on that works', async () => {
  const services = {
    node1: { build: '.', command: 'node a.js 81', restart: 'unless-stopped' },
    node2: { build: '.', command: 'node a.js 82', restart: 'no', depends_on: ['node1'] },
    node3: { build: '.', command: 'node a.js 83', deploy: { restart_policy: { condition: 'on-failure' } } },
  };
  const folder = folderWith({ ...NEEDS_PORT, 'compose.yaml': JSON.stringify({ services }) });
  const stdout = (await output('init', folder)).replaceAll(/\s+/g, ' ');
  const scenario = parse(written(folder, 'scenario.yaml'));
  expect
    .soft(scenario.notChecked['the restart policies'])
    .toBe('not simulated: restart unless-stopped of node1, deploy.restart_policy of node3');
  expect(scenario.onFailure).toBeUndefined();
  const [, standby, faults] = /add "(standby: .*?)" and "(faults: .*?)"/.exec(stdout) ?? [];
  expect(standby).toBe('standby: [node2]');
  writeFileSync(`${folder}/splitbrain/later.yaml`, `${written(folder, 'scenario.yaml')}${standby}\n${faults}\n`);
  expect(await output('run', `${folder}/splitbrain/later.yaml`)).toContain('start node2');
});

describe('the client', () => {
  const rawServer = `require('net').createServer((socket) => socket.on('data', JSON.parse)).listen(70);`;

  it.each([
    ['first', httpServer('90') + rawServer],
    ['last', rawServer + httpServer('90')],
  ])('uses the port that speaks HTTP, if that is opened %s', async (_, source) => {
    const folder = folderWith({ 'a.js': source });
    await output('init', folder, ...nodeFlags('node a.js', 'node a.js'));
    expect(written(folder, 'client.mjs')).toContain("PORTS = { 'n1': 90, 'n2': 90 }");
  });

  it('targets no node without a port', async () => {
    const folder = folderWith({ ...NEEDS_PORT, 'boss.js': "fetch('http://localhost:81').catch(() => {});" });
    await output('init', folder, ...TWO_NODES, ...nodeFlags('boss: node boss.js'));
    expect(written(folder, 'scenario.yaml')).toContain('target: { nodes: [n1, n2] }');
  });
});
