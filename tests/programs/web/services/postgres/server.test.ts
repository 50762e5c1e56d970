import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../../../harness/index.js';
import { notCheckedIn } from '../../../../../harness/check/coverage.js';
import { inMacrotask } from '../../../../../programs/index.js';
import { printed } from '../../../programs.js';
import { NIGHTLY } from '../../../../optional.js';
import { lacksPostgres, linesOf, runScript, scriptScenario, TABLE } from './script.js';

describe.skipIf(lacksPostgres)('time and randomness', () => {
  test('every time function follows the simulation, and now() is the start of the transaction', NIGHTLY, async () => {
    const lines = await linesOf(`
      const a = await connect();
      await a.query(\`create table t (at timestamptz default CURRENT_TIMESTAMP(0), day date default ('now'::text)::date);
        create function f() returns timestamptz language plpgsql as $$ begin return current_timestamp(0); end $$;
        create function g() returns text language sql as 'select localtime(0) || '' current_date'''\`);
      await sleep(2000);
      await a.query('begin');
      await sleep(3000);
      const times = ['now()', 'transaction_timestamp()', 'current_timestamp', 'statement_timestamp()', 'clock_timestamp()'];
      await show(a.query('select ' + times.map((time, i) => \`to_char(\${time}, 'YYYY SS') as t\${i}\`)));
      await show(a.query('insert into t default values returning *'));
      await show(a.query("select f(), g(), current_date, age(timestamp '2029-12-30'), left(timeofday(), 19)"));
      console.log((await a.query('select current_timestamp, localtimestamp(2)')).fields.map(({ name }) => name).join());
      await a.query('commit and chain');
      await show(a.query('select current_time(0)'));`);
    expect(lines).toEqual([
      '2030 02,2030 02,2030 02,2030 05,2030 05',
      '2030-01-01 00:00:02+00,2030-01-01',
      '2030-01-01 00:00:02+00,00:00:02 current_date,2030-01-01,2 days,Tue Jan 01 00:00:05',
      'current_timestamp,localtimestamp',
      '00:00:05+00',
    ]);
  });

  test('the value now is the virtual start of the transaction, and stays fixed in a default', async () => {
    const lines = await linesOf(`
      const a = await connect({ options: '-c timezone=Etc/GMT-1' });
      await sleep(2000);
      await a.query("create table t (a timestamp(0) default 'now()', b timestamptz(0), c time(0), d text, e text)");
      await sleep(3000);
      await show(a.query("insert into t values (default, $2, 'now', 'now', $1) returning *", ['now', 'NOW()']));`);
    expect(lines).toEqual(['2030-01-01 01:00:02,2030-01-01 01:00:05+01,01:00:05,now,now']);
  });

  test('the value now is fixed in a prepared statement, and works in ranges, arrays and dynamic SQL', async () => {
    const lines = await linesOf(`
      const a = await connect(), sql = "select 'now'::time(0), 'now'::text::time(0) as b, left((time 'now')::text, 8)";
      await show(a.query({ name: 'fixed', text: sql }));
      await sleep(2000);
      await show(a.query({ name: 'fixed', text: sql }));
      await show(a.query("select '[now,)'::daterange a, $1::date[] b, $2::text[] c, '{now}' d", [['now'], ['now']]));
      await a.query(\`create function f() returns date language sql as E'select\\\\ncurrent_date';
        create function g(out d date) language plpgsql as $$ declare s text := 'select current_date'; begin execute s into d; end $$\`);
      await show(a.query('select f(), g()'));`);
    expect(lines).toEqual([
      '00:00:00,00:00:00,00:00:00',
      '00:00:00,00:00:02,00:00:00',
      '[2030-01-01,),{2030-01-01},{now},{now}',
      '2030-01-01,2030-01-01',
    ]);
    const cached = "create function f() returns date language plpgsql as $$ begin return 'now'::date; end $$";
    await expect(runScript(`await (await connect()).query("${cached}")`)).rejects.toThrow("'now' as a date or a time");
  });

  test('now() advances when a procedure or a query string starts another transaction', async () => {
    const lines = await linesOf(`
      const a = await connect(), insert = 'insert into t values (now());';
      await a.query('create table t (at time(0))');
      await a.query('do $$ begin for i in 1..3 loop perform pg_sleep(1); ' + insert + ' commit; end loop; end $$');
      await a.query('begin');
      await sleep(2000);
      await a.query('rollback; begin; ' + insert);
      await sleep(2000);
      await a.query(insert + 'commit; ' + insert);
      await show(a.query("select string_agg(right(at::text, 1), ' ') from t"));`);
    expect(lines).toEqual(['0 1 2 5 5 7']);
  });

  test('random values, process ids, OIDs and transaction ids depend only on the seed', async () => {
    const scenario = scriptScenario(`
      const a = await connect();
      await a.query('create extension pgcrypto; create extension "uuid-ossp"; create table t (); create role leftover');
      await show(a.query("select random(), gen_random_uuid(), uuid_generate_v4(), gen_random_bytes(20), crypt('x', gen_salt('bf', 4))"));
      await show(a.query("select pg_backend_pid(), 't'::regclass::oid, txid_current(), pg_advisory_lock(1)"));
      await show(a.query("select pid from pg_locks where locktype = 'advisory'"));
      await show(a.query('select count(distinct gen_random_uuid()) from generate_series(1, 500)'));`);
    const run = async (seed: string) =>
      printed(await inMacrotask(() => runScenario(scenario, { seed, trace: 'events' })), 'app');
    const [first, other, again] = [await run('1'), await run('2'), await run('1')];
    expect(again).toEqual(first);
    expect(first[0]).toMatch(/^0\.\d+(,\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}){2},\\x\w{40},\$2a\$04\$.{53}$/);
    expect(first[0]!.split(',').filter((value) => other[0]!.includes(value))).toEqual([]);
    expect(first.slice(1)).toEqual([expect.stringMatching(/^1,\d+,\d+,$/), '1', '500', 'done']);
  });

  test('pg_sleep takes virtual time, holds its locks, and can be cancelled', async () => {
    const lines = await linesOf(`${TABLE}
      const sleeper = a.query('update t set n = 1 where id = 1; select pg_sleep(10), pg_sleep_for(\\'10s\\')');
      await sleep(100);
      await show(b.query('update t set n = n + 1 where id = 1 returning n'));
      console.log(seconds());
      const cancelled = show(a.query('select pg_sleep(1000)'));
      await sleep(1000);
      new pg.Client({ host: 'db' }).cancel(a, a._getActiveQuery?.() ?? a.activeQuery);
      await cancelled;
      console.log(seconds());`);
    expect(lines).toEqual(['2', '20.0', '57014', '21.0']);
  });
});

