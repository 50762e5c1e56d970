import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { http, redis } from '../../../../host/api/runtime.js';
import { committedImage } from '../../../../programs/javascript/sqlite/state/committed-image.js';
import { lacksPackages } from '../../test-packages.js';
import { expectSameDigest, probe } from './probe.js';

it('reads and restores files', async () => {
  const setup = { files: { 'a.md': 'a', 'b.md': 'b' } };
  const main = `import fs from 'node:fs';
    fs.writeFileSync('kept', 'one');
    const fd = fs.openSync('kept', 'a');
    await at(1);
    fs.writeSync(fd, ' two'); fs.mkdirSync('new'); fs.renameSync('kept', 'new/moved');
    fs.writeFileSync('a.md', 'changed'); fs.rmSync('b.md');
    for (const path of ['binary', 'app.log', '/tmp/x']) fs.writeFileSync(path, Buffer.of(0));
    await at(3);
    fs.writeSync(fd, ' three');
    console.log(['kept', 'a.md', 'b.md', 'new/moved'].map((path) => fs.existsSync(path) && fs.readFileSync(path)).join())`;
  const { states, rows, restored, output } = await probe(main, 'save read restore restore', setup);
  expect(Object.fromEntries(rows[1].files.map(({ path, content }) => [path, content]))).toEqual({
    'new/moved': 'one two',
    'a.md': 'changed',
    'b.md': null,
    binary: expect.stringContaining('SHA-256 6e340b9c'),
  });
  expect(states[1].unread.map(({ name }) => name).sort()).toEqual(['web: /tmp', 'web: app.log']);
  expect([restored, states[2], output]).toEqual([[true, true], states[0], ['one three,a,b,false']]);
  expect(states[3].tables[0]).toBe(states[2].tables[0]);
  await expectSameDigest(main, setup);
});

it('reads and restores a stand-in', async () => {
  const files = { 'pay.mjs': 'export default (_, { state }) => (state.ids ??= new Set()).add({}).size' };
  const main = `const pay = async (body) => console.log(await (await fetch('http://pay/', { method: 'POST', body })).text());
    await fetch('http://pay/'); await at(1); await pay('a'); await at(3); await pay('a')`;
  const services = { pay: http({ handler: 'pay.mjs', unique: ['body'] }) };
  const { rows, output } = await probe(main, 'save read restore', { files, services });
  expect(rows).toEqual([{}, { received: [{ host: 'pay', method: 'POST', path: '/', query: {}, body: 'a' }] }, {}]);
  expect(output).toEqual(['2', '2']);
});

it.skipIf(lacksPackages)('reads and restores Redis, with its append-only file', async () => {
  const setup = {
    services: { db: redis({ persistence: 'always' }) },
    faults: [{ do: 'crash', target: 'db', at: '3900ms', for: '200ms' }],
  };
  const main = `import Redis from 'ioredis';
    const db = new Redis({ host: 'db' }).on('error', () => {});
    await db.multi().hset('user:1', 'name', 'é').zadd('7:top', 2, 'a').set('lock:a', 'x', 'PX', 1700).exec();
    await at(1); await db.del('user:1'); await db.rpush('jobs:a', 1, 2);
    await at(3); console.log(await db.hget('user:1', 'name'))`;
  const { states, rows, restored, output } = await probe(main, 'save read restore read read', setup);
  const user = [{ key: 'user:1', field: 'name', value: 'é', expires: false }];
  const keys = [{ key: '7:top', member: 'a', score: 2, expires: false }];
  const first = { user, keys, lock: [{ key: 'lock:a', value: 'x', expires: true }] };
  expect(rows).toEqual([
    first,
    { keys, jobs: [{ key: 'jobs:a', value: ['1', '2'], expires: false }] },
    first,
    {},
    { user, keys },
  ]);
  expect([restored, output, states[3].unread]).toEqual([
    [true],
    ['é'],
    [{ name: 'db: keys', reason: 'Redis is down' }],
  ]);
  await expectSameDigest(main, setup);
});

describe('SQLite', () => {
  const open = (path, mode) => `import { DatabaseSync } from 'node:sqlite';
    const db = new DatabaseSync('${path}');
    db.exec(\`pragma journal_mode = ${mode};
      create table if not exists users (id integer primary key autoincrement, data);
      create table if not exists posts (author references users);
      create virtual table if not exists words using fts5(word);\`);`;

  it.each([
    ['app.db', 'wal'],
    ['app.db', 'delete'],
    [':memory:', 'memory'],
    ['file::memory:?cache=shared', 'memory'],
  ])('restores %s in %s mode under open connections', async (path, mode) => {
    const main = `${open(path, mode)}
      const other = ${path === ':memory:' ? 'db' : `new DatabaseSync('${path}')`};
      const last = other.prepare('select max(id) || data as text, random() % 9 from users');
      db.exec("insert into users (data) values (9007199254740993); insert into posts values (1); insert into words values ('a')");
      for (const n of [1, 3, 4]) {
        await at(n);
        db.exec("insert into users (data) values (x'6" + n + "'); insert into words values ('b')");
        console.log(last.get().text, other.prepare("select count(*) n from words('b')").get().n, db.prepare('pragma integrity_check').get().integrity_check);
      }`;
    const { states, rows, restored, output } = await probe(main, 'save read restore restore read');
    expect(rows[0]).toEqual({
      users: [{ id: 1, data: '9007199254740993' }],
      posts: [{ author: 1 }],
      words: [{ word: 'a' }],
    });
    expect(states[0].tables.map(({ sequences }) => sequences)).toEqual([
      { author: 'users.id' },
      { id: 'users.id' },
      undefined,
    ]);
    expect(states[1].tables[0]).toBe(states[0].tables[0]);
    expect([restored, states[2], rows[4].users[1]]).toEqual([[true, true], states[0], { id: 2, data: '\\x64' }]);
    expect(output).toEqual(['2a 1 ok', '2c 1 ok', '2d 1 ok']);
    await expectSameDigest(main);
  });

  it.each(['wal', 'delete'])('hides uncommitted pages in %s mode, and restores after a crash', async (mode) => {
    const main = `${open('app.db', mode)} db.exec('insert into users (data) values (1)');
      await at(1);
      db.exec('pragma cache_size = 1; begin; update users set data = 2;' + 'insert into users (data) values (zeroblob(3000));'.repeat(50))`;
    const faults = [{ do: 'crash', target: 'web', at: '2500ms', for: '1200ms', scope: 'process' }];
    const { rows, restored } = await probe(main, 'save restore restore read restore', { faults });
    expect(rows.map(({ users }) => users.map(({ data }) => data).join())).toEqual(['1', '1', '1', '1,1', '1']);
    expect(restored).toEqual([false, true, true]);
  });

  it('survives damaged logs and journals', async () => {
    const bytes = (start: string) =>
      fc
        .array(fc.constantFrom(0, 0, 0, 8, 255), { maxLength: 200, size: 'max' })
        .map((rest) => Buffer.from([...Buffer.from(start, 'hex'), ...rest]));
    const property = fc.property(
      bytes(''),
      bytes('377f0682'),
      bytes('d9d505f920a163d7'),
      (database, log, journal) => committedImage(database, log, journal).length <= 400,
    );
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
