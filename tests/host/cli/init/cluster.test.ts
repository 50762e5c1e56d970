import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { findCluster } from '../../../../host/cli/init/cluster/find-cluster.js';
import { packageIn } from '../../../../host/cli/init/cluster/member.js';
import { rulesFromLines } from '../../../../host/cli/init/cluster/role-rules.js';
import { routesIn } from '../../../../host/cli/init/cluster/routes.js';
import { folderWith } from '../../../programs/programs.js';
import { Workplace } from '../workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const manifest = (scripts: object): string => JSON.stringify({ scripts });
const compose = (services: object): string => JSON.stringify({ services });
const APP = {
  'package.json': manifest({ start: 'node server.js' }),
  'server.js': `require('http').createServer((_, response) => response.end('{}')).listen(process.env.PORT ?? 80);`,
};
/** The highest node that was heard recently leads. The ids count from 0. */
const UDP_ELECTION = `const id = Number(process.argv[2]); const heard = [];
  const socket = require('dgram').createSocket('udp4').bind(4000 + id, '127.0.0.1');
  socket.on('message', (_, { port }) => (heard[port - 4000] = performance.now()));
  setInterval(() => {
    for (const peer of [0, 1, 2]) socket.send('alive', 4000 + peer, '127.0.0.1');
    console.log('New leader: ' + Math.max(id, heard.findLastIndex((time) => performance.now() - time < 3000)));
  }, 1500);`;

async function init(files: Record<string, string>, ...flags: string[]) {
  const folder = folderWith(files);
  const { stdout, status } = await place.run(['init', folder, ...flags]);
  const file = `${folder}/splitbrain/scenario.yaml`;
  return { folder, file, stdout, status, scenario: parse(readFileSync(file, 'utf8')) };
}

