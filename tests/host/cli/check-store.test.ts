import { symlinkSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { checkShape } from '../../../analysis/report/json/reports.js';
import { settingsFrom } from '../../../host/input/files/jepsen-store-settings.js';
import { DroppedHistory } from '../../../visualizer/live/dropped-history.js';
import { fileText } from '../../../visualizer/source/file-text.js';
import { chance } from '../../checkers/random-history.js';
import { SOAK } from '../../checkers/soak.js';
import { inTurn } from '../../checkers/workload-histories.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

async function check(...argv: string[]): Promise<[status: number | null, output: string]> {
  const { status, stdout, stderr } = await place.run(['check', ...argv]);
  return [status, stdout + stderr];
}
const has = (status: number, text: string): unknown[] => [status, expect.stringContaining(text)];

/** An operation in EDN: its name, its invocation value and, if different, its completion value. */
type Operation = readonly [f: string, input: string, output?: string];

const lines = (operations: readonly Operation[], line: (type: string, f: string, value: string) => string): string =>
  operations.map(([f, input, output = input]) => `${line('invoke', f, input)}\n${line('ok', f, output)}\n`).join('');
const edn = (...all: Operation[]): string =>
  lines(all, (type, f, value) => `{:type :${type}, :process 0, :f :${f}, :value ${value}}`);
const txt = (...all: Operation[]): string => lines(all, (type, f, value) => `0\t:${type}\t:${f}\t${value}`);

let runs = 0;
/** Creates a Jepsen run folder for the test called `name`. */
function run(name: string, files: Readonly<Record<string, string>>): string {
  const folder = `store/${name}/${++runs}`;
  for (const [file, text] of Object.entries(files)) place.write(`${folder}/${file}`, text);
  return folder;
}

describe('a read of a value before its write', () => {
  const early = (value: number): string =>
    edn(['read', '[7 nil]', `[7 ${value}]`], ['write', `[7 ${value}]`], ['cas', `[7 [${value} 1]]`]);
  const startingAt = (value: string): string =>
    `{:valid? false,\n :configs\n ({:model #knossos.model.CASRegister{:value ${value}},\n   :last-op nil,\n   :pending []})}`;

  it('is undecided if the initial value is unknown, unless the value read is 0', async () => {
    const file = place.write('early.edn', early(4));
    expect(await check(file, '-m', 'cas-register')).toEqual(has(3, 'pass --initial 4'));
    const json: unknown = JSON.parse((await check(file, '-m', 'cas-register', '--json', '--certify'))[1]);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ exhausted: 'initial-value', reason: expect.stringContaining('4'), certified: false });
    expect((await check(file, '-m', 'cas-register', '--initial', '4'))[0]).toBe(0);
    expect((await check(place.write('zero.edn', early(0)), '-m', 'cas-register'))[0]).toBe(0);
    expect(new DroppedHistory(early(4), file).evidence('cas-register', '').verdict).toBe('undecided');
  });
  it('is a violation in lin-kv, regardless of the path used to name the history', async () => {
    const folder = run('lin-kv', { 'history.edn': early(0), 'independent/7/history.edn': early(0) });
    symlinkSync(place.path(folder), place.path('store/latest'));
    for (const path of [folder, `${folder}/history.edn`, `${folder}/independent/7`, 'store'])
      expect(await check(path), path).toEqual(has(1, 'registers start empty, according to the test name lin-kv'));
    expect((await check(folder, '-m', 'kv', '-c', 'sequential'))[0]).toBe(1);
    expect((await check(folder, '--initial', '0'))[0]).toBe(0);
  });
  it('is a violation in txn-rw-register, unless every unwritten key reads as 0', async () => {
    const reading = (value: number): string =>
      run('txn-rw-register', { 'history.edn': edn(['txn', '[[:r 1 nil] [:w 1 1]]', `[[:r 1 ${value}] [:w 1 1]]`]) });
    expect(await check(reading(4))).toEqual(has(1, 'garbage-read'));
    expect(await check(reading(0))).toEqual(has(0, 'starts at 0'));
  });
  it('is checked from the initial state in results.edn', async () => {
    const empty = run('etcd', { 'history.edn': early(0), 'results.edn': startingAt('nil') });
    expect(await check(empty)).toEqual(has(1, 'model cas-register, according to results.edn'));
    const four = run('etcd', { 'history.edn': early(4), 'results.edn': startingAt('4') });
    expect(await check(four)).toEqual(has(0, 'registers start at 4, according to results.edn'));
  });
});

