import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { namedTables } from '../../../programs/web/services/postgres/sql/named-tables.js';
import { racesAmong } from '../../../analysis/diagnosis/explain/programs/races.js';

/** Returns the positions of the racing statements in a schedule such as `a SELECT t, b UPDATE t`. */
function racesIn(schedule: string): number[][] {
  const accesses = schedule.split(', ').map((step, event) => {
    const [name, command, ...tables] = step.split(' ') as [string, string, ...string[]];
    return { event, command, tables, connection: name, actor: name, name };
  });
  return racesAmong(accesses).map((race) => race.flatMap(({ read, write }) => [read.event, write.event]));
}

it.each([
  ['a SELECT t, b SELECT t, a INSERT t, b INSERT t', [[0, 2, 1, 3]]],
  ['a BEGIN, a SELECT t, a UPDATE t, b SELECT t, a COMMIT, b UPDATE t', [[1, 2, 3, 5]]],
  ['a SELECT t, a INSERT t, b SELECT t, b INSERT t', []],
  ['a SELECT t, a UPDATE t, b SELECT t, a BEGIN, a COMMIT, b UPDATE t', []],
  ['a BEGIN, a SELECT t, b SELECT t, a UPDATE t, a ROLLBACK, b UPDATE t', []],
  ['a SELECT t, b SELECT u, a INSERT t, b INSERT u', []],
])('the races in %s are %j', (schedule, races) => {
  expect(racesIn(schedule)).toEqual(races);
});

it('counts a write as unseen until its reply, also if both sessions seem to serve one operation', () => {
  const accesses = ['SELECT', 'INSERT', 'SELECT', 'INSERT'].map((command, event) => ({
    event,
    command,
    tables: ['t'],
    connection: event >> 1,
    actor: 'a',
    name: 'a',
  }));
  expect(racesAmong(accesses)).toEqual([]);
  expect(racesAmong(accesses.with(1, { ...accesses[1]!, done: 4 }))).toHaveLength(1);
});

it.each([
  ['select * from "public"."User" u join posts p on true for update of u', ['User', 'posts']],
  ["INSERT INTO log SELECT 'from me' FROM (SELECT 1 FROM t) s", ['log', 't']],
  ['UPDATE ONLY a SET n = b.n FROM b', ['a', 'b']],
  ['COMMIT', []],
])('%s names the tables %j', (sql, tables) => {
  expect(namedTables(sql)).toEqual(tables);
});

it('finds only names that a statement contains, however it is cut off', async () => {
  const words = fc.array(fc.constantFrom('from', 'into', 'update', 'only', '.', '(', '"', "'", 't'));
  const property = fc.property(words, (some) =>
    namedTables(some.join(' ')).every((name) => some.join(' ').includes(name)),
  );
  await fc.assert(property, { seed: 1 });
});