describe.skipIf(lacksPostgres)('locks', () => {
  test('row locks, SKIP LOCKED, NOWAIT and advisory locks', async () => {
    const lines = await linesOf(`${TABLE}
      await a.query('begin; update t set n = 1 where id = 1; select pg_advisory_lock(7)');
      await show(b.query('select id from t for update skip locked'));
      await show(b.query('select id from t for update nowait'));
      const waiting = [show(b.query('update t set n = n + 1 where id = 1 returning n')), show(c.query('select 7 from pg_advisory_lock(7)'))];
      await sleep(5000);
      console.log('commit');
      await a.query('commit');
      await sleep(100);
      console.log('disconnect');
      await a.end();
      await Promise.all(waiting);`);
    expect(lines).toEqual(['2', '55P03', 'commit', '2', 'disconnect', '7']);
  });

  test.each([
    { delayMs: 200, expected: ['a 40P01 1.0', 'b UPDATE 1.0'] },
    { delayMs: 3000, expected: ['a UPDATE 4.0', 'b 40P01 4.0'] },
  ])('the victim of a deadlock is the first whose check finds it: $delayMs ms', async ({ delayMs, expected }) => {
    const lines = await linesOf(`${TABLE}
      const update = (client, id) => client.query('update t set n = 1 where id = $1', [id]);
      await a.query('begin'); await update(a, 1);
      await b.query('begin'); await update(b, 2);
      const first = outcome(update(a, 2)).then((result) => console.log('a', result, seconds()));
      await sleep(${delayMs});
      console.log('b', await outcome(update(b, 1)), seconds());
      await first;`);
    expect(lines.toSorted()).toEqual(expected);
  });

  test('timeouts are virtual, however they are set', async () => {
    const lines = await linesOf(`${TABLE}
      await a.query('begin; update t set n = 1');
      const wait = async (client, before = '') => {
        const start = performance.now();
        const { message } = await client.query(before + 'update t set n = 2').catch((error) => error);
        console.log(Math.round((performance.now() - start) / 100) / 10, message.split(' due to ')[1]);
      };
      await wait(await connect({ statement_timeout: 1500 }));
      await wait(await connect({ options: '-c lock_timeout=2s' }));
      await wait(b, "set lock_timeout = '3s'; ");
      await show(b.query('show lock_timeout'));
      await b.query('set session statement_timeout to 4000');
      await b.query("begin; set local statement_timeout = 1; savepoint s; set lock_timeout = 1; rollback to s; commit");
      console.log((await b.query('show statement_timeout')).rows[0].statement_timeout);
      await wait(b);
      await c.query('begin');
      await c.query("select set_config('lock_timeout', $1, true)", ['500ms']);
      await wait(c);
      await b.query("alter role postgres set lock_timeout = '700ms'");
      await wait(await connect());
      await show(b.query("set lock_timeout = 'soon'"));
      await b.query('set statement_timeout = 1');
      await show(b.query('select count(*) from generate_series(1, 100000)'));
      a.on('error', ({ code }) => code && console.log(code));
      await a.query("set idle_in_transaction_session_timeout = '1s'");
      await show(b.query('reset all; update t set n = n + 5 returning n'));`);
    expect(lines.slice(0, 10)).toEqual([
      '1.5 statement timeout',
      '2 lock timeout',
      '3 lock timeout',
      '0',
      '4s',
      '4 statement timeout',
      '0.5 lock timeout',
      '0.7 lock timeout',
      '22023',
      '100000',
    ]);
    expect(lines.slice(10).toSorted()).toEqual(['25P03', '5 5']);
  });

  test('the views of sessions have virtual values, and one session can cancel or end another', async () => {
    const lines = await linesOf(`${TABLE}
      await sleep(2000);
      await a.query('begin; update t set n = 1');
      const waiting = outcome(b.query('update t set n = 2'));
      await sleep(3000);
      await show(c.query(\`select pid, state, wait_event, pg_blocking_pids(pid), extract(epoch from now() - xact_start)::int
        from pg_stat_activity\`));
      await show(c.query("set lock_timeout = 2000; select setting from pg_settings where name ~ '^(dead)?lock_timeout'"));
      await show(c.query('select n_tup_ins from pg_stat_user_tables'));
      await show(c.query('select pg_cancel_backend(2) as found, pg_cancel_backend(99)'));
      console.log(await waiting);
      await c.query("select pg_terminate_backend(pid) from pg_stat_activity where state = 'idle in transaction'");
      await show(c.query('select n from t for update'));
      await c.query('begin; select from pg_stat_activity');
      await b.end();
      await show(c.query('select pid from pg_stat_activity'));`);
    expect(lines).toEqual([
      '1,idle in transaction,ClientRead,{},3 2,active,transactionid,{1},3 3,active,,{},0',
      '1000 2000',
      '0',
      't,f',
      '57014',
      '0 0',
      '2 3',
    ]);
  });

  test('the seed decides the order of waiters that wake together', async () => {
    const scenario = scriptScenario(`${TABLE}
      await a.query('create sequence s; commit; begin; select pg_advisory_xact_lock(1)');
      const waiters = [b, c, await connect()].map((client) =>
        outcome(client.query("select nextval('s') from pg_advisory_xact_lock_shared(1)")));
      await sleep(100);
      await a.query('commit');
      console.log((await Promise.all(waiters)).join(''));`);
    const orders = async () => {
      const runs = [];
      for (const seed of '1234') runs.push(await inMacrotask(() => runScenario(scenario, { seed, trace: 'events' })));
      return runs.map((run) => `${printed(run, 'app')[0]} ${run.result.digest}`);
    };
    const first = await orders();
    expect(await orders()).toEqual(first);
    expect(new Set(first.map((line) => line.slice(0, 3))).size).toBeGreaterThan(1);
  });
});

