import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { longFork, type WorkloadResult } from '../../../checkers/index.js';
import { SOAK } from '../soak.js';
import { inTurn, says, type Done } from '../workload-histories.js';

/** For each key that was read, whether its write was seen. */
type Read = Readonly<Record<string, boolean>>;

/** Read `i` becomes transaction `2 * i`. */
function judge(reads: readonly Read[], options = {}): WorkloadResult {
  const keys = [...new Set(reads.flatMap((read) => Object.keys(read)))];
  const writes = keys.map((key): Done => [0, 'txn', [['w', key, 1]]]);
  const done = reads.map((read): Done => [
    1,
    'txn',
    Object.keys(read).map((key) => ['r', key, null]),
    Object.keys(read).map((key) => ['r', key, read[key] ? 1 : null]),
  ]);
  return longFork.judge(inTurn(...done, ...writes), options);
}

const seesMore = (a: Read, b: Read): boolean => Object.keys(a).some((key) => a[key] && b[key] === false);
const isFork = (a: Read, b: Read): boolean => seesMore(a, b) && seesMore(b, a);

function oracle(reads: readonly Read[]): WorkloadResult['verdict'] {
  const pairs = reads.flatMap((a, i) => reads.slice(0, i).map((b) => [a, b] as const));
  if (pairs.some(([a, b]) => isFork(a, b))) return 'violation';
  return pairs.some(([a, b]) => Object.keys(a).filter((key) => key in b).length > 1) ? 'ok' : 'undecided';
}

test('finds a fork between overlapping groups', () => {
  expect(
    says(
      judge([
        { w: true, x: true, y: false },
        { x: false, y: true, z: false },
      ]),
    ),
  ).toEqual(['long-fork: T0 saw the write of key "x" but not of key "y", and T2 saw the opposite']);
});

test('agrees with a comparison of all pairs, and names each fork only once', async () => {
  const read = fc.dictionary(fc.constantFrom(...'abcdef'), fc.boolean(), { minKeys: 1, maxKeys: 5 });
  const verdicts = new Set<string>();
  const property = fc.property(fc.array(read, { minLength: 1, maxLength: 9 }), (reads) => {
    const { verdict, findings } = judge(reads);
    verdicts.add(verdict);
    expect(verdict).toBe(oracle(reads));
    const pairs = findings.map(({ operations }) => operations.map((id) => id / 2).sort((a, b) => a - b));
    for (const [a, b] of pairs) expect(isFork(reads[a], reads[b])).toBe(true);
    expect(new Set(pairs.map(String)).size).toBe(pairs.length);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 * SOAK });
  expect(verdicts.size).toBe(3);
});

test('says so if only three reads together contradict each other', () => {
  const ring = [
    { x: true, y: false },
    { y: true, z: false },
    { z: true, x: false },
  ];
  expect(judge([...ring, { x: true, y: true }]).notChecked).toMatchObject([
    { check: 'forks among three or more reads' },
  ]);
  expect(judge([...ring.slice(1), { y: true, z: true }]).notChecked).toBeUndefined();
});

test.each<[string, (i: number) => Read]>([
  ['a sliding window', (i) => ({ [i]: true, [i + 1]: true, [i + 2]: false })],
  ['one key in every group', (i) => ({ hub: i % 2 === 0, [i]: true, [i + 1]: true })],
  ['groups that share only one key', (i) => ({ hub: i % 2 === 0, [i]: true })],
  ['forks between all groups', (i) => ({ x: i % 2 === 0, y: i % 2 === 1, [i]: true })],
])('takes linear time for %s', (_, readAt) => {
  const stepsFor = (length: number): number => judge(Array.from({ length }, (__, i) => readAt(i))).steps;
  expect(stepsFor(400)).toBeLessThan(4.2 * stepsFor(100));
});

test('never passes a fork for lack of budget', () => {
  const reads = [
    { x: true, y: true },
    { x: true, y: false },
    { x: false, y: true, z: false },
  ];
  for (let steps = 1; steps <= judge(reads).steps; steps++)
    expect(judge(reads, { budget: { steps } }).verdict).not.toBe('ok');
});
