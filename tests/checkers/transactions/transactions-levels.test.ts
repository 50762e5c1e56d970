import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../engine/index.js';
import {
  formatTransactions,
  HistoryError,
  impliesLevel,
  isolationLevels,
  readHistory,
  transactions,
  UnknownLevelError,
  type IsolationLevel,
} from '../../../checkers/index.js';
import { BudgetMeter, MemoryBudget } from '../../../checkers/budget.js';
import { shortestCycles } from '../../../checkers/graph/cycle-search.js';
import { EdgeList, RW, WW } from '../../../checkers/graph/edges.js';
import { simulate } from '../transactions-stores.js';
import { type Step, historyOf, together, inTurn, names, a, w, r } from './transactions-history.js';

test('splitting a walk at a repeated transaction keeps the half without adjacent rw edges', () => {
  const edges = new EdgeList(new MemoryBudget(10_000));
  const [reader, twice, middle, last] = [0, 1, 2, 3] as const;
  edges.add(reader, twice, RW, 0);
  edges.add(twice, middle, WW, 0);
  edges.add(middle, twice, WW, 0);
  edges.add(twice, last, RW, 0);
  edges.add(last, reader, WW, 0);
  const wanted = { start: RW, rest: RW | WW, pattern: 'apart' } as const;
  const found = [...shortestCycles(edges.graph(4), wanted, new BudgetMeter({ steps: 100, memoryBytes: 0 }))];
  expect(found[0]).toEqual({ nodes: [twice, middle], kinds: [WW, WW], keys: [0, 0] });
});

describe('the version order of registers', () => {
  const stale = inTurn([0, [w('x', 1)]], [1, [w('x', 2)]], [2, [r('x', 1)]]);
  test('blind writes are ordered as the level requires', () => {
    const result = transactions(stale);
    expect(result.strongest).toEqual(['strong-session-serializable', 'strong-read-committed']);
    expect(result.anomalies.map(({ name, alias, says }) => [name, alias, says])).toEqual([
      [
        'G-single-realtime',
        'stale read',
        'T4 read x = 1 without T2’s write of 2: T0’s write of 1 to x preceded T2’s write of 2: T0 completed before T2 began; then T2 completed before T4 began; so T4 would have to precede itself',
      ],
    ]);
    const serial = transactions(stale, { consistency: 'strong-session-serializable' });
    expect(serial).toMatchObject({ verdict: 'ok', certificate: { order: [0, 4, 2] } });
  });
  test('with linearizable keys, real time orders the writes and a cycle refutes the assumption', () => {
    const result = transactions(stale, { linearizableKeys: true });
    expect(names(result)).toEqual(['cyclic-versions']);
    expect(result.anomalies[0]).toMatchObject({
      says: 'x = 1 precedes 2: T0 completed before the start of T2; then x = 2 precedes 1: T2 completed before the start of T4, which read 1; so T0 would have to precede itself',
      transactions: [{ id: 0 }, { id: 2 }, { id: 4 }],
    });
    expect(result.strongest).toEqual(['strong-session-serializable', 'strong-read-committed']);
  });
  test('the real-time version order reveals a cycle through two keys', () => {
    const history = historyOf([
      ['invoke', 0, [w('x', 1)]],
      ['ok', 0, [w('x', 1)]],
      ['invoke', 2, [r('y', null), r('x', null)]],
      ['invoke', 1, [w('x', 2), w('y', 1)]],
      ['ok', 1, [w('x', 2), w('y', 1)]],
      ['ok', 2, [r('y', 1), r('x', 1)]],
    ]);
    expect(names(transactions(history))).toEqual(['G-single-realtime']);
    expect(names(transactions(history, { linearizableKeys: true }))).toEqual(['G-single', 'fractured-read']);
    expect(transactions(history, { linearizableKeys: true }).assumptions).toHaveLength(3);
  });
  test('returning to null is also a cycle', () => {
    const history = inTurn([0, [w('x', 1)]], [1, [r('x', null)]]);
    expect(names(transactions(history))).toEqual(['G-single-realtime']);
    expect(names(transactions(history, { linearizableKeys: true }))).toContain('cyclic-versions');
  });
});