describe.skipIf(lacksPostgres)('the protocol', () => {
  test('a notification arrives at the commit, and only outside a transaction', async () => {
    const lines = await linesOf(`${TABLE}
      for (const [name, client] of Object.entries({ b, c })) {
        client.on('notification', ({ payload, processId }) => console.log(name, payload, processId, seconds()));
        await client.query('listen news');
      }
      await c.query('begin');
      await a.query("begin; notify news, 'lost'; rollback; begin; select pg_notify('news', 'kept')");
      await sleep(1000);
      await a.query('commit');
      await sleep(1000);
      await c.query('commit');`);
    expect(lines).toEqual(['b kept 1 1.0', 'c kept 1 2.0']);
  });

  test('postgres.js: Flush, pipelines, cursors, errors, COPY and LISTEN', NIGHTLY, async () => {
    const lines = await linesOf(`
      const sql = (await import('postgres')).default('postgres://anyone:secret@db/anything', { max: 1, ssl: 'require' });
      await sql\`create table t (n int primary key)\`;
      const results = await Promise.allSettled([1, 2, 2, 3].map((n) => sql\`insert into t values (\${n})\`));
      console.log(results.map(({ reason }) => reason?.code ?? 'ok').join());
      await sql\`select \${1} from missing\`.catch(({ code }) => console.log(code));
      for await (const rows of sql\`select n from t where n > \${0}\`.cursor(2)) console.log(rows.length);
      await sql\`select 1 / (3 - n) from t where n > \${0}\`.cursor(1, () => {}).catch(({ code }) => console.log(code));
      const copy = await sql\`copy t from stdin\`.writable();
      for (let n = 10; n < 3000; n++) copy.write(n + '\\n');
      await new Promise((resolve) => copy.end(resolve));
      console.log((await sql\`select count(*) from t\`)[0].count, (await sql\`select n, repeat('x', 200) from t\`).length);
      await sql.listen('news', console.log);
      await sql.begin((sql) => [sql\`select pg_notify('news', \${'héllo'})\`]);
      await sleep(10);
      await sql.end();`);
    expect(lines).toEqual(['ok,ok,23505,ok', '42P01', '2', '1', '22012', '2993 2993', 'héllo']);
  });

  test('bytes that are not the protocol end only their own connection', async () => {
    const lines = await linesOf(`${TABLE}
      const { connect: open } = await import('node:net');
      const start = '\\0\\0\\0\\x17\\0\\x03\\0\\0user\\0postgres\\0\\0';
      for (const bytes of ['\\0\\0\\0\\x01', '\\0\\0\\0\\x08\\0\\x02\\0\\0', start + '?\\0\\0\\0\\x04', start + 'Q\\0\\0\\0\\0', start + 'Q\\0\\0\\0\\x16copy t from stdin\\0X\\0\\0\\0\\x04', start + 'B\\0\\0\\0\\x04X\\0\\0\\0\\x04'])
        await new Promise((resolve) => open(5432, 'db').on('close', resolve).resume().write(bytes, 'latin1'));
      await show(a.query('select 1'));`);
    expect(lines).toEqual(['1']);
  });
});

