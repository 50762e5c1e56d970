import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { initShape } from '../../../../analysis/report/json/init-report.js';
import { ended, Workplace } from '../workplace.js';
import { NIGHTLY } from '../../../optional.js';

/** Sells tickets for published events. It keeps its data in a file, and compresses its replies. */
const APPLICATION = `const fs = require('fs'), zlib = require('zlib');
const empty = { users: [], events: [], tickets: [] };
const load = () => (fs.existsSync('data.json') ? JSON.parse(fs.readFileSync('data.json')) : structuredClone(empty));
const save = (data) => fs.writeFileSync('data.json', JSON.stringify(data));
const add = (list, fields) => list[list.push({ id: list.length + 1, ...fields }) - 1];
const tokenOf = ({ email }) => 'hush7' + require('crypto').createHash('md5').update(email).digest('hex');
const routes = {
  'POST /register': ({ users }, { body }) => !users.some((one) => one.email === body.email) && { id: add(users, body).id },
  'POST /login': ({ users }, { body }) =>
    users.some((one) => one.email === body.email && one.password === body.password) && { token: tokenOf(body) },
  'POST /events': ({ events }, { body, user }) =>
    user && Date.parse(body.day) > Date.now() && add(events, { ...body, owner: user.id }),
  'PUT /events/N': ({ events }, { id, user }) => events[id - 1]?.owner === user?.id && {},
  'POST /events/N/publish': ({ events }, { id, user }) =>
    events[id - 1]?.owner === user?.id && !events[id - 1].isLive && Object.assign(events[id - 1], { isLive: true }),
  'POST /events/N/tickets': ({ events, tickets }, { id, user }) =>
    user && events[id - 1]?.isLive && events[id - 1].owner !== user.id && add(tickets, { buyer: user.id }),
  'POST /tickets/N/refund': ({ tickets }, { id, user }) => tickets[id - 1]?.buyer === user?.id && tickets.pop(),
  'POST /venues/N/close': ({ venues }, { user }) => user?.isAdmin && venues && {},
};
const server = require('http').createServer(async (request, response) => {
  const bytes = Buffer.concat(await request.toArray());
  const body = JSON.parse(String(request.headers['content-encoding'] ? zlib.gunzipSync(bytes) : bytes) || '{}');
  const data = load();
  const user = data.users.find((one) => request.headers.authorization === 'Bearer ' + tokenOf(one));
  const route = routes[request.method + ' ' + request.url.replace(/\\d+/, 'N')] ?? (() => (request.url.startsWith('/from') ? {} : null));
  const reply = route(data, { body, user, id: Number(request.url.split('/')[2]) });
  save(data);
  const zipped = zlib.gzipSync(JSON.stringify(reply || {}));
  response.writeHead(reply ? 200 : reply === null ? 404 : 409, { 'content-type': 'application/json', 'content-encoding': 'gzip' });
  response.write(zipped.subarray(0, 5));
  response.end(zipped.subarray(5));
});
module.exports = { server, tokenOf, store: (data) => save({ ...empty, ...data }) };`;

const CALL = `const { server } = require('./app.js');
module.exports = async (line, body = {}, token) => {
  const [method, path] = line.split(' ');
  await require('events').once(server.listen(0, '127.0.0.1'), 'listening');
  const response = await fetch('http://127.0.0.1:' + server.address().port + path, {
    method,
    headers: { 'content-type': 'application/json', 'content-encoding': 'gzip', ...(token && { authorization: 'Bearer ' + token }) },
    body: new Blob([require('zlib').gzipSync(JSON.stringify(body))]).stream(),
    duplex: 'half',
  });
  return response.json().finally(() => server.close());
};`;

