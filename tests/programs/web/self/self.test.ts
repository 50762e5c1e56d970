import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runScenario, withSettings } from '../../../../harness/index.js';
import { isLogout } from '../../../../programs/web/self/check/is-logout.js';
import { http, inMacrotask, redis as redisService } from '../../../../host/api/runtime.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { scenarioOf } from '../../programs.js';
import { runs } from '../../../../host/api/fast-check.js';
import { expectFixed, expectHoldsAsync } from '../../../../host/api/testing.js';
import { checkProperty } from '../../../check-property.js';
import { idleCheckText } from '../../../../host/api/test-support/expect-coverage.js';
import { NIGHTLY } from '../../../optional.js';

const CLIENT = `const call = (name) => async ({ value = 0 }, { host }) => {
  const response = await fetch(\`http://\${host}/\${name}/\${value}\`);
  if (!response.ok) throw Object.assign(new Error('status ' + response.status), { definite: response.status < 500 });
  return response.json();
};
export const add = call('add'), read = call('read');`;

/** A handler can throw a status. `get` and `set` use files, and `locked` runs one function at a time. */
const server = (add, read = 'return get("n")') => `const fs = require('fs'); let memory = 0, queue = Promise.resolve();
const sleep = (ms = 5) => new Promise((wake) => setTimeout(wake, ms));
const get = (name) => (fs.existsSync(name) ? JSON.parse(fs.readFileSync(name, 'utf8')) : 0);
const set = (name, value) => { fs.writeFileSync('/tmp/new', JSON.stringify(value)); fs.renameSync('/tmp/new', name); };
const locked = (work) => (queue = queue.then(work));
const charge = (headers) => fetch('http://bank', { method: 'POST', headers });
const handlers = { async add(value) { ${add} }, async read() { ${read} } };
require('http').createServer(({ url }, response) => handlers[url.split('/')[1]](Number(url.split('/')[2])).then(
  (result) => response.end(JSON.stringify(result ?? null)), (status) => response.writeHead(status).end())).listen(80);`;

const ADD = { request: 'add', args: { value: 1 } };
const service = (code, check = {}, more = {}) =>
  scenarioOf(
    { 'server.cjs': code, 'client.mjs': CLIENT },
    {
      nodes: ['web', 'bank'],
      define: { programs: { web: 'server.cjs', bank: http() }, client: 'client.mjs' },
      clients: { count: 2, operations: [ADD, { request: 'read', args: {} }] },
      check: { consistency: 'linearizable', model: 'self', ...check },
      ...more,
    },
  );

/** Returns the first finding, which begins with "!" if it is a warning. */
const search = (scenario, first, last) =>
  inMacrotask(() => {
    for (let seed = first; seed <= last; seed++) {
      const { verdict, cause, message, warnings } = fuzzSeed(scenario, `${seed}`, { settings: {} });
      if (verdict !== 'ok') return cause ?? message;
      if (warnings) return `! ${warnings[0].message.split(':')[0]}`;
    }
    return null;
  });

const RACY = 'const n = get("n"); await sleep(); set("n", n + value);';
const refusing = (status) => `if (memory) throw ${status}; memory = 1; ${RACY} memory = 0;`;

