import { describe, expect, onTestFinished, test } from 'vitest';
import {
  acquireCluster,
  emptySnapshot,
  releaseCluster,
} from '../../../../../programs/web/services/postgres/real/cluster-pool.js';
import { errorFields, message } from '../../../../../programs/web/services/postgres/wire.js';
import { printed } from '../../../programs.js';
import { lacksPostgres, runScript } from './script.js';

const SCHEMA = `
  create table t (id int, n int);
  create unique index on t (id) where id > 9;
  create function withdraw(locking text) returns void language plpgsql as $$ declare old int; begin
    execute 'select n from t where id = 1 ' || locking into old;
    if old = 0 then update t set n = n - 1 where id = 1; end if; end $$;`;
const RESET = 'delete from t; insert into t values (1, 0), (2, 0)';
const STATE = "select string_agg(id || ':' || n, ' ' order by id, n) from t";

const unlessExists = (id: number): string =>
  `insert into t select ${id}, 0 where not exists (select from t where id = ${id})`;
const claim = (locking: string): string =>
  `update t set n = n + 1 where id = (select id from t where n = 0 order by id limit 1 ${locking})`;

/** Two sessions send the statement together. The anomaly is an outcome that neither serial order has. */
const PATTERNS: readonly (readonly [sql: string, anomaly?: string])[] = [
  [unlessExists(3), '1:0 2:0 3:0 3:0'],
  [unlessExists(10), '1:0 2:0 10:0 23505'],
  [`begin isolation level repeatable read; ${unlessExists(3)}; commit`, '1:0 2:0 3:0 3:0'],
  [`set transaction isolation level serializable; ${unlessExists(3)}`, '1:0 2:0 3:0 40001'],
  [`select pg_advisory_xact_lock(1); ${unlessExists(3)}`],
  [`select pg_advisory_lock(1); ${unlessExists(3)}; select pg_advisory_unlock(1)`, '1:0 2:0 3:0 3:0'],
  ['insert into t select max(id) + 1, 0 from t', '1:0 2:0 3:0 3:0'],
  [
    'with u as (update t set n = 1 where id = 3 returning 1) insert into t select 3, 0 where not exists (table u)',
    '1:0 2:0 3:0 3:0',
  ],
  ['insert into t values (10, 0) on conflict (id) where id > 9 do update set n = t.n + 1'],
  ['delete from t where id = 1; insert into t values (1, 5)', '1:5 1:5 2:0'],
  ['update t set n = (select n + 1 from t where id = 1) where id = 1', '1:1 2:0'],
  ['update t set n = n + 1 where id = 1'],
  ['update t set n = n + 1 where id = 1 and n = 0'],
  [claim(''), '1:2 2:0'],
  [claim('for update skip locked')],
  ["select withdraw('')", '1:-2 2:0'],
  ["select withdraw('for update')"],
];
const ROUNDS = 6;
const FREE_ROUNDS_MAX = 500;

/** Returns the anomalies of each pattern in the simulation. Round 0 is the serial one. */
async function simulated(): Promise<string[][]> {
  const script = `
    const [a, b] = [await connect(), await connect()];
    await a.query(${JSON.stringify(SCHEMA)});
    for (const [sql] of ${JSON.stringify(PATTERNS)}) {
      const seen = new Set(), send = (db) => db.query(sql).then(() => [], ({ code }) => code);
      for (let round = 0; round <= ${ROUNDS}; round++) {
        await a.query('${RESET}');
        const errors = await Promise.all([round === 0 ? await send(a) : send(a), send(b)]);
        seen.add([await outcome(a.query("${STATE}")), ...errors.flat()].join(' '));
      }
      console.log(JSON.stringify([...seen].slice(1)));
    }`;
  return printed(await runScript(script), 'app')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as string[]);
}

/** Uses an unmodified database without a gate. Its server does not sync, so a trigger gives each commit a sync's duration. */
function free(): string[][] {
  const cluster = acquireCluster(emptySnapshot());
  onTestFinished(() => releaseCluster(cluster));
  cluster.start();
  const connect = () => cluster.connect({ user: 'postgres', database: 'template1' });
  const [a, b] = [connect(), connect()];
  a.rows(`${SCHEMA}
    create function sync() returns trigger language plpgsql as 'begin perform pg_sleep(0.001); return null; end';
    create constraint trigger sync after insert or update on t initially deferred for each row execute function sync()`);
  const round = (sql: string, groups: (typeof a)[][]): string => {
    const errors: string[] = [];
    a.rows(RESET);
    for (const group of groups) {
      // The first poll sends the query, and may return the reply to the Close before it.
      for (const db of group) db.send(message('C', 'Snone'), message('Q', sql));
      for (const db of group) db.poll();
      for (const db of group)
        db.readUntilReady('answer', ({ type, body }) => type === 'E' && errors.push(errorFields(body)['C']!));
    }
    return [a.rows(STATE)[0]![0], ...errors].join(' ');
  };
  return PATTERNS.map(([sql, anomaly]) => {
    const seen = new Set([round(sql, [[a], [b]])]);
    for (let i = 0; i < (anomaly !== undefined && seen.size === 1 ? FREE_ROUNDS_MAX : ROUNDS); i++)
      seen.add(round(sql, [[a, b]]));
    return [...seen].slice(1);
  });
}

describe.skipIf(lacksPostgres)('two sessions that send one statement together', () => {
  const named = (anomalies: string[][]) => PATTERNS.map(([sql], i) => [sql, ...anomalies[i]!]);

  test('have the same anomalies as on a server that runs freely', async () => {
    expect(named(free())).toEqual(PATTERNS);
    expect(named(await simulated())).toEqual(PATTERNS);
  });
});