describe('the folder of a run', () => {
  it('determines the workload by its name, unless the operations or the options indicate a different workload', async () => {
    const counted = edn(['add', '2'], ['read', 'nil', '0'], ['read', 'nil', '2']);
    const folder = run('g-counter', { 'history.edn': counted });
    expect(await check(folder)).toEqual(has(0, '✓ pn-counter'));
    expect(await check(folder, '-m', 'counter')).toEqual(has(1, 'not linearizable'));
    expect(await check(run('g-counter', { 'history.txt': txt(['add', '2'], ['read', 'nil', '3']) }))).toEqual(
      has(1, 'wrong-sum'),
    );
    expect(await check(run('g-counter', { 'history.edn': edn(['push', '1']) }))).toEqual(has(2, '--model'));
  });
  it('supplies the isolation level from jepsen.log', async () => {
    const stale = edn(['txn', '[[:w 1 1]]'], ['txn', '[[:r 1 nil]]']);
    const log = '{:args []\n :name "txn-rw-register"\n :consistency-models (:read-uncommitted :read-committed)\n';
    const folder = run('copied', { 'history.edn': stale, 'jepsen.log': log });
    expect(await check(folder)).toEqual(has(0, 'level read-committed, according to jepsen.log'));
    expect((await check(folder, '-c', 'strict-serializable'))[0]).toBe(1);
  });
  it.each<[name: string, results: string, log: string, f: string, model: string]>([
    ['unique-ids', '', '', 'generate', 'unique-ids'],
    ['g-set', '', '', 'add', 'g-set'],
    ['db counter pause', '', '', 'add', 'counter-bounds'],
    ['db', '{:stable-count 3}', '', 'add', 'set-full'],
    ['db', '{:lost-count 0}', '', 'enqueue', 'total-queue'],
    ['db', '{:model {:value 3}}', '', 'write', 'cas-register'],
    ['db', '{:model #knossos.model.Mutex{:locked? true}}', '', 'acquire', 'mutex'],
    ['db bank', '', ' :total-amount 100\n :negative-balances? true', 'transfer', 'bank:100,overdraft'],
  ])('supplies the model for the test %s with the results %j', (name, results, log, f, model) => {
    expect(settingsFrom({ name, results, log }, inTurn([0, f, null])).model?.value).toBe(model);
  });
  it('supplies the initial values of a multi-register', async () => {
    const results = '{:final-paths ([{:op nil, :model #knossos.model.MultiRegister{:a 5, :b 6}}])}';
    const read = (a: number): string =>
      edn(['txn', '[[:read :a nil] [:read :b nil]]', `[[:read :a ${a}] [:read :b 6]]`]);
    expect(await check(run('db', { 'history.edn': read(5), 'results.edn': results }))).toEqual(
      has(0, 'multi-register'),
    );
    expect((await check(run('db', { 'history.edn': read(6), 'results.edn': results })))[0]).toBe(1);
  });
  it('may have any text in results.edn and jepsen.log', () => {
    const pieces = [
      '{:model ',
      '{:op nil, :model ',
      '#knossos.model.MultiRegister',
      '{',
      '}',
      ':value ',
      'nil',
      '"',
      '[',
      ' 1',
      ', :last-op nil',
      '#',
      '\\',
      '\n :consistency-models (',
      ':causal',
    ];
    const next = chance(1);
    const piece = (): string => pieces[Math.floor(next() * pieces.length)]!;
    let found = 0;
    for (let i = 0; i < 2_000 * SOAK; i++) {
      const parts = ['{:model ', '', '{', ':value ', ' 1', '}', ', :last-op nil', ''];
      const text = parts.map((part) => (next() < 0.2 ? piece() + piece() : part)).join('');
      if (settingsFrom({ name: 'db', results: text, log: text }, []).initial !== undefined) found++;
    }
    expect(found).toBeGreaterThan(400 * SOAK);
  });
});

