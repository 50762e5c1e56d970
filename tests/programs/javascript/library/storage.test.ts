import { expect, test } from 'vitest';
import { printed, runPrograms, type Setup } from '../../programs.js';

const AT_MARK = { do: 'crash', target: 'n1', when: { mark: 'done' }, for: '10ms', scope: 'machine' } as const;

/** Runs `writes` once, and prints the storage after the restart. */
function restart(writes: string, faults: Setup['faults'] = [AT_MARK], seed = '1') {
  const main = `const { storage } = splitbrain;
if (Date.now() % 1e6 === 0) { await new Promise((resolve) => setTimeout(resolve, 5)); ${writes}; splitbrain.mark('done'); }
else { await storage.append('new'); console.log(await storage.get('a'), await storage.records()); }`;
  return runPrograms({ 'main.mjs': main }, { faults }, { seed });
}

test.each([
  ["await storage.set('a', 1)", "1 [ 'new' ]"],
  ["storage.set('a', 1)", "undefined [ 'new' ]"],
  ["storage.set('a', 1); storage.appendSync(2)", "1 [ 2, 'new' ]"],
  ['storage.append(1); await storage.append(2, 3); storage.append(4)', "undefined [ 1, 2, 3, 'new' ]"],
  ['storage.appendSync(1, 2, 3); await storage.truncate(1)', "undefined [ 1, 'new' ]"],
  ["storage.setSync('a', 1); storage.setSync('a', undefined)", "undefined [ 'new' ]"],
  ["storage.setSync('a', new Map([[1n + '', Buffer.from('\\n')]]))", "Map(1) { '1' => <Buffer 0a> } [ 'new' ]"],
  ["const list = [1]; const stored = storage.set('a', list); list.push(2); await stored", "[ 1 ] [ 'new' ]"],
])('after %s, a power failure leaves %s', async (writes, expected) => {
  expect(printed(await restart(writes)).at(-1)).toBe(expected);
});

test('a write that a power failure interrupts is kept whole or not at all', async () => {
  const crash = { ...AT_MARK, when: { systemCall: 'fsync', file: 'splitbrain.storage' } } as const;
  const outcomes = new Set<string | undefined>();
  for (let seed = 1; seed <= 30; seed++)
    outcomes.add(printed(await restart('storage.appendSync(1, 2)', [crash], String(seed))).at(-1));
  expect(outcomes).toEqual(new Set(["undefined [ 'new' ]", "undefined [ 1, 2, 'new' ]"]));
});

test.each([
  ["storage.setSync('a', [-0])", "[ 0 ] [ 'new' ]"],
  ["storage.appendSync(new Uint8Array([1])); storage.setSync('a', 2)", "2 [ <Buffer 01>, 'new' ]"],
  ["storage.setSync('a', 1n); storage.setSync('b', 'é'.repeat(200_000))", "1n [ 'new' ]"],
])('after %s, a restart reads %s, as the file has it', async (writes, expected) => {
  expect(printed(await restart(writes)).at(-1)).toBe(expected);
});

/** Each start prints the log, changes its copy, and adds a record. */
const COUNTER = `const { storage } = splitbrain;
try {
  const records = storage.recordsSync();
  console.log(JSON.stringify(records));
  records.forEach((record) => record.n++);
  storage.appendSync({ n: records.length });
} catch (error) { console.log(error.message); }`;
const crashAt = (at: string) => ({ do: 'crash', target: 'n1', at, for: '10ms', scope: 'machine' }) as const;

test.each([
  ['nothing', {}, '[{"n":0},{"n":1}]'],
  ['a wipe', { faults: [{ ...crashAt('150ms'), disk: 'wiped' }] }, '[{"n":0}]'],
  ['syncs that lie', { disk: { lyingSync: 1 }, faults: [{ ...crashAt('150ms'), unsynced: 'lost' }] }, '[]'],
  ['damage', { faults: [{ do: 'disk', how: 'corrupt', target: 'n1', at: '150ms' }] }, /^EIO: record [12] of/],
] as const)(
  'a later restart sees the effect of %s on records that it has read before',
  async (_, setup: Setup, expected) => {
    const faults = [crashAt('100ms'), ...(setup.faults ?? []), crashAt('200ms')];
    expect(printed(await runPrograms(COUNTER, { ...setup, faults })).at(-1)).toMatch(expected);
  },
);