const SUITE = `const { test, beforeEach } = require('node:test');
const { store, tokenOf } = require('./app.js');
const call = require('./call.js');
const event = { day: new Date(Date.now() + 2 * 86400e3).toISOString().slice(0, 10) };
async function user(name) {
  const account = { email: name + '@hush.test', password: 'hush-Secret1' };
  await call('POST /register', account);
  return (await call('POST /login', account)).token;
}
beforeEach(() => store({}));
test('refusals', () => call('POST /login', { email: 'events', password: 'publish' }));
test('fixtures', async () => {
  const root = { id: 1, email: 'root@hush.test', isAdmin: true };
  store({ users: [root], events: [{}, { id: 2, owner: 1 }], venues: [] });
  await call('PUT /events/2', {}, tokenOf(root));
  await call('POST /venues/1/close', {}, tokenOf(root));
});
for (const names of [['ann', 'bob'], ['bob', 'ann']])
  test('a refund', async () => {
    const [owner, buyer] = [await user(names[0]), await user(names[1])];
    await call('POST /events', event, owner);
    await call('POST /events/1/publish', {}, owner);
    await call('POST /events/1/tickets', {}, buyer);
    await call('POST /tickets/1/refund', {}, buyer);
  });
const calling = (path) => 'require("./call.js")("POST ' + path + '").then(() => process.exit())';
const exit = (worker) => require('events').once(worker, 'exit');
test('a thread', () => exit(new (require('worker_threads').Worker)(calling('/from-thread'), { eval: true })));
test('a child', () => exit(require('child_process').spawn(process.execPath, ['-e', calling('/from-child')], { env: {} })));
test('a failure', () => require('assert').fail());`;

function application(): { place: Workplace; env: Record<string, string> } {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('package.json', JSON.stringify({ scripts: { start: 'node server.js' } }));
  place.write('server.js', `require('./app.js').server.listen(3000);`);
  place.write('app.js', APPLICATION);
  place.write('call.js', CALL);
  mkdirSync(place.path('tmp'));
  return { place, env: { TMPDIR: place.path('tmp') } };
}

it('sends the requests of a suite in their own states, and keeps those private', async () => {
  const { place, env } = application();
  place.write('app.test.js', SUITE);
  const command =
    'TOKEN=hush-Token NODE_OPTIONS=--no-warnings node --test app.test.js; code=$?; cat "$TMPDIR"/*/*.log > logs; exit $code';
  const { stdout, stderr } = place.spawn(['init', '--json', '--record', command], { env });
  expect(stderr).toMatch(/^This runs your command outside the simulator/);
  const { served, failed, notes, recording } = initShape.parse(JSON.parse(stdout));
  // Only an administrator can close a venue, and no request creates either.
  expect(served).toEqual([
    'postEventPublish',
    'postEventTickets',
    'postEvents',
    'postFromChild',
    'postFromThread',
    'postLogin',
    'postRegister',
    'postTicketRefund',
    'postVenueClose',
    'putEvent',
  ]);
  expect([failed, recording]).toEqual([[], { folder: 'splitbrain/recording', writingRoutes: 10, drivenRoutes: 10 }]);
  expect(notes.join('\n')).toMatch(/recorded: 21, of which 1 [^]*status 1/);

  expect(readFileSync(place.path('splitbrain/scenario.yaml'), 'utf8') + stdout).not.toContain('hush');
  expect(readFileSync(place.path('splitbrain/recording/client.mjs'), 'utf8')).toContain('hush');
  for (const folder of ['splitbrain/recording', '.splitbrain']) {
    expect(statSync(place.path(folder)).mode & 0o777).toBe(0o700);
    expect(readFileSync(place.path(`${folder}/.gitignore`), 'utf8')).toBe('*\n');
  }
  const temporary = readFileSync(place.path('logs'), 'utf8').trim().split('\n');
  expect(temporary.length).toBeGreaterThan(21);
  expect(temporary.map((line) => line + atob(line)).join()).not.toContain('Bearer');
  expect(readdirSync(place.path('tmp')).filter((name) => name.startsWith('splitbrain-record'))).toEqual([]);

  const run = await place.run(['run', 'splitbrain/scenario.yaml', '--trace', 'run.jsonl']);
  expect(run.stderr).toContain('do not share or commit run.jsonl');
  rmSync(place.path('splitbrain/recording'), { recursive: true });
  expect((await place.run(['fuzz', 'splitbrain/scenario.yaml'])).stderr.replace(/\s+/g, ' ')).toMatch(
    /scenario\.yaml:\d+:\d+: recording: .* npx splitbrain init --record 'TOKEN=… NODE_OPTIONS=--no-warnings node --test/,
  );
});

