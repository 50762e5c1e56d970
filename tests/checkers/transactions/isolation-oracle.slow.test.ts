import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../engine/index.js';
import {
  commitOrderFault,
  type CommitOrder,
  type IsolationLevel,
  type TransactionKind,
} from '../../../checkers/index.js';
import { nearlyIsolated } from './isolation-histories.js';
import { IsolationOracle, ORACLE_LEVELS, type OracleLevel } from './isolation-oracle.js';
import { chance } from '../random-history.js';
import { SOAK } from '../soak.js';

const RUNS = 800 * SOAK;
const KINDS: readonly TransactionKind[] = ['rw-register', 'list-append'];

function fault(history: HistoryEvent[], level: OracleLevel, proof: CommitOrder): string | undefined {
  return commitOrderFault(history, level as IsolationLevel, proof);
}

describe.each(KINDS)('small histories of %s', (kind) => {
  test('commitOrderFault accepts exactly the orders that the definitions allow', () => {
    const seen = new Map(ORACLE_LEVELS.map((level) => [level, { right: 0, wrong: 0, broken: 0 }]));
    const differences: unknown[] = [];
    for (let seed = 1; seed <= RUNS; seed++) {
      const history = nearlyIsolated(seed, kind);
      const oracle = new IsolationOracle(history);
      for (const level of ORACLE_LEVELS) {
        const count = seen.get(level)!;
        const right = oracle.order(level);
        if (right === undefined) count.broken++;
        else if (fault(history, level, right) !== undefined) differences.push({ seed, level, right });
        const other = changed(right ?? oracle.someOrder(), seed);
        const confirmed = oracle.confirms(level, other);
        if ((fault(history, level, other) === undefined) !== confirmed) differences.push({ seed, level, other });
        count[confirmed ? 'right' : 'wrong']++;
      }
    }
    expect(differences.slice(0, 3)).toEqual([]);
    for (const [level, { right, wrong, broken }] of seen) {
      const least = level.endsWith('read-uncommitted') ? 0.05 : 0.15;
      expect({ level, few: Math.min(right, wrong, broken) < RUNS * least }).toEqual({ level, few: false });
    }
  });
});

/** Moves one transaction or its snapshot to another position. */
function changed({ order, snapshots }: CommitOrder, seed: number): CommitOrder {
  const random = chance(seed);
  const below = (n: number): number => Math.floor(random() * n);
  const moved = [...order];
  if (random() < 0.7) moved.splice(below(order.length), 0, ...moved.splice(below(order.length), 1));
  const taken = order.map((_, at) => (random() < 0.8 ? (snapshots?.[at] ?? at) : below(at + 1)));
  return { order: moved, snapshots: taken };
}
