import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { RUNTIME_VERSION } from '../../../../harness/stored/runtime-version.js';
import type { TraceEvent } from '../../../../engine/index.js';
import { realShape } from '../../../../analysis/report/json/real-report.js';
import { ended, Workplace } from '../../cli/workplace.js';
import { LACKS_REDIS, until } from '../../workers/distributed/test-redis.js';
import { BUILD_MS, lacksGo } from '../../../programs/wasm/probes.js';
import { NIGHTLY, sampled } from '../../../optional.js';

let place: Workplace;
beforeEach(() => void (place = new Workplace()));
afterEach(() => place.remove());

/** Writes a scenario in which each node runs the given source or service, and a repro of it. */
function writeRepro(sources: Record<string, string | object>, fields: object = {}, property?: string): void {
  const programs = Object.entries(sources).map(([node, source]) => [
    node,
    typeof source === 'string' ? `./${place.write(`${node}.cjs`, source)}` : source,
  ]);
  const scenario = { name: 'test', summary: 'A test.', nodes: Object.keys(sources), until: '200ms', clocks: true };
  place.write('test.yaml', JSON.stringify({ ...scenario, programs: Object.fromEntries(programs), ...fields }));
  const repro = { format: 'splitbrain-repro', version: 1, scenario: 'test', file: 'test.yaml', seed: '1', property };
  place.write('repro.json', JSON.stringify({ ...repro, runtimeVersion: RUNTIME_VERSION, others: 'default' }));
}

async function replayReal(...flags: string[]) {
  const { status, stdout, stderr } = await place.run(['replay', 'repro.json', '--real', '--json', '-n', '1', ...flags]);
  expect(stderr).toBe('');
  const report = realShape.parse(JSON.parse(stdout));
  expect(report).toEqual(JSON.parse(stdout));
  return { status, ...report };
}

/** Returns the marks of a trace, each with its time in tenths of a second. */
function marksIn(file: string): string[] {
  const events = readFileSync(place.path(file), 'utf8').trim().split('\n');
  return events
    .map((line) => JSON.parse(line) as TraceEvent)
    .filter(({ kind }) => kind === 'mark')
    .map(({ time, node, name }) => `${Math.floor(time / 100_000)} ${node} ${name}`);
}