it(
  'keeps the recording after a failed start, and finds a race with a repro that has none of its values',
  NIGHTLY,
  async () => {
    const { place, env } = application();
    place.write(
      'app.js',
      `const fs = require('fs'), file = process.env.DATA + '/followers.json';
    exports.server = require('http').createServer(async (request, response) => {
      const [, , name, verb] = request.url.split('/');
      const followers = JSON.parse(await fs.promises.readFile(file));
      if (verb !== 'follow' || !(name in followers)) return response.writeHead(404).end();
      fs.writeFileSync(file, JSON.stringify({ ...followers, [name]: followers[name] + 1 }));
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ name }));
    });`,
    );
    place.write(
      'use.test.js',
      `const fs = require('fs');
    process.env.DATA = fs.mkdtempSync(require('os').tmpdir() + '/tmp-');
    fs.writeFileSync(process.env.DATA + '/followers.json', '{"hushed":0}');
    require('./call.js')('POST /users/hushed/follow').then(() => fs.rmSync(process.env.DATA, { recursive: true }));`,
    );
    place.write('server.js', 'throw new Error("not yet");');
    const first = place.spawn(['init', '--record', 'node use.test.js'], { env });
    expect([first.status, first.stdout]).toEqual([1, expect.stringContaining('run splitbrain init without --record')]);

    place.write('server.js', `require('./app.js').server.listen(3000);`);
    const { scenario, served } = initShape.parse(JSON.parse((await place.run(['init', '--json'])).stdout));
    expect([scenario, served]).toEqual(['splitbrain/scenario-2.yaml', ['postUserFollow']]);
    const { stdout } = await place.run(['fuzz', scenario!, '--runs', '2']);
    expect(stdout).toContain('corrupted state in postUserFollow + postUserFollow');
    const repros = readdirSync(place.path('.splitbrain')).filter((name) => /-\d+(-small)?\.json$/.test(name));
    expect(repros).toHaveLength(2);
    expect(repros.map((name) => readFileSync(place.path(`.splitbrain/${name}`), 'utf8')).join()).not.toContain('hush');
  },
);

it('keeps two users apart if the server has its data in memory', async () => {
  const { place } = application();
  place.write(
    'app.js',
    `const users = [], random = () => require('crypto').randomUUID();
    exports.server = require('http').createServer(async (request, response) => {
      const bytes = Buffer.concat(await request.toArray());
      const body = JSON.parse(String(request.headers['content-encoding'] ? require('zlib').gunzipSync(bytes) : bytes) || '{}');
      const sender = users.find(({ token }) => request.headers.authorization === 'Bearer ' + token);
      const receiver = users.find(({ id }) => id === body.receiverId);
      const reply = request.url === '/register' ? users[users.push({ id: random(), token: random() }) - 1]
        : sender && receiver && sender !== receiver && {};
      response.writeHead(reply ? 200 : 400, { 'content-type': 'application/json' }).end(JSON.stringify(reply || {}));
    });`,
  );
  place.write(
    'use.test.js',
    `const call = require('./call.js');
    (async () => {
      const ann = await call('POST /register', { username: 'annabel', password: 'hush-Secret1' });
      const bob = await call('POST /register', { username: 'roberto', password: 'hush-Secret1' });
      await call('POST /transfer', { receiverId: bob.id }, ann.token);
      await call('POST /repay', { receiverId: ann.id }, bob.token);
    })();`,
  );
  const report = initShape.parse(
    JSON.parse((await place.run(['init', '--json', '--record', 'node use.test.js'])).stdout),
  );
  expect(report.served).toEqual(expect.arrayContaining(['postTransfer', 'postRepay']));
  expect(report.recording).toEqual({ folder: 'splitbrain/recording', writingRoutes: 3 });
});

