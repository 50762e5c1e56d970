import { describe, expect, test } from 'vitest';
import { certificateFault, formatVerdict, kv, linearizable, type CheckOptions } from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { randomHistory } from '../random-history.js';

/** A history with few values and many concurrent clients, for which the search needs millions of steps. */
const hard = randomHistory(
  { operations: 300, processes: 40, keys: 1, names: ['read', 'append', 'append', 'write'], values: 4 },
  1,
);

/** Builds the operations of a key with an obvious stale read, to be placed before the other operations. */
function easy(key: string): HistoryEvent[] {
  const steps: [f: string, input: Value, output: Value][] = [
    ['write', 1, 1],
    ['write', 2, 2],
    ['read', null, 1],
  ];
  return steps.flatMap(([f, input, output]) => [
    { index: 0, time: 0, process: `client of ${key}`, type: 'invoke', f, key, value: input },
    { index: 0, time: 0, process: `client of ${key}`, type: 'ok', f, key, value: output },
  ]) as unknown as HistoryEvent[];
}

const history = [...easy('a'), ...hard, ...easy('b')].map((event, index) => ({ ...event, index }));
const check = (options: CheckOptions) => linearizable(history, kv, { evidence: true, ...options });

describe('a violation next to a key that is hard to check', () => {
  const result = check({});

  test('is reported before the hard key is decided', () => {
    expect(result.verdict).toBe('violation');
    expect(result.steps).toBeLessThan(250_000);
    expect(certificateFault(history, kv, result)).toBeUndefined();
  });
  test('does not prevent checking the easy keys', () => {
    const verdicts = result.keys.map(({ key, verdict }) => [key, verdict]);
    expect(verdicts).toEqual([
      ['a', 'violation'],
      ['k0', 'undecided'],
      ['b', 'violation'],
    ]);
  });
  test('leaves the hard key undecided, with the reason and a hint', () => {
    expect(result.keys[1]).toMatchObject({ openBecause: 'another-key-violated' });
    expect(result.keys[1]).not.toHaveProperty('exhausted');
    expect(formatVerdict(result)).toContain('key k0: not fully checked, because a violation was already found');
  });
  test('everyKey gives the hard key the whole budget', () => {
    const budget = { steps: 1_000_000 };
    const all = check({ everyKey: true, budget });
    expect(all.keys[1]).toMatchObject({ verdict: 'undecided', exhausted: 'steps' });
    expect(all.keys[1]).not.toHaveProperty('openBecause');
    expect(check({ budget }).steps).toBeLessThan(all.steps / 2);
  });
  test('a larger budget changes nothing', () => {
    expect(check({ budget: { steps: 400_000 } })).toEqual(result);
  });
});