describe.skipIf(lacksPostgres)('faults', () => {
  const STATE = `${TABLE}
    await a.query('create unlogged table u as select 1 as n');
    await a.query('select pg_advisory_lock(1); update t set n = 1 where id = 1');
    await b.query('begin; update t set n = 2');
    const waiting = show(c.query('update t set n = 3'));
    await sleep(3000);
    await waiting;
    await show((await connect()).query('select array(select n from t order by id), (select count(*) from u), pg_try_advisory_lock(1)'));`;

  test('a crash rolls back, releases locks and empties unlogged tables', async () => {
    const faults = [{ do: 'crash', target: 'db', scope: 'process', at: '1s', for: '1s' }] as const;
    expect(await linesOf(STATE, { faults })).toEqual(['Connection terminated unexpectedly', '{1,0},0,t']);
  });

  test('a shutdown tells its clients, and keeps unlogged tables', async () => {
    const faults = [{ do: 'shutdown', target: 'db', at: '1s', for: '1s' }] as const;
    expect(await linesOf(STATE, { faults })).toEqual(['57P01', '{1,0},1,t']);
  });

  test('a wiped disk has the initial state', async () => {
    const faults = [{ do: 'crash', target: 'db', scope: 'process', disk: 'wiped', at: '1s', for: '1s' }] as const;
    expect((await linesOf(STATE, { faults })).at(-1)).toBe('42P01');
  });

  test('a commit whose reply is lost has happened', async () => {
    const lines = await linesOf(
      `${TABLE}
      await a.query('begin; update t set n = 1');
      await show(a.query({ text: 'commit', query_timeout: 500 }));
      await show(b.query('select n from t'));`,
      { faults: [{ do: 'link', types: ['COMMIT reply'], rule: { loss: 1 }, at: '0s' }] },
    );
    expect(lines).toEqual(['Query read timeout', '1 1']);
  });

  test('the result says that the loss of asynchronous commits is not simulated', async () => {
    const notes = async (value: string) =>
      notCheckedIn(
        (await runScript(`await (await connect()).query('set local synchronous_commit = ${value}; select')`)).coverage,
      );
    expect(await notes('off')).toEqual([
      { check: 'durability', reason: expect.stringContaining('synchronous_commit') },
    ]);
    expect(await notes('local')).toEqual([]);
  });
});