it('gives each id of a fixture in memory an object of its own', async () => {
  const { place } = application();
  place.write(
    'app.js',
    `const accounts = (exports.accounts = new Set());
    exports.server = require('http').createServer((request, response) => {
      const [, , from, , , to] = request.url.split('/'), id = require('crypto').randomUUID();
      const isValid = from === undefined ? accounts.add(id) : from !== to && accounts.has(from) && accounts.has(to);
      request.resume().on('end', () => response.writeHead(isValid ? 200 : 400, { 'content-type': 'application/json' }).end(JSON.stringify({ id })));
    });`,
  );
  place.write(
    'use.test.js',
    `const call = require('./call.js');
    require('./app.js').accounts.add('101').add('102');
    call('POST /accounts').then(() => call('POST /accounts/101/pay/accounts/102'));`,
  );
  const { stdout } = await place.run(['init', '--json', '--record', 'node use.test.js']);
  expect(JSON.parse(stdout)).toMatchObject({ served: ['postAccountPayAccount', 'postAccounts'], failed: [] });
});

it("records Hapi's inject, whose response does not refer to its request", async () => {
  const { place } = application();
  // These two classes have the structure of those in @hapi/shot 6.
  place.write(
    'use.test.js',
    `const { Readable, Writable } = require('stream'), { ServerResponse } = require('http');
    class Request extends Readable {
      constructor(body) { super(); Object.assign(this, { method: 'POST', url: '/from-inject', headers: {}, _shot: { body } }); }
      _read() { this.push(this._shot.body); this.push(null); }
    }
    class Response extends ServerResponse {
      constructor({ method }) {
        super({ method, httpVersionMajor: 1, httpVersionMinor: 1 });
        this._shot = {};
        this.assignSocket(new Writable({ write: (_, __, done) => done() }));
      }
    }
    const request = new Request('{"hush":1}');
    require('./app.js').server.emit('request', request, new Response(request));`,
  );
  const { stdout } = await place.run(['init', '--json', '--record', 'node use.test.js']);
  expect(JSON.parse(stdout).served).toEqual(['postFromInject']);
  expect(readFileSync(place.path('splitbrain/recording/client.mjs'), 'utf8')).toContain('hush');
});

it('keeps each purpose of a route, and states the limits', async () => {
  const { place } = application();
  place.write(
    'app.js',
    `exports.server = require('http').createServer((request, response) => {
      if (request.method === 'POST') require('fs').appendFileSync('users', 'x');
      response.setHeader('content-type', 'application/json');
      request.resume().on('end', () => response.end(JSON.stringify(request.url === '/users' ? { id: require('crypto').randomUUID() } : {})));
    });`,
  );
  place.write(
    'use.js',
    `const call = require('./call.js');
    call('POST /users').then(async ({ id: userId }) => {
      for (const type of ['deposit', 'deposit', 'withdraw']) await call('POST /payments', { userId, type });
      for (const body of [{ title: 'a' }, { title: 'b' }, { done: true }]) await call('PATCH /list', body);
    });`,
  );
  const { stdout } = await place.run(['init', '--json', '--record', 'node use.js; rm users']);
  expect(JSON.parse(stdout).served).toEqual(['patchList', 'patchList2', 'postPayments', 'postPayments2', 'postUsers']);
  const { stdout: report } = await place.run(['fuzz', 'splitbrain/scenario.yaml', '--runs', '1', '--json']);
  expect(report).toContain('other routes and arguments');
  expect(report).toMatch(/the state of postUsers[^}]*not tried/);
  expect(report).toContain('Data in memory is compared only through replies');
});

