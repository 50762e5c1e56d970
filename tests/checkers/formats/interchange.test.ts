import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  consistency,
  kv,
  linearizable,
  readHistory,
  transactions,
  writeEtcdLog,
  writeJepsen,
  writePorcupineKv,
} from '../../../checkers/index.js';
import { writeEdn } from '../../../checkers/formats/edn-value.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { randomHistory } from '../random-history.js';
import { simulate } from '../transactions-stores.js';

const counted = (history: readonly HistoryEvent[]): HistoryEvent[] =>
  history.map((event, time) => ({ ...event, time }));

const FIELDS_OF_ALL_KINDS = [
  '{:type :invoke, :process 3, :f :read, :value nil, :time 1000, :index 0}',
  '{:type :ok, :process 3, :f :read, :value #{9223372036854775807 -1}, :time 2000, :index 1}',
  '{:type :info, :process :nemesis, :f :start, :value [:isolated {"n1" 1/2}], :time 3000, :index 2}',
  '{:type :info, :process 7, :f :close, :value #object[java.net.Socket 0x7d "closed"], :error [:unavailable nil], :time 4000, :index 3}',
];

describe("Jepsen's EDN", () => {
  test('records, metadata, maps with a namespace and tagged values, as Clojure prints them', () => {
    const value = `{:at #inst "2024-05-01T10:00:00.000-00:00", :id #uuid "c2d1", :by #object[user$f 0x7d "f"], :db #:db{:id 1, :_/n nil}}`;
    const op = (index: number, type: string, rest: string): string =>
      `#jepsen.history.Op{:index ${index}, :time ${1000 * index}, :type ${type}, :process 0, :f :read, ${rest}}`;
    const ops = [op(0, ':invoke', ':value nil'), op(1, ':ok', `:value ${value}, :position #:db{:shard 2}`)];
    const read = {
      at: { '#tag': 'inst', value: '2024-05-01T10:00:00.000-00:00' },
      id: { '#tag': 'uuid', value: 'c2d1' },
      by: { '#tag': 'object', value: ['user$f', 125, 'f'] },
      db: { 'db/id': 1, n: null },
    };
    const event = { process: 0, f: 'read' } as const;
    const history = [
      { ...event, index: 0, time: 0, type: 'invoke', value: null },
      { ...event, index: 1, time: 1, type: 'ok', value: read },
    ];
    for (const text of [ops.join('\n'), `^{:name "etcd"} [${ops.join(' ')}]`, `^:dense ${ops[0]}\n^:dense ${ops[1]}`])
      expect(readHistory(text)).toMatchObject({ format: 'jepsen', history });
    expect(readHistory(writeJepsen(history as HistoryEvent[])).history).toEqual(history);
  });
  test('a vector holds the same events as separate lines', () => {
    const history = randomHistory(
      { operations: 30, processes: 3, names: ['read', 'write', 'cas'], values: 3, keys: 2, lost: 0.2 },
      1,
    );
    expect(readHistory(writeJepsen(history, 'vector')).history).toEqual(history);
    expect(writeJepsen(history, 'vector')).toMatch(/^\[\{:index 0, .*\}\]\n$/s);
  });
  test('step names are written as keywords, as Elle expects', () => {
    const history = simulate({
      kind: 'list-append',
      mode: 'snapshots',
      seed: 4,
      processes: 4,
      transactions: 30,
      keys: 3,
      stepsMax: 4,
      unanswered: 1,
    });
    const text = writeJepsen(history);
    expect(text).toMatch(/:f :txn, :value \[\[:(append|r) "/);
    expect(readHistory(text).history).toEqual(history);
    expect(transactions(readHistory(text).history)).toEqual(transactions(history));
  });
  test('sets, maps with non-string keys and tagged values keep their EDN form', () => {
    expect(
      [{ '#set': [1, 'a'] }, { '#map': [[[1], 2]] }, { '#tag': 'inst', value: '2020' }, 1e20].map(writeEdn),
    ).toEqual(['#{1 "a"}', '{[1] 2}', '#inst "2020"', '1e+20']);
  });
  test('keeps the index, fills in a missing time, and accepts a nemesis event without :f', () => {
    const { history } = readHistory(`{:index 7 :type :info :process :nemesis :value [:isolated "n1"]}
{:index 9 :type :invoke :process 0 :f :read :value nil}`);
    expect(history).toEqual([
      { index: 7, time: 0, type: 'info', process: 'nemesis', f: 'nemesis', value: ['isolated', 'n1'] },
      { index: 9, time: 1, type: 'invoke', process: 0, f: 'read', value: null },
    ]);
    expect(readHistory(writeJepsen(history)).history).toEqual(history);
  });
  test('any value can be written in place of a step', async () => {
    const step = fc.oneof(fc.integer(), fc.string(), fc.array(fc.oneof(fc.string(), fc.integer()), { maxLength: 3 }));
    await fc.assert(
      fc.property(fc.array(step), (value) => {
        const event: HistoryEvent = { index: 0, time: 0, type: 'invoke', process: 0, f: 'txn', value: value as Value };
        expect(readHistory(writeJepsen([event])).history).toEqual([event]);
      }),
      { seed: 1, examples: [[[['valueOf']]]] },
    );
  });
  test.each<[string, (lines: readonly string[]) => string]>([
    ['without a final newline', (lines) => lines.join('\n')],
    ['with CRLF line endings and a byte order mark', (lines) => `\ufeff${lines.join('\r\n')}\r\n`],
    ['in a list, in one line', (lines) => `(${lines.join(' ')})`],
    ['in several vectors', (lines) => lines.map((line) => `[${line}]`).join('\n')],
    ['as records', (lines) => lines.map((line) => `#jepsen.history.Op${line}`).join(',\n; so far\n')],
  ])('the same history %s', (_how, text) => {
    const { history } = readHistory(text(FIELDS_OF_ALL_KINDS));
    expect(history.map(({ value }) => value)).toEqual([
      null,
      { '#set': [9223372036854775807n, -1] },
      ['isolated', { n1: '1/2' }],
      { '#tag': 'object', value: ['java.net.Socket', 125, 'closed'] },
    ]);
    expect(history.map(({ process, error }) => [process, error])).toEqual([
      [3, undefined],
      [3, undefined],
      ['nemesis', undefined],
      [7, '["unavailable" nil]'],
    ]);
    expect(readHistory(writeJepsen(history)).history).toEqual(history);
  });
  test('independent key-value pairs are detected only by their reads', () => {
    const pairs = `{:type :invoke, :process 0, :f :write, :value [7 1]}
{:type :ok, :process 0, :f :write, :value [7 1]}
{:type :invoke, :process 0, :f :read, :value [7 nil]}
{:type :ok, :process 0, :f :read, :value [7 1]}
{:type :info, :process :nemesis, :f :start, :value [1 2]}`;
    const { history, takenForPairs } = readHistory(pairs);
    expect([takenForPairs, readHistory(pairs, { independent: true }).takenForPairs]).toEqual([true, false]);
    expect(history.map(({ key }) => key)).toEqual([7, 7, 7, 7, undefined]);
    expect(linearizable(history, kv).verdict).toBe('ok');
    expect(readHistory(pairs, { independent: false }).history[0]?.value).toEqual([7, 1]);
    // Here the pairs are values of a single register, whose reads are invoked with nil.
    const whole = readHistory(pairs.replace('[7 nil]', 'nil'));
    expect(whole.history[0]).toMatchObject({ value: [7, 1] });
    // One operation without a pair rules out independent keys.
    const mixed = readHistory(
      pairs.replace('{:type :info', '{:type :invoke, :process 1, :f :add, :value 3}\n{:type :info'),
    );
    expect(mixed.history[0]?.key).toBeUndefined();
    const writesOnly = readHistory(pairs.split('\n').slice(0, 2).join('\n'));
    expect(writesOnly.history[0]?.key).toBeUndefined();
  });
  test('independent key-value pairs are written back as pairs', () => {
    const text = `{:index 0, :time 0, :type :invoke, :process 0, :f :cas, :value [7 [1 2]]}
{:index 1, :time 1000, :type :info, :process :nemesis, :f :start, :value nil}
{:index 2, :time 2000, :type :info, :process 0, :f :cas, :value [7 [1 2]], :error "timed out"}
{:index 3, :time 3000, :type :invoke, :process 1, :f :read, :value ["x" nil]}
{:index 4, :time 4000, :type :ok, :process 1, :f :read, :value ["x" 1]}
`;
    expect(writeJepsen(readHistory(text).history)).toBe(text);
  });
  test('operations read as records are written as plain maps', () => {
    const text = '{:index 0, :time 0, :type :invoke, :process 0, :f :read, :value [7 nil]}\n';
    expect(writeJepsen(readHistory(`#jepsen.history.Op${text}`).history)).toBe(text);
  });
  test('keys survive a round trip, as pairs or as a :key field', async () => {
    const value = fc.oneof(fc.integer(), fc.string(), fc.constant(null), fc.tuple(fc.integer(), fc.integer()));
    const operation = fc.record({
      type: fc.constantFrom('invoke', 'ok', 'info'),
      process: fc.oneof(fc.nat(3), fc.constant('nemesis')),
      f: fc.constantFrom('read', 'exchange'),
      key: fc.oneof({ weight: 20, arbitrary: fc.integer() }, { weight: 20, arbitrary: fc.string() }, fc.constant(null)),
      value,
    });
    let inValues = 0;
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 1 }), fc.option(fc.nat(30)), (operations, bare) => {
        const history = operations.map(({ key, ...rest }, at) => ({
          ...rest,
          index: at,
          time: at,
          // At most one operation has no key, and its value is not a pair.
          ...(at === bare ? { value: 0 } : rest.process !== 'nemesis' && { key }),
        })) as HistoryEvent[];
        const text = writeJepsen(history);
        if (!text.includes(':key')) inValues++;
        expect(readHistory(text).history).toEqual(history);
        // A history read from pairs is written as pairs, so a second round trip changes nothing.
        expect(writeJepsen(readHistory(text).history)).toBe(text);
      }),
      { seed: 1 },
    );
    expect(inValues).toBeGreaterThan(10);
  });
  test('transactions with keys use pairs if both writer and reader ask for them', () => {
    const event: HistoryEvent = {
      index: 0,
      time: 0,
      type: 'invoke',
      process: 0,
      f: 'txn',
      key: 7,
      value: [['r', 1, null]],
    };
    const text = writeJepsen([event], 'lines', true);
    expect(text).toContain(':value [7 [[:r 1 nil]]]');
    expect(readHistory(text, { independent: true }).history).toEqual([event]);
    expect(readHistory(writeJepsen([event])).history).toEqual([event]);
  });
});

