import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { invariant } from '../../../engine/index.js';
import { inMacrotask, redis } from '../../../host/api/runtime.js';
import { runScenario, type Scenario } from '../../../harness/index.js';
import { packetInWords } from '../../../analysis/diagnosis/explain/programs/packet-in-words.js';
import { chainOf, makeRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { scenarioOf } from '../../programs/programs.js';
import { lacksPackages } from '../../programs/test-packages.js';

const failureOf = (scenario: Scenario) => inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));

async function keySteps(scenario: Scenario): Promise<string[]> {
  const repro = await failureOf(scenario);
  const { keySteps = [], suspects = [] } = await inMacrotask(() => chainOf(scenario, repro));
  expect(await inMacrotask(() => falseClaimsIn({ keySteps, suspects }, { scenario, repro }))).toEqual([]);
  return keySteps.map(({ says, source }) => (source === undefined ? says : `${says} @${source.line}`));
}

describe('the key steps of a failure of programs', () => {
  test('show a delayed message, the fault that delayed it, and the line that reacted to it', async () => {
    const files = {
      'server.js': `require('http').createServer((_, response) => response.end('granted')).listen(80);`,
      'worker.js': [
        `setInterval(() => console.log('unrelated'), 70);`,
        `fetch('http://server/lease').then((response) => response.text()).then(() => {`,
        `  if (performance.now() > 100) throw new Error('the lease has expired');`,
        `});`,
      ].join('\n'),
    };
    const steps = await keySteps(
      scenarioOf(files, {
        nodes: ['server', 'worker'],
        define: { programs: { server: 'server.js', worker: 'worker.js' } },
        faults: [{ do: 'link', types: ['200 GET /lease'], rule: { loss: 1 }, at: 0, for: '500ms' }],
      }),
    );
    expect(steps[0]).toContain('200 GET /lease');
    expect(steps).toContain('worker → server  GET /lease @1');
    expect(steps.join('\n')).toMatch(/server → worker {2}200 GET \/lease granted, 6\d\d(\.\d+)? ms in flight/);
    expect(steps.join('\n')).not.toMatch(/SYN|unrelated/);
  });

  test.for([
    ['a status route', { status: { path: '/status', role: 'role', term: 'term' } }],
    ['logs', { logs: { roles: { leader: 'became leader in term (?<term>.)', follower: 'follows' } } }],
  ] as const)('show both wins of a term and their votes, with roles from %s', async ([, rules]) => {
    const main = `const id = Number(process.env.HOSTNAME[1]);
      const state = { role: 'follower', term: 1 };
      require('http').createServer(({ url }, response) => {
        if (url === '/vote') console.log('votes');
        response.end(JSON.stringify(state));
      }).listen(80);
      if (id > 2) setInterval(() => console.log('follows', state.term++), 400);
      else setTimeout(async () => {
        await fetch('http://n3/vote');
        state.role = 'leader';
        console.log('became leader in term 1');
        setInterval(() => fetch('http://n4/beat'), 50);
        setTimeout(() => console.log('follows', (state.role = 'follower')), 700);
      }, 2100 * id);`;
    const define = { ...rules, consensus: ['election'] } as const;
    const steps = await keySteps(scenarioOf({ 'main.js': main }, { nodes: 5, until: '6s', define }));
    for (const node of ['n1', 'n2']) {
      expect(steps.join('\n')).toMatch(new RegExp(`${node}: .*"became leader in term 1"`));
      expect(steps.join('\n')).toContain(`${node} → n3  GET /vote`);
    }
  });

  test.for([
    ['before', '200 POST /charge'],
    ['after', 'POST /charge'],
  ] as const)('show an abandoned request that takes effect %s its retry', async ([, lost]) => {
    const files = {
      'server.js': `let charges = 0;
        require('http').createServer((request, response) => response.end(request.method === 'POST' ? void charges++ : String(charges))).listen(80);`,
      'worker.js': `const call = (path, init) => fetch('http://server' + path, { ...init, signal: AbortSignal.timeout(100) });
        const charge = () => call('/charge', { method: 'POST', body: 'order 7' });
        const check = async () => { await call('/a'); await call('/b'); if (await (await call('/total')).text() === '2') throw new Error('charged twice'); };
        charge().catch(charge).then(() => setTimeout(check, 300));`,
    };
    const steps = await keySteps(
      scenarioOf(files, {
        nodes: ['server', 'worker'],
        define: { programs: { server: 'server.js', worker: 'worker.js' } },
        faults: [{ do: 'link', types: [lost], rule: { loss: 1 }, at: 0, for: '90ms' }],
      }),
    );
    expect(steps.filter((step) => /POST \/charge order 7/.test(step) && !step.includes('lost'))).toHaveLength(2);
    expect(steps.filter((step) => /order 7.*, retry of 0\.\d+ s/.test(step))).toHaveLength(1);
  });

  test.each([
    ['a pause joins', [{ do: 'pause', target: 'server', at: '120ms', for: '150ms' }], ['one read returns 3 packets']],
    ['nothing joins', [], []],
  ] as const)('say how many packets one read returned, if %s them', async (_, faults, expected) => {
    const files = {
      'server.js': `let total = 0;
        require('net').createServer((socket) => socket.on('data', ({ length }) => {
          if ((total += length) > 3) throw new Error('too much');
        })).listen(7);`,
      'worker.js': `const socket = require('net').connect(7, 'server');
        setInterval(() => socket.write('x'), 50);`,
    };
    const programs = { server: 'server.js', worker: 'worker.js' };
    const fields = { nodes: ['server', 'worker'], network: { latency: '5ms' }, define: { programs }, faults } as const;
    const steps = await keySteps(scenarioOf(files, fields));
    expect(steps.at(-1)).toContain('too much');
    expect(steps.flatMap((step) => /one read returns \d+ packets/.exec(step) ?? [])).toEqual(expected);
  });

  test('count identical messages, and omit the start of a node', async () => {
    const files = {
      'server.mjs': `import { createSocket } from 'node:dgram';
        await new Promise((resolve) => setTimeout(resolve, 1));
        let n = 0;
        createSocket('udp4').bind(7).on('message', () => { if (++n === 3) throw new Error('too many'); });`,
      'worker.js': `const socket = require('dgram').createSocket('udp4');
        console.log('started');
        for (const text of ['get', 'get', 'set']) socket.send(text, 7, 'server');`,
    };
    const scenario = scenarioOf(files, {
      nodes: ['server', 'worker'],
      network: { latency: '5ms' },
      define: { programs: { server: 'server.mjs', worker: 'worker.js' } },
    });
    const repro = await failureOf(scenario);
    const { keySteps = [], links } = await inMacrotask(() => chainOf(scenario, repro));
    const text = keySteps.map(({ says }) => says).join('\n');
    expect(text).toMatch(/get.* \(×2\)/);
    expect(text).not.toContain('started');
    // The loader's own code in a module with top-level await is not a position in the program.
    expect(links.flatMap(({ source }) => source ?? []).filter(({ column }) => !column)).toEqual([]);
  });

  test('include the failing step, even if it is a timer that only increments a counter', async () => {
    const atMostOne = invariant({
      name: 'At Most One',
      says: 'A node works once.',
      memory: () => null,
      afterStep: (_, { volatile }) => ((volatile as { works: number }).works > 1 ? 'worked twice' : null),
    });
    const main = 'let works = 0; setInterval(() => works++, 50); splitbrain.expose(() => ({ works }));';
    const steps = await keySteps(scenarioOf({ 'main.js': main }, { define: { invariants: [atMostOne as never] } }));
    expect(steps.at(-1)).toMatch(/^n1: setInterval fires.*; works = 2/);
  });

  test('include a timer that no message connects to the failure, if it records a mark', async () => {
    const files = {
      'server.js': `let n = 0;
        setTimeout(() => { n = 0; splitbrain.mark('reset', { to: n }); }, 500);
        setInterval(() => splitbrain.mark('tick'), 10);
        require('http').createServer((q, r) => r.end(String(q.method === 'POST' ? ++n : n))).listen(80);`,
      'client.js': `export const add = () => fetch('http://n1', { method: 'POST' }).then(() => {});
        export const read = () => fetch('http://n1').then((response) => response.json());`,
    };
    const steps = await keySteps(
      scenarioOf(files, {
        define: { client: 'client.js' },
        script: [
          { at: 0, client: 'c1', request: 'add', args: { value: 1 } },
          { at: '1s', client: 'c1', request: 'read' },
        ],
        check: { model: 'counter', consistency: 'linearizable' },
      }),
    );
    expect(steps).toContain('n1: setTimeout fires after 500 ms; reset (to 0) @2');
    expect(steps.filter((step) => step.includes('tick')).length).toBeLessThan(2);
  });

  test('end with the exception and its line, and omit colour codes', async () => {
    const main = `const fail = () => null.x;
      setTimeout(() => {
        console.log('\\x1b[1;31merror\\x1b[0m: giving up');
        fail();
      }, 10);`;
    expect((await keySteps(scenarioOf({ 'main.js': main }))).at(-1)).toMatch(
      /; prints "error: giving up"; throws TypeError: Cannot read properties of null.* @1$/,
    );
  });

  test('do not quote a note of the runtime as output', async () => {
    const main = `setTimeout(() => {
      require('fs').appendFileSync('main.js', '');
      console.log('note: my own');
      throw new Error('wrong');
    }, 10);`;
    expect((await keySteps(scenarioOf({ 'main.js': main }))).at(-1)).toMatch(
      /; prints "note: my own"; note: \S*main.js starts with the content/,
    );
  });

  test.skipIf(lacksPackages).each([
    ['node:sqlite', `new (require('node:sqlite').DatabaseSync)(':memory:')`, `db.prepare('SELECT 7').get();`, ''],
    ['sqlite3', `new (require('@vscode/sqlite3').Database)(':memory:')`, `db.get('SELECT 7', () => {`, '});'],
  ])('cite a statement of %s at its own line', async (_, open, query, rest) => {
    const main = `const db = ${open}; const fail = () => { throw new Error('wrong'); }; setTimeout(() => {
      ${query}
      console.log('done');
      setTimeout(fail); ${rest} }, 10);`;
    const scenario = scenarioOf({ 'main.js': main });
    const repro = await failureOf(scenario);
    const { keySteps = [] } = await inMacrotask(() => chainOf(scenario, repro));
    expect(keySteps.find(({ says }) => says.includes('runs SELECT 7'))?.source?.statement?.line).toBe(2);
  });

  test('give an error of a socket the line that opened the connection', async () => {
    const files = {
      'server.js': `require('net').createServer((s) => s.on('data', () => s.resetAndDestroy())).listen(1);`,
      'app.js': `setTimeout(() => {
        require('net').connect(1, 'n1').end('hello'); }, 10);`,
    };
    const steps = await keySteps(
      scenarioOf(files, { nodes: 2, define: { programs: { n1: 'server.js', n2: 'app.js' } } }),
    );
    expect(steps.at(-1)).toBe('n1 → n2  RST; n2: throws Error: read ECONNRESET (on the connection opened here) @2');
  });

  test('show the datagram that a partition dropped after an operation', async () => {
    const files = {
      'server.js': `let n = 0;
        const socket = require('dgram').createSocket('udp4', () => n++).bind(1);
        require('http').createServer((q, r) => {
          if (q.method === 'POST') socket.send('{"type":"copy"}', 1, 'n2');
          r.end(String(n));
        }).listen(80);`,
      'client.js': `export const add = () => fetch('http://n1', { method: 'POST' }).then(() => {});
        export const read = () => fetch('http://n2').then((response) => response.json());`,
    };
    const steps = await keySteps(
      scenarioOf(files, {
        nodes: 2,
        define: { client: 'client.js' },
        script: [
          { at: 0, client: 'c1', request: 'add', args: { value: 1 } },
          { at: '1s', client: 'c1', request: 'read' },
        ],
        faults: [{ do: 'partition', shape: { groups: ['n1', 'n2'] }, at: 0, for: '500ms' }],
        check: { model: 'counter', consistency: 'linearizable' },
      }),
    );
    expect(steps).toContain('n1 → n2  copy, lost (partition)');
  });

  test('show a crash with its scope, and the operations around it', async () => {
    const files = {
      'server.js': `let n = 0; require('http').createServer((q, r) => r.end(String(q.method === 'POST' ? ++n : n))).listen(80);`,
      'client.js': `export const add = () => fetch('http://n1', { method: 'POST' }).then(() => {});
        export const read = () => fetch('http://n1').then((response) => response.json());`,
    };
    const steps = await keySteps(
      scenarioOf(files, {
        define: { client: 'client.js' },
        script: [
          { at: 0, client: 'c1', request: 'add', args: { value: 1 } },
          { at: '1s', client: 'c1', request: 'read' },
        ],
        faults: [{ do: 'crash', scope: 'process', target: 'n1', at: '200ms', for: '100ms' }],
        check: { model: 'counter', consistency: 'linearizable' },
      }),
    );
    expect(steps.filter((step) => /^\w+: (completes|crashes|restarts)/.test(step))).toEqual([
      'c1: completes add 1',
      'n1: crashes (process killed)',
      'n1: restarts @1',
      'c1: completes read → 0',
    ]);
  });
});