describe('replay --real', () => {
  it('loads replacements, paths under the working directory and the output of tsc', NIGHTLY, async () => {
    place.write('p.cjs', 'exports.v = 1;');
    place.write('tsconfig.json', '{ "compilerOptions": { "target": "es2021" } }');
    place.write(
      'main.ts',
      `import { v } from 'p'; class A { a?: 1 } if (v && !('a' in new A())) require('./app.cjs');`,
    );
    const app = `if (require('p') === require(process.cwd() + '/p.cjs')) import('p').then(({ v }) => process.exit(v + 6));`;
    writeRepro({ app }, { programs: './main.ts', replace: { p: './p.cjs' } }, 'no-exceptions');
    expect(await replayReal()).toMatchObject({ status: 1 });
  });

  it('gives a replacement the original from the folder of its importer', NIGHTLY, async () => {
    for (const name of ['a', 'b']) place.write(`service/node_modules/${name}/index.js`, 'exports.v = 3;');
    place.write('a.cjs', `exports.v = require('a').v + 1;`);
    place.write('b.mjs', `export { v } from 'b';`);
    place.write('service/main.cjs', `import('b').then(({ v }) => process.exit(v + require('a').v)).catch(() => {});`);
    const fields = { programs: './service/main.cjs', replace: { a: './a.cjs', b: './b.mjs' } };
    writeRepro({ app: '' }, fields, 'no-exceptions');
    expect(await replayReal()).toMatchObject({ status: 1 });
  });

  it.skipIf(lacksGo)(
    'runs the native build of a Go program, unless it uses UDP',
    { ...NIGHTLY, timeout: BUILD_MS },
    async () => {
      cpSync(new URL('go-node', import.meta.url), place.path('node'), { recursive: true });
      const programs = { server: './node', caller: './node $NETWORK' };
      writeRepro({}, { nodes: ['server', 'caller'], programs, env: { NETWORK: 'tcp' }, until: '10s' }, 'no-exceptions');
      const message = expect.stringMatching(
        /hello 198.18.0.2 from server; .*:81: connect: connection refused; .*no such host/,
      );
      expect(await replayReal()).toMatchObject({ verdict: 'confirmed', simulatedNodes: [], attempts: [{ message }] });
      expect(await place.refusal(['replay', 'repro.json', '--real', '--set', 'options.NETWORK=udp'])).toContain(
        'cannot confine node to loopback: caller uses a udp socket',
      );
    },
  );

  it("sends the operator's requests to a library, and follows its configuration", async () => {
    const node = `let voters = splitbrain.members;
      splitbrain.exposeConfiguration(() => ({ voters, asOf: { index: 1, term: 1 } }));
      splitbrain.serve({ read() {}, remove: ({ server }) => void (voters = voters.filter((id) => id !== server)) });`;
    const fields = {
      library: true,
      requests: ['read', 'remove'],
      clients: { count: 1, operations: [{ request: 'read' }] },
      membership: { remove: { request: 'remove', args: { server: '$node' } } },
      faults: [{ do: 'reconfigure', at: '100ms' }],
    };
    writeRepro({ a: node, b: node }, fields, 'Configuration Matching');
    expect(await replayReal()).toMatchObject({ verdict: 'confirmed' });
  });

  it('confirms a retry that is applied twice, and does not confirm the fix', async () => {
    const server = `const list = [];
      require('node:http').createServer((request, response) => {
        const value = Number(request.url.slice(1));
        if (request.method === 'POST' && !(process.env.FIXED === 'true' && list.includes(value))) list.push(value);
        response.end(JSON.stringify(list));
      }).listen(80);`;
    place.write(
      'client.mjs',
      `export const read = async () => (await fetch('http://app/')).json();
      export async function append({ value }) {
        const attempt = () => fetch('http://app/' + value, { method: 'POST', signal: AbortSignal.timeout(50) });
        await attempt().catch(attempt);
      }`,
    );
    const script = [
      { at: '10ms', client: 'c1', request: 'append', args: { key: 'x', value: 1 } },
      { at: '150ms', client: 'c1', request: 'read', args: { key: 'x' } },
    ];
    const faults = [{ do: 'link', types: ['200 POST /:id'], rule: { hold: true }, at: 0, for: '60ms' }];
    const check = { consistency: 'linearizable', model: 'append-list' };
    writeRepro({ app: server }, { client: './client.mjs', env: { FIXED: false }, script, faults, check });
    expect(await replayReal('--runs', '2')).toMatchObject({
      status: 1,
      verdict: 'confirmed',
      property: 'linearizable',
      runs: 2,
      failed: 2,
      notApplied: [],
      processes: { app: 'app.cjs', c1: 'client.mjs' },
    });
    const control = await place.run(['replay', 'repro.json', '--real', '-n', '1', '--set', 'options.FIXED=true']);
    expect(control.stdout).toContain('? test   not reproduced');
    expect(control.status).toBe(3);
  });

  it('does not confirm a failure that only the simulator has, nor mistake another exception for it', async () => {
    // The working directory tells the program where it runs.
    const program = `if (process.cwd() === '/data') throw new Error('simulated');
      if (process.env.ALSO === 'true') throw new RangeError('real');`;
    writeRepro({ app: program }, { env: { ALSO: false } }, 'no-exceptions');
    expect(await replayReal()).toMatchObject({ status: 3, verdict: 'not-reproduced', failsInSimulation: true });
    expect(await replayReal('--set', 'options.ALSO=true')).toMatchObject({
      status: 3,
      verdict: 'inconclusive',
      failed: 0,
      attempts: [{ outcome: 'different', message: expect.stringContaining('RangeError') as string }],
    });
  });

  it('does not confirm another exception that --set also causes in the simulation', async () => {
    const program = `throw new Error(process.env.MODE === 'other' ? 'another bug' : 'the bug');`;
    writeRepro({ app: program }, { env: { MODE: 'bug' } }, 'no-exceptions');
    expect(await replayReal('--set', 'env.MODE=other')).toMatchObject({
      verdict: 'inconclusive',
      attempts: [{ outcome: 'different' }],
    });
    expect(await replayReal('--set', 'env.MODE=irrelevant')).toMatchObject({ verdict: 'confirmed' });
  });

  it('gives ETIMEDOUT to a connection that times out in the scenario', NIGHTLY, async () => {
    const server = `require('node:net').createServer().listen(80);`;
    const client = `setTimeout(() => require('node:net').connect(80, 'server').setKeepAlive(true, 1000), 10);`;
    const faults = [{ do: 'partition', shape: { isolate: 'server' }, at: '100ms' }];
    writeRepro({ server, client }, { faults, until: '15s' }, 'no-exceptions');
    expect(await replayReal()).toMatchObject({
      verdict: 'confirmed',
      notApplied: [],
      attempts: [{ message: expect.stringContaining('read ETIMEDOUT') as string }],
    });
  });

  it('applies signals, partitions and clock jumps at the same points as the simulator', NIGHTLY, async () => {
    const node = `const fs = require('node:fs'), { mark } = splitbrain;
      fs.appendFileSync('/data/starts', 'x');
      mark('start-' + fs.readFileSync('starts', 'utf8') + require('node:crypto').randomInt(1e9) + Math.random());
      const socket = require('node:dgram').createSocket('udp4').bind(7000);
      const skew = () => Math.round((Date.now() - performance.now()) / 1000), first = skew();
      socket.on('message', (text) => mark(text + (Math.abs(skew() - first) > 30 ? '-jumped' : '')));
      process.on('SIGTERM', () => setTimeout(() => (mark('drained'), socket.close()), 100));`;
    const sender = `const socket = require('node:dgram').createSocket('udp4');
      let count = 0;
      setInterval(() => count++ < 9 && socket.send('ping' + count, 7000, 'app'), 100);`;
    const faults = [
      { do: 'partition', shape: { groups: [['app'], ['sender']] }, at: '150ms', for: '100ms' },
      { do: 'pause', target: 'app', at: '250ms', for: '170ms' },
      { do: 'crash', target: 'app', scope: 'process', at: '450ms', for: '100ms' },
      { do: 'clock', target: 'app', jump: '60s', at: '650ms' },
      { do: 'shutdown', target: 'app', at: '750ms' },
    ];
    writeRepro({ app: node, sender }, { faults, until: '1s' });
    expect(await replayReal('--trace', 'real.jsonl')).toMatchObject({ verdict: 'not-reproduced', notApplied: [] });
    await place.run(['replay', 'repro.json', '--trace', 'simulated.jsonl']);
    expect(marksIn('real.jsonl')).toEqual(marksIn('simulated.jsonl'));
    expect(marksIn('real.jsonl').map((mark) => mark.replace(/app |(?<=x)[\d.]+$/g, ''))).toEqual([
      '0 start-x',
      '1 ping1',
      '4 ping3',
      '4 ping4',
      '5 start-xx',
      '6 ping6',
      '7 ping7-jumped',
      '8 ping8-jumped',
      '8 drained',
      '8 start-xxx',
      '9 ping9',
    ]);
  });

  it('names the faults that it cannot apply, and is then inconclusive', async () => {
    const faults = [
      { do: 'disk', target: 'app', how: 'full', at: '10ms' },
      { do: 'clock', target: 'app', driftPpm: 300_000, at: '10ms' },
      { do: 'crash', target: 'app', scope: 'machine', at: '150ms' },
      { do: 'crash', target: 'app', scope: 'process', when: { systemCall: 'write' }, for: '1ms' },
    ];
    const program = `require('node:fs').writeFileSync('log', 'unsynced'); setInterval(() => {}, 20);`;
    writeRepro({ app: program }, { faults, disk: { loseUnsynced: true } });
    const { status, stdout } = await place.run(['replay', 'repro.json', '--real', '-n', '1']);
    expect(stdout).toContain('? test   inconclusive');
    for (const what of [/disk.*full/, /the clock drift of app/, /the loss of unsynced writes on app/])
      expect(stdout).toMatch(what);
    expect(stdout).toContain('fault 4 (crash): a signal cannot be timed to arrive between two system calls');
    expect(status).toBe(3);
  });

  it('applies --set to a field that the plan of a shrunk repro replaces', async () => {
    const program = `if (process.env.FIXED !== 'true') throw new Error('the bug');`;
    writeRepro({ app: program }, { env: { FIXED: false } }, 'no-exceptions');
    const repro = JSON.parse(readFileSync(place.path('repro.json'), 'utf8')) as object;
    place.write('repro.json', JSON.stringify({ ...repro, plan: { nodes: ['app'], until: '50ms' } }));
    expect(await replayReal()).toMatchObject({ verdict: 'confirmed' });
    const fix = ['--set', 'options.FIXED=true'];
    expect(await replayReal(...fix)).toMatchObject({ verdict: 'not-reproduced', failsInSimulation: false });
    expect((await place.run(['replay', 'repro.json', ...fix, '-n', '1', '--trace', 'fixed.jsonl'])).status).toBe(3);
    expect((await place.run(['replay', 'fixed.jsonl'])).status).toBe(0);
  });

  it('refuses inputs that it cannot run', async () => {
    const repro = { format: 'splitbrain-repro', version: 1, scenario: 'raft/leader-crash', seed: '1' };
    place.write('raft.json', JSON.stringify(repro));
    expect(await place.refusal(['replay', 'raft.json', '--real'])).toContain('has no program files');
    expect(await place.refusal(['replay', place.write('a.txt', 'text'), '--real'])).toContain('needs a repro');
  });
});

