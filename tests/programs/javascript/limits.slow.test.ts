import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { redis } from '../../../host/api/runtime.js';
import { LIMITS, type Limit } from '../../../programs/javascript/process/limits.js';
import { printed, runPrograms, type Setup } from '../programs.js';
import { lacksPackages } from '../test-packages.js';

const PRELUDE = `const [fs, net, http2] = ['fs', 'net', 'http2'].map((name) => require(name));
  const open = (path) => new (require('node:sqlite').DatabaseSync)(path);
  const work = (code, options) => new (require('worker_threads').Worker)("var fs = require('fs');" + code, { eval: true, ...options });`;
const HTTP = `require('http').createServer((_, response) => response.end()).listen(80); const url = 'http://127.0.0.1';`;
const h2 = (options = '{}'): string => `const server = http2.createServer(${options}).listen(80);
  const client = http2.connect('http://127.0.0.1', { peerMaxConcurrentStreams: 5000 });
  const request = (length) => Array.from({ length }, () => client.request().on('error', () => {}));`;
const SEND = `const send = (ms, line) => setTimeout(() => net.connect(6379, 'db').on('error', () => {}).resume().end(line + '\\r\\n'), ms);`;
const REDIS: Setup = {
  nodes: ['app', 'db'],
  define: { programs: { app: 'main.js', db: redis({ persistence: 'everysec' }) } },
  disk: { syncLatency: '500ms' },
};
const crash = (target: string): Setup => ({ faults: [{ do: 'crash', scope: 'process', target, at: '1400ms' }] });

/** Each program comes near the limit if `near` is true, and does something similar but harmless otherwise. */
const CASES: readonly (readonly [Limit, string, Setup?])[] = [
  ['TLS', `net.createServer((socket) => socket.end()).listen(1); (near ? require('tls') : net).connect(1).resume()`],
  ['fetch dispatchers', `${HTTP} fetch(url, near ? { dispatcher: {} } : {})`],
  ['fetch integrity', `${HTTP} fetch(url, { integrity: near ? 'sha256-x' : '' })`],
  ['HTTP/2 memory', h2('{ maxSessionMemory: near ? 1 : 100 }')],
  ['HTTP/2 flood limits', `${h2('{ settings: { maxConcurrentStreams: 1 } }')} request(near ? 120 : 5)`],
  [
    'HTTP/2 flood limits',
    `${h2()} const all = request(near ? 1100 : 5); setTimeout(() => all.forEach((one) => one.close(8)), 200)`,
  ],
  ['hangs of HTTP/2 handlers', `${h2()} const [one] = request(1); setTimeout(() => one.close(8), near ? 900 : 100)`],
  ['listen backlog', `net.createServer().listen({ port: 1, backlog: near ? 1 : undefined })`],
  [
    'UDP overflow',
    `const socket = require('dgram').createSocket('udp4').bind(1);
     if (process.env.HOSTNAME === 'n2') setInterval(() => socket.send(Buffer.alloc(near ? 20_000 : 1), 1, 'n1'), 50)`,
    { nodes: 2, faults: [{ do: 'pause', target: 'n1', at: '500ms', for: '1s' }] },
  ],
  [
    'file races',
    `fs.writeFileSync('n', '0');
     for (const _ of [1, 2]) work(near ? "fs.writeFileSync('n', fs.readFileSync('n') + 1)" : "fs.appendFileSync('n', '1')")`,
  ],
  [
    'file races',
    `for (const name of ['a', near ? 'a' : 'b']) work(\`fs.existsSync('\${name}') || fs.mkdirSync('\${name}')\`)`,
  ],
  [
    'file races',
    `const write = "fs.writeFileSync('n', '1')";
     work(write).on('exit', () => (fs.readFileSync('n'), work(write)));
     if (near) fs.writeFileSync('n', '0')`,
  ],
  ['file owners', `fs.chownSync('/tmp', near ? 7 : process.getuid(), -1)`],
  [
    'blocking syncs',
    `(near ? fs.fsyncSync : fs.fsync)(fs.openSync('a', 'w'), () => {})`,
    { disk: { syncLatency: '1s' } },
  ],
  ['blocking syncs', `open(near ? 'a.db' : ':memory:').exec('CREATE TABLE t (x)')`, { disk: { syncLatency: '1s' } }],
  [
    'blocking syncs',
    `setTimeout(() => fs.fsyncSync(fs.openSync('a', 'w')), near ? 1500 : 500)`,
    { faults: [{ do: 'disk', how: 'slow', target: 'n1', at: '1s' }] },
  ],
  ['garbage collection', `near ? new WeakRef({}) : require('housekeeper')`],
  ['resource usage', `near ? process.memoryUsage() : require('housekeeper')`],
  ['resource usage', `near ? performance.eventLoopUtilization() : performance.now()`],
  [
    'import instrumentation',
    `require('module').register(near ? 'import-in-the-middle/hook.mjs' : 'data:text/javascript,')`,
  ],
  ['worker options', `work('', { execArgv: [], resourceLimits: near ? { stackSizeMb: 1 } : {} })`],
  [
    'crashes in Atomics.wait',
    `setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, near ? 500 : 5), 1000)`,
    crash('n1'),
  ],
  [
    'SQLite busy timeout',
    `try { for (const name of ['a', near ? 'a' : 'b']) open(name).exec('BEGIN IMMEDIATE') } catch {}`,
  ],
  ['SQLite shared cache', `open('file:a?cache=shared'); if (near) open('file:a?cache=shared')`],
  ['SQLite shared cache', `open('a').exec("ATTACH 'file:b?cache=" + (near ? 'shared' : 'private') + "' AS b")`],
  ['SQLite encoding', `open('a').exec('PRAGMA encoding = ' + (near ? 'UTF16' : 'UTF8'))`],
  ['Redis eviction', `${SEND} send(9, 'CONFIG SET maxmemory-policy ' + (near ? 'allkeys-lru' : 'noeviction'))`, REDIS],
  ['Redis scans', `${SEND} send(9, 'MSET a 1 b 2'); send(200, 'SCAN 0 COUNT ' + (near ? 1 : 9))`, REDIS],
  ['Redis redirects', `${SEND} send(9, near ? 'CLIENT CAPA redirect' : 'CLIENT NO-TOUCH on')`, REDIS],
  [
    'Redis shutdown',
    `${SEND} send(300, 'SET a 1'); send(near ? 400 : 1800, 'SHUTDOWN')`,
    {
      nodes: ['app', 'db', 'copy'],
      define: { programs: { app: 'main.js', db: redis(), copy: redis({ replicaOf: 'db' }) } },
    },
  ],
  ['Redis everysec', `${SEND} send(9, 'SET a 1'); send(near ? 1200 : 500, 'SET a 2')`, { ...REDIS, ...crash('db') }],
];

