import { describe, expect, it } from 'vitest';
import type { AnyProtocol } from '../../../engine/index.js';
import { changRoberts } from '../../../protocols/chang-roberts/protocol.js';
import { bullyComplexity } from '../../../scenarios/bully/experiments/complexity.js';
import { floodMaxComplexity } from '../../../scenarios/flood-max/experiments/complexity.js';
import { Mean, type Bench } from '../../../harness/experiment/measure.js';
import { harmonic, placement, ringMessages } from '../../../scenarios/chang-roberts/experiments/rings.js';
import {
  changRobertsComplexity,
  changRobertsRing,
  lcrComplexity,
  ringReport,
  type Ring,
} from '../../../scenarios/chang-roberts/experiments/ring-complexity.js';
import type { Experiment, ExperimentReport } from '../../../harness/index.js';

function report(experiment: Experiment, settings: Record<string, number>, seed = '1'): ExperimentReport {
  return experiment.run({ seed, settings, progress: () => undefined });
}

const small = [
  [changRobertsComplexity, { placements: 60 }, 5 * 4],
  [lcrComplexity, { placements: 12 }, 5 * 5],
  [floodMaxComplexity, { placements: 2 }, 7 * 4 * 3],
  [bullyComplexity, { cases: 15 }, 5 * 5 + 2 * 5],
] as const;

describe.each(small)('$name', (experiment, settings, comparisons) => {
  it('measures the values that the formulas predict', () => {
    const { comparisons: made, tables } = report(experiment, settings);
    expect(made).toHaveLength(comparisons);
    expect(made.filter(({ holds }) => !holds)).toEqual([]);
    expect(tables.every(({ rows, columns }) => rows.every((row) => row.length === columns.length))).toBe(true);
  });
});

describe('experiments', () => {
  it('are reproducible with the same seed and differ with another', () => {
    const digest = (seed: string): string => report(changRobertsComplexity, { placements: 2 }, seed).digest;
    expect(digest('1')).toBe(digest('1'));
    expect(digest('1')).not.toBe(digest('2'));
  });

  it('detect an algorithm that sends too many messages', () => {
    const repeating: AnyProtocol = {
      ...changRoberts,
      onMessage: {
        ...changRoberts.onMessage,
        // Process 2 sends itself an extra message whenever it discards a number, which is wasteful but safe.
        Election(node, message, from) {
          const own = node.durable.identity!;
          if (message.number < own && own === 2) node.send(node.id, { type: 'Elected', number: own });
          changRoberts.onMessage.Election(node, message, from);
        },
      } satisfies typeof changRoberts.onMessage,
    };
    const wasteful: Ring = {
      ...changRobertsRing,
      elect: (bench, identities, seed) =>
        changRobertsRing.elect(
          { ...bench, run: (config) => bench.run({ ...config, protocol: repeating }) } as Bench,
          identities,
          seed,
        ),
    };
    const context = { seed: '1', settings: { placements: 40 }, progress: () => undefined };
    const holds = ({ comparisons }: ExperimentReport): boolean => comparisons.every((comparison) => comparison.holds);
    expect(holds(ringReport(changRobertsRing, context))).toBe(true);
    expect(holds(ringReport(wasteful, context))).toBe(false);
  });
});

describe('helpers behind the measurements', () => {
  it('ringMessages: each number travels until it meets a larger one', () => {
    expect(ringMessages([1, 2, 3, 4])).toBe(7);
    expect(ringMessages([4, 3, 2, 1])).toBe(10);
    expect(ringMessages([2, 4, 1, 3])).toBe(1 + 4 + 1 + 2);
    expect(ringMessages([1])).toBe(1);
  });

  it('the mean over all placements of six numbers is exactly 6·H₆', () => {
    const all = permutations([1, 2, 3, 4, 5, 6]);
    expect(all).toHaveLength(720);
    const sum = all.reduce((total, numbers) => total + ringMessages(numbers), 0);
    expect(sum / 720).toBeCloseTo(6 * harmonic(6), 10);
  });

  it('placements are uniformly distributed permutations', () => {
    const counts = new Map<string, number>();
    for (let i = 0; i < 2400; i++) {
      const numbers = placement('7', String(i), 4);
      expect([...numbers].sort((a, b) => a - b)).toEqual([1, 2, 3, 4]);
      counts.set(numbers.join(), (counts.get(numbers.join()) ?? 0) + 1);
    }
    expect(counts.size).toBe(24);
    // A χ² statistic with 23 degrees of freedom exceeds 49.7 with probability 0.001.
    const chiSquare = [...counts.values()].reduce((sum, count) => sum + (count - 100) ** 2 / 100, 0);
    expect(chiSquare).toBeLessThan(49.7);
  });

  it('computes means and confidence intervals', () => {
    const mean = new Mean();
    for (const value of [2, 4, 4, 4, 5, 5, 7, 9]) mean.add(value);
    expect(mean.mean).toBeCloseTo(5, 12);
    expect(mean.margin(1)).toBeCloseTo(Math.sqrt(32 / 7 / 8), 12);
  });
});

function permutations(numbers: readonly number[]): number[][] {
  if (numbers.length <= 1) return [[...numbers]];
  return numbers.flatMap((first) => permutations(numbers.filter((n) => n !== first)).map((rest) => [first, ...rest]));
}