describe.skipIf(lacksPostgres)('SQL invariants', () => {
  const script = `${TABLE}
    await a.query('begin; update t set n = -1 where id = 2');
    await sleep(1000);
    await a.query('commit');
    await a.query('update t set n = 0');`;
  const negative = { name: 'no debt', query: 'select * from t where n < 0' };

  test('a query sees each commit, and nothing uncommitted', async () => {
    const { violations } = await runScript(script, { db: { invariants: [negative] } });
    expect(violations).toMatchObject([{ property: 'no debt', message: 'db has a row that violates it: (id 2, n -1)' }]);
    expect(violations[0]!.time).toBeGreaterThan(1e6);
  });

  test('a final query runs at the time of the end, even if the server is down', async () => {
    const late = { name: 'late', query: "select id from t where now() >= '2030-01-01 00:01'", when: 'end' } as const;
    const { violations } = await runScript(script, {
      db: { invariants: [{ ...negative, when: 'end' }, late] },
      faults: [{ do: 'crash', target: 'db', at: '5s' }],
    });
    expect(violations).toMatchObject([{ property: 'late', message: 'db has 2 rows that violate it: (id 1), (id 2)' }]);
  });

  test('neither a default role nor a lock hides a row from a final query', async () => {
    const hiding = `${TABLE}
      await a.query('update t set n = -1; create role web; grant all on t to web; alter table t enable row level security');
      await a.query('alter database postgres set role web');
      await a.query('begin; lock t');`;
    const { violations } = await runScript(hiding, { db: { invariants: [{ ...negative, when: 'end' }] } });
    expect(violations).toMatchObject([{ property: 'no debt' }]);
  });

  test('a query that never ran is not checked, and a wrong one is an error', async () => {
    const { result, verdict } = await runScript('', { db: { invariants: [negative] } });
    expect(verdict).toBe('undecided');
    expect(result.invariantsNotChecked).toEqual([
      { check: 'no debt', reason: 'its query failed: relation "t" does not exist' },
    ]);
    await expect(
      runScript(script, { db: { invariants: [{ name: 'x', query: 'delete from t', when: 'end' }] } }),
    ).rejects.toThrow('the query of the invariant "x" failed: cannot execute DELETE in a read-only transaction');
  });
});

