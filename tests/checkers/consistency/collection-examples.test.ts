import { describe, expect, test } from 'vitest';
import {
  appendList,
  consistency,
  counter,
  formatConsistency,
  set,
  type AnyModel,
  type ConsistencyLevel,
} from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';

/**
 * Builds a sequential history from steps such as `add 1`, `remove 1`, `contains 1 → false` and `read → 1 2`. A trailing
 * `…` marks an operation that never completes.
 */
type Step = readonly [process: number, text: string];

function historyOf(steps: readonly Step[]): HistoryEvent[] {
  const events: Omit<HistoryEvent, 'index' | 'time'>[] = [];
  for (const [process, text] of steps) {
    const [asked, answer] = text.split(' → ');
    const [f, argument] = asked!.split(' ') as [string, string | undefined];
    const input = argument === undefined ? null : Number(argument);
    const event = { process, f, key: 'x' } as const;
    events.push({ ...event, type: 'invoke', value: input });
    if (text.endsWith('…')) continue;
    events.push({ ...event, type: 'ok', value: f === 'read' || f === 'contains' ? valueOf(answer ?? '') : input });
  }
  return events.map((event, index) => ({ ...event, index, time: 1000 * index }));
}

function valueOf(answer: string): Value {
  if (answer === 'true' || answer === 'false') return answer === 'true';
  if (answer.startsWith('Σ')) return Number(answer.slice(1));
  return answer === '' ? [] : answer.split(' ').map(Number);
}

type Planted = readonly [
  says: string,
  model: AnyModel,
  breaks: Partial<Record<ConsistencyLevel, string>>,
  steps: readonly Step[],
  right: Step,
  wrong: Step,
];

const PLANTED: readonly Planted[] = [
  [
    'a set loses an add',
    set,
    { eventual: 'Diverged', safe: 'StaleRead' },
    [[1, 'add 1']],
    [2, 'read → 1'],
    [2, 'read → '],
  ],
  [
    'a set contains an element that was never added',
    set,
    { eventual: 'ThinAirRead', 'weak-causal': 'ThinAirRead', 'bounded-staleness': 'ThinAirRead' },
    [[1, 'add 1']],
    [2, 'read → 1'],
    [2, 'read → 1 7'],
  ],
  [
    'a set contains an element twice',
    set,
    { 'monotonic-reads': 'ThinAirRead' },
    [[1, 'add 1']],
    [2, 'read → 1'],
    [2, 'read → 1 1'],
  ],
  [
    'a client loses an element that it had seen',
    set,
    {
      'monotonic-reads': 'InitialAfterWrite',
      'strong-eventual': 'InitialAfterWrite',
      'weak-causal': 'WriteCOInitRead',
    },
    [
      [1, 'add 1 …'],
      [2, 'read → 1'],
    ],
    [2, 'contains 1 → true'],
    [2, 'contains 1 → false'],
  ],
  [
    'a client misses its own add',
    set,
    { 'read-your-writes': 'InitialAfterWrite' },
    [[1, 'add 1']],
    [1, 'read → 1'],
    [1, 'read → '],
  ],
  [
    "a client's second add is seen without its first",
    set,
    { 'monotonic-writes': 'InitialAfterWrite', 'weak-causal': 'WriteCOInitRead' },
    [
      [1, 'add 1'],
      [1, 'add 2'],
    ],
    [2, 'read → 1 2'],
    [2, 'read → 2'],
  ],
  [
    'an add is seen without the add that it depends on',
    set,
    { 'writes-follow-reads': 'InitialAfterWrite', 'weak-causal': 'WriteCOInitRead' },
    [
      [1, 'add 1 …'],
      [2, 'read → 1'],
      [2, 'add 2'],
    ],
    [3, 'read → 2 1'],
    [3, 'read → 2'],
  ],
  [
    'two clients read the elements in different orders',
    appendList,
    { 'causal-convergence': 'CyclicCF', 'strong-eventual': 'CyclicOrder' },
    [
      [1, 'append 1 …'],
      [2, 'append 2 …'],
      [3, 'read → 1 2'],
    ],
    [4, 'read → 1 2'],
    [4, 'read → 2 1'],
  ],
  [
    'a new element is inserted before one that was already read',
    appendList,
    { pram: 'CyclicHB' },
    [
      [1, 'append 1 …'],
      [2, 'append 2 …'],
      [3, 'read → 1'],
    ],
    [3, 'read → 1 2'],
    [3, 'read → 2 1'],
  ],
  [
    'a list contains an element more often than it was appended',
    appendList,
    { eventual: 'ThinAirRead' },
    [[1, 'append 1']],
    [2, 'read → 1'],
    [2, 'read → 1 1'],
  ],
  [
    'a counter loses an increment',
    counter,
    { eventual: 'Diverged' },
    [
      [1, 'add 1'],
      [2, 'add 1'],
    ],
    [3, 'read → Σ2'],
    [3, 'read → Σ1'],
  ],
  [
    'a counter includes an amount that was never added',
    counter,
    { 'monotonic-reads': 'ThinAirRead' },
    [[1, 'add 2']],
    [1, 'read → Σ2'],
    [1, 'read → Σ3'],
  ],
  [
    'an indeterminate increment is counted and then disappears',
    counter,
    { eventual: 'Diverged' },
    [
      [1, 'add 1 …'],
      [2, 'read → Σ1'],
    ],
    [3, 'read → Σ1'],
    [3, 'read → Σ0'],
  ],
  [
    'a counter decreases',
    counter,
    { 'monotonic-reads': 'MissingUpdates', 'strong-eventual': 'MissingUpdates' },
    [
      [1, 'add 1 …'],
      [2, 'read → Σ1'],
    ],
    [2, 'read → Σ1'],
    [2, 'read → Σ0'],
  ],
  [
    'a client misses its own increment',
    counter,
    { 'read-your-writes': 'MissingUpdates' },
    [[1, 'add 1']],
    [1, 'read → Σ1'],
    [1, 'read → Σ0'],
  ],
];