describe('concurrent requests', () => {
  it.each([
    ['a lost update', server(RACY), {}, 'corrupted state in add + add'],
    ['an accepted one', server(RACY), { accept: ['corrupted state in add + add'] }, null],
    [
      'one in memory',
      server('const n = memory; await sleep(); memory = n + 1;', 'return memory'),
      {},
      'wrong reply in add + add',
    ],
    [
      'one in memory beside a file',
      server('set("n", 1); const n = memory; await sleep(); memory = n + 1;', 'return memory'),
      {},
      'wrong reply in add + add',
    ],
    ['a second charge', server('if (!get("n")) await charge(); set("n", 1);'), {}, 'corrupted state in add + add'],
    [
      'random ids and times',
      server('const id = crypto.randomUUID(); await sleep(); set(id, { id, at: new Date() }); return id;'),
      {},
      null,
    ],
    ['an idempotent charge', server('if (!get("n")) await charge({ "idempotency-key": "a" }); set("n", 1);'), {}, null],
    [
      'a repeated number inside an id',
      server('const n = memory + 1; await sleep(); memory++; return `INV-${n}-${crypto.randomUUID()}`;'),
      {},
      'wrong reply in add + add',
    ],
    [
      'a lost update beside a random field',
      server(`${RACY} return Math.random();`),
      {},
      'corrupted state in add + add',
    ],
    [
      'a lost update of a large number in memory',
      server('const n = memory; await sleep(); memory = n + 1;', 'return 100_000 + memory'),
      {},
      'wrong reply in add + add',
    ],
    [
      'a second job, five seconds later',
      server(`if (get("m")) return; await sleep(); set("m", 1); setTimeout(() => set("n", get("n") + 1), 5_000);`),
      {},
      'corrupted state in add + add',
    ],
    [
      'two jobs that race after the replies',
      server(`(async () => { ${RACY} })();`),
      {},
      'background race in add + add',
    ],
    [
      'two such jobs, three seconds later',
      server('setTimeout(async () => { const n = get("n"); await sleep(2_000); set("n", n + 1); }, 1_000);'),
      {},
      'background race in add + add',
    ],
    ['two jobs under a lock', server(`locked(async () => { ${RACY} });`), {}, null],
    [
      'a job whose result the second reply reports',
      server('if (get("n")) return "too late"; set("m", get("m") + 1); setTimeout(() => set("n", 1), 50);'),
      {},
      null,
    ],
    ['a conflict', server(refusing(409)), {}, null],
    ['a false denial', server(refusing(404)), {}, 'wrong reply in add + add'],
    ['another refusal', server(refusing(400)), {}, '! minor difference in add + add'],
    [
      'a refusal with an effect',
      server(`if (memory) set("m", 1); ${refusing(400)}`),
      {},
      'corrupted state in add + add',
    ],
    ['an accepted error', server(refusing(500)), { accept: ['error in add + add'] }, null],
    ['an error', server(refusing(500)), {}, '! error in add + add'],
  ])('with %s', async (_, code, check, finding) => expect(await search(service(code, check), 1, 1)).toBe(finding));

  describe('that both delete one object', () => {
    const deleting = (reply = '', refusal = 404) =>
      `if (get("gone")) throw ${refusal}; await sleep(); set("gone", 1); ${reply}`;
    const findingOf = (request, code, check = {}, more = {}) => {
      const files = { 'server.cjs': server(code), 'client.mjs': `${CLIENT} export const removeItem = add;` };
      const clients = { count: 2, operations: [{ request, args: {} }] };
      const self = { consistency: 'linearizable', model: 'self', ...check };
      return search(scenarioOf(files, { define: { client: 'client.mjs' }, clients, check: self, ...more }), 1, 1);
    };
    it('is no violation of `strict: true`, but of a list with its kind of warning', async () => {
      expect(await findingOf('add', deleting(), {}, { strict: true })).toMatch(/^! minor difference/);
      expect(await findingOf('add', deleting(), {}, { strict: ['side-effect'] })).toMatch(/^minor difference/);
    });
    it.each([
      ['removeItem', 'returns the object', deleting('return { id: 7 };', 400), '! minor difference'],
      ['add', 'returns nothing', deleting(), '! minor difference'],
      ['add', 'returns status 204', deleting('return { status: 204 };', 410), '! minor difference'],
      ['add', 'returns status 201', deleting('return { status: 201 };', 410), 'wrong reply'],
      ['add', 'returns a one-time secret', deleting('return "secret";'), 'wrong reply'],
      ['add', 'is refused for another reason', deleting('', 403), 'wrong reply'],
      ['removeItem', 'counts twice', deleting('set("n", get("n") + 1);'), 'corrupted state'],
    ])('with %s, which %s', async (request, _, code, kind) =>
      expect(await findingOf(request, code)).toBe(`${kind} in ${request} + ${request}`),
    );

    it('stay a wrong reply where that is accepted', async () => {
      const name = 'wrong reply in add + add';
      expect(await findingOf('add', deleting(), { accept: [name] })).toBeNull();
    });
  });

  it('are confirmed after a warm-up if they race only then, and are otherwise undecided', async () => {
    const safeIf = (condition) =>
      service(
        server(`if (${condition}) return set("n", get("n") + 1); ${RACY}`),
        {},
        { clients: { count: 2, operations: [ADD] } },
      );
    expect(await search(safeIf('memory++ < 2'), 1, 1)).toBe('corrupted state in add + add');
    // Memory and file disagree only in screening, which restores the file.
    const { verdict, checks } = await inMacrotask(() =>
      fuzzSeed(safeIf('memory++ === get("n")'), '1', { settings: {} }),
    );
    expect([verdict, idleCheckText(checks)]).toEqual(['ok', expect.stringContaining('seen in screening')]);
  });

  it('are not undecided because screening leaves a cache stale', async () => {
    const add =
      'return locked(async () => { await sleep(); const before = memory; set("n", (memory = value)); return before; });';
    const operations = [1, 2].map((value) => ({ request: 'add', args: { value } }));
    const scenario = service(server(add), {}, { clients: { count: 2, operations } });
    const { verdict, checks } = await inMacrotask(() => fuzzSeed(scenario, '2', { settings: {} }));
    expect([verdict, idleCheckText(checks)]).toEqual(['ok', undefined]);
  });

  it('compete for the last place below a limit', async () => {
    const scenario = service(server('if (get("n") >= 7) throw 410; await sleep(); set("n", get("n") + 1);'));
    expect(await search(scenario, 2, 2)).toBe('corrupted state in add + add');
  });

  it('near a limit wait for at most 24 other pairs', async () => {
    // Seven requests that write files make 28 pairs. Only the last request has a limit.
    const add =
      'if (value < 7) return set("m", value); if (get("n") >= 2) throw 410; await sleep(); set("n", get("n") + 1);';
    const operations = [1, 2, 3, 4, 5, 6, 7].map((value) => ({ request: 'add', args: { value } }));
    const scenario = service(server(add), {}, { clients: { count: 2, operations } });
    const { checks } = await inMacrotask(() => fuzzSeed(scenario, '25', { settings: {} }));
    expect(checks.find(({ check }) => check === 'add + add near a limit').runs).toBe(1);
  });

  it('that only read come last, and the seeds before them say so', async () => {
    const scenario = service(server('if (get("n") >= 3) throw 410; set("n", get("n") + 1);'));
    const outcomes = await inMacrotask(() =>
      [1, 2, 3, 4, 5, 6].map((seed) => fuzzSeed(scenario, `${seed}`, { settings: {} })),
    );
    const pairsOf = ({ checks }) => checks.filter(({ check }) => check.includes(' + '));
    expect(outcomes.map((outcome) => pairsOf(outcome).find(({ runs }) => runs > 0).check)).toEqual([
      'add + add',
      'add + add near a limit',
      'add + read',
      'add + burst',
      'read + burst',
      'read + read',
    ]);
    expect(pairsOf(outcomes[2]).filter(({ runs }) => runs === 0)).toHaveLength(5);
    expect(outcomes[0].checks.find(({ check }) => check === 'the search for limits').runs).toBe(0);
  });

  it('are tried further after an error, which may hide corrupted data', async () => {
    // Requests that start together get an error. One that starts during the other's second pause loses an update.
    const add = `if (memory) throw 500; memory = 1; await sleep(); memory = 0; set("m", get("m") + 1);
const n = get("n"); await sleep(20); set("n", n + 1);`;
    // The scenario's fault rules out screening, which would put the worst experiment first.
    const more = { strict: true, faults: [{ do: 'pause', target: 'bank', at: '1h', for: '1s' }] };
    const scenario = service(server(add), {}, more);
    expect(await search(scenario, 1, 1)).toBe('corrupted state in add + add');
  });

  it('are undecided if nothing can be compared', async () => {
    const scenario = service(server('memory++', 'return Math.random()'));
    expect((await inMacrotask(() => runScenario(scenario, { seed: '1' }))).undecided).toContain(
      'nothing could be compared',
    );
  });
});