async function expectOnlyNear(limit: string, code: string, setup: Setup = {}, files = {}): Promise<void> {
  for (const near of [true, false]) {
    const main = `const near = ${near}; ${PRELUDE} ${code}`;
    const run = await runPrograms({ 'main.js': main, ...files }, { until: '2s', ...setup });
    expect(run.violations).toEqual([]);
    expect(notCheckedIn(run.coverage).map(({ check }) => check)).toEqual(near ? [limit] : []);
  }
}

test.for(CASES)('only a run that comes near the limit lists %s (%#)', ([limit, code, setup]) =>
  expectOnlyNear(limit, code, setup, { 'node_modules/housekeeper.js': 'new WeakRef(process.memoryUsage())' }),
);

const inWorker = (code: string): string =>
  `const cluster = require('cluster'); if (cluster.isPrimary) cluster.fork(); else ${code}`;

test.for([
  ['the variable TZ', `process.env.TZ = near ? 'Asia/Tokyo' : 'Etc/UTC'`],
  ['the variable LANG', `work('process.env', { env: { LANG: near ? 'de_DE.UTF-8' : 'C.UTF-8' } })`],
  ['the variable TS_NODE_PROJECT', `process.env.TS_NODE_PROJECT = near ? 'other.json' : ''`],
  [
    'the option project of the TypeScript hook',
    `require('ts-node/dist').register(near ? { project: 'a' } : { transpileOnly: true })`,
  ],
  ['the option exclusive of server.listen', inWorker('net.createServer().listen({ port: 80, exclusive: near })')],
] as const)('only a setting that would have an effect lists %s', ([check, code]) =>
  expectOnlyNear(check, code, {}, { 'node_modules/ts-node/dist/index.js': 'throw new Error()' }),
);

test.skipIf(lacksPackages)('loading undici sets no dispatcher that matters, but setGlobalDispatcher does', () =>
  expectOnlyNear(
    'fetch dispatchers',
    `${HTTP} const undici = require('undici'); if (near) undici.setGlobalDispatcher(new undici.Agent()); fetch(url)`,
  ),
);

test('closing an HTTP/2 server closes its sessions', async () => {
  const close = `server.on('session', () => server.close(() => (console.log('closed'), process.exit(0))))`;
  expect(printed(await runPrograms(`${PRELUDE} ${h2()} ${close}`))).toEqual(['closed']);
});

test('every limit is tested and documented', () => {
  expect(new Set(CASES.map(([limit]) => limit))).toEqual(new Set(Object.keys(LIMITS)));
  const page = readFileSync(new URL('../../../docs/reference/programs.md', import.meta.url), 'utf8');
  expect(Object.keys(LIMITS).filter((limit) => !page.includes(`\`${limit}\``))).toEqual([]);
});