describe("Porcupine's logs", () => {
  test('the kv log round-trips, with values as strings', () => {
    const history = counted(
      randomHistory({ operations: 40, processes: 4, names: ['read', 'append'], values: 3, keys: 2 }, 2),
    );
    const text = writePorcupineKv(history);
    expect(text.split('\n')[0]).toMatch(
      /^\{:process \d+, :type :invoke, :f :(get|append), :key "k\d", :value (nil|".*")\}$/,
    );
    const names = { read: 'get', append: 'append' } as Record<string, string>;
    const inTexts = ({ type, value }: HistoryEvent): Value => (type === 'ok' && value === null ? '' : value);
    expect(readHistory(text).history).toEqual(
      history.map((event) => ({ ...event, f: names[event.f], value: inTexts(event) })),
    );
  });
  test('the kv log omits the nemesis and writes numbers as strings', () => {
    const write: HistoryEvent = { index: 1, time: 1, type: 'invoke', process: 0, f: 'write', key: 3, value: 4 };
    const nemesis: HistoryEvent = { index: 0, time: 0, type: 'info', process: 'nemesis', f: 'start', value: null };
    expect(writePorcupineKv([nemesis, write])).toBe('{:process 0, :type :invoke, :f :put, :key "3", :value "4"}\n');
  });
  test('the etcd log supports nemesis events and CRLF line endings', () => {
    const nemesis: HistoryEvent = { index: 0, time: 0, type: 'info', process: 'nemesis', f: 'start', value: 'cut n1' };
    const text = `${writeEtcdLog([nemesis])}INFO  jepsen.util - 1\t:invoke\t:write\t4\n`;
    for (const given of [text, text.replaceAll('\n', '\r\n')])
      expect(readHistory(given).history.map(({ process, value }) => [process, value])).toEqual([
        ['nemesis', 'cut n1'],
        [1, 4],
      ]);
  });
  test('the etcd log only supports one register of integers', () => {
    const history = counted(
      randomHistory({ operations: 60, processes: 4, names: ['read', 'write', 'cas'], values: 3, lost: 0.2 }, 3),
    );
    const read = readHistory(writeEtcdLog(history), { format: 'etcd-log' }).history;
    const known = (event: HistoryEvent): HistoryEvent => (event.type === 'info' ? { ...event, value: null } : event);
    expect(read).toEqual(history.map(known));
    expect(() => writeEtcdLog(history.map((event) => ({ ...event, key: 'x' })))).toThrow(/event 0 has a key/);
    expect(() => writeEtcdLog([{ ...history[0]!, value: 'text' }])).toThrow(/event 0 has an unsupported value/);
  });
});

test('a round trip through any format preserves the verdict', () => {
  for (let seed = 0; seed < 50; seed++) {
    const history = randomHistory(
      { operations: 12, processes: 3, names: ['read', 'write'], values: 0, keys: 2, lies: 0.1 },
      seed,
    );
    const levels = (given: readonly HistoryEvent[]): string[] =>
      consistency(given, kv, { evidence: false }).levels.map(({ verdict }) => verdict);
    const through = readHistory(writeJepsen(history, seed % 2 === 0 ? 'lines' : 'vector')).history;
    expect(levels(through)).toEqual(levels(history));
  }
});
