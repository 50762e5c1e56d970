import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { definePrograms, postgres } from '../../../../../host/api/runtime.js';
import { POSTGRES_PROTOCOL } from '../../../../../programs/web/services/postgres/labels.js';
import { findBinaries } from '../../../../../programs/web/services/postgres/real/binaries.js';
import { WritingTransactions } from '../../../../../programs/web/services/postgres/real/writing-transactions.js';
import { withServerSettings } from '../../../../../programs/web/services/postgres/replication/configuration.js';
import { rewrite } from '../../../../../programs/web/services/postgres/sql/rewrite.js';
import {
  parseConnectionInfo,
  parseStandbyNames,
} from '../../../../../programs/web/services/postgres/sql/server-settings.js';
import { literal, tokensOf } from '../../../../../programs/web/services/postgres/sql/tokens.js';
import {
  bodyOf,
  encode,
  message,
  MessageReader,
  PROTOCOL_3,
} from '../../../../../programs/web/services/postgres/wire.js';
import { StreamScanner } from '../../../../../programs/system/labels/stream-scanner.js';
import { UnsentMessages } from '../../../../../programs/system/labels/unsent-messages.js';
import { folderWith } from '../../../programs.js';

describe('the settings of replication', () => {
  test('are read as the server reads them', () => {
    expect(parseStandbyNames('Any 2(a, "B-1",*)')).toEqual({ method: 'any', count: 2, names: ['a', 'b-1', '*'] });
    for (const text of ['0 (a)', 'any (a)', 'a,', 'a b', 'first']) expect(parseStandbyNames(text)).toBeUndefined();
    for (const text of ["host = 'db2' port=5 application_name=x", 'postgresql://u:p@db2:5/d?application_name=x'])
      expect(parseConnectionInfo(text)).toEqual({ host: 'db2', port: 5, applicationName: 'x' });
  });

  test('never reach the real server, whatever their values', async () => {
    const unit = fc.constantFrom(...'any |first |1|0|(|)|,|"|*|a| |host=|port=|postgres://|:|@|s|-|\\'.split('|'), "'");
    const name = fc.constantFrom('primary_conninfo', 'synchronous_standby_names', 'wal_sender_timeout', 'fsync');
    const property = fc.property(name, fc.string({ unit }), fc.boolean(), (one, value, isQuoted) => {
      const [given] = rewrite(`alter system set ${one} = ${isQuoted ? literal(value) : value}`).statements;
      const { refusal, rewritten } = withServerSettings(given!);
      return refusal !== undefined || rewritten.startsWith(`alter system set splitbrain.${one} = E'`);
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

test('any bytes can be read as WAL records', async () => {
  const bytes = fc.array(fc.constantFrom(0, 0, 0, 1, 3, 10, 128, 255), { size: 'large' });
  await fc.assert(
    fc.property(bytes, (one) => void new WritingTransactions().read(Buffer.from(one))),
    { seed: 1, numRuns: 500 },
  );
});

describe('rewriting', () => {
  test.each([
    ['select Current_Date, localtime (2)', 'select "current_date"(), "localtime" (2)'],
    ["do 'begin perform ''x'', current_date; end'", `do 'begin perform ''x'', "current_date"(); end'`],
    [
      "do $a$ begin execute 'select current_date' using 'localtime'; end $a$",
      `do $a$ begin execute 'select "current_date"()' using 'localtime'; end $a$`,
    ],
    ["select 'now'::date, cast('NOW()' as timestamptz)", "select 'now()'::date, cast('now()' as timestamptz)"],
    [
      'SET LOCAL Lock_Timeout TO 60000; reset lock_timeout',
      "SET LOCAL splitbrain.lock_timeout = '1min'; reset splitbrain.lock_timeout",
    ],
  ])('%s', (sql, expected) => expect(rewrite(sql).sql).toBe(expected));

  test.each([
    `select 'current_date', "current_date", t.current_date, 1 as current_date, $$current_date$$, current_date_2`,
    "select e'\\' current_date', 1 -- current_date\n /* /* */ current_date */",
    'update jobs set lock_timeout = 5',
    "select 'now'::text",
  ])('leaves %s alone', (sql) => {
    expect(rewrite(sql)).toMatchObject({ sql, statements: [{ refusal: undefined, effect: undefined }] });
  });

  test('semicolons in parentheses and in BEGIN ATOMIC do not end a statement', () => {
    const sql = `; create rule r as on insert to t do (select 1; select ';');;
      create function f() returns int begin atomic select case when true then 1 end; select 2; end; commit`;
    expect(rewrite(sql).statements.map(({ command }) => command)).toEqual(['create', 'create', 'commit']);
  });

  test.each([
    ["copy (select 1) to program 'cat'", 'COPY with a file or a program'],
    ['explain (format json, analyze) select 1', 'EXPLAIN ANALYZE'],
    ['select * from t tablesample system (1)', 'TABLESAMPLE without REPEATABLE'],
    ["select date 'today'", "'today' as a date or a time"],
    ['do $$ begin set local lock_timeout = 1; end $$', undefined],
    ["do $$ begin execute 'set lock_timeout = ' || 1; end $$", 'SET lock_timeout in a function'],
    ["do $$ begin execute 'set lock_timeout = ' || 1; execute 'alter system set x = 1'; end $$", 'ALTER SYSTEM'],
    ["create function f() returns int set lock_timeout = 1 as ''", 'SET lock_timeout in a function'],
    ["do $$ begin execute 'alter system set x = 1'; end $$", 'ALTER SYSTEM'],
    ["copy (select extract(day from '2030-01-01'::date)) to stdout with null 'x'", undefined],
    ['explain (analyze false) select * from t tablesample system (1) repeatable (1)', undefined],
  ])('refusal of %s', (sql, what) => expect(rewrite(sql).statements[0]!.refusal?.what).toBe(what));

  test('any input is divided without loss, and is unchanged unless it names the clock or a timeout', async () => {
    const pieces = [
      "'",
      '"',
      '$$',
      '$a$',
      "e'",
      '\\',
      '/*',
      '*/',
      '--',
      '\n',
      ';',
      '(',
      ')',
      ' ',
      'do ',
      'set ',
      'x',
      'é',
    ];
    const sqlOf = (...more: string[]) =>
      fc.array(fc.constantFrom(...pieces, ...more), { size: 'medium' }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(sqlOf(), (sql) => rewrite(sql).sql === sql),
      { seed: 1, numRuns: 300 },
    );
    await fc.assert(
      fc.property(sqlOf(), (value) => tokensOf(literal(value)).length === 1),
      { seed: 1, numRuns: 300 },
    );
    await fc.assert(
      fc.property(sqlOf(' current_date', 'lock_timeout ', "'now'", '::date', 'execute '), (sql) =>
        rewrite(sql).statements.every(({ start, text }) => sql.startsWith(text, start)),
      ),
      { seed: 1, numRuns: 300 },
    );
  });
});

describe('the wire format', () => {
  const STARTUP = bodyOf(23, PROTOCOL_3, 'user', 'postgres', '');
  const NONE = Buffer.alloc(2);
  const values = (text: string): Buffer => bodyOf(Buffer.from([0, 1]), text.length, Buffer.from(text));
  const messages = fc.array(
    fc
      .tuple(fc.constantFrom(...'QPBDESHCZTKAd'), fc.uint8Array())
      .map(([type, body]) => message(type, Buffer.from(body))),
  );

  function connection(): (side: 0 | 1, bytes: Buffer) => string {
    const unsent = [0, 1].map(() => new UnsentMessages(true, POSTGRES_PROTOCOL));
    const scanners = unsent.map((one) => new StreamScanner(one));
    POSTGRES_PROTOCOL.readers(scanners[0]!).forEach((reader, i) => (scanners[i]!.reader = reader));
    return (side, bytes) => {
      scanners[side]!.scan(bytes);
      return unsent[side]!.take(bytes.length)
        .map(({ label, detail }) => `${label} ${detail}`.trim())
        .join(' + ');
    };
  }

  test('labels statements, also prepared and pipelined ones, and their replies', () => {
    const send = connection();
    const run = (value: string) => [
      message('B', '', 's', NONE, values(value), NONE),
      message('E', '', 0),
      message('S'),
    ];
    const ready = message('Z', Buffer.from('I'));
    expect(POSTGRES_PROTOCOL.start!.test(STARTUP.toString('latin1'))).toBe(true);
    expect([
      send(0, STARTUP),
      send(1, encode([message('K', 7, 0), ready])),
      send(0, encode([message('P', 's', '/* a */ select $1', NONE), ...run('a'), ...run('b'), message('Q', 'end')])),
      send(
        1,
        encode([
          message('D', values('a')),
          ready,
          message('E', 'C40001', 'Mno', ''),
          ready,
          message('C', 'COMMIT'),
          ready,
        ]),
      ),
      send(1, encode([message('A', 1, 'news', '')])),
    ]).toEqual([
      'startup',
      'startup reply',
      'SELECT $1 [a] (session 7) + SELECT $1 [b] (session 7) + COMMIT (session 7)',
      'SELECT reply (a) + SELECT reply error 40001: no + COMMIT reply',
      'notification news',
    ]);
  });

  test('messages with any content are labelled, and are read however the stream is divided', async () => {
    const property = fc.property(messages, fc.integer({ min: 1, max: 9 }), (sent, size) => {
      const [send, reader, bytes, received] = [connection(), new MessageReader(), encode(sent), [] as unknown[]];
      send(0, STARTUP);
      for (let offset = 0; offset < bytes.length; offset += size) {
        const chunk = bytes.subarray(offset, offset + size);
        send(0, chunk);
        send(1, chunk);
        reader.push(chunk);
        for (let next; (next = reader.next()) !== null;) received.push(next);
      }
      expect(received).toEqual(sent);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

describe('setting up', () => {
  test('finds the newest server, and says how to install one', () => {
    const script = (version: number): string => `#!/bin/sh\necho 'postgres (PostgreSQL) ${version}.1'`;
    const files = Object.fromEntries(
      [9, 16].flatMap((n) => [
        [`${n}/bin/postgres`, script(n)],
        [`${n}/bin/initdb`, ''],
      ]),
    );
    const folder = folderWith(files);
    for (const file of Object.keys(files)) chmodSync(join(folder, file), 0o755);
    expect(findBinaries({}, [[folder, /^\d+$/]]).version).toBe(16);
    expect(() => findBinaries({ PATH: join(folder, '9/bin') }, [])).toThrow(
      /needs PostgreSQL 14 or newer.* has version 9/,
    );
    expect(() => findBinaries({ SPLITBRAIN_POSTGRES_BIN: folder }, [[folder, /^\d+$/]])).toThrow('which has none');
    expect(() => findBinaries({}, [])).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('apt-get install postgresql') }),
    );
  });

  test.each([
    [{ init: 3 }, 'init: expected a path or a list of paths, got 3'],
    [{ init: 'nothing.sql' }, 'init: there is no file nothing.sql'],
    [{ invariants: [{ name: 'a', query: 'select 1; select 2' }] }, 'invariants.0.query: expected one SQL statement'],
    [{ invariants: [{ name: 'a', query: 'select 1', at: 'end' }] }, 'invariants.0: unknown field at'],
  ])('rejects the options %j', (options, error) => {
    expect(() => definePrograms({ programs: postgres(options as never) })).toThrow(error);
  });
});