describe('the key steps of a mark that never came', () => {
  const properties = [
    {
      property: 'at least once',
      sent: { mark: 'sent' },
      delivered: { mark: 'handled' },
      message: 'id',
      complete: true,
    },
  ] as const;
  const define = { programs: { n1: 'server.js', n2: 'worker.js' } };

  test('follow an identifier to its last message, and include a later mark that is rare', async () => {
    const files = {
      'server.js': `const socket = require('dgram').createSocket('udp4').bind(1);
        const send = (text) => socket.send(text, 1, 'n2');
        setTimeout(() => { send('offer 4711'); splitbrain.mark('sent', { id: 'a' }); }, 100);
        setTimeout(() => send('again 4711'), 200);
        setTimeout(() => splitbrain.mark('purged'), 300);
        socket.on('message', () => send('commit 4712'));`,
      'worker.js': `const socket = require('dgram').createSocket('udp4').bind(1);
        socket.on('message', (text) => String(text).startsWith('again') && socket.send('take 4711', 1, 'n1'));
        splitbrain.mark('handled', { id: 'b' });`,
    };
    const faults = [{ do: 'link', rule: { loss: 1 }, at: 0, for: '150ms' }] as const;
    const steps = (await keySteps(scenarioOf(files, { nodes: 2, until: '1s', define, properties, faults }))).join('\n');
    expect(steps).toMatch(/offer 4711, lost.*again 4711.*take 4711, the last message with 4711.*commit 4712.*purged/s);
  });

  test('show a reconnection loop that stops, but not one that continues', async () => {
    const files = {
      'server.js': `setTimeout(() => splitbrain.mark('sent', { id: 'a' }), 500);`,
      'worker.js': `splitbrain.mark('handled', { id: 'b' });
        const connect = (left) => require('net').connect(1, 'n1').on('error', () => left > 1 && setTimeout(connect, 90, left - 1));
        connect(3); connect(Infinity);`,
    };
    const steps = await keySteps(scenarioOf(files, { nodes: 2, until: '1s', define, properties }));
    expect(steps.flatMap((step) => /attempt \d+ .* no further attempt/.exec(step) ?? [])).toEqual([
      'attempt 3 to connect is refused, and causes no further attempt',
    ]);
  });
});

