import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { expectNoFailure } from '../../host/api/testing.js';
import { loadScenario } from '../../host/input/loading/load.js';
import { raft } from '../../protocols/raft/protocol.js';
import { definePrograms, inMacrotask } from '../../host/api/runtime.js';
import { defineScenario, runScenario, withSettings, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { drawSwarm } from '../../analysis/search/strategies/draw-swarm.js';
import { verifyScenario } from '../../analysis/search/index.js';
import { folderWith, printed, runPrograms } from './programs.js';

const run = (scenario: Scenario) => inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events' }));

/** Loads a scenario from its parts and other fields, which start on line 4 of the file. */
async function load(yaml: string, files: Record<string, string>): Promise<Scenario> {
  const folder = folderWith({ ...files, 's.yaml': `name: test\nsummary: A test.\nuntil: 2s\n${yaml}` });
  return (await loadScenario(join(folder, 's.yaml'))) as Scenario;
}

const APP_AND_DB = `parts:
  app: { programs: ./app.js, uses: { db: db } }
  db: { protocol: raft, nodes: 3 }
`;

/** Runs code in the part `app` at 500 ms, when Raft has a leader. `show` prints the outcome of a promise. */
async function runCaller(code: string, yaml = APP_AND_DB): Promise<ScenarioRun> {
  const app = `const { call } = splitbrain; setTimeout(async () => { ${code} }, 500);
    const show = (promise) => promise.then(console.log, (error) => console.log(error.message, error.definite));`;
  return run(await load(yaml, { 'app.js': app }));
}

function completions({ result }: ScenarioRun): unknown[] {
  return result.history.flatMap(({ type, value, error }) => (type === 'invoke' ? [] : [[type, error ?? value]]));
}

test('only the crashes of programs wait for system calls, and they end within the run', async () => {
  const scenario = await load(`${APP_AND_DB}swarm: {}`, { 'app.js': '' });
  const faults = Array.from({ length: 100 }, (_, seed) => drawSwarm(scenario, `${seed}`).added.faults ?? []).flat();
  const waiting = faults.filter(({ when }) => when?.systemCall !== undefined);
  expect(waiting.length).toBeGreaterThan(5);
  for (const { when, for: lasts } of waiting) {
    expect(String(when!.node)).toMatch(/^app(-1)?$/);
    expect(when!.until! + lasts!).toBeLessThan(scenario.until);
  }
});

describe('splitbrain.call', () => {
  test.for(['raft', 'zab', 'abd'])('reads its own write from %s', async (store) => {
    const code = "await call('db', 'write', { key: 'x', value: 7 }); show(call('db', 'read', { key: 'x' }));";
    const ran = await runCaller(code, APP_AND_DB.replace('raft', store));
    expect(printed(ran)).toEqual(['7']);
    const history = ran.result.parts![1]!.histories().get('db')!;
    expect(history.map(({ type, f }) => `${type} ${f}`)).toEqual([
      'invoke write',
      'ok write',
      'invoke read',
      'ok read',
    ]);
  });

  test('reports a timeout as an unknown outcome, and the request can still take effect', async () => {
    const ran = await runCaller(`await call('db', 'read', { key: 'x' });
      await show(call('db', 'write', { key: 'x', value: 7 }, { timeoutMs: 1 }));
      setTimeout(() => show(call('db', 'read', { key: 'x' })), 200);`);
    expect(printed(ran)).toEqual(['write on db has an unknown outcome: timed out false', '7']);
  });

  test('executes the requests of one session once', async () => {
    const ran = await runCaller(`const session = { client: 'me', sequence: 1 };
      for (const options of [{ session }, { session }, {}]) await call('db', 'append', { key: 'x', value: 1 }, options);
      show(call('db', 'read', { key: 'x' }));`);
    expect(printed(ran)).toEqual(['[ 1, 1 ]']);
  });

  test('chooses a copy with "to"', async () => {
    const code = `await call('db', 'write', { key: 'x', value: 7 }, { to: 'db2' });
      for (const { name } of splitbrain.backends('db')) console.log(name, await call('db', 'read', { key: 'x' }, { to: name }));`;
    const ran = await runCaller(code, APP_AND_DB.replace('nodes: 3', 'copies: 2'));
    expect(printed(ran)).toEqual(['db1 null', 'db2 7']);
  });

  test('gives a restarted process no result of its predecessor, and a paused one its result late', async () => {
    const code = "await call('db', 'read', { key: 'x' }); console.log(Math.round(performance.now() / 100));";
    const withFault = (fault: string) =>
      runCaller(
        code,
        `${APP_AND_DB}faults: [{ do: ${fault}, target: app, when: { delivered: 'request:read' }, for: 300ms }]`,
      );
    expect(printed(await withFault('pause'))).toEqual(['8']);
    const crashed = await withFault('crash');
    expect(printed(crashed)).toEqual(['5']);
    const history = crashed.result.parts![1]!.histories().get('db')!;
    expect(history.map(({ type }) => type)).toEqual(['invoke', 'info', 'invoke', 'ok']);
  });

  test.for([
    ["call('store', 'read')", 'app-1 calls read on the port store, which is not connected'],
    ["call('db', 'raed')", 'app-1 calls raed on the port db at db, which handles only read, '],
    ["call('db', 'read', {}, { to: 'x' })", 'at "x" (expected one of db, or one of their nodes)'],
    ["call('db', 'read', {}, { timeout: 5 })", 'unknown option timeout'],
    ["call('db', 'read', {}, { timeoutMs: '5' })", 'timeoutMs: expected a number ≥ 0, got "5"'],
    ["call('db', 'read', {}, { session: 'a' })", 'session: expected { client: string, sequence: integer }'],
    ['splitbrain.serve({ order() {} })', 'its programs declare no requests'],
  ] as const)('%s ends the run with its line, even if the error is caught', async ([code, message]) => {
    const failed = runCaller(`try { await ${code}; } catch {}`);
    await expect(failed).rejects.toThrow(message);
    await expect(failed).rejects.toThrow(/app\.js:1: /);
  });
});

describe('splitbrain.serve', () => {
  const at = (time: string, request: string) => ({ client: 'c1', at: time, request, args: {} });

  test('gives clients the three outcomes, and refuses requests until it is called', async () => {
    const program = `setTimeout(() => splitbrain.serve({
      greet: async (_, { host, client }) => host + ' greets ' + client,
      refuse() { throw Object.assign(new Error('no'), { definite: true }); },
      break() { throw new Error('oops'); },
    }), 100);`;
    const script = [at('1ms', 'greet'), at('1s', 'greet'), at('2s', 'refuse'), at('3s', 'break')];
    const ran = await runPrograms(program, { define: { requests: ['greet', 'refuse', 'break'] }, script });
    expect(completions(ran)).toEqual([
      ['fail', 'n1 has not called splitbrain.serve'],
      ['ok', 'n1 greets c1'],
      ['fail', 'no'],
      ['info', 'oops'],
    ]);
  });

  test('needs a function for each declared request', async () => {
    const ran = runPrograms('\nsplitbrain.serve({ a() {} })', { define: { requests: ['a', 'b'] } });
    await expect(ran).rejects.toThrow('main.js:2: n1 serves no function for the declared request "b"');
  });

  test.for([
    ['{ session }', [1]],
    ['{}', [1, 1]],
  ] as const)('with the options %s, a retried append leaves %j', async ([options, list]) => {
    const app = `splitbrain.serve({ append: (args, { session }) => splitbrain.call('db', 'append', args, ${options}) });`;
    const base = join(folderWith({ 'app.js': app }), 'scenario.js');
    const scenario = defineScenario({
      name: 'test',
      summary: 'The first reply is lost.',
      parts: {
        app: { protocol: definePrograms({ base, programs: 'app.js', requests: ['append'] }), uses: { db: 'db' } },
        db: { protocol: raft },
      },
      clients: { count: 1, retry: true, operations: [] },
      script: [
        { client: 'c1', at: '500ms', request: 'append', args: { key: 'x', value: 1 } },
        { client: 'c1', at: '1s', request: 'read', args: { key: 'x' } },
      ],
      faults: [{ do: 'link', from: 'app', to: 'clients', rule: { loss: 1 }, at: '500ms', for: '150ms' }],
      until: '2s',
    });
    expect(completions(await run(scenario)).at(-1)).toEqual(['ok', list]);
  });
});

test('program parts have their own environment, and reach each other and Redis by host name', async () => {
  const yaml = `parts:
  web: { programs: ./web.js, requests: [ask], env: { WHO: web }, uses: { api: api } }
  api: { programs: ./api.js, requests: [ask], env: { WHO: api }, options: { WHO: API }, nodes: 2, uses: { db: db } }
  cache: { programs: { redis: {} } }
  db: { protocol: raft }
clients: { count: 1, start: 100ms, operationsMax: 1, operations: [{ request: ask, args: {} }] }`;
  const ran = await run(
    await load(yaml, {
      'web.js': `splitbrain.serve({ ask: async () => [process.env.WHO, ...(await splitbrain.call('api', 'ask'))] });`,
      'api.js': `const ping = (host) => new Promise((resolve) => require('node:net').connect(6379, host)
          .on('data', (data) => resolve(String(data).trim())).on('error', ({ code }) => resolve(code)).write('PING\\r\\n'));
        const { WHO, NODES } = process.env;
        splitbrain.serve({ ask: async (_, { client }) => [WHO, NODES, client, await ping('cache-1'), await ping('db-1')] });`,
    }),
  );
  expect(completions(ran)).toEqual([['ok', ['web', 'API', 'api-1,api-2', 'web-1', '+PONG', 'ENOTFOUND']]]);
});

test('a broadcast reaches only programs, and only their crashes have a scope', async () => {
  const code = `const socket = require('node:dgram').createSocket('udp4').bind(9, () => {
    socket.setBroadcast(true); socket.send('{"type":"reply:ok"}', 9, '255.255.255.255'); });
    socket.on('message', (_, { address }) => console.log(address));`;
  const yaml = `${APP_AND_DB.replace('uses', 'crashScope: process, nodes: 2, uses')}faults: [{ do: crash, target: [app-1, db-1], at: 1s }]`;
  const ran = await runCaller(code, yaml);
  expect(printed(ran, 'app-2').sort()).toEqual(['198.18.0.1', '198.18.0.2']);
  const crashes = Array.from(ran.result.trace!.events(['crash']), ({ node, why }) => [node, why]);
  expect(crashes).toEqual([
    ['app-1', expect.stringContaining('process')],
    ['db-1', undefined],
  ]);
});

test.for([
  ['app: { programs: ./nope.js }', /s\.yaml:5:\d+: parts\.app\.programs: there is no file .*nope\.js/],
  ['app: { programs: ./app.js, protocol: raft }', /s\.yaml:5:\d+: .*either protocol or programs/],
  ['app: { programs: ./app.js, env: 3 }', /s\.yaml:5:\d+: parts\.app\.env: expected a mapping/],
  ['app: { programs: ./app.js, uses: { db: db } }', /s\.yaml:5:\d+: .*unknown part "db"/],
  ['app: { programs: ./app.js }', /s\.yaml:7:\d+: .*nothing handles order: .*add "client"/],
  ['app: { programs: ./app.js, requests: [ordre] }', /s\.yaml:7:\d+: .*unknown request "order".*did you mean ordre/],
  [
    'app: { programs: ./app.js }\n  edge: { protocol: app-server, uses: { backend: app } }',
    /s\.yaml:6:\d+: .*cannot call app, whose programs declare no requests/,
  ],
] as const)('the parts %j are rejected before the run', async ([parts, message]) => {
  const yaml = `parts:\n  ${parts}\n\nclients: { count: 1, operations: [{ request: order }] }`;
  await expect(load(yaml, { 'app.js': '' })).rejects.toThrow(message);
});

describe.each(['scenario.yaml', 'balanced.yaml'])('the example orders/%s', (name) => {
  const file = fileURLToPath(new URL(`../../examples/programs/orders/${name}`, import.meta.url));
  const lostReplies = [{ do: 'link', from: 'db', to: 'app', rule: { loss: 1 }, at: '700ms', for: '300ms' }];
  const example = async (settings = {}) =>
    withSettings((await loadScenario(file)) as Scenario, { until: '1500ms', faults: lostReplies, ...settings });

  test('shows an order that it has refused, and blames the service', async () => {
    const { violations } = await run(await example());
    expect(violations).toMatchObject([{ property: 'linearizable', part: 'app' }]);
  });

  test('is correct and deterministic once a timeout is an unknown outcome', async () => {
    const fixed = await example({ 'parts.app.options.TIMEOUT_IS_UNKNOWN': true });
    const { verdict, result } = await run(fixed);
    expect(verdict).toBe('ok');
    expect(result.parts!.filter(({ total }) => total.throughput === 0)).toEqual([]);
    expect(await inMacrotask(() => verifyScenario(fixed, '1', (body) => body()))).toMatchObject({ difference: null });
    await expectNoFailure(fixed, { seeds: 2 });
  });
});

describe('programs as the producer and the consumer of a log', () => {
  const producer = `splitbrain.serve({
    send: (message, { session }) => splitbrain.call('log', 'send', message, { session }),
    read: ({ key }) => splitbrain.call('cache', 'read', { key }),
  });`;
  const consumer = `splitbrain.serve({
    async consume({ key, value }, { session }) {
      await splitbrain.call('db', 'append', { key, value }, process.env.IDEMPOTENT ? { session } : {});
      await splitbrain.call('cache', 'invalidate', { key });
    },
  });`;
  const pipeline = `parts:
  api: { programs: ./producer.js, requests: [send, read], uses: { log: log, cache: cache } }
  log: { protocol: partitioned-log, nodes: 5, uses: { backend: worker }, options: { request: consume } }
  worker: { programs: ./consumer.js, requests: [consume], uses: { db: db, cache: cache } }
  cache: { protocol: caching, uses: { store: db } }
  db: { protocol: lsm-tree }
clients:
  count: 2
  retry: true
  operations: [{ request: send, args: { key: $key, value: $unique } }, { request: read }]
faults: [{ do: crash, target: worker, when: { delivered: 'request:append', nth: 3 }, for: 100ms }]
check: { workload: pipeline, settle: 3s }
`;
  const files = { 'producer.js': producer, 'consumer.js': consumer };

  test('duplicate a message if the consumer crashes after its write', async () => {
    const { violations } = await run(await load(pipeline, files));
    expect(violations.map(({ property }) => property)).toEqual(['duplicated']);
  });

  test('do not if the consumer passes its session on', async () => {
    const idempotent = pipeline.replace('requests: [consume]', "$&, env: { IDEMPOTENT: '1' }");
    expect((await run(await load(idempotent, files))).verdict).toBe('ok');
  });
});