describe('the isolation of real processes', () => {
  /** Starts a server that is not part of the replay, and records whatever reaches it. */
  async function bystander(contacts: string[], path?: string): Promise<number> {
    const server = createServer((socket) => (contacts.push('a connection'), socket.destroy()));
    onTestFinished(() => void server.close());
    await once(path === undefined ? server.listen(0, '127.0.0.1') : server.listen(path), 'listening');
    return (server.address() as AddressInfo).port;
  }

  it('keeps a program from the other servers and the files of this machine', async () => {
    const contacts: string[] = [];
    const udp = createSocket('udp4').on('message', () => contacts.push('a datagram'));
    onTestFinished(() => void udp.close());
    await once(udp.bind(0, '127.0.0.1'), 'listening');
    const [port, udpPort, path] = [await bystander(contacts), udp.address().port, place.path('other.sock')];
    await bystander(contacts, path);
    const program = `const net = require('node:net'), dns = require('node:dns'), fs = require('node:fs');
      const failed = (name) => () => splitbrain.mark(name);
      net.connect(${port}, '127.0.0.1').on('error', failed('tcp'));
      net.connect(${JSON.stringify(path)}).on('error', failed('unix'));
      fetch('http://localhost:${port}').catch(failed('fetch'));
      require('node:dgram').createSocket('udp4').send('hello', ${udpPort}, '127.0.0.1');
      dns.setServers(['127.0.0.1:${udpPort}']);
      dns.resolve4('other.test', failed('dns'));
      fs.writeFileSync(__dirname + '/written', '');
      try { if (process.cwd() !== '/data') require('node:child_process').execSync('true'); } catch {}`;
    writeRepro({ app: program });
    const { notApplied, attempts } = await replayReal('--trace', 'real.jsonl');
    expect(attempts).toMatchObject([{ outcome: 'passed', message: null }]);
    expect(marksIn('real.jsonl').sort()).toEqual(['0 app dns', '0 app fetch', '0 app tcp', '0 app unix']);
    expect(notApplied).toMatchObject([{ what: 'the use of child_process on app' }]);
    expect([contacts, existsSync(place.path('written'))]).toEqual([[], false]);
  });

  it.skipIf(LACKS_REDIS)('runs redis-server, which keeps its data and may not connect anywhere', async () => {
    const contacts: string[] = [];
    const program = `const send = (command) => require('node:net').connect(6379, 'db').on('error', () => {})
        .on('data', (reply) => splitbrain.mark(/\\w+/.exec(reply)[0]))
        .write('*' + command.length + '\\r\\n' + command.map((word) => '$' + word.length + '\\r\\n' + word + '\\r\\n').join(''));
      send(['INCR', 'n']);
      setTimeout(send, 600, ['INCR', 'n']);
      setTimeout(send, 700, ['REPLICAOF', '127.0.0.1', '${await bystander(contacts)}']);`;
    const faults = [{ do: 'crash', target: 'db', scope: 'process', when: { mark: '1' }, for: '10ms' }];
    writeRepro({ db: { redis: { persistence: 'always' } }, app: program }, { faults, until: '1s' });
    const { processes, notApplied } = await replayReal('--trace', 'real.jsonl');
    expect(processes).toEqual({ db: 'redis-server', app: 'app.cjs' });
    expect(
      marksIn('real.jsonl')
        .map((mark) => mark.split(' ')[2])
        .sort(),
    ).toEqual(['1', '2', 'NOPERM']);
    expect(notApplied.map(({ what }) => what)).toContain('the command replicaof on db');
    expect(contacts).toEqual([]);
  });

  /** Returns the target of a link in /proc, or an empty string if its process or descriptor has gone. */
  function targetOf(link: string): string {
    try {
      return readlinkSync(link);
    } catch {
      return '';
    }
  }

  /** Returns the local addresses of the sockets of some processes, in the hexadecimal form of /proc. */
  function localAddresses(pids: readonly string[]): Set<string> {
    const open = pids.flatMap((pid) => readdirSync(`/proc/${pid}/fd`).map((fd) => targetOf(`/proc/${pid}/fd/${fd}`)));
    const tables = ['tcp', 'tcp6', 'udp', 'udp6'].map((name) => `/proc/net/${name}`).filter(existsSync);
    const rows = tables.flatMap((table) =>
      readFileSync(table, 'utf8')
        .split('\n')
        .map((row) => row.trim().split(/ +/)),
    );
    return new Set(rows.filter((row) => open.includes(`socket:[${row[9]}]`)).map((row) => row[1]!.split(':')[0]!));
  }

  it.runIf(process.platform === 'linux').each(sampled(['SIGINT', 'SIGKILL'] as const, { every: 2, from: 1 }))(
    'listens only on loopback, and leaves nothing behind after %s, not even a paused process',
    async (signal) => {
      const program = `require('node:net').createServer().listen(80, '0.0.0.0');
        require('node:dgram').createSocket('udp4').bind(7000);`;
      writeRepro({ app: program }, { faults: [{ do: 'pause', target: 'app', at: '10ms' }], until: '10min' });
      mkdirSync(place.path('tmp'));
      const temporary = realpathSync(place.path('tmp'));
      const children = () => readdirSync('/proc').filter((pid) => targetOf(`/proc/${pid}/cwd`).startsWith(temporary));
      const command = place.start(['replay', 'repro.json', '--real'], { TMPDIR: temporary });
      onTestFinished(() => void command.kill('SIGKILL'));
      const done = ended(command);
      await until(() => children().some((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') T ')));
      expect(localAddresses([...children(), String(command.pid)])).toEqual(new Set(['0100007F']));
      command.kill(signal);
      expect((await done).status).toBe(signal === 'SIGINT' ? 130 : null);
      await until(
        () => children().length === 0 && !readdirSync(temporary).some((name) => name.startsWith('splitbrain-')),
      );
    },
  );
});

