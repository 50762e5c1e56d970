import { describe, expect, it } from 'vitest';
import { frequencyInterval, medianInterval } from '../../harness/experiment/binomial.js';
import { wilson, Z_95 } from '../../harness/statistics.js';
import { electionTrial, type ElectionTrial } from '../../scenarios/raft/experiments/election-trial.js';
import type { ExperimentReport } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { NIGHTLY } from '../optional.js';

function report(name: string, settings: Readonly<Record<string, number>>, seed = '1'): ExperimentReport {
  const experiment = scenarioNamed(name);
  if (experiment.kind !== 'experiment') throw new Error(`${name} is a scenario`);
  expect(Object.keys(experiment.settings).sort()).toEqual(Object.keys(settings).sort());
  return experiment.run({ seed, settings, progress: () => undefined });
}

const failing = ({ comparisons }: ExperimentReport): string[] =>
  comparisons.filter(({ holds }) => !holds).map(({ name, measured }) => `${name}: ${measured}`);

describe('raft/election-times', () => {
  const FEW = { runs: 100, splitRuns: 400 };

  it('matches the thesis when run with fewer crashes and wider tolerances', NIGHTLY, () => {
    const measured = report('raft/election-times', FEW);
    expect(failing(measured)).toEqual([]);
    expect(measured.comparisons.length).toBe(9);
    expect(measured.runs).toBeGreaterThan(3 * 400 + 6 * 100);
  });

  it('depends only on the seed', () => {
    const few = { runs: 5, splitRuns: 5 };
    const { digest } = report('raft/election-times', few);
    expect(report('raft/election-times', few).digest).toBe(digest);
    expect(report('raft/election-times', few, '2').digest).not.toBe(digest);
  });
});

describe('an election trial', () => {
  const lan: ElectionTrial = {
    seed: '1',
    nodes: 5,
    heartbeatMs: 75,
    timeoutMsMin: 150,
    timeoutMsMax: 155,
    request: { constant: 2_000 },
    reply: { constant: 13_000 },
    shortLogs: ['n4', 'n5'],
    crashAt: 0.5,
    patienceMs: 10_000,
  };
  const downtimesMs = (changes: Partial<ElectionTrial>): number[] =>
    Array.from({ length: 40 }, (_, seed) => {
      const { electedAt, crashedAt } = electionTrial({ ...lan, seed: `${seed}`, ...changes });
      return electedAt === null ? Infinity : (electedAt - crashedAt) / 1000;
    }).sort((a, b) => a - b);

  it('elects no leader if all timeouts are equal', () => {
    expect(electionTrial({ ...lan, timeoutMsMax: 150 })).toMatchObject({ electedAt: null, electedTerm: null });
  });

  it('takes several seconds if requests and replies each take half of the 15 ms round trip', () => {
    expect(downtimesMs({ request: { constant: 7_500 }, reply: { constant: 7_500 } })[20]).toBeGreaterThan(600);
    expect(downtimesMs({})[20]).toBeLessThan(350);
  });

  it('takes longer if two followers have short logs than if all logs are complete', () => {
    const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length;
    const wide = { timeoutMsMax: 300 };
    expect(mean(downtimesMs(wide))).toBeGreaterThan(mean(downtimesMs({ ...wide, shortLogs: [] })) + 5);
  });

  it('throws if the first leader cannot be elected', () => {
    expect(() => electionTrial({ ...lan, shortLogs: ['n3', 'n4', 'n5'] })).toThrow('n1 was not elected in term 1');
  });
});

describe('two-generals/loss-against-confidence', () => {
  it('matches p^k and the formulas derived from it', () => {
    const measured = report('two-generals/loss-against-confidence', { runs: 200 });
    expect(failing(measured)).toEqual([]);
    expect(measured.runs).toBe(27 * 200);
  });

  it('gives the same result for the same seed', () => {
    const digest = (): string => report('two-generals/loss-against-confidence', { runs: 3 }).digest;
    expect(digest()).toBe(digest());
  });
});

describe('intervals', () => {
  it('the Wilson interval satisfies its definition', () => {
    const z2 = Z_95 * Z_95;
    expect(wilson(0, 10, Z_95).from).toBe(0);
    expect(wilson(0, 10, Z_95).to).toBeCloseTo(z2 / (10 + z2), 12);
    expect(wilson(10, 10, Z_95).to).toBeCloseTo(1, 12);
    // At each bound of the interval, the observed frequency is exactly z standard deviations from that probability.
    const { from, to } = wilson(30, 100, Z_95);
    for (const p of [from, to]) expect(Math.abs(0.3 - p) / Math.sqrt((p * (1 - p)) / 100)).toBeCloseTo(Z_95, 9);
  });

  it('a frequency interval is exact if successes are rare, and mirrored if failures are rare', () => {
    // Poisson approximation for 1,000 trials at 0.1%: P(X > 6) = 8e-5, P(X > 7) = 1e-5, and P(X = 0) = 37%.
    expect(frequencyInterval(0.001, 1000)).toEqual({ from: 0, to: 0.007 });
    const { from, to } = frequencyInterval(0.999, 1000);
    expect(from).toBeCloseTo(0.993, 12);
    expect(to).toBe(1);
    // Test both sides of the switch to the normal approximation.
    const [exact, bell] = [frequencyInterval(0.1, 1110), frequencyInterval(0.1, 1112)];
    expect(exact.from).toBeCloseTo(bell.from, 2);
    expect(exact.to).toBeCloseTo(bell.to, 2);
  });

  it('the median interval uses order statistics', () => {
    const sorted = Array.from({ length: 100 }, (_, i) => i + 1);
    // The ranks 50 ± 9.8 round outwards to the 40th and the 61st value.
    expect(medianInterval(sorted, Z_95)).toEqual({ from: 40, to: 61 });
  });
});