describe('one wrong result violates the level, and the correct result does not', () => {
  test.each(PLANTED)('%s', (_, model, breaks, steps, right, wrong) => {
    expect(consistency(historyOf([...steps, right]), model).verdict).toBe('ok');
    for (const [level, pattern] of Object.entries(breaks)) {
      const [found] = consistency(historyOf([...steps, wrong]), model, { levels: [level as ConsistencyLevel] }).levels;
      expect([level, found?.verdict, found?.evidence?.pattern]).toEqual([level, 'violation', pattern]);
    }
  });
});

test('the evidence is small even among many unrelated operations', () => {
  const others = Array.from({ length: 300 }, (_, i): Step => [10 + (i % 5), `add ${100 + i}`]);
  const all = others.map(([, text]) => text.slice(4)).join(' ');
  const steps: readonly Step[] = [...others, [1, 'add 1'], [1, 'add 2'], [3, `read → ${all}`], [2, `read → ${all} 2`]];
  for (const level of ['monotonic-writes', 'weak-causal', 'pram'] as const) {
    const [found] = consistency(historyOf(steps), set, { levels: [level] }).levels;
    expect(found?.evidence?.operations.map(({ text }) => text)).toEqual(['add x 1', 'add x 2', 'read x → [2]']);
    expect(found?.evidence?.minimal).toBe(true);
  }
});

test('an element that appears late is not lost', () => {
  const late = historyOf([
    [1, 'add 1'],
    [2, 'read → '],
    [1, 'read → 1'],
    [2, 'read → 1'],
  ]);
  expect(consistency(late, set, { levels: ['eventual'] }).verdict).toBe('ok');
  expect(consistency(late, set, { levels: ['eventual'], settleUs: 1000 }).verdict).toBe('violation');
});

test('a settling time detects a lost element while adds continue', () => {
  const busy = historyOf([
    [1, 'add 1'],
    [2, 'read → '],
    [1, 'add 2'],
    [2, 'read → 2'],
    [1, 'add 3'],
  ]);
  expect(consistency(busy, set, { levels: ['eventual'] }).levels[0]).toMatchObject({ unjudged: 'no-late-reads' });
  const [lost] = consistency(busy, set, { levels: ['eventual'], settleUs: 4000 }).levels;
  expect(lost?.evidence?.says).toBe(
    "p2's read x → [2] is missing add x 1, although that update had already been acknowledged",
  );
});

describe('ambiguous reads', () => {
  const removed = historyOf([
    [1, 'add 1'],
    [2, 'remove 1'],
    [1, 'read → '],
    [1, 'read → 1'],
    [2, 'read → 1'],
  ]);
  test('all clients must eventually agree on an element that was added and removed', () => {
    expect(consistency(removed, set, { levels: ['eventual'] }).verdict).toBe('ok');
    const apart = historyOf([
      [1, 'add 1'],
      [2, 'remove 1'],
      [1, 'read → 1'],
      [2, 'read → '],
    ]);
    expect(consistency(apart, set, { levels: ['eventual'] }).levels[0]?.evidence?.pattern).toBe('Diverged');
  });
  test('give undecided, unless the history is linearizable', () => {
    const result = consistency(removed, set, { levels: ['pram'] });
    expect(result.levels[0]).toMatchObject({ verdict: 'undecided', unjudged: 'hidden' });
    expect(formatConsistency(result)).toContain(
      '? pram undecided: the results do not reveal which updates each read saw',
    );
    const right = historyOf([
      [1, 'add 1'],
      [2, 'remove 1'],
      [1, 'read → '],
    ]);
    expect(consistency(right, set, { levels: ['pram'] }).verdict).toBe('ok');
  });
  test('counters with several keys or unequal amounts', () => {
    const steps: readonly Step[] = [
      [1, 'add 1'],
      [2, 'add 2'],
      [2, 'read → Σ2'],
      [3, 'read → Σ1'],
    ];
    expect(consistency(historyOf(steps), counter, { levels: ['causal'] }).levels[0]).toMatchObject({
      unjudged: 'hidden',
    });
  });
});