describe.skipIf(lacksPostgres)('init', () => {
  const migration = `
    import pg from 'pg';
    const client = new pg.Client(process.env.DATABASE_URL);
    await client.connect();
    await client.query('insert into log values ($1)', [process.env.GREETING + new Date().getFullYear()]);
    await client.end();`;

  test('runs SQL files, folders and programs in order', async () => {
    const files = {
      'sql/V2/up.sql': '\\restrict abc\ncreate table log (line text, at timestamptz default current_timestamp(0));',
      'sql/V2/down.sql': 'drop table log;',
      'sql/V10.sql': "create index concurrently on log (line); select pg_sleep(100); insert into log values ('é');",
      'migrate.mjs': migration,
      'last.sql': "insert into log values ('now')",
    };
    const setup = { files, db: { init: ['sql', 'migrate.mjs', 'last.sql'] }, define: { env: { GREETING: 'hi' } } };
    expect(await linesOf("await show((await connect()).query('select * from log'))", setup)).toEqual([
      ['é', 'hi2030', 'now'].map((line) => `${line},2030-01-01 00:00:00+00`).join(' '),
    ]);
  });

  test.each([
    ['a.sql', 'select 1;\n\nselect\n  nothing;', /a\.sql:4: column "nothing" does not exist/],
    ['a.sql', '\ncreate server s foreign data wrapper w;', /a\.sql:2 uses a foreign data wrapper/],
    ['a.sql', 'begin; create table t ();', /a\.sql ends inside a transaction/],
    ['a.mjs', migration, /the init program .*a\.mjs of db failed: .*relation "log" does not exist/],
    ['a.mjs', "setInterval(() => console.log('retrying'), 9000)", /a\.mjs of db did not end within 600 s/],
    ['a.mjs', 'export const up = () => {};', /a\.mjs never connected to db/],
  ])('reports a mistake in %s: %#', async (init, text, error) => {
    await expect(runScript('', { files: { [init]: text }, db: { init } })).rejects.toThrow(error);
  });
});

describe.skipIf(lacksPostgres)('refusals', () => {
  const HANDLER = 'do $$ begin update t set n = 2; exception when others then end $$';
  test.each([
    ['create extension postgres_fdw', 'the extension postgres_fdw'],
    ['select * from pg_stat_database', 'the view pg_stat_database'],
    ['do $$ begin perform pg_current_wal_lsn(); exception when others then end $$', 'the function pg_current_wal_lsn'],
    ["select 1 where now() > 'yesterday'", "'yesterday' as a date or a time"],
    ['select now() > $1', "'Today' as a date or a time"],
    ['begin isolation level serializable read only deferrable; select', 'a DEFERRABLE transaction'],
    [`set lock_timeout = 5; ${HANDLER}`, 'a PL/pgSQL exception handler for lock_not_available'],
    ['set lock_timeout = 5; select; set lock_timeout = 6; delete from t', 'several values of lock_timeout'],
  ])('%s', async (sql, what) => {
    const script = `${TABLE}
      await a.query('begin isolation level serializable; update t set n = 1');
      await show(b.query(${JSON.stringify(sql)}, ${sql.includes('$1') ? "['Today']" : '[]'}));`;
    await expect(runScript(script, { define: { onFailure: 'restart' } })).rejects.toThrow(`app uses ${what}`);
  });

  test('words such as now are allowed as text', async () => {
    const script = `await show((await connect()).query("select upper('today'), $1::text", ['now']))`;
    expect(await linesOf(script)).toEqual(['TODAY,now']);
  });

  test('a deadlock that the server would resolve', async () => {
    const soft = `${TABLE}
      await a.query('begin; select from t');
      await c.query('begin; select pg_advisory_lock(1)');
      for (const [client, sql] of [[b, 'truncate t'], [c, 'select from t'], [a, 'select pg_advisory_lock(1)']])
        await Promise.race([client.query(sql), sleep(10)]);`;
    await expect(runScript(soft)).rejects.toThrow('resolves by reordering a queue');
  });
});