test('the shrinker keeps every node of programs', async () => {
  const scenario = scenarioOf({ 'main.js': 'throw new Error("boom");' }, { nodes: 3 });
  const repro = await failureOf(scenario);
  expect((await inMacrotask(() => writtenOut(scenario, repro))).special).toEqual(['n1', 'n2', 'n3']);
});

describe('a packet of an unknown protocol', () => {
  const binary = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'latin1'));
  const inWords = (data: string | Uint8Array): string => packetInWords({ name: 'data', body: { via: 'tcp', data } });

  test.each([
    ['{"type":"vote","term":2}', 'data (term 2)'],
    [binary('\0\0\0\x8f{"version":2,"by":"\xc3\xa9"}'), 'data (version 2, by é)'],
    ['SET x {"a":1}\n', 'data SET x {"a":1}'],
    ['\b\x02\x12\x05alice', 'data 08 02 12 05 "alice"'],
    [binary(`${'\xff'.repeat(20)}orders\x01`), 'data … "orders" 01 (27 bytes)'],
    [new Uint8Array(3), 'data 00 00 00'],
    [new Uint8Array(13), `data ${'00 '.repeat(12)}… (13 bytes)`],
  ])('%j is shown as %s', (data, words) => expect(inWords(data)).toBe(words));

  test('is one short, printable line', async () => {
    const data = fc.oneof(fc.uint8Array({ size: 'large' }), fc.string({ unit: 'binary-ascii', size: 'large' }));
    await fc.assert(
      fc.property(data, (one) => /^\P{Cc}{4,100}$/u.test(inWords(one))),
      { seed: 1, numRuns: 300 },
    );
  });
});