describe('a logout', () => {
  /** The session is in memory, so restoring the stored data does not undo a logout. */
  const withSession = (add) =>
    `let isLoggedIn = true;
${server(`if (!isLoggedIn) throw 401; ${add}`, 'if (!isLoggedIn) throw 401; return get("n");')}
handlers.logout = async () => { if (!isLoggedIn) throw 401; await sleep(); isLoggedIn = false; return { bye: 1 }; };`;
  const scenarioWith = (add) =>
    scenarioOf(
      { 'server.cjs': withSession(add), 'client.mjs': `${CLIENT} export const postLogout = call('logout');` },
      {
        define: { client: 'client.mjs' },
        clients: { count: 2, operations: [{ request: 'postLogout', args: {} }, ADD, { request: 'read', args: {} }] },
        check: { consistency: 'linearizable', model: 'self' },
      },
    );

  it('does not spoil the requests that are listed after it', async () => {
    const scenario = scenarioWith(RACY);
    expect(await search(scenario, 1, 1)).toBe('corrupted state in add + add');
    expect((await inMacrotask(() => runScenario(scenario, { seed: '1' }))).undecided).toBeNull();
  });

  it('competes with a request that stores the session again', async () => {
    const scenario = scenarioWith('await sleep(9); isLoggedIn = true; set("n", get("n") + 1);');
    expect(await search(scenario, 1, 3)).toBe('wrong reply in add + postLogout');
  });

  it('that succeeds twice is a minor difference', async () => {
    expect(await search(scenarioWith('set("n", get("n") + 1);'), 1, 6)).toBe(
      '! minor difference in postLogout + postLogout',
    );
  });

  it.each([
    ['logout', true],
    ['postUsersSignOut', true],
    ['log-off', true],
    ['deleteApiSession', true],
    ['catalogOutlet', false],
    ['deleteSessionsById', false],
  ])('is recognized by its name: %s, %s', (name, expected) => expect(isLogout(name)).toBe(expected));
});

