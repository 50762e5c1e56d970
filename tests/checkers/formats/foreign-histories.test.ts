import { describe, expect, test } from 'vitest';
import {
  casRegister,
  FormatError,
  kv,
  linearizable,
  readHistory,
  register,
  set,
  transactions,
  type ReadHistory,
  type ReadOptions,
} from '../../../checkers/index.js';
import { countsTime } from '../../../checkers/transactions/levels.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';

function fault(text: string, options?: ReadOptions): FormatError {
  try {
    readHistory(text, options);
  } catch (error) {
    if (error instanceof FormatError) return error;
    throw error;
  }
  throw new Error(`accepted ${text}`);
}

/** Summarizes each event in a form such as `2 ok read [1]`. */
function summaries({ history }: Pick<ReadHistory, 'history'>): string[] {
  return history.map(({ process, type, f, key, value, error }) =>
    [
      process,
      type,
      f,
      ...(key === undefined ? [] : [key]),
      JSON.stringify(value),
      ...(error === undefined ? [] : [error]),
    ].join(' '),
  );
}

describe('JSON events', () => {
  const events = [
    '{"process":0,"type":"invoke","f":"read","value":null}',
    '{"process":0,"type":"ok","f":"read","value":"{\\\\[\\"}]"}',
  ];
  const read = ['0 invoke read null', '0 ok read "{\\\\[\\"}]"'];
  test.each([
    ['in an array', `[${events.join(',')}]`],
    ['in an array with one per line and a trailing comma', `[\n${events.join(',\n')},\n]\n`],
    [
      'in an array over many lines',
      JSON.stringify(
        events.map((event) => JSON.parse(event) as unknown),
        null,
        2,
      ),
    ],
    ['over many lines without an array', events.map((event) => JSON.stringify(JSON.parse(event), null, 2)).join('\n')],
    ['in lines copied from an array', `${events.join(',\n')},\n`],
    ['with comments', `# by hand\n${events.join('\n// and\n')}`],
    ['in an array with comments', `// by hand\n[\n${events.join(',\n# and\n')}]`],
    [
      'as Go writes a struct',
      events.join('\n').replace(/"(process|type|f|value)":/g, (name) => name.replace(/[a-z]/, (c) => c.toUpperCase())),
    ],
    ['with types as Clojure keywords', events.join('\n').replace(/"(invoke|ok)"/g, '":$1"')],
    ['with upper-case types', events.join('\n').replace(/"(invoke|ok)"/g, (type) => type.toUpperCase())],
    ['with an error that is null', events.join('\n').replace('}\n', ',"error":null,"node":""}\n')],
  ])('%s', (_how, text) => {
    expect(summaries(readHistory(text))).toEqual(read);
    expect(summaries(readHistory(text.match(/[^]{1,7}/g) as string[]))).toEqual(read);
  });
  test("transactions without a name, as in elle-cli's examples", () => {
    const text = '[{"process":1,"type":"invoke","value":[["append",1,1]]},\n{"process":1,"type":"info","value":null}]';
    expect(summaries(readHistory(text))).toEqual(['1 invoke txn [["append",1,1]]', '1 info txn null']);
  });
  test('structured errors are converted to EDN text', () => {
    const text = '{"process":0,"type":"fail","f":"cas","value":[1,2],"error":["precondition-failed","had 0"]}';
    expect(readHistory(text).history[0]?.error).toBe('["precondition-failed" "had 0"]');
  });
  test.each([
    ['[{"type":"ok"', 'truncated', 1, 14],
    ['[\n{"type":"ok","process":0,"f":"read"}', 'truncated', 2, 37],
    ['[\n  {"type":"ok",\n "process":-1,"f":"read"}]', 'bad-event', 3, 2],
    ['[{"type":"ok","process":0,"f":"read"} x]', 'syntax', 1, 39],
    ['[{"type":"ok","process":0,"f":"read"}, 7]', 'syntax', 1, 40],
  ])('%s is rejected with its position', (text, code, line, column) => {
    expect(fault(text)).toMatchObject({ code, line, column });
    expect(fault(text.split('') as unknown as string)).toMatchObject({ code, line, column });
  });
});