describe('history.txt beside history.edn', () => {
  const sends: Operation[] = [1, 2].map((n) => ['send', `[[:send "k" ${n}]]`, `[[:send "k" [${n} ${n}]]]`]);
  const poll = (pairs: string): Operation => ['poll', '[[:poll]]', `[[:poll {"k" [${pairs}]}]]`];
  const bare = edn(...sends, ['poll', '[[:poll]]']);
  const kafka = (text: string, history = bare): string => run('kafka', { 'history.edn': history, 'history.txt': text });

  it('supplies the results of the final polls', async () => {
    expect(await check(kafka(txt(...sends, poll('[1 1] [2 2]'))))).toEqual(has(0, 'supplied the results of 1 poll'));
    expect(await check(kafka(txt(...sends, poll('[2 2]'))))).toEqual(has(1, 'lost-write'));
    expect(await check(run('kafka', { 'history.edn': bare }))).toEqual(has(3, 'only in history.txt'));
  });
  it('is ignored if it is unreadable or from another run, and never replaces a result', async () => {
    expect(await check(kafka(txt(poll('[1 1] [2 2]'))))).toEqual(has(3, 'history.txt was ignored'));
    expect((await check(kafka('0\t:invoke\t:send\t[[')))[0]).toBe(3);
    expect((await check(kafka(txt(...sends, poll('[1 1] [2 2]')), edn(...sends, poll('[2 2]')))))[0]).toBe(1);
  });
  it('is checked instead if history.edn is truncated', async () => {
    for (const cut of ['', edn(...sends), bare.slice(0, -10)])
      expect(await check(kafka(txt(...sends, poll('[2 2]')), cut))).toEqual(has(1, 'history.edn is incomplete'));
  });
  it('a poll without a result does not make messages count as lost or skipped', async () => {
    const third: Operation = ['send', '[[:send "k" 3]]', '[[:send "k" [3 3]]]'];
    const history = edn(...sends, third, poll('[1 1]'), ['poll', '[[:poll]]'], poll('[3 3]'));
    expect(await check(place.write('gap.edn', history))).toEqual(has(3, '1 unseen'));
  });
});

describe('a history file', () => {
  it('without operations is reported as not checked', async () => {
    const nemesis = '{:type :info, :process :nemesis, :f :start}';
    for (const [text, ...argv] of [[''], ['[]', '-m', 'kv'], [nemesis], ['', '-c', 'serializable'], ['', '-m', 'bank']])
      expect((await check(place.write('empty.edn', text!), ...argv))[0]).toBe(3);
    expect(new DroppedHistory('', 'empty.edn').evidence('', '').verdict).toBe('undecided');
  });
  it('may repeat a broadcast, but not an element of a set', async () => {
    const repeats = (f: string): string => edn([f, '1'], ['read', 'nil', '[1 1]']);
    expect(await check(place.write('b.edn', repeats('broadcast')))).toEqual(has(0, '1 repeated'));
    expect(await check(place.write('s.edn', repeats('add')), '-m', 'set-full')).toEqual(has(1, 'duplicated'));
    const again = edn(['broadcast', '1'], ['read', 'nil', '[]'], ['broadcast', '1']);
    expect(await check(place.write('a.edn', again))).toEqual(has(1, 'lost'));
  });
  it('is quoted with its own values in the evidence', async () => {
    const skew = edn(
      ['txn', '[[:r :x nil] [:w :y 1]]', '[[:r :x 27] [:w :y 1]]'],
      ['txn', '[[:r :y nil] [:r :z nil]]', '[[:r :y 27] [:r :z 27]]'],
    );
    for (const argv of [[], ['--initial', '27'], ['-c', 'all'], ['--json']]) {
      const [status, output] = await check(place.write('skew.edn', skew), ...argv);
      expect([status, output]).toEqual(has(1, 'r y = 27, r z = 27'));
      expect(output).not.toMatch(/(=|is) null/);
    }
    const text = place.write('text.edn', edn(['write', '3'], ['read', 'nil', '"3"']));
    expect(await check(text, '-m', 'register')).toEqual(has(1, 'read → "3"'));
  });
});

describe('bytes that are not UTF-8', () => {
  const latin1 = (text: string): Buffer<ArrayBuffer> => Buffer.from(text, 'latin1');
  const logged = (value: string): string =>
    txt(['write', '"a"'], ['read', 'nil', value]).replaceAll(/^0/gm, 'INFO [jepsen worker 0] jepsen.util: 0');
  const log = latin1(`${logged('"a"')}INFO \xe4\n`);

  it('are rejected with their position, by the command and the visualizer', async () => {
    const problem = ':5:6: the byte 0xe4 is not valid UTF-8';
    for (const [name, bytes] of Object.entries({ 'a.log': log, 'a.log.gz': gzipSync(log) })) {
      expect(await check(place.write(name, bytes), '-m', 'register')).toEqual(has(2, name + problem));
      await expect(fileText(new File([bytes], name))).rejects.toThrow(name + problem);
    }
    const piped = await place.run(['check', '-', '-m', 'register'], { input: log });
    expect([piped.status, piped.stderr]).toEqual(has(2, `standard input${problem}`));
    expect(await check(place.write('c.bin', latin1('\x89PNG')))).toEqual(has(2, 'c.bin:1:1: the byte 0x89'));
  });
});