describe('a burst', () => {
  const POOL = `let free = 10; const waiting = [];
const acquire = () => (free > 0 ? free-- : new Promise((wake) => waiting.push(wake)));
const release = () => (waiting.length > 0 ? waiting.shift()() : free++);
const pooled = async (work) => { await acquire(); try { await sleep(); return await work(); } finally { release(); } };`;
  it.each([
    ['takes a second connection', 'await pooled(() => pooled(() => set("n", 1)));', 'deadlock in add'],
    ['takes one at a time', 'await pooled(() => {}); await pooled(() => set("n", 1));', null],
    ['sheds load', 'if (free === 0) throw 503; await pooled(() => set("n", 1));', null],
    ['is too slow for the timeout', 'await locked(() => sleep(400)); set("n", 1);', null],
  ])('on a server that %s', async (_, add, finding) => {
    const scenario = service(POOL + server(add), {}, { clients: { count: 1, operations: [ADD] } });
    expect(await search(scenario, 2, 2)).toBe(finding);
  });
});

describe('requests after a recovery', () => {
  const faulty = (code, family, more = {}) =>
    service(code, {}, { clients: { count: 1, operations: [ADD], ...more }, swarm: { families: [family] } });
  const firstFinding = (scenario) => search(scenario, 3, 4);

  it.each([
    ['a lock that a failure never releases', 'await locked(() => charge().catch(() => new Promise(() => {})));'],
    [
      'a client that never reconnects',
      'if (memory) throw 500; await charge().catch(() => { memory = 1; throw 500; });',
    ],
  ])('find %s', async (_, add) => {
    const scenario = faulty(server(add), 'link');
    expect(await firstFinding(scenario)).toBe('no recovery in add');
  });

  it('find a counter in memory that a failure leaves too high', async () => {
    const add = 'memory++; await charge().catch(() => { memory++; throw 500; }); return memory;';
    expect(await firstFinding(faulty(server(add), 'link'))).toBe('wrong reply in add');
  });

  it('come from a client that does not remember the interrupted request', async () => {
    const counting = CLIENT.replace('${value}', '${++sent}') + 'let sent = 0;';
    const scenario = scenarioOf(
      { 'server.cjs': server('set("n", get("n") + value);'), 'client.mjs': counting },
      {
        define: { client: 'client.mjs' },
        clients: { count: 1, operations: [ADD] },
        check: { consistency: 'linearizable', model: 'self' },
        swarm: { families: ['crash'] },
      },
    );
    expect(await firstFinding(scenario)).toBeNull();
  });

  it('allow a crash to lose a session', async () => {
    const code = server('if (!memory) return "log in"; set("n", get("n") + 1);', 'memory = 1; return {};');
    const scenario = faulty(code, 'crash', { setup: 'read', start: '1s' });
    const { verdict, checks } = await inMacrotask(() => fuzzSeed(scenario, '3', { settings: {} }));
    expect(verdict).toBe('ok');
    expect(checks.find(({ check }) => check === 'requests after a crash').reason).toContain('a restart alone');
  });
});