describe('fields that Elle allows to be omitted', () => {
  test('a sequential history needs no operation names or processes', () => {
    const text = `{:index 0, :type :invoke, :value [[:append :p 1]]}
{:index 1, :type :ok, :value [[:append :p 1]]}
{:index 2, :type :invoke, :value [[:r :p nil]]}
{:index 3, :type :info, :value nil}
{:index 4, :type :info, :process :nemesis}
{:index 5, :type :invoke, :value [[:r :p nil]]}`;
    expect(summaries(readHistory(text))).toEqual([
      '0 invoke txn [["append","p",1]]',
      '0 ok txn [["append","p",1]]',
      '0 invoke txn [["r","p",null]]',
      '0 info txn null',
      'nemesis info nemesis null',
      '1 invoke txn [["r","p",null]]',
    ]);
  });
  test('processes may be omitted if each completion matches one invocation', () => {
    const text = `{:type :invoke :f :read :value nil}
{:type :invoke :f :write :value 1}
{:type :invoke :f :write :value 2}
{:type :ok :f :write :value 2}
{:type :ok :f :read :value #{2}}`;
    expect(readHistory(text).history.map(({ process }) => process)).toEqual([0, 1, 2, 2, 0]);
  });
  test('processes are required if several invocations match', () => {
    const open = '{:type :invoke :value [[:r :p nil]]}';
    const ok = '{:type :ok :value [[:r :p nil]]}';
    const error = fault([open, open, open, ok, ok, ok].join('\n'));
    expect(error).toMatchObject({ code: 'bad-event', line: 4, value: 'none (and 1 more such event)' });
    expect(fault(`${open}\n{:type :ok :process 1 :value [[:r :p nil]]}`).hint).toContain(
      'Other events have a process.',
    );
  });
  test('completions without invocations or processes get one client each', () => {
    const text = `{:type :ok, :value [[:append :x 1] [:r :y [1]]]}
{:type :ok, :value [[:append :x 2] [:append :y 1]]}
{:type :ok, :value [[:r :x [1 2]]]}`;
    const read = readHistory(text);
    expect(summaries(read).slice(0, 4)).toEqual([
      '0 invoke txn [["append","x",1],["r","y",null]]',
      '1 invoke txn [["append","x",2],["append","y",1]]',
      '2 invoke txn [["r","x",null]]',
      '0 ok txn [["append","x",1],["r","y",[1]]]',
    ]);
    expect([0, 1, 2, 3, 4, 5].map(read.lineOf)).toEqual([1, 2, 3, 1, 2, 3]);
    const found = transactions(read.history, { consistency: 'read-committed' });
    expect([found.verdict, found.anomalies.map(({ name }) => name)]).toEqual(['violation', ['G1c']]);
  });
  test('completions without invocations imply no real-time order between processes', () => {
    const ok = (process: number, steps: string): string => `{:type :ok, :process ${process}, :value [${steps}]}`;
    const stale = [ok(0, '[:append :x 1]'), ok(1, '[:r :x []]')].join('\n');
    expect(transactions(readHistory(stale).history).verdict).toBe('ok');
    // Process 1 began its second transaction only after completing its first, which followed the append.
    const later = [
      ok(0, '[:append :x 1]'),
      ok(1, '[:r :z nil]'),
      ok(1, '[:r :x nil] [:append :x 2]'),
      ok(2, '[:r :x [1 2]]'),
    ];
    expect(transactions(readHistory(later.join('\n')).history).verdict).toBe('violation');
  });
  test('non-transactional operations need their invocations', () => {
    const { history } = readHistory(
      '{:type :ok :process 0 :f :read :value 1}\n{:type :ok :process 1 :f :read :value 1}',
    );
    expect(() => linearizable(history, register)).toThrow(
      'ok of read by process 0, which has no pending operation; expected an earlier invoke by this process (and 1 more such event)',
    );
  });
});

