import { describe, expect, it } from 'vitest';
import { registerHistory } from '../../bench/histories/register-history.js';
import { EVENT_PATTERNS } from '../../bench/suites/engine/event-patterns.js';
import { runPattern } from '../../bench/suites/engine/run-pattern.js';
import { spread } from '../../bench/timing/statistics.js';
import { linearizable, register } from '../../checkers/index.js';

describe('spread', () => {
  it('returns the median and the range', () => {
    expect(spread([9, 1, 5])).toEqual({ median: 5, min: 1, max: 9 });
    expect(spread([10, 9, 1, 2])).toEqual({ median: 5.5, min: 1, max: 10 });
    expect(() => spread([])).toThrow(RangeError);
  });
});

describe('the generated register history', () => {
  const history = registerHistory({ operations: 200, clients: 4, unknownEvery: 50, seed: 'a test' });

  it('is linearizable', () => {
    expect(history.some((event) => event.type === 'info')).toBe(true);
    expect(linearizable(history, register).verdict).toBe('ok');
  });

  it('is not linearizable if a read returns a value that was never written', () => {
    const read = history.findLast((event) => event.type === 'ok' && event.f === 'read');
    const spoilt = history.map((event) => (event === read ? { ...event, value: 1_000_000 } : event));
    expect(linearizable(spoilt, register).verdict).toBe('violation');
  });
});

describe("the engine's suite", () => {
  it.each(EVENT_PATTERNS)('runs the requested number of events of $name, in both modes', (pattern) => {
    for (const mode of ['bare', 'all-in'] as const) {
      const { events, result } = runPattern(pattern, pattern.roundsFor(20_000), mode);
      expect(events).toBe(20_000);
      expect(result.trace === null).toBe(mode === 'bare');
    }
  });
});
