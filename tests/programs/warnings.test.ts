import { describe, expect, it } from 'vitest';
import { runScenario } from '../../harness/index.js';
import { inMacrotask } from '../../programs/index.js';
import { chainOf } from '../../analysis/diagnosis/explain/chain.js';
import { makeRepro } from '../../analysis/diagnosis/repro/repro.js';
import { runPrograms, scenarioOf } from './programs.js';

const CLIENT = `export async function get(_, { host }) {
  const response = await fetch(\`http://\${host}:80/orders?id=1\`);
  if (!response.ok) throw new Error('status ' + response.status);
  await response.text();
}`;
const IMPATIENT = CLIENT.replace('`)', '`, { signal: AbortSignal.timeout(300) })');

/** The handler is on line 3, and `n` counts the requests. */
const server = (handler) => `import http from 'node:http'; let n = 0; const waiting = [];
http.createServer(async (request, response) => { n++;
  ${handler}
}).listen(80);`;
const setup = (more) => ({
  until: '2s',
  define: { client: 'client.js' },
  clients: { count: 2, think: '150ms', operations: [{ request: 'get', args: {} }] },
  ...more,
});
const run = (handler, client = CLIENT, more = {}) =>
  runPrograms({ 'server.js': server(handler), 'client.js': client }, setup(more));
/** Returns each finding with its kind. A defect has the name of its property, such as `strict/hang`. */
async function warnings(running) {
  const run = await running;
  const found = [...run.violations.map(({ property: kind, message }) => ({ kind, message })), ...run.warnings];
  return found.map(({ kind, message }) => `${kind}: ${message}`);
}
const PAUSE = { faults: [{ do: 'pause', target: 'n1', at: '100ms', for: '500ms' }] };
const LOSS = { faults: [{ do: 'crash', scope: 'machine', target: 'n1', at: '500ms', for: '200ms' }] };
const HANGS = 'if (n === 3) await new Promise((wake) => waiting.push(wake)); response.end();';

describe('an error', () => {
  it.each([
    ['without faults', {}],
    ['long after a fault', { ...PAUSE, until: '5s' }],
    ['on a lossy network that has lost nothing near it', { network: { loss: 0.001 } }],
  ])('is a warning %s', async (_, more) => {
    expect(await warnings(run('response.writeHead(n % 3 ? 200 : 500).end();', CLIENT, more))).toEqual([
      expect.stringMatching(/^error: get failed \d+ times with no fault to explain it, at client.js:3: status 500$/),
    ]);
  });

  it('long after a disk was damaged names the damage', async () => {
    const damage = { faults: [{ do: 'disk', how: 'corrupt', target: 'n1', at: '100ms' }], until: '5s' };
    expect(await warnings(run('response.writeHead(n % 3 ? 200 : 500).end();', CLIENT, damage))).toEqual([
      expect.stringMatching(/^error: get failed \d+ times after a disk was damaged at 100 ms, at client.js:3/),
    ]);
  });

  it.each([
    [
      'violation',
      [expect.stringMatching(/^strict\/crash: a child process crashed on n1, at child.js:1: .*Error: oops$/)],
    ],
    ['restart', []],
  ])('in a child process counts with onFailure: %s', async (onFailure, expected) => {
    const files = { 'main.js': 'require("child_process").fork("child.js");', 'child.js': 'throw new Error("oops");' };
    expect(await warnings(runPrograms(files, { define: { onFailure } }))).toEqual(expected);
  });

  it.each([
    ['fork("child.js")', 1],
    ['fork("missing.js")', 1],
    ['spawn("node", ["-e", "process.abort()"])', 1],
    ['spawn("sh", ["-c", "set -e; false; true"])', 1],
    ['exec("node child.js", () => {})', 0],
  ])('status of %s gives %d warnings', async (call, count) => {
    const files = { 'main.js': `require("child_process").${call};`, 'child.js': 'process.exit(1);' };
    expect(await warnings(runPrograms(files))).toHaveLength(count);
  });

  it('is excused by a fault', async () => {
    const { result, warnings } = await run('response.end();', CLIENT, LOSS);
    expect([result.history.some(({ type }) => type === 'info'), warnings]).toEqual([true, []]);
  });

  it('is no warning if it is definite', async () => {
    const client = CLIENT.replace(/throw (.*);/, 'throw Object.assign($1, { definite: true });');
    expect(await warnings(run('response.writeHead(n % 3 ? 200 : 409).end();', client))).toEqual([]);
  });
});

it.each([
  ['node:assert', `assert.ok(n !== 2, 'negative stock');`],
  ['console.assert', `console.assert(n !== 2, 'negative stock');`],
  ['a cause', `try { assert.ok(n !== 2, 'negative stock') } catch (cause) { throw new Error('failed', { cause }) }`],
  [
    'a call that has timed out',
    `if (n === 2) { await new Promise((go) => setTimeout(go, 9000)); assert.fail('negative stock') }`,
  ],
])('no fault excuses a failed assertion in %s', async (_, check) => {
  const client = `import assert from 'node:assert'; let n = 0; export async function get() { n++;\n${check} }`;
  expect(await warnings(run('', client, PAUSE))).toEqual([
    expect.stringMatching(/^strict\/assertion: .* at client.js:2: negative stock$/),
  ]);
});

