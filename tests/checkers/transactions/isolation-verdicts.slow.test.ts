import { expect, test } from 'vitest';
import {
  impliesLevel,
  ISOLATION_LEVELS,
  transactions,
  type IsolationLevel,
  type IsolationVerdict,
} from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/index.js';
import { a, r, together } from './transactions-history.js';
import { simulate, type StoreMode } from '../transactions-stores.js';

function rowsOf(history: HistoryEvent[]): Map<IsolationLevel, IsolationVerdict> {
  return new Map(transactions(history, { consistency: 'all' }).levels.map((row) => [row.level, row]));
}

/** A cycle of `size` transactions, each of which reads the next one's write. */
const cycle = (name: string, size: number) =>
  Array.from({ length: size }, (_, i) => [a(`${name}${i}`, 1), r(`${name}${(i + 1) % size}`, [1])]);

test('the evidence for a level is its smallest anomaly, even among many', () => {
  const larger = ['a', 'b', 'c', 'd', 'e'].flatMap((name) => cycle(name, 3));
  const row = rowsOf(together(...larger, ...cycle('z', 2))).get('read-committed');
  expect(row?.evidence?.name).toBe('G1c');
  expect(row?.evidence?.transactions.map(({ text }) => text)).toEqual([
    'append z0 1, r z1 = [1]',
    'append z1 1, r z0 = [1]',
  ]);
  expect(rowsOf(together(...cycle('a', 3), ...cycle('z', 2))).get('read-committed')?.evidence?.cycle).toHaveLength(2);
});

test('an anomaly that refutes a new level is kept even after many of the same name', () => {
  const halves = Array.from({ length: 6 }, (_, i) => [
    [a(`x${i}`, 1), a(`y${i}`, 1)],
    i < 5 ? [r(`y${i}`, []), r(`x${i}`, [1])] : [r(`x${i}`, [1]), r(`y${i}`, [])],
  ]).flat();
  const row = rowsOf(together(...halves)).get('monotonic-atomic-view');
  expect(row?.evidence?.name).toBe('fractured-read');
  expect(row?.evidence?.says).toContain('x5');
});

test('a missed write counts as a phantom if the read found no item', () => {
  const skew = (nothing: null | []) => together([r('x', nothing), a('y', 1)], [r('y', nothing), a('x', 1)]);
  expect(transactions(skew(null)).phenomena).toMatchObject({ A5B: 1, P3: 1 });
  expect(transactions(skew([])).phenomena).toMatchObject({ A5B: 1, P3: 0 });
  const twice = (nothing: null | []) => together([r('x', nothing), r('x', [1])], [a('x', 1)]);
  expect(transactions(twice(null)).phenomena).toMatchObject({ P2: 0, P3: 2 });
  expect(transactions(twice([])).phenomena).toMatchObject({ P2: 1, P3: 0 });
});

test('an exhausted budget leaves levels undecided, unless a stronger level holds', () => {
  const shape = { seed: 1, processes: 4, transactions: 16, keys: 3, stepsMax: 3 } as const;
  const history = simulate({ ...shape, kind: 'rw-register', mode: 'snapshots' });
  const rowsWith = (steps: number) => transactions(history, { consistency: 'all', budget: { steps } }).levels;
  const cut = Array.from({ length: 100 }, (_, i) => rowsWith(20 * i)).find(
    (rows) =>
      rows.some(({ verdict, follows }) => verdict === 'ok' && follows !== undefined) &&
      rows.some(({ verdict }) => verdict === 'undecided'),
  );
  for (const { verdict, unjudged } of cut!) expect(unjudged).toBe(verdict === 'undecided' ? 'steps' : undefined);
  const followed = cut!.find(({ verdict, follows }) => verdict === 'ok' && follows !== undefined)!;
  const stronger = cut!.find(({ level }) => level === followed.follows)!;
  expect(stronger.verdict).toBe('ok');
  expect(followed.certificate?.order).toEqual(stronger.certificate?.order);
});

test('levels that were not requested are undecided unless they are implied', () => {
  const skew = together([r('x', []), a('y', 1)], [r('y', []), a('x', 1)]);
  const rows = new Map(transactions(skew, { consistency: 'causal' }).levels.map((row) => [row.level, row]));
  expect(rows.get('read-atomic')).toMatchObject({ verdict: 'ok', follows: 'causal' });
  expect(rows.get('snapshot-isolation')).toMatchObject({ verdict: 'undecided', unjudged: 'not asked for' });
  expect(rows.get('serializable')).toMatchObject({ verdict: 'violation', follows: 'repeatable-read' });
});

test.each<StoreMode>(['snapshots', 'read-committed', 'read-uncommitted', 'stale-snapshots', 'careless'])(
  'the verdicts are consistent with each other, and every violation has evidence: %s',
  (mode) => {
    for (let seed = 0; seed < 30; seed++) {
      const shape = { processes: 5, transactions: 40, keys: 3, stepsMax: 4, aborted: 1 } as const;
      const kind = seed % 2 === 0 ? 'list-append' : 'rw-register';
      const rows = rowsOf(simulate({ ...shape, kind, mode, seed }));
      expect([...rows.keys()].reverse()).toEqual(ISOLATION_LEVELS);
      for (const { level, verdict, follows, evidence } of rows.values()) {
        if (verdict === 'ok') continue;
        expect(follows === undefined).toBe(evidence !== undefined);
        if (follows !== undefined) expect(rows.get(follows)?.evidence).toBeDefined();
        if (evidence !== undefined) expect(evidence.refutes).toContain(level);
        for (const [stronger, row] of rows) if (impliesLevel(stronger, level)) expect(row.verdict).toBe('violation');
      }
    }
  },
);

test('the first anomaly of a half-lost transaction has only that transaction and its reader', () => {
  const between = Array.from({ length: 20 }, (_, i) => 10 + i);
  const history = together(
    [a('x', 1), a('y', 2)],
    ...between.map((value) => [a('x', value)]),
    [a('x', 100), a('y', 101)],
    [r('x', [1, ...between, 100]), r('y', [101])],
  );
  const { anomalies } = transactions(history, { consistency: 'snapshot-isolation' });
  expect(anomalies[0]!.cycle.map(({ says }) => says)).toEqual([
    expect.stringMatching(/read y = \[101\] without T0’s append of 2$/),
    expect.stringMatching(/read x = .* with T0’s append of 1$/),
  ]);
  expect(anomalies.map(({ name, cycle: edges }) => `${name} of ${edges.length}`)).toEqual(['G-single of 2', 'G0 of 2']);
});