test('a query that a package sends later has the line that asked for it', async () => {
  const files = {
    'builder/node_modules/lazy/index.js': `const socket = require('net').connect(6379, 'cache');
      module.exports = (text) => ({ then(resolve) {
        new Promise((wake) => setTimeout(wake, 50)).then(() => socket.once('data', resolve).write(text + '\\r\\n'));
      } });`,
    'app.js': `const query = require('./builder/node_modules/lazy');
      (async () => {
        await query('INCR a');
        throw new Error('wrong');
      })();`,
  };
  const define = { programs: { app: 'app.js', cache: redis() } };
  expect((await keySteps(scenarioOf(files, { nodes: ['app', 'cache'], define }))).join('\n')).toMatch(/ @3$/m);
});

test('the key steps show the commands that raced on a key of Redis, among many others', async () => {
  const files = {
    'app.js': `const socket = require('net').connect(6379, 'cache');
      const send = (...words) => new Promise((resolve) => socket.once('data', resolve).write(
        '*' + words.length + '\\r\\n' + words.map((word) => '$' + word.length + '\\r\\n' + word + '\\r\\n').join('')));
      (async () => {
        await send('GET', 'total');
        await send('SET', 'total', '1');
        for (let i = 0; i < 20; i++) await send('INCR', 'hits');
        throw new Error('wrong');
      })();`,
  };
  const define = { programs: { 'app*': 'app.js', cache: redis() } };
  const network = { latency: { constant: '5ms' } };
  const steps = (await keySteps(scenarioOf(files, { nodes: ['app1', 'app2', 'cache'], define, network }))).join('\n');
  expect(steps).toMatch(/(GET total.*returns nil\n.*){2}SET total 1.*\n.*SET total 1.* races with the SET of .* @6/);
});
