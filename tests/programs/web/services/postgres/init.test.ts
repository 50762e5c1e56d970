import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { postgres, redis } from '../../../../../host/api/runtime.js';
import { initSteps } from '../../../../../programs/web/services/postgres/init/steps.js';
import { runFiles } from '../../../../../programs/web/services/postgres/init/initial-state.js';
import {
  acquireCluster,
  emptySnapshot,
  releaseCluster,
} from '../../../../../programs/web/services/postgres/real/cluster-pool.js';
import { folderWith, printed } from '../../../programs.js';
import { NIGHTLY } from '../../../../optional.js';
import { lacksPostgres, linesOf, runScript, TABLE } from './script.js';

const FIXTURES = fileURLToPath(new URL('fixtures', import.meta.url));
const NAMES = 'one,two';
const query = (sql: string, config = {}): string =>
  `await show((await connect(${JSON.stringify(config)})).query("${sql}"));`;

/** Runs real client programs against a private server, whose database `postgres` is an unmodified one. */
function realOutput(commands: string): string {
  const cluster = acquireCluster(emptySnapshot());
  try {
    cluster.start();
    const connection = cluster.connect({ user: 'postgres', database: 'template1' });
    connection.rows('drop database postgres');
    connection.rows('create database postgres');
    const env = {
      PATH: `${cluster.binaries.folder}:/usr/bin:/bin`,
      PGHOST: dirname(cluster.data.path),
      PSQLRC: '/dev/null',
      PGUSER: 'postgres',
      POSTGRES_USER: 'postgres',
      POSTGRES_DB: 'postgres',
      NAMES,
    };
    return execFileSync('bash', ['-ec', commands], {
      env,
      cwd: FIXTURES,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  } finally {
    releaseCluster(cluster);
  }
}

describe.skipIf(lacksPostgres)('scripts', () => {
  test('an entrypoint script, and dumps of its result, give the rows that bash and psql give', NIGHTLY, async () => {
    const folder = folderWith({ 'role.sql': 'create user two' });
    const real = realOutput(`bash entrypoint.sh >/dev/null
      psql -qc 'alter table log owner to one; grant select on log to two; create policy p on log to three using (true)'
      pg_dump --clean | gzip >${folder}/plain.sql.gz
      pg_dump -Fc >${folder}/custom.dump
      pg_dumpall --clean | grep -v 'ON PARAMETER' >${folder}/all.sql
      psql -Atc "select string_agg(line, ' ') from log"`);
    // script.sql logs what only looks like a use of the clock, and must not be rewritten, beside a real time limit.
    const stamped = { enumLabel: 'now', textDefault: 'now', variableNamedCurrentTime: 3, statementTimeout: '5s' };
    expect(real).toContain(Object.values(stamped).join(''));
    const rows = (user: string, ...init: string[]) =>
      linesOf(query('select * from log', { user }), { db: { init }, define: { env: { NAMES } } });
    expect(await rows('postgres', `${FIXTURES}/entrypoint.sh`)).toEqual([real.trim()]);
    expect(await rows('two', `${folder}/plain.sql.gz`, `${folder}/role.sql`)).toEqual([real.trim()]);
    expect(await rows('three', `${folder}/custom.dump`)).toEqual([real.trim()]);
    expect(await rows('one', `${folder}/all.sql`)).toEqual([real.trim()]);
  });

  test("psql's output, statuses and options give the rows that the real one gives", NIGHTLY, async () => {
    const real = realOutput(`bash clients.sh >/dev/null; psql -Atc "select string_agg(line, ' ') from log"`);
    expect(real).toContain('continued');
    expect(await linesOf(query('select * from log'), { db: { init: `${FIXTURES}/clients.sh` } })).toEqual([
      real.trim(),
    ]);
  });

  test('a script expands braces', async () => {
    const files = { 'a.sh': `psql -c "create table t as select '$(echo {1..3})'"` };
    expect(printed(await runScript(query('table t'), { files, db: { init: 'a.sh' } }), 'app')[0]).toBe('1 2 3');
  });

  test('a migration can set timeouts in blocks and functions', async () => {
    const real = realOutput('psql -qf timeouts.sql; psql -Atc "select string_agg(line, \' \') from log"');
    expect(real).toContain('2s');
    expect(await linesOf(query('table log'), { db: { init: `${FIXTURES}/timeouts.sql` } })).toEqual([real.trim()]);
  });

  test('so can a migration that a program runs', async () => {
    const sql = JSON.stringify(readFileSync(`${FIXTURES}/timeouts.sql`, 'utf8'));
    const migrate = `const client = new (require('pg').Client)(); client.connect().then(() => client.query(${sql})).then(() => client.end())`;
    const setup = { files: { 'migrate.cjs': migrate }, db: { init: 'migrate.cjs' } };
    expect(await linesOf(query('table log limit 2'), setup)).toEqual(['false 2s']);
  });

  test('a timeout that a block sets takes effect during a run', async () => {
    const script = `${TABLE}
      await a.query('begin; lock t');
      await show(b.query("do $$ begin set local lock_timeout = '2s'; lock t; end $$"));
      console.log(seconds());`;
    expect(await linesOf(script)).toEqual(['55P03', '2.0']);
  });

  test('the result lists the directives of migration tools that have no effect', async () => {
    const files = {
      'db/V1__a.sql': "-- ${comment}\ncreate table t as select '${name}'",
      'db/V2__b.sql': '-- +goose ENVSUB ON\n--changeset me:1 context:test\nselect 1',
    };
    const { result } = await runScript('', { files, db: { init: 'db' } });
    expect(result.reportedNotChecked).toMatchObject([
      { check: "Flyway's placeholders", reason: expect.stringContaining('V1__a.sql:2') },
      { check: "goose's ENVSUB" },
      { check: "Liquibase's conditions and properties" },
    ]);
  });

  test.for([
    ['a.sql', "create database a lc_collate = 'C' encoding 'UTF8'", '', false],
    ['a.sql', "create database a with locale = 'de_DE.utf8'", '', true],
    ['a.sh', 'createdb --lc-collate=de_DE a', '', true],
    ['a.sh', 'createdb -e -E LATIN1 a', '', true],
    ['a.sh', 'createdb -e shop', '', false],
    ['a.sql', 'select 1', query("create database a encoding 'LATIN1'", {}), true],
  ] as const)('the result lists a locale that has no effect (%#)', async ([name, text, script, isListed]) => {
    const { result } = await runScript(script, { files: { [name]: text }, db: { init: name } });
    expect(result.reportedNotChecked?.map(({ check }) => check) ?? []).toEqual(isListed ? ['database locales'] : []);
  });

  test('newer dumps, encodings, transactions of migrations, and features that nothing uses', NIGHTLY, async () => {
    const insert = "insert into t values ('é€');\r\n";
    const utf16 = () => Buffer.from(`\ufeff${insert}`, 'utf16le');
    const folder = folderWith({
      '1.sql': `-- PostgreSQL database dump\nSET transaction_timeout = 0; SET newer = 1; CREATE TABLE t (a text);
        GRANT SELECT,MAINTAIN ON TABLE t TO reader; CREATE EXTENSION pg_stat_statements;
        CREATE FUNCTION f() RETURNS int LANGUAGE sql SET lock_timeout = 1 AS 'select 1';`,
      '2.sql': '-- migrate:up\nlock t;\n-- migrate:down\ndrop table t;',
      '3.sql': 'begin; grant all on database shop to public; commit; insert into t select current_database()',
    });
    const declared = Buffer.from(`set client_encoding = 'WIN1252';\n${insert.replace('€', '\x80')}`, 'latin1');
    const encoded = [utf16(), utf16().swap16(), declared, gzipSync(insert)];
    encoded.forEach((bytes, i) => writeFileSync(join(folder, `1${i}.sql`), bytes));
    const setup = { db: { init: folder } };
    expect(await linesOf(query('table t'), setup)).toEqual(['shop é€ é€ é€ é€']);
    await expect(runScript(query('select f()'), setup)).rejects.toThrow('uses SET lock_timeout in a function');
    await expect(runScript(query('table pg_stat_statements'), setup)).rejects.toThrow(
      'the function pg_stat_statements',
    );
  });

  test('a file in an encoding that it does not name is refused', async () => {
    const file = join(folderWith({}), 'a.sql');
    writeFileSync(file, Buffer.from("select 1;\nselect '\xe9'", 'latin1'));
    await expect(async () => runScript('', { db: { init: file } })).rejects.toThrow(
      'a.sql:2:9: the byte 0xe9 is not valid UTF-8',
    );
  });

  test.each([
    ['a.sql', 'create table t (n int);\ncopy t from stdin;\n1\nx\n\\.', 'a.sql:4: invalid input syntax'],
    ['a.sql', '\n\\i a.sql', 'a.sql:2: a.sql is included more than 32'],
    ['a.sql', '\\if on\n', 'a.sql:1: \\if has no \\endif'],
    ['a.sql', 'grant all on schema public to typo', 'a.sql:1: role "typo" does not exist'],
    ['a.sql', '\\! touch FILE', 'a.sql:1: the command "touch'],
    ['a.sql', "\\copy t from program 'touch FILE'", 'a.sql:1: expected \\copy TABLE from a file'],
    ['a.sh', '\necho > FILE || true', 'a.sh:2: the script cannot write'],
    ['a.sh', 'set -e\nfalse\npsql', 'a.sh:2: the script exits with status 1'],
    ['a.sh', "\nx=$(psql -c '\\dt')", 'a.sh:2: reading the output of psql with \\dt'],
    ['a.sh', '\npsql <<E\nbegin;\nselect x;\nE', 'a.sh:4: column "x" does not exist'],
  ])('%s with %j is an error', (name, text, error) => {
    const base = folderWith({});
    const [file, outside] = [join(base, name), join(base, 'outside')];
    writeFileSync(file, text.replace('FILE', outside));
    expect(() =>
      runFiles(emptySnapshot(), { files: [file] }, 0, {
        base,
        declared: undefined,
        user: 'postgres',
        env: {},
      }),
    ).toThrow(error);
    expect(existsSync(outside)).toBe(false);
  });
});

describe.skipIf(lacksPostgres)('databases', () => {
  test('each name is a database of its own', async () => {
    const script = ['orders', 'billing']
      .map((user) => query('select current_database(), pg_try_advisory_lock(1)', { user }))
      .join('');
    expect(await linesOf(script)).toEqual(['orders,t', 'billing,t']);
  });

  test('undeclared names reach the schema of init', async () => {
    const setup = { files: { 'a.sql': 'create table t as select 1' }, db: { init: 'a.sql' } };
    const script = [{}, { database: 'x' }, { user: 'web' }]
      .map((one) => query('select current_database() from t', one))
      .join('');
    const run = await runScript(script, setup);
    expect(printed(run, 'app')).toEqual(['postgres', 'x', 'x', 'done']);
    expect(run.result.reportedNotChecked).toMatchObject([{ check: 'separate databases' }]);
    await expect(runScript(script + query('', { database: 'y' }), setup)).rejects.toThrow('a second name (y, after x)');
  });

  test('clocks, commits, crashes and invariants work in each', async () => {
    const run = await runScript(
      `await show(connect({ database: 'late' }));
      ${query("create database late with encoding 'UTF8' locale = 'xx_XX' template = template1", { database: 'shop' })}
      ${query('select * from owner', { database: 'shop' })}
      for (const database of ['billing', 'late']) {
        const [a, b] = [await connect({ database }), await connect({ database })];
        await a.query('create table t (n int, day date default current_date)');
        for (let n = 0; n < 6; n++)
          await Promise.all([a, b].map((one) => one.query('insert into t select $1 where not exists (select from t where n = $1)', [n])));
        await a.query('begin; delete from t');
      }
      await sleep(3000);
      ${['billing', 'late'].map((database) => query('select count(*) > 6, min(day) from t', { database })).join('')}
      ${query('insert into t values (-1)', { database: 'late' })}`,
      {
        files: {
          'db/1.sh': 'createdb -O "$POSTGRES_USER" billing',
          'db/2.sql': 'create table owner as select user, current_database()',
        },
        faults: [{ do: 'crash', target: 'db', scope: 'process', at: '1s', for: '1s' }],
        db: {
          init: 'db',
          database: 'shop',
          user: 'app',
          invariants: [
            { name: 'billing', query: 'select n from t where n < 0', database: 'billing' },
            { name: 'all', query: 'select n from t where n < 0' },
          ],
        },
      },
    );
    expect(printed(run, 'app')).toEqual(['3D000', 'CREATE', 'app,shop', 't,2030-01-01', 't,2030-01-01']);
    expect(run.violations).toMatchObject([
      { property: 'all', message: expect.stringContaining('the database late of db has a row') },
    ]);
  });
});

test.skipIf(lacksPostgres)(
  'a command has the environment, the addresses and the services of the scenario',
  async () => {
    const files = {
      'package.json': '{ "scripts": { "migrate": "node tool.mjs one && node tool.mjs $SECOND" } }',
      'toolfile.js': '',
      'sample.env': 'SECOND=two',
      'migrations/1.sql': 'create table if not exists t (line text)',
      'tool.mjs': `
      import { once } from 'node:events';
      import fs from 'node:fs';
      import net from 'node:net';
      import pg from 'pg';
      if (!fs.readdirSync('.').includes('toolfile.js')) throw new Error('no configuration');
      const [count] = await once(net.connect(6379, 'cache').end('INCR n\\r\\n'), 'data');
      const pool = new pg.Pool({ host: 'localhost' });
      await pool.query(fs.readFileSync('migrations/1.sql', 'utf8'));
      await pool.query('insert into t values ($1)', [process.argv[2] + String(count).trim()]);
      await pool.end();`,
    };
    const programs = { app: 'app.mjs', cache: redis(), db: postgres({ init: 'npm run migrate', database: 'shop' }) };
    const define = { programs, envFile: 'sample.env', addresses: { 'localhost:5432': 'db' } };
    const setup = { files, define, nodes: Object.keys(programs) };
    expect(await linesOf(query('table t', { database: 'shop' }), setup)).toEqual(['one:1 two:2']);
    const folder = folderWith(files);
    expect(initSteps(['npm run migrate'], (path) => join(folder, path)).inputs).toContain(
      join(folder, 'migrations/1.sql'),
    );
  },
);
