import { describe, expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../engine/history.js';
import {
  certificateFault,
  consistency,
  CONSISTENCY_LEVELS,
  formatConsistency,
  formatTransactions,
  kv,
  kvText,
  leaderUniqueness,
  linearizable,
  queue,
  transactions,
  weakLevels,
  type Budget,
  type WeakLevel,
} from '../../checkers/index.js';
import { properties } from './budget-properties.js';
import { weakHistory } from './consistency/consistency-histories.js';
import { inSequence, planted } from './planted.js';
import { randomHistory, type HistoryShape } from './random-history.js';
import { simulate } from './transactions-stores.js';
import { crowdHistory } from './crowd.js';
import { worlds } from './worlds.js';

interface Answer {
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly steps: number;
  readonly memoryBytes: number;
}

interface Checked {
  readonly name: string;
  readonly check: (budget: Partial<Budget>) => Answer;
  /**
   * The number of steps by which the check may exceed its limit, because setup is not counted or the limit is detected
   * late.
   */
  readonly slackSteps: number;
  /** True if the violation is found while the history is read. */
  readonly bySight?: boolean;
  /** True if the check allocates nothing except lists of the events that it has read. */
  readonly byLists?: boolean;
}

const byMonitor = [...new Map(planted.map((one) => [`${one.model.name} by ${one.monitor ?? 'search'}`, one]))];
const objects = byMonitor.flatMap(([name, { model, before, right, wrong, after }]) =>
  [right, wrong].map((answer): Checked => {
    const history = inSequence([...before, answer, ...after]);
    const which = answer === right ? 'right' : 'wrong';
    const check = (budget: Partial<Budget>): Answer => linearizable(history, model, { budget, evidence: true });
    return { name: `${name}, ${which}`, check, slackSteps: 2 * history.length };
  }),
);

const BY_TIME: readonly string[] = ['eventual', 'regular', 'bounded-staleness', 'safe'];
const levels = (['atomic', 'replicas'] as const).flatMap((store) => {
  const history = weakHistory({ operations: 30, processes: 3, keys: 2, store, lastReads: 1 }, 7);
  return CONSISTENCY_LEVELS.map((level): Checked => {
    const check = (budget: Partial<Budget>): Answer => consistency(history, kv, { levels: [level], budget });
    return {
      name: `${level}, ${store}`,
      check,
      slackSteps: 200,
      byLists: store === 'replicas' || BY_TIME.includes(level),
    };
  });
});

/** Uses `kvText`, whose keys start empty. */
const texts = (shaped: HistoryShape): HistoryEvent[] =>
  randomHistory(shaped, 3).map((event) =>
    event.type === 'ok' && event.f === 'read' ? { ...event, value: event.value ?? '' } : event,
  );
const asTexts = (wrong: boolean): HistoryEvent[] =>
  texts({ operations: 40, processes: 3, names: ['read', 'append'], values: 0, keys: 2 }).map((event) =>
    wrong && event.type === 'ok' && event.f === 'read' && event.process === 1 ? { ...event, value: '' } : event,
  );
const anyModel = [false, true].map((wrong): Checked => {
  const history = asTexts(wrong);
  const check = (budget: Partial<Budget>): Answer => consistency(history, kvText, { levels: ['sequential'], budget });
  return { name: `sequential on strings, ${wrong ? 'invalid' : 'valid'}`, check, slackSteps: 200 };
});

const shape = { seed: 3, processes: 4, transactions: 16, keys: 3, stepsMax: 3 } as const;
const isolation = (['list-append', 'rw-register'] as const).flatMap((kind) =>
  (['serial', 'careless'] as const).flatMap((mode): Checked[] => {
    const history = simulate({ ...shape, kind, mode });
    const weak = Object.keys(weakLevels) as WeakLevel[];
    return [
      {
        name: `transactions of ${kind}, ${mode}`,
        check: (budget) => transactions(history, { budget, consistency: 'all' }),
        slackSteps: 100,
        bySight: mode === 'careless',
      },
      ...weak.map((level) => ({
        name: `${level} of ${kind}, ${mode}`,
        check: (budget: Partial<Budget>): Answer => transactions(history, { consistency: level, budget }),
        slackSteps: 300,
        bySight: mode === 'careless',
      })),
    ];
  }),
);

const traces = properties.map((one): Checked => ({ ...one, slackSteps: 10 }));

const GROWING = [0, 1, 30, 200, 1_000, 8_000, 100_000, 16_777_216];
// Small tables are built in full before they are charged to the budget.
const SLACK_BYTES = 24_000;

describe.each([...objects, ...levels, ...anyModel, ...isolation, ...traces])(
  '$name',
  ({ check, slackSteps, bySight = false, byLists = bySight }) => {
    const whole = check({});

    test('is undecided with a small step budget, and gives the same verdict with any sufficient budget', () => {
      for (const steps of GROWING) {
        const found = check({ steps });
        expect([whole.verdict, 'undecided']).toContain(found.verdict);
        expect(found.steps).toBeLessThanOrEqual(steps + slackSteps);
        if (steps === 0 && !bySight) expect(found.verdict).toBe('undecided');
      }
      expect(check({ steps: GROWING.at(-1) as number })).toEqual(whole);
    });

    test('is undecided with a small memory budget, and gives the same verdict with any sufficient budget', () => {
      for (const memoryBytes of GROWING) {
        const found = check({ memoryBytes });
        expect([whole.verdict, 'undecided']).toContain(found.verdict);
        expect(found.memoryBytes).toBeLessThanOrEqual(memoryBytes + SLACK_BYTES);
        if (memoryBytes === 0 && !byLists) expect(found.verdict).toBe('undecided');
      }
      expect(check({ memoryBytes: GROWING.at(-1) as number })).toEqual(whole);
    });
  },
);

test('the checks above include both ok and violation', () => {
  for (const all of [objects, levels, anyModel, isolation, traces]) {
    const verdicts = new Set(all.map(({ check }) => check({}).verdict));
    expect(verdicts.has('ok') && verdicts.has('violation')).toBe(true);
  }
});

test('each trace property gets the expected verdict, and reports when its budget runs out', () => {
  for (const { name, check } of properties) {
    expect([name, check({}).verdict]).toEqual([name, name.endsWith('satisfied') ? 'ok' : 'violation']);
    const found = check({ steps: 20 });
    expect(found).toMatchObject({ verdict: 'undecided', exhausted: 'steps', events: [] });
    expect(found.says).toMatch(/^the step budget ran out after \d+ steps and 0\.0 MB$/);
  }
  // The budget may also run out on the very last event.
  const last = leaderUniqueness([{ node: 'a', term: 1 }], { budget: { memoryBytes: 0 } });
  expect(last).toMatchObject({ verdict: 'undecided', exhausted: 'memory' });
});

describe('reported resource use and progress', () => {
  const hard = weakHistory({ operations: 60, processes: 6, keys: 3, store: 'atomic' }, 1);

  test('a level gets the same verdict alone as together with others', () => {
    for (const steps of [100, 1_000, 10_000]) {
      const all = consistency(hard, kv, { budget: { steps } });
      for (const one of all.levels) {
        if (one.follows !== undefined) continue;
        const [alone] = consistency(hard, kv, { budget: { steps }, levels: [one.level] }).levels;
        expect(alone).toEqual(one);
      }
    }
  });

  test("every saturation round of every client's view is charged", () => {
    const processes = 3;
    const history = weakHistory({ operations: 30, processes, keys: 2, store: 'atomic', lastReads: 1 }, 7);
    for (const level of ['pram', 'causal'] as const) {
      const { verdict, steps } = consistency(history, kv, { levels: [level] });
      expect([level, verdict]).toEqual([level, 'ok']);
      expect(steps).toBeGreaterThan(processes * 2 * 30);
      // By comparison, weak-causal makes a single pass over the history.
      expect(steps).toBeGreaterThan(2 * consistency(history, kv, { levels: ['weak-causal'] }).steps);
    }
  });

  test('one key without a valid order decides a history that is too hard to search whole', () => {
    const events: HistoryEvent[] = [];
    const add = (process: number, f: string, key: string, input: Value, output: Value): void => {
      const at = events.length;
      events.push({ index: at, time: at, type: 'invoke', process, f, key, value: input });
      events.push({ index: at + 1, time: at + 1, type: 'ok', process, f, key, value: output });
    };
    for (let i = 0; i < 60; i++) add(i % 6, 'append', `k${i % 5}`, `${i}`, `${i}`);
    add(0, 'append', 'x', 'a', 'a');
    add(0, 'read', 'x', null, '');
    const [level] = consistency(events, kvText, { levels: ['sequential'], budget: { steps: 5_000 } }).levels;
    expect(level).toMatchObject({ verdict: 'violation', evidence: { pattern: 'NoOrder' } });
    expect(level?.evidence?.operations).toHaveLength(2);
  });

  test('a linearizable history is quickly found to be sequential', () => {
    const shaped = { operations: 200, processes: 8, names: ['read', 'append'], values: 0, keys: 4 } as const;
    const budget = { steps: 100_000 };
    expect(consistency(texts(shaped), kvText, { levels: ['sequential'], budget }).verdict).toBe('ok');
  });

  test('vector clocks for many sessions are charged to the budget', () => {
    const history = simulate({ ...shape, processes: 200, transactions: 200, kind: 'rw-register', mode: 'serial' });
    expect(transactions(history, { consistency: 'causal' }).memoryBytes).toBeGreaterThan(100_000);
  });

  test("an undecided search reports its longest order and each client's next operation", () => {
    const history = asTexts(true);
    const result = consistency(history, kvText, { levels: ['sequential'], budget: { steps: 400 } });
    const [level] = result.levels;
    expect(level).toMatchObject({ verdict: 'undecided', unjudged: 'steps', longest: { of: 40 } });
    expect(level?.longest?.operations).toBeGreaterThan(0);
    expect(level?.longest?.waiting.every((id) => history[id]?.type === 'invoke')).toBe(true);
    expect(formatConsistency(result)).toMatch(
      /^\? sequential undecided: the step budget ran out after \d+ steps and 0\.0 MB; the longest order found has \d+ of 40/,
    );
  });

  test('an undecided transaction check reports the graph size and the decided levels', () => {
    const history = simulate({ ...shape, kind: 'list-append', mode: 'serial' });
    const result = transactions(history, { budget: { memoryBytes: 2_000 } });
    expect(result).toMatchObject({ verdict: 'undecided', exhausted: 'memory', graph: { complete: false } });
    expect(formatTransactions(result)).toContain(
      `dependency graph: 16 transactions and ${result.graph.edges} edges; more edges did not fit in the memory budget\n  undecided: `,
    );
  });

  test('the search allocates no table that exceeds the memory budget', () => {
    const history = randomHistory({ operations: 2_000, processes: 5, names: ['read', 'write', 'cas'], values: 3 }, 1);
    for (const memoryBytes of [1_000, 100_000]) {
      const result = linearizable(history, kv, { budget: { memoryBytes } });
      if (result.verdict === 'undecided') expect(result.exhausted).toBe('memory');
      expect(result.memoryBytes).toBeLessThanOrEqual(memoryBytes + SLACK_BYTES);
    }
  });

  test('evidence is minimized as far as the budget allows, and stays sound', () => {
    const world = worlds['queue, unique values']!;
    const history = crowdHistory(world, { operations: 300, clients: 4, lieAt: 200 }, 1);
    const sizes = [300, 700, 50_000].map((steps) => {
      const result = linearizable(history, queue, { budget: { steps }, evidence: true });
      expect(result.verdict).toBe('violation');
      expect(result.steps).toBeLessThanOrEqual(steps);
      expect(certificateFault(history, queue, result)).toBeUndefined();
      return result.keys[0]?.evidence?.part.length ?? 0;
    });
    expect(sizes[0]).toBeGreaterThan(10 * (sizes.at(-1) as number));
  });
});