it('holds one of two statements that are sent at once', async () => {
  const redis = `const sockets = [0, 1, 2].map(() => require('net').connect(6379, 'db'));
const ask = (i, ...words) => new Promise((done) => sockets[i].once('data', (reply) => done(String(reply)))
  .write(\`*\${words.length}\\r\\n\` + words.map((word) => \`$\${word.length}\\r\\n\${word}\\r\\n\`).join('')));`;
  const read = 'const [a, b] = await Promise.all([ask(0, "GET", "a"), ask(1, "GET", "b")]); return a === b;';
  const scenario = service(
    redis + server('await ask(2, "MSET", "a", "1", "b", "1");', read),
    {},
    { nodes: ['db', 'web'], define: { programs: { web: 'server.cjs', db: redisService() }, client: 'client.mjs' } },
  );
  expect(await search(scenario, 2, 2)).toBe('wrong reply in add + read');
});

describe('a gap in a sequence', () => {
  const SQLITE = `const db = new (require('node:sqlite').DatabaseSync)('shop.db');
db.exec('create table if not exists orders (id integer primary key autoincrement, note text, sold int)');`;
  const REPLACE = `const id = db.prepare('insert into orders default values').run().lastInsertRowid;
db.exec(\`delete from orders where id < \${id}; update orders set note = 'Order no. \${id}'\`);`;
  // The first attempt succeeds after its client has given up, so the retry draws a second number.
  const verdictOf = (more) => {
    const script = ['1s', '5s'].map((at) => ({ at, client: 'c1', ...ADD }));
    const faults = [{ do: 'pause', target: 'web', at: '0.9s', for: '2s' }];
    const scenario = service(
      SQLITE + server(REPLACE + more),
      { idempotent: ['add'], settle: '1s' },
      { script, faults },
    );
    return inMacrotask(() => runScenario(scenario, { seed: '1' }).verdict);
  };
  it('is no violation in a text', async () => expect(await verdictOf('')).toBe('ok'));
  it('does not excuse a count with the same value', async () =>
    expect(await verdictOf('set("n", get("n") + 1);')).toBe('violation'));
});

describe('requests that change nothing', () => {
  const campaignOf = (scenario) => inMacrotask(() => idleCheckText(fuzzSeed(scenario, '1', { settings: {} }).checks));

  it.each([
    ['drop their write', server('return 1;'), {}],
    ['write only what is ignored', server('set("m", 1);'), { ignore: ['files'] }],
  ])('are undecided if they %s', async (_, code, check) => {
    const scenario = service(code, check);
    expect(await campaignOf(scenario)).toContain('no request changed anything');
    expect(await inMacrotask(() => runScenario(scenario, { seed: '1' }).undecided)).toContain('no request changed');
  });

  it.each([
    ['with requireInput: false', server('return 1;'), { requireInput: false }],
    ['but memory that a reply shows', server('memory = 1;', 'return memory'), {}],
  ])('pass %s', async (_, code, check) => {
    const scenario = service(code, check);
    expect(await campaignOf(scenario)).toBeUndefined();
    expect(await inMacrotask(() => runScenario(scenario, { seed: '1' }).verdict)).toBe('ok');
  });
});

describe('a crash', () => {
  const ATOMIC = 'set("n", get("n") + 1);';
  it.each([
    [ATOMIC, {}, null],
    ['fs.writeFileSync("n.tmp", "1"); fs.renameSync("n.tmp", "n");', {}, '! minor difference in add'],
    ['fs.writeFileSync("n.lock", ""); set("n", 1); fs.rmSync("n.lock");', {}, 'half-finished request in add'],
    [`${ATOMIC} set("total", 1);`, {}, 'half-finished request in add'],
    [ATOMIC, { idempotent: ['add'] }, 'half-finished request in add'],
    ['set("n", 1); set("total", 1);', { idempotent: ['add'] }, null],
    [`await charge(); ${ATOMIC}`, {}, '! side effect in add'],
    [`await charge(); ${ATOMIC}`, { exactlyOnce: ['bank'] }, 'half-finished request in add'],
  ])('in %s with %o', async (add, check, finding) => {
    const scenario = service(server(add), check, {
      clients: { count: 1, operations: [ADD] },
      swarm: { families: ['crash'] },
    });
    expect(await search(scenario, 3, 10)).toBe(finding);
  });
});