describe("Jepsen's logs", () => {
  const operations = ['3 invoke write 0 1', '3 ok write 0 1', '5 invoke read 0 null', '5 info read 0 null timeout'];
  const rows = [
    ['3', ':invoke', ':write', '[0 1]'],
    ['3', ':ok', ':write', '[0 1]'],
    ['5', ':invoke', ':read', '[0 nil]'],
    ['5', ':info', ':read', '[0 nil]', ':timeout'],
  ];
  const lines = (row: (cells: string[], i: number) => string): string => rows.map(row).join('\n');
  test.each([
    ['history.txt', lines((cells) => cells.join('\t'))],
    ['history.txt copied from a web page', lines((cells) => cells.join('   '))],
    [
      'jepsen.log',
      `2021-02-26 23:38:58,000{GMT}\tINFO\t[jepsen node n1] maelstrom.db: Setting up n1\n${lines(
        (cells, i) => `2021-02-26 23:39:0${i},300{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ${cells.join('\t')}`,
      )}\njava.net.ConnectException: refused\n\tat clojure.core$f.invoke(core.clj:1)`,
    ],
    [
      'the log of Jepsen 0.3.12, after the output of its launcher',
      `lein run test\n${lines(
        (cells, i) => `2026-09-01 10:00:0${i},300{GMT}\tINFO\t[jepsen worker 1] jepsen.print: ${cells.join('\t')}`,
      )}`,
    ],
    [
      'an older jepsen.log',
      lines((cells, i) => `INFO [2017-03-30 22:38:5${i},278] jepsen worker 1 - jepsen.util ${cells.join(' ')}`),
    ],
  ])('%s', (_name, text) => {
    const read = readHistory(text);
    expect([read.format, read.takenForPairs, summaries(read)]).toEqual(['jepsen-log', true, operations]);
  });
  test("times come from the log's timestamps", () => {
    const at = (time: string, type: string): string => `${time}{GMT}\tINFO\t[w] jepsen.util: 0\t:${type}\t:read\tnil`;
    const text = [at('2024-02-28 23:59:59,900', 'invoke'), at('2024-03-01 00:00:00,100', 'ok')].join('\n');
    // The interval includes 29 February.
    expect(readHistory(text).history.map(({ time }) => time)).toEqual([0, 86_400_200_000]);
  });
  test('multi-line errors and nemesis events', () => {
    const text = `:nemesis\t:info\t:start\tcut off n1\n0\t:invoke\t:read\tnil\n0\t:info\t:read\tnil\tjava.io.IOException: a\n  and b\n1\t:invoke\t:read\t"x\\ty"`;
    expect(summaries(readHistory(text))).toEqual([
      'nemesis info start "cut off n1"',
      '0 invoke read null',
      '0 info read null java.io.IOException: a',
      '1 invoke read "x\\ty"',
    ]);
    expect(fault('0\t:invoke\t:read\tnil\nand b')).toMatchObject({ code: 'syntax', line: 2, column: 1 });
    expect(fault('0\t:invoke\t:read\tnil\n0\t:done\t:read\tnil')).toMatchObject({ code: 'syntax', line: 2, column: 1 });
  });
});

describe("Porcupine's operations", () => {
  const put = '{"ClientId":0,"Input":{"Op":"put","Key":"k","Value":"u"},"Call":10,"Output":{},"Return":30}';
  const get = (call: number, value: string): string =>
    `{"ClientId":1,"Input":{"Op":"get","Key":"k"},"Call":${call},"Output":{"Value":"${value}"},"Return":${call + 10}}`;
  test('are sorted by time', () => {
    const text = `${get(40, '')}\n${put}`;
    expect(summaries(readHistory(text))).toEqual([
      '0 invoke put k "u"',
      '0 ok put k "u"',
      '1 invoke get k null',
      '1 ok get k ""',
    ]);
    expect(linearizable(readHistory(text).history, kv).verdict).toBe('violation');
    expect(linearizable(readHistory(`${put}\n${get(40, 'u')}`).history, kv).verdict).toBe('ok');
  });
  test.each([
    ['in an array', `[${put},\n${get(25, 'u')}]`],
    ['with lower-case field names', `${put}\n${get(25, 'u')}`.replace(/"\w+":/g, (name) => name.toLowerCase())],
    [
      'with snake_case field names',
      `${put}\n${get(25, 'u')}`.replaceAll('ClientId', 'client_id').replaceAll('"Call"', '"call_ns"'),
    ],
    ['with numeric operation codes', `${put}\n${get(25, 'u')}`.replaceAll('"put"', '1').replaceAll('"get"', '0')],
  ])('%s', (_how, text) => {
    expect(summaries(readHistory(text))).toEqual([
      '0 invoke put k "u"',
      '1 invoke get k null',
      '0 ok put k "u"',
      '1 ok get k "u"',
    ]);
  });
  test('nanoseconds since 1970 are exact', () => {
    const times = (text: string, call: bigint): string =>
      text.replace(/"Call":\d+/, `"Call":${call}`).replace(/"Return":\d+/, `"Return":${call + 10n}`);
    const now = 1_700_000_000_000_000_000n;
    // The times are one nanosecond apart, which a double cannot distinguish.
    const text = `${times(get(0, ''), now + 11n)}\n${times(put, now)}`;
    expect(linearizable(readHistory(text).history, kv).verdict).toBe('violation');
    // As in Porcupine, a call at the same time as a return overlaps it.
    expect(summaries(readHistory(`${times(get(0, ''), now + 10n)}\n${times(put, now)}`))[1]).toBe(
      '1 invoke get k null',
    );
  });
  test('incomplete operations, concurrent operations of one client, and rejections', () => {
    const cas = (call: number, more: string): string =>
      `{"ClientId":7,"Input":{"Op":"cas","Key":"k","From":1,"To":2},"Call":${call},${more}}`;
    const text = [
      cas(1, '"Output":{"Ok":false},"Return":9'),
      cas(2, '"Output":null,"Return":9223372036854775807'),
      cas(3, '"Output":{"Err":"timeout"},"Return":8'),
    ].join('\n');
    expect(summaries(readHistory(text))).toEqual([
      '0 invoke cas k [1,2]',
      '1 invoke cas k [1,2]',
      '2 invoke cas k [1,2]',
      '2 info cas k [1,2] timeout',
      '0 ok cas k false',
    ]);
  });
  test.each([
    [put.replace('"Call":10', '"Call":31'), 'a Return time no earlier than the Call time (31)'],
    [put.replace('"Op":"put",', ''), 'an Input with an Op'],
    [put.replace('10', '"now"'), 'an integer'],
  ])('%s is rejected', (text, expected) => expect(fault(text).expected).toContain(expected));
});

describe('the w(key,value,session,transaction) format of Plume, PolySI and AWDIT', () => {
  test('groups steps into transactions and sessions, with 0 as the initial value', () => {
    const read = readHistory('w(1,5,0,0)\nr(2, 0, 0, 0)\nW(3,7,9,-1)\n# so\nr(1,5,1,1)\nr(1,0,1,2)\nr(4,0,0,3)\n');
    expect([read.format, read.hasTimes]).toEqual(['sessions', false]);
    const oks = read.history.filter(({ type }) => type !== 'invoke');
    expect(summaries({ history: oks })).toEqual([
      '0 fail txn [["w",3,7]]',
      '1 ok txn [["w",1,5],["r",2,null]]',
      '2 ok txn [["r",1,5]]',
      '2 ok txn [["r",1,null]]',
      '1 ok txn [["r",4,null]]',
    ]);
    expect(transactions(read.history, { consistency: 'causal' }).verdict).toBe('violation');
    expect(fault('w(1,5,0,0)\nw(1,5,0)')).toMatchObject({ code: 'syntax', line: 2 });
  });
  test("accepts the variant used in AWDIT's tests", () => {
    const read = readHistory('w 0 1\nw 1 1\n-----\nr 2 0\n=====\nr 0 1\nr 1 0\n');
    expect(read.format).toBe('sessions');
    expect(summaries({ history: read.history.filter(({ type }) => type === 'ok') })).toEqual([
      '0 ok txn [["w",0,1],["w",1,1]]',
      '1 ok txn [["r",0,1],["r",1,null]]',
      '0 ok txn [["r",2,null]]',
    ]);
    expect(transactions(read.history, { consistency: 'read-atomic', hasTimes: false }).verdict).toBe('violation');
  });
  test('levels that depend on real time are not checked', () => {
    // The write is second in its session, so it appears after the read in the history.
    const { history, hasTimes } = readHistory('w(1,1,0,0)\nw(2,1,0,1)\nr(2,1,1,2)\nr(1,1,1,3)\n');
    expect(transactions(history).verdict).toBe('violation');
    const { verdict, strongest, anomalies, levels } = transactions(history, { consistency: 'all', hasTimes });
    expect([verdict, strongest, anomalies]).toEqual(['ok', ['strong-session-serializable'], []]);
    expect(levels.filter(({ level }) => countsTime(level))).toEqual([]);
  });
  test('a read of 0 refers to a write if 0 was written to the key', () => {
    const { history } = readHistory('w(1,0,0,0)\nr(1,0,1,1)\nr(9007199254740993,0,1,1)');
    expect(history.at(-1)?.value).toEqual([
      ['r', 1, 0],
      ['r', 9007199254740993n, null],
    ]);
  });
});

describe('sets and maps', () => {
  const write = (value: string): string =>
    `{:process 0, :type :invoke, :f :write, :value ${value}}\n{:process 0, :type :ok, :f :write, :value ${value}}\n`;
  const read = (value: string): string =>
    write('nil')
      .replaceAll(':write', ':read')
      .replace(/nil}\n$/, `${value}}\n`);
  test.each([
    ['#{1 2}', '#{2 1}', 'ok'],
    ['#{1 2}', '#{1 3}', 'violation'],
    ['#{1 2}', '[1 2]', 'violation'],
    ['{1 #{:a :b}, 2 nil}', '{2 nil, 1 #{:b :a}}', 'ok'],
    ['{1 2}', '{1 3}', 'violation'],
  ])('%s, then %s', (written, seen, verdict) => {
    expect(linearizable(readHistory(write(written) + read(seen)).history, register).verdict).toBe(verdict);
  });
  test('a read of a set may return an EDN set', () => {
    const add = write('1').replaceAll(':write', ':add');
    expect(linearizable(readHistory(add + read('#{1}')).history, set).verdict).toBe('ok');
    expect(linearizable(readHistory(add + read('#{2}')).history, set).verdict).toBe('violation');
  });
});

test('repeated problems are reported once, with their count', () => {
  const event = (type: HistoryEvent['type'], index: number, value: Value): HistoryEvent => ({
    index,
    time: 0,
    type,
    process: index,
    f: 'cas',
    value,
  });
  const history = Array.from({ length: 100 }, (_, i) => event('invoke', i, i));
  expect(() => linearizable(history, casRegister)).toThrow(/^event 0: .* \(and 99 more such events\)$/);
});