describe('init', () => {
  it('learns the addresses, roles, ids and timers of numbered scripts, and shows ✓ only when nothing is left', async () => {
    const scripts = { node1: 'node a.js 0', node2: 'node a.js 1', node3: 'node a.js 2' };
    const { folder, file, stdout, scenario } = await init({ 'package.json': manifest(scripts), 'a.js': UDP_ELECTION });
    expect(scenario).toMatchObject({
      programs: { node1: 'npm run node1' },
      addresses: { 'localhost:4000': 'node1', 'localhost:4002': 'node3' },
      nodeIds: { node1: '0', node2: '1', node3: '2' },
      agreedLeader: { withinMs: 6000 },
      until: '19s',
      swarm: { permanent: ['node1', 'node2', 'node3'] },
    });
    expect(Object.keys(scenario.notChecked)).toEqual(['results of requests']);
    expect(stdout).toMatch(/^✓ all 3 nodes[^]*logs\.leader matches/);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/.*to do:.*\n/, ''));
    expect((await place.run(['init', folder])).stdout).toMatch(/^✓ all 3 nodes/);
    const walks = await place.run(['fuzz', file, '--runs', '3', '--set', 'swarm.strategies=walk', '--full']);
    expect(walks.stdout).toMatch(/^✓[^]*walk/);
  });

  it('says that nodes no longer compete for a port of their machine', async () => {
    const server = `require('net').createServer().on('error', () => {}).listen(5050, '127.0.0.1');`;
    const { stdout } = await init({ 'a.js': server }, '--node', 'node a.js', '--node', 'node a.js');
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('n1 and n2 each listen on 127.0.0.1:5050');
  });

  it('names standard input if the nodes wait at a prompt', async () => {
    const server = `require('readline').createInterface(process.stdin, process.stdout).question('Port? ', () => {});`;
    const { stdout } = await init({ 'a.js': server }, '--node', 'node a.js', '--node', 'node a.js');
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('nobody types into a simulated process');
  });

  it('says that listening nodes wait for standard input', async () => {
    const server = `require('net').createServer().listen(process.argv[2]); process.stdin.on('data', () => {});`;
    const { scenario } = await init({ 'a.js': server }, '--node', 'node a.js 81', '--node', 'node a.js 82');
    expect(scenario.notChecked['typed commands']).toMatch(/^to do: n\d, n\d wait for standard input/);
  });

  describe('sizes a run by its failover', () => {
    const nodes = [0, 1, 2].flatMap((id) => ['--node', `node a.js ${id}`]);
    const QUICK_ELECTION = UDP_ELECTION.replace('< 3000', '< 500').replace('1500', '200');

    it('and not by a timer that prints statistics', async () => {
      const { scenario } = await init(
        { 'a.js': `${QUICK_ELECTION} setInterval(() => console.log(1), 5000);` },
        ...nodes,
      );
      expect(scenario).toMatchObject({ agreedLeader: { withinMs: 15_000, usualMs: 3000 }, until: '10s' });
    });

    it('but waits for a long timer that only a partition needs', async () => {
      // A node ignores a peer that has returned, until its next sweep.
      const sweeping = QUICK_ELECTION.replace(
        '(heard[port - 4000] = performance.now())',
        '{ if (!(performance.now() - heard[port - 4000] > 500)) heard[port - 4000] = performance.now(); }',
      );
      const program = `${sweeping} setInterval(() => heard.fill(performance.now()), 9000);`;
      const { file, scenario } = await init({ 'a.js': program }, ...nodes);
      expect(scenario.until).toBe('10s');
      appendFileSync(file, 'faults: [{ do: partition, shape: { isolate: n3 }, at: 9500ms, for: 1s }]\n');
      const run = () => place.run(['run', file, '--set', 'until=14s']);
      expect(await run()).toMatchObject({ status: 0, stdout: expect.stringMatching(/checked +[^\n]*Agreed Leader/) });
      writeFileSync(file, readFileSync(file, 'utf8').replace('27000', '3000'));
      expect((await run()).stdout).toContain('no agreed leader');
    });
  });

  it('gives each replica of a compose file its variables, and no stub', async () => {
    const replica = (PORT: number, PEER: string) => ({ build: '.', environment: { PORT, PEER, MODE: 'x' } });
    const { scenario, status } = await init({
      ...APP,
      'compose.yaml': compose({ east: replica(81, 'http://west:82'), west: replica(82, 'http://east:81') }),
    });
    expect(scenario).toMatchObject({
      nodes: ['east', 'west'],
      env: { MODE: 'x' },
      nodeOptions: { west: { PORT: '82' } },
    });
    expect([status, scenario.check]).toEqual([0, undefined]);
  });

  it('follows Dockerfiles without a manifest in the root', async () => {
    const { scenario, stdout } = await init({
      'compose.yaml': compose({
        boss: { build: 'boss' },
        bank: { build: 'bank', scale: 2 },
        page: { image: 'nginx' },
        cache: { image: 'redis' },
      }),
      'boss/package.json': APP['package.json'],
      'boss/server.js': APP['server.js'],
      'bank/Dockerfile': 'FROM node\nWORKDIR /app\nENV PORT=90\nCMD node /app/bank.js --port $PORT',
      'bank/bank.js': APP['server.js'],
    });
    expect(scenario).toMatchObject({
      programs: { 'bank-2': '../bank/bank.js --port 90', cache: { redis: {} } },
      swarm: { permanent: false },
    });
    expect(stdout).toMatch(/^✓ .*not complete[^]*boss:80, bank-1:90, bank-2:90[^]*the service page/);
  });

  it.each([
    ['scripts', []],
    ['flags', [0, 1, 2].flatMap((id) => ['--node', `node${id + 1}: node a.js ${id}`])],
  ])('reports an addon once, and learns the rest after its remedy, with %s', async (_, flags) => {
    const files = {
      'package.json': manifest({ node1: 'node a.js 0', node2: 'node a.js 1', node3: 'node a.js 2' }),
      'node_modules/wire/index.js': "module.exports = require('./wire.node');",
      'node_modules/wire/wire.node': '',
      'wire.cjs': 'exports.open = () => {};',
      'a.js': `require('wire').open();\nrequire('wire').open();\n${UDP_ELECTION}`,
    };
    const { folder, file, stdout } = await init(files, ...flags);
    const again = async (): Promise<string> => (await place.run(['init', folder, ...flags])).stdout;
    expect.soft(stdout).toMatch(/^✗ 1 obstacle\n/);
    expect.soft(await again()).not.toContain('wrote');
    const edited = readFileSync(file, 'utf8')
      .replace(/^until: .*/m, 'until: 25s\nreplace: { wire: ../wire.cjs }')
      .replace(/^addresses:\n( .*\n)*/m, '');
    writeFileSync(file, edited);
    expect(await again()).toMatch(/^✓ all 3 nodes[^]*logs\.leader matches/);
    const scenario = parse(readFileSync(`${folder}/splitbrain/scenario-2.yaml`, 'utf8'));
    expect(scenario).toMatchObject({
      replace: { wire: '../wire.cjs' },
      until: '25s',
      addresses: { 'localhost:4000': 'node1' },
      agreedLeader: { withinMs: 6000 },
    });
    expect(Object.keys(scenario.notChecked)).toEqual(['results of requests']);
    expect(readFileSync(file, 'utf8')).toBe(edited);
  });

  it('drops a to-do once the scenario has its check', async () => {
    const files = { 'a.js': `${APP['server.js']} console.log('boss 1');` };
    const { folder, file, stdout } = await init(files, '--node', 'node a.js', '--node', 'node a.js');
    expect(stdout).toContain('if the nodes elect one');
    appendFileSync(file, "logs: { leader: 'boss (?<leader>.)' }\nagreedLeader: true\n");
    for (const later of [await place.run(['init', folder]), await place.run(['run', file])]) {
      expect(later.stdout).not.toContain('if the nodes elect one');
      expect(later.stdout).toContain('fill in client.mjs');
    }
  });

  it('tells a closed port from a missing peer, and notes the order of starts', async () => {
    const { scenario, stdout } = await init({
      ...APP,
      'server.js': `${APP['server.js']}
        for (const host of ['node1', 'second', 'node3']) require('net').connect(90, host).on('error', () => {});`,
      'compose.yaml': compose({
        node1: { build: '.', environment: { ID: 1 } },
        node2: { build: '.', container_name: 'second', depends_on: ['node1'] },
      }),
    });
    expect.soft(scenario.notChecked['other peers']).toContain('answers at node3:90;');
    expect.soft(stdout).toContain('node1:90, second:90');
    expect(scenario.notChecked['the order of starts']).toContain('depends_on of node2');
  });

  it('asks for the commands if a single server has a peer', async () => {
    const { scenario, stdout } = await init({ ...APP, '.env.example': 'PEER_URL=http://node2:3000' });
    expect(scenario.nodes).toEqual(['web']);
    expect(stdout).toMatch(/^✗[^]*the peer node2[^]*--node/);
  });

  it('gives no ✓ to a launcher, and replaces its scenario once it has the commands', async () => {
    const { folder, file, stdout } = await init({
      'package.json': manifest({ start: 'node cluster.js' }),
      'cluster.js': "for (const id of ['1', '2', '3']) require('child_process').fork('peer.js', [id]);",
      'peer.js': `require('http').createServer((_, response) => response.end()).listen(7600 + Number(process.argv[2]));
        setInterval(() => [7602, 7603].map((port) => fetch('http://localhost:' + port).catch(() => {})), 1000);`,
    });
    expect(stdout).toMatch(/^✓ [^]*ports 7601, 7602, 7603[^]*--node/);
    expect((await place.run(['run', file])).stdout).toMatch(/^[^✓][^]*the other nodes: to do/);
    await place.run(['init', folder, ...[1, 2, 3].flatMap((id) => ['--node', `node peer.js ${id}`])]);
    expect(parse(readFileSync(file, 'utf8')).nodes).toEqual(['n1', 'n2', 'n3']);
  });

  it.each([
    ['web1', 'web2', 'web3'],
    ['north', 'east', 'south'],
  ])('calls %s without %s and %s incomplete', async (first, second, third) => {
    const service = (ID: number) => ({ build: { context: '.', args: { ID } }, environment: { ID } });
    const services = { [first]: service(1), [second]: service(2), [third]: service(3), cache: { image: 'redis' } };
    const { stdout, scenario } = await init({ ...APP, 'compose.yaml': compose(services) });
    expect(stdout).toMatch(new RegExp(`^✓ .*not complete[^]*${first} runs without ${second}, ${third}`));
    expect(scenario.notChecked[`compose service ${first}`]).toContain('the build argument ID');
  });

  it('reports a node that does nothing', async () => {
    const { stdout } = await init(
      { ...APP, 'idle.js': '' },
      '--node',
      'PORT=81 npm start',
      '--node',
      'lazy: node idle.js',
    );
    expect(stdout).toMatch(/^✗[^]*n1:81[^]*nor send anything: lazy/);
  });

  it.each([
    [['node a.js'], 'expected at least two nodes'],
    [['node a.js', 'node b.js'], 'runs an existing file with Node, or a Go package, got "node b.js"'],
  ])('refuses the nodes %j', async (commands, message) => {
    const flags = commands.flatMap((command) => ['--node', command]);
    expect(await place.refusal(['init', folderWith({ 'a.js': '' }), ...flags])).toContain(message);
  });
});