describe('a hang', () => {
  it.each([
    ['waits', CLIENT],
    ['has given up', IMPATIENT],
  ])('of a request whose client %s is located, despite a fault', async (_, client) => {
    expect(await warnings(run(HANGS, client, PAUSE))).toEqual([
      expect.stringMatching(
        /^strict\/hang: n1: the request GET \/orders is still waiting after 20 minutes, at server.js:3: /,
      ),
    ]);
  });

  it('of a call is located at its innermost await', async () => {
    const client = `const never = new Promise(() => {}); let n = 0;
      async function inner() { await null;
        await never; }
      export async function get() { if (++n === 2) await inner(); }`;
    expect(await warnings(run('', client, PAUSE))).toEqual([
      expect.stringMatching(/^strict\/hang: c1: the call of get .* at client.js:3: /),
    ]);
  });

  it.each([
    ['a body that never ends', `n === 3 ? response.write('half') : response.end();`, CLIENT],
    ['a handler that returns without a response', 'if (n !== 9) response.end();', IMPATIENT],
  ])('is seen in %s', async (_, handler, client) => {
    expect(await warnings(run(handler, client, PAUSE))).toEqual([
      expect.stringMatching(/^strict\/hang: n1: the request /),
    ]);
  });

  it('is told from a late reply', async () => {
    expect(await warnings(run('setTimeout(() => response.end(), n === 1 ? 31_000 : 0);'))).toEqual([
      expect.stringMatching(/^timeout: get timed out once .* settled at 31.2 s$/),
    ]);
  });

  it.each([
    ['a stream', `response.write('event');`, CLIENT.replace('await response.text();', ''), { until: '500ms' }],
    ['a long poll that the next request ends', 'waiting.pop()?.end(); waiting.push(response);', CLIENT, {}],
    [
      'a request that both sides have dropped',
      'setTimeout(() => response.destroyed || response.end(), 9);',
      IMPATIENT,
      PAUSE,
    ],
  ])('is not seen in %s', async (_, handler, client, more) => {
    expect(await warnings(run(handler, client, more))).toEqual([]);
  });

  it('fails a run that served nothing', async () => {
    const { violations } = await run('');
    expect(violations[0].message).toContain('at server.js:2');
  });

  it('changes nothing in the result of its run', async () => {
    const scenario = scenarioOf({ 'server.js': server(HANGS), 'client.js': CLIENT }, setup({}));
    const resultOf = async (warnings) => {
      const options = { seed: '1', trace: 'states', choices: { record: true }, warnings };
      const { trace, ...rest } = (await inMacrotask(() => runScenario(scenario, options))).result;
      return [rest, [...trace.events()]];
    };
    expect(await resultOf(true)).toEqual(await resultOf(false));
  });
});

describe('a connection', () => {
  const pair = (code, more) =>
    runPrograms(
      `import net from 'node:net'; const open = () =>
        net.connect(70, 'n1').on('error', () => {}).on('data', () => {});
      if (process.env.HOSTNAME === 'n1') net.createServer((socket) => socket.pipe(socket)).listen(70);
      else { ${code}; setInterval(() => {}, 60_000) }`,
      { nodes: 2, until: '2s', ...more },
    );

  it('to a lost machine begins the explanation of a liveness violation', async () => {
    const properties = [{ property: 'eventually', holds: { mark: 'news' }, within: '1s' }];
    const failed = await pair('open()', { ...LOSS, properties });
    const { message, keySteps } = await inMacrotask(() => chainOf(failed.scenario, makeRepro(failed, {})));
    expect(message).toMatch(/^n2: the connection to n1:70 is still waiting .* at main.js:2: .* no keep-alive; /);
    expect(keySteps.at(-1)).toMatchObject({ at: ['n2'], source: { line: 2 } });
  });

  it.each([
    ['has keep-alive', 'open().setKeepAlive(true, 60_000)'],
    ['has a timeout', 'const socket = open().setTimeout(90_000, () => socket.destroy())'],
    ['is idle after a reply', `open().write('ping')`],
  ])('to a lost machine is no warning if it %s', async (_, code) => {
    expect(await warnings(pair(code, LOSS))).toEqual([]);
  });

  it('is not leaked by a pool that is still filling', async () => {
    const client = `import http from 'node:http'; let n = 0; const agents = [];
      export const get = () => new Promise((resolve) =>
        http.get('http://n1', { agent: (agents[n++ % 20] ??= new http.Agent({ keepAlive: true })) }, (body) => body.resume().on('end', resolve)));`;
    expect(await warnings(run('request.socket.server.keepAliveTimeout = 0; response.end();', client))).toEqual([]);
  });

  it('leaks only if it is never closed', async () => {
    const repeat = (call) =>
      pair(`for (let i = 0; i < 19; i++) setTimeout(() => { const s = open(); ${call} }, 100 * i)`);
    expect(await warnings(repeat(''))).toEqual([
      expect.stringMatching(/^leak: n2: 19 connections to n1:70 .* at main.js:2/),
    ]);
    expect(await warnings(repeat('s.setTimeout(60_000, () => s.end())'))).toEqual([]);
  });
});