describe('levels', () => {
  const stale = inTurn([0, [a('x', 1)]], [1, [a('x', 2)]], [2, [r('x', [1])]], [3, [r('x', [1, 2])]]);
  test('the verdict is about the requested level', () => {
    expect(transactions(stale, { consistency: 'strong-session-serializable' }).verdict).toBe('ok');
    expect(transactions(stale, { consistency: 'strong-snapshot-isolation' }).verdict).toBe('violation');
    expect(transactions(stale).not).toEqual([
      'serializable-with-linearizable-keys',
      'strong-repeatable-read',
      'strong-snapshot-isolation',
    ]);
    expect(transactions(stale).notAlso).toEqual(['strict-serializable']);
  });
  test('every level implies the weakest, and strict serializable implies every level', () => {
    const levels = Object.keys(isolationLevels) as IsolationLevel[];
    expect(levels).not.toHaveLength(0);
    for (const level of levels) {
      expect(impliesLevel(level, 'read-uncommitted')).toBe(true);
      expect(impliesLevel('strict-serializable', level)).toBe(true);
    }
    expect(impliesLevel('snapshot-isolation', 'repeatable-read')).toBe(false);
    expect(impliesLevel('repeatable-read', 'snapshot-isolation')).toBe(false);
    expect(impliesLevel('serializable', 'strong-session-read-committed')).toBe(false);
  });
  test('an unknown level is rejected with a suggestion', () => {
    const given = 'snapshot-isolaton' as IsolationLevel;
    expect(() => transactions(stale, { consistency: given })).toThrow(UnknownLevelError);
    try {
      transactions(stale, { consistency: given });
    } catch (error) {
      expect((error as UnknownLevelError).hint).toBe('Did you mean snapshot-isolation?');
    }
  });
  test('an exhausted budget gives undecided but keeps the anomalies found', () => {
    const many = simulate({
      kind: 'list-append',
      mode: 'serial',
      seed: 1,
      processes: 5,
      transactions: 50,
      keys: 3,
      stepsMax: 3,
    });
    const cut = transactions(many, { budget: { memoryBytes: 400 } });
    const graph = { transactions: 50, edges: 10, complete: false };
    expect(cut).toMatchObject({ verdict: 'undecided', exhausted: 'memory', graph, memoryBytes: 400 });
    expect(transactions(many).graph).toMatchObject({ transactions: 50, complete: true });
    const skew = together([r('x', []), a('y', 1)], [r('y', []), a('x', 1)]);
    expect(transactions(skew, { budget: { steps: 0 } })).toMatchObject({ verdict: 'undecided', exhausted: 'steps' });
    expect(transactions(together([r('x', [7])], [a('y', 1)]), { budget: { memoryBytes: 0, steps: 0 } }).verdict).toBe(
      'violation',
    );
  });
});

describe('input', () => {
  const problems = (history: HistoryEvent[], kind: 'auto' | 'list-append' | 'rw-register' = 'auto'): string[] => {
    try {
      transactions(history, { kind });
    } catch (error) {
      if (error instanceof HistoryError)
        return error.problems.map((p) => `${p.at}: ${p.message}; expected ${p.expected}`);
      throw error;
    }
    return [];
  };
  test('EDN as Jepsen writes it', () => {
    const { history } = readHistory(`
{:type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r :x nil]]}
{:type :ok, :process 0, :f :txn, :value [[:append :x 1] [:r :x [1]]]}
{:type :invoke, :process 1, :f :txn, :value [[:r :x nil]]}
{:type :ok, :process 1, :f :txn, :value [[:r :x nil]]}
`);
    expect(names(transactions(history))).toEqual(['G-single-realtime']);
  });
  test('the kind is inferred from the writes', () => {
    expect(transactions(together([a('x', 1)])).kind).toBe('list-append');
    expect(transactions(together([w('x', 1)])).kind).toBe('rw-register');
    expect(transactions(together([r('x', [1])])).kind).toBe('list-append');
    expect(transactions(together([r('x', 1)])).kind).toBe('rw-register');
  });
  test('a value that is not a transaction', () => {
    const event = { index: 0, time: 0, type: 'invoke', process: 0, f: 'read', value: 5 } as const;
    expect(problems([event])[0]).toMatch(/^0: the value 5 is not a transaction; expected a list of steps/);
  });
  test('an invalid step, with a suggestion', () => {
    const history = together([['appnd', 'x', 1]]);
    expect(problems(history)[0]).toMatch(/^0: \["appnd","x",1\] is not a valid transaction step/);
    try {
      transactions(history);
    } catch (error) {
      expect((error as HistoryError).hint).toBe('Did you mean append?');
    }
  });
  test('a completion whose steps differ from the invocation', () => {
    const lines = (done: Step[]): HistoryEvent[] =>
      historyOf([
        ['invoke', 0, [a('x', 1), r('x', null)]],
        ['ok', 0, done],
      ]);
    expect(problems(lines([a('x', 1)]))).toEqual([
      '1: the completion has 1 step, but the invocation has 2; expected the same steps in the same order',
    ]);
    expect(problems(lines([a('x', 2), r('x', [2])]))[0]).toMatch(
      /^1: step 1 is append x 2 in the completion, but append x 1 in the invocation/,
    );
  });
  test('the same value written twice to a key', () => {
    expect(problems(together([a('x', 1)], [a('x', 1)]))[0]).toMatch(/^1: writes 1 to x, but so does T0/);
    expect(problems(together([a('x', 1)], [a('y', 1)]))).toEqual([]);
    expect(problems(together([a('x', 1)], [a('x', '1')]))).toEqual([]);
  });
  test('retrying a failed write with the same value is allowed', () => {
    expect(transactions(together(['fail', [a('x', 1)]], [a('x', 1)], [r('x', [1])])).strongest).toEqual([
      'strict-serializable',
    ]);
  });
  test('steps of the other kind', () => {
    expect(problems(together([a('x', 1), w('y', 1)]))[0]).toMatch(/w y 1 in a list-append history/);
    expect(problems(together([a('x', 1)]), 'rw-register')[0]).toMatch(/append x 1 in a rw-register history/);
    expect(problems(together([a('x', 1)], [r('x', 1)]))[0]).toMatch(/r x = 1 did not return a list/);
    expect(problems(together([w('x', null)]))[0]).toMatch(/writes the initial value/);
  });
});