it.each([
  ['crashes after the reply', 'crash', 'fs.rmSync("n", { force: true });', 'set("n", 1);'],
  ['loses a call that the server then hides', 'link', '', 'await charge().catch(() => {});'],
])('%s', async (_, family, atStart, add) => {
  const more = { clients: { count: 1, operations: [ADD] }, swarm: { families: [family] } };
  const scenario = service(server(add) + atStart, { exactlyOnce: ['bank'] }, more);
  expect(await search(scenario, 3, 4)).toBe('corrupted state in add');
});

it('loses the reply to a call that has taken effect', async () => {
  const more = { clients: { count: 1, operations: [ADD] }, swarm: { families: ['link'] } };
  const scenario = service(server('await charge().catch(() => charge());'), { exactlyOnce: ['bank'] }, more);
  expect(await search(scenario, 3, 4)).toBe('corrupted state in add');
});

it('agrees with the checker that knows the model, on generated counters', async () => {
  const adds = [
    'const n = memory; await sleep(); memory = n + value;',
    'memory += 9; await sleep(); memory += value - 9;',
    'await sleep(); memory += value;',
  ];
  const operation = fc.tuple(fc.constantFrom('add', 'add', 'read'), fc.integer({ min: 0, max: 6_000 }));
  const cases = fc.tuple(fc.constantFrom(...adds), fc.nat(3), fc.array(operation, { minLength: 2, maxLength: 3 }));
  const verdicts = new Set();
  for (const [add, lock, operations] of await fc.sample(cases, {
    seed: 1,
    numRuns: 12 * Number(process.env['SOAK'] ?? 1),
  })) {
    const guarded = (code) => (lock === 0 ? `return locked(async () => { ${code} })` : code);
    const script = [...operations, ['read', 500_000]].map(([request, at], i) => ({
      at: 1e6 + at,
      client: `c${i + 1}`,
      request,
      args: request === 'add' ? { value: 1 << i } : {},
    }));
    const more = { script, until: '3s', finalReads: false, clients: { count: 0, operations: [] } };
    const scenario = service(server(guarded(add), guarded('return memory')), {}, more);
    const [own, known] = await inMacrotask(() =>
      [scenario, withSettings(scenario, { 'check.model': 'counter' })].map(
        (one) => runScenario(one, { seed: '1' }).verdict,
      ),
    );
    const onlyReads = operations.every(([request]) => request === 'read');
    expect([own, own]).toEqual([known, onlyReads ? 'undecided' : lock === 0 ? 'ok' : known]);
    verdicts.add(own);
  }
  expect(verdicts).toEqual(new Set(['ok', 'violation', 'undecided']));
});

it('checks the runs that fast-check generates', NIGHTLY, async () => {
  const check = (code) => {
    const scenario = service(server(code), {}, { swarm: { families: ['pause', 'link'] } });
    const property = fc.property(runs(scenario), (run) => expectHoldsAsync(scenario, run));
    return checkProperty(property, { seed: 1, numRuns: 25, endOnFailure: true });
  };
  expect(String((await check(RACY)).errorInstance)).toContain('corrupted state in add + add');
  expect((await check('set("n", get("n") + value);')).errorInstance).toBeNull();
});

describe('a lock in add, beside a read that also increments', () => {
  const increment = (name) => `const value = get("${name}"); await sleep(); set("${name}", value + 1);`;

  it.each([
    ['another counter', 'm', 'the requests of the saved run now pass, but other requests violate'],
    ['the same counter', 'n', 'the bug remains, or there is a second one'],
  ])('is told apart from a race on %s', NIGHTLY, async (_, counter, message) => {
    const broken = service(server(RACY, increment(counter)));
    const outcomes = await inMacrotask(() => ['1', '2', '3'].map((seed) => fuzzSeed(broken, seed, { settings: {} })));
    const { repro } = outcomes.find(({ cause }) => cause === 'corrupted state in add + add');
    const fixed = service(server(`await locked(async () => { ${RACY} });`, increment(counter)));
    await expect(expectFixed(fixed, repro, { runs: 30 })).rejects.toThrow(message);
  });
});
