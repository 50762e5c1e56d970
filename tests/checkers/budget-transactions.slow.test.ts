import { expect, test } from 'vitest';
import { transactions, type IsolationLevel, type IsolationVerdict } from '../../checkers/index.js';
import { SOAK } from './soak.js';
import { simulate } from './transactions-stores.js';

const GROWING = Array.from({ length: 45 }, (_, i) => Math.round(10 * 1.25 ** i));

test.each(['list-append', 'rw-register'] as const)(
  '%s: a larger budget reaches every verdict that a smaller one does',
  (kind) => {
    const settled = { ok: 0, violation: 0, undecided: 0 };
    const changed: unknown[] = [];
    for (const mode of ['serial', 'careless', 'snapshots'] as const) {
      for (let seed = 0; seed < 8 * SOAK; seed++) {
        const size = seed % 2 === 0 ? 16 : 60;
        const history = simulate({ seed, processes: 4, transactions: size, keys: 3, stepsMax: 3, kind, mode });
        const known = new Map<IsolationLevel, IsolationVerdict['verdict']>();
        for (const steps of GROWING) {
          for (const { level, verdict } of transactions(history, { budget: { steps }, consistency: 'all' }).levels) {
            const before = known.get(level) ?? 'undecided';
            if (before !== 'undecided' && verdict !== before)
              changed.push({ mode, seed, steps, level, before, verdict });
            known.set(level, verdict);
            settled[verdict]++;
          }
        }
      }
    }
    expect(changed).toEqual([]);
    expect(Math.min(...Object.values(settled))).toBeGreaterThan(200);
  },
);