it('a command line runs with its arguments and variables, unless it has several commands', async () => {
  const app = 'splitbrain.mark(process.env.A + globalThis.b + process.argv[2])';
  place.write('b.mjs', 'globalThis.b = 2');
  writeRepro({ app }, { programs: 'A=1 node --import ./b.mjs app.cjs 3' });
  expect(await replayReal('--trace', 'real.jsonl')).toMatchObject({ simulatedNodes: [] });
  expect(marksIn('real.jsonl')).toEqual([expect.stringContaining('app 123')]);
  writeRepro({ app }, { programs: './b.mjs && ./b.mjs' });
  expect((await place.run(['replay', 'repro.json', '--real'])).stderr).toContain('only one file on each node');
});

it(
  'confirms with model: self that the project of `new program` loses a like, unless it is fixed',
  NIGHTLY,
  async () => {
    const edit = (file, change) => place.write(file, change(readFileSync(place.path(file), 'utf8')));
    await place.run(['new', 'program', 'likes']);
    edit('likes/scenario.yaml', (text) =>
      text.replace('model: counter', 'model: self, settle: 50ms').replace('count: 2', '$&, timeout: 200ms'),
    );
    // Real file operations are too fast to overlap reliably.
    edit('likes/server.js', (text) => text.replace('if (', 'await new Promise((wake) => setTimeout(wake, 20));\n$&'));
    const { failures } = JSON.parse(
      (await place.run(['fuzz', 'likes/scenario.yaml', '--workers', '1', '--no-shrink', '--json'])).stdout,
    );
    const replay = async () => (await place.run(['replay', failures[0].repro, '--real', '-n', '1'])).stdout;
    expect(await replay()).toMatch(/confirmed[^]*corrupted state in add \+ add/);
    edit('likes/server.js', (text) =>
      text.replace(
        'createServer(',
        'let queue = Promise.resolve();\n((handle) => createServer((...args) => (queue = queue.then(() => handle(...args)))))(',
      ),
    );
    expect(await replay()).toContain('failed in 0 of 1');
  },
);
