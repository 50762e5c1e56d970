import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { transactions, type IsolationLevel } from '../../../checkers/index.js';
import { SOAK } from '../soak.js';
import { simulate, type StoreMode, type Workload } from '../transactions-stores.js';

describe('correct stores', () => {
  const promises: readonly [StoreMode, IsolationLevel][] = [
    ['serial', 'strict-serializable'],
    ['snapshots', 'strong-snapshot-isolation'],
    ['stale-snapshots', 'snapshot-isolation'],
    ['read-committed', 'strong-read-committed'],
    ['read-committed', 'monotonic-atomic-view'],
    ['read-uncommitted', 'strong-read-uncommitted'],
  ];
  const larger = fc.record({
    seed: fc.integer(),
    kind: fc.constantFrom('list-append' as const, 'rw-register' as const),
    transactions: fc.integer({ min: 5, max: 60 }),
    processes: fc.integer({ min: 2, max: 8 }),
    keys: fc.integer({ min: 1, max: 5 }),
    stepsMax: fc.integer({ min: 1, max: 5 }),
    unanswered: fc.constantFrom(0, 1, 3),
    aborted: fc.constantFrom(0, 1),
  });
  test.each(promises)('%s satisfies %s', async (mode, level) => {
    await fc.assert(
      fc.property(larger, (workload: Omit<Workload, 'mode'>) => {
        const history = simulate({ ...workload, mode });
        expect(transactions(history, { consistency: level }).verdict).toBe('ok');
        if (mode === 'serial') expect(transactions(history, { linearizableKeys: true }).verdict).toBe('ok');
      }),
      { seed: 1, numRuns: 100 * SOAK },
    );
  });

  // Found by the property test above: an indeterminate transaction was read and then aborted.
  test('a cycle through a transaction that was read and then aborted is not a dirty write', () => {
    const workload = {
      kind: 'list-append',
      mode: 'read-uncommitted',
      transactions: 18,
      processes: 6,
      keys: 3,
    } as const;
    const history = simulate({ ...workload, seed: 30, stepsMax: 4, unanswered: 3, aborted: 1 });
    const result = transactions(history, { consistency: 'strong-read-uncommitted' });
    expect(result.counts.G0).toBeGreaterThan(0);
    expect(result.verdict).toBe('ok');
    expect(transactions(history, { consistency: 'read-committed' }).verdict).toBe('violation');
  });

  test.each([
    ['stale-snapshots', 'strong-session-snapshot-isolation'],
    ['snapshots', 'serializable'],
    ['careless', 'parallel-snapshot-isolation'],
    ['read-committed', 'read-atomic'],
    ['read-uncommitted', 'read-committed'],
  ] as const)('%s is found to violate %s', (mode, level) => {
    const shape = { kind: 'list-append', transactions: 200, processes: 6, keys: 3, stepsMax: 4, aborted: 1 } as const;
    const caught = [1, 2, 3, 4, 5].filter(
      (seed) =>
        transactions(simulate({ ...shape, mode, seed, lastRead: true }), { consistency: level }).verdict !== 'ok',
    );
    expect(caught).toEqual([1, 2, 3, 4, 5]);
  });
});