describe('the text report', () => {
  test('a long fork and the remaining levels', () => {
    const history = together([a('x', 1)], [a('y', 1)], [r('x', [1]), r('y', [])], [r('x', []), r('y', [1])]);
    expect(formatTransactions(transactions(history, { consistency: 'snapshot-isolation' }))).toBe(
      [
        '✗ not snapshot isolation   4 transactions, list-append',
        '  G-nonadjacent, long fork',
        '    T2  p2  r x = [1], r y = []',
        '      ↓ rw      T2 read y = [] without T1’s append of 1',
        '    T1  p1  append y 1',
        '      ↓ wr      T3 read y = [1] with T1’s append of 1',
        '    T3  p3  r x = [], r y = [1]',
        '      ↓ rw      T3 read x = [] without T0’s append of 1',
        '    T0  p0  append x 1',
        '      ↓ wr      T2 read x = [1] with T0’s append of 1',
        '    back to T2, which would have to precede itself',
        '  strongest levels with no violation found: parallel-snapshot-isolation, causal, strong-read-committed',
        '  strong-read-committed means read committed, respecting real-time order',
        '  ruled out: repeatable-read, snapshot-isolation and all stronger levels',
      ].join('\n'),
    );
  });
  test('non-cycle anomalies, aborted and indeterminate transactions, and the count of further anomalies', () => {
    const readers = Array.from({ length: 6 }, () => [r('x', [1])]);
    const text = formatTransactions(transactions(together(['fail', [a('x', 1)]], ...readers)));
    expect(text).toContain('G1a   SQL: dirty read (P1)');
    expect(text).toContain('    T0  p0  append x 1   (aborted)');
    expect(text).toContain('  and 2 more G1a anomalies');
  });
  test('a history without anomalies, and an exhausted budget', () => {
    const history = together([a('x', 1)], [r('x', [1])]);
    expect(formatTransactions(transactions(history))).toBe('✓ strict serializable   2 transactions, list-append');
    expect(formatTransactions(transactions(history, { budget: { memoryBytes: 0 } }))).toMatch(
      /^\? strict serializable undecided/,
    );
  });
  test('all levels as a two-column table that fits a narrow terminal', () => {
    const result = transactions(together([a('x', 1)], [r('x', [1])]), { consistency: 'all' });
    const rows = formatTransactions(result, { columnsMax: 80 }).split('\n').slice(1, -1);
    const start = Math.max(...Object.keys(isolationLevels).map(({ length }) => length)) + 5;
    expect(rows.map((row) => row.slice(4, start).trimEnd())).toEqual(result.levels.map(({ level }) => level));
    for (const row of rows) expect([row, row.length <= 80, row[start] !== ' ']).toEqual([row, true, true]);
  });
});