it.each([
  [
    'copies in front of a database',
    { web1: { build: '.', environment: { ID: 1 } }, web2: { build: '.' }, db: { image: 'postgres' } },
  ],
  ['a server and its worker', { api: { build: '.' }, worker: { build: '.', environment: { API: 'http://api' } } }],
])('%s are no cluster', (_, services) => {
  expect(findCluster(packageIn(folderWith({ ...APP, 'compose.yaml': compose(services) })), true)).toBeUndefined();
});

it('finds numbered folders, and their coordinator', () => {
  const folder = folderWith({
    'replica1/index.js': '',
    'replica2/server.js': '',
    'coordinator.js': '',
    'notes1.js': '',
  });
  const commands = findCluster(packageIn(folder), false)?.members.map(({ command }) => command);
  expect(commands).toEqual(['../replica1/index.js', '../replica2/server.js', '../coordinator.js']);
});

describe('rules from lines', () => {
  const peers = ['n1', 'n2'].map((name) => ({ name, env: new Map() }));
  const rulesOf = (...texts: string[]) =>
    rulesFromLines(
      texts.map((text, i) => ({ node: `n${1 + (i % 2)}`, text })),
      peers,
    );

  it.each([
    [['Became LEADER for term 3', 'stepping down'], { hasTerm: true, namesLeader: false }],
    [['Node 2 is now the leader', 'Node 2 is now the leader'], { namesLeader: true }],
    [['connected! Leader node is n2:3000'], { namesLeader: true }],
    [['the coordinator id is now 2'], { namesLeader: true }],
    [['changed to leader', 'switching to follower'], { fields: { logs: { roles: { leader: 'changed to leader' } } } }],
    [['State: leader', 'State: follower'], { fields: { logs: { roles: { follower: 'State: follower' } } } }],
    [['entering leader state'], { namesLeader: false }],
    [['Node 1 is now the leader', 'Node 2 is now the leader'], { namesLeader: false }],
  ])('%j', (texts, expected) => expect(rulesOf(...texts)).toMatchObject(expected));

  it('take no message to the leader for a role', () => expect(rulesOf('Ping to leader: ok')).toBeUndefined());

  it('always match something, and no text breaks a reader', async () => {
    const word = fc.oneof(
      fc.string(),
      fc.constantFrom('new leader ', 'became leader', ' term 1', '2', ' is leader', "app.get('/a'"),
    );
    const text = fc.array(word).map((words) => words.join(''));
    await fc.assert(
      fc.property(text, text, (first, second) => {
        expect(rulesOf(first, second)?.matches.join() ?? '').not.toContain('matches 0');
        for (const { path } of routesIn(first)) expect(path).toMatch(/^\/[\w/:.-]*$/);
      }),
      { seed: 1 },
    );
  });
});

it('finds the routes of a router with any name, but not the calls of a client', () => {
  const source = `this._kv.get("/get", (req, res) => {});\napi.post<{}, Args>(\n'/set', async (req) => {});\naxios.post('/peer', { a });`;
  expect(routesIn(source).map(({ method, path }) => `${method} ${path}`)).toEqual(['GET /get', 'POST /set']);
});

it('finds routes and their fields', () => {
  const source = `app.put('/kv/:key', (req) => { const { value } = req.body; });\nif (req.method === 'POST' && req.url === '/go') go();`;
  expect(routesIn(source)).toEqual([
    { method: 'PUT', path: '/kv/:key', fields: ['value'] },
    { method: 'POST', path: '/go', fields: [] },
  ]);
});
