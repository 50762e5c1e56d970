import { describe, expect, test } from 'vitest';
import { ISOLATION_LEVELS, type TransactionKind } from '../../../checkers/index.js';
import { differenceOf } from './isolation-differences.js';
import { nearlyIsolated } from './isolation-histories.js';
import { SOAK } from '../soak.js';

const KINDS: readonly TransactionKind[] = ['rw-register', 'list-append'];

describe.each(KINDS)('small histories of %s', (kind) => {
  test('every level agrees with its definition and is proved by a commit order', () => {
    for (let seed = 1; seed <= 300 * SOAK; seed++) {
      const history = nearlyIsolated(seed, kind);
      expect([seed, differenceOf(history, ISOLATION_LEVELS)]).toEqual([seed, undefined]);
    }
  });

  test('a level gets the same verdict alone as with all levels', () => {
    for (let seed = 1; seed <= 600 * SOAK; seed++) {
      const level = ISOLATION_LEVELS[seed % ISOLATION_LEVELS.length]!;
      const history = nearlyIsolated(100_000 + seed, kind);
      expect([seed, level, differenceOf(history, [level])]).toEqual([seed, level, undefined]);
    }
  });
});