it('finds a lost update in memory, which repeating the writes would repair', NIGHTLY, async () => {
  const { place } = application();
  place.write(
    'app.js',
    `let list = {};
    exports.server = require('http').createServer(async (request, response) => {
      const bytes = Buffer.concat(await request.toArray()), old = list;
      if (request.url !== '/list') return response.writeHead(404).end();
      if (request.method === 'GET') return response.end([list.title, list.done].join());
      const changes = JSON.parse(request.headers['content-encoding'] ? require('zlib').gunzipSync(bytes) : bytes);
      setTimeout(() => ((list = { ...old, ...changes }), response.end('{}')), 5);
    });`,
  );
  place.write(
    'use.js',
    `const call = require('./call.js'), { server } = require('./app.js');
    call('PATCH /list', { title: 'a' }).then(() => call('PATCH /list', { done: true })).then(() =>
      server.listen(0, '127.0.0.1', () => fetch('http://127.0.0.1:' + server.address().port + '/list').then(() => process.exit())));`,
  );
  await place.run(['init', '--record', 'node use.js']);
  const { stdout } = await place.run(['fuzz', 'splitbrain/scenario.yaml', '--runs', '6', '--no-shrink']);
  expect(stdout).toContain('wrong reply in patchList + patchList2');
});

it('records a development server until Ctrl-C, with the options that Node already has', NIGHTLY, async () => {
  const { place, env } = application();
  const server = `if (process.title === 'given') require('./call.js')('POST /from-browser').then(() => console.log('answered'));
    setInterval(() => {}, 1000);`;
  place.write('dev.js', server);
  const child = place.start(['init', '--json', '--record', 'node dev.js; true'], {
    ...env,
    NODE_OPTIONS: '--title=given',
  });
  const done = ended(child);
  for (let output = ''; !output.includes('answered');) output += String(await once(child.stderr!, 'data'));
  child.kill('SIGINT');
  const { status, stdout } = await done;
  expect([status, JSON.parse(stdout)]).toMatchObject([0, { served: ['postFromBrowser'] }]);
});

it.each([
  ['exit 0', /no HTTP request reached a Node server[^]*called without HTTP/],
  ['exit 7', /ended with status 7[^]*works without splitbrain/],
])('explains why "%s" gives no recording', async (command, message) => {
  expect(await application().place.refusal(['init', '--record', command])).toMatch(message);
});

it('gives no plain ✓ if sessions in memory make a route fail, and names the remedy', async () => {
  const { place } = application();
  place.write(
    'app.js',
    `const sessions = (exports.sessions = new Set());
    exports.server = require('http').createServer((request, response) => {
      const isAllowed = request.url !== '/orders' || sessions.has(request.headers.authorization);
      if (isAllowed) require('fs').appendFileSync('data.txt', request.url);
      request.resume().on('end', () => response.writeHead(isAllowed ? 200 : 401).end('{}'));
    });`,
  );
  place.write(
    'use.js',
    `const call = require('./call.js');
    require('./app.js').sessions.add('Bearer hush-token');
    call('POST /visits').then(() => call('POST /likes')).then(() => call('POST /orders', {}, 'hush-token'));`,
  );
  const { stdout, status } = await place.run(['init', '--record', 'node use.js']);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /^the application .* postOrders\. The likely cause is sessions in the server's memory.* Store them/,
  );
  expect(status).toBe(0);
});

it('keeps the token of each request if the server stores nothing, and only in the private folder', async () => {
  const { place } = application();
  place.write(
    'app.js',
    `exports.server = require('http').createServer((request, response) => {
      const token = request.url === '/resets' ? 'Bearer hush-admin' : 'Bearer hush-guest';
      request.resume().on('end', () => response.writeHead(request.headers.authorization === token ? 200 : 401).end('{}'));
    });`,
  );
  place.write(
    'use.js',
    `const call = require('./call.js');
    call('POST /visits', {}, 'hush-guest').then(() => call('POST /resets', {}, 'hush-admin'));`,
  );
  const { stdout } = await place.run(['init', '--json', '--record', 'node use.js']);
  expect(JSON.parse(stdout)).toMatchObject({ served: ['postResets', 'postVisits'], failed: [] });
  expect(stdout + readFileSync(place.path('splitbrain/scenario.yaml'), 'utf8')).not.toContain('hush');
});
