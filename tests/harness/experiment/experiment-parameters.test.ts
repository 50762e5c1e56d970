import { describe, expect, it } from 'vitest';
import { quantileInterval } from '../../../harness/experiment/binomial.js';
import { Bench, Mean } from '../../../harness/experiment/measure.js';
import { distributionText } from '../../../harness/experiment/parameter-text.js';
import { LNKD_DISK, sampleModel } from '../../../scenarios/quorum/experiments/latency-legs.js';
import { measureVisibility } from '../../../scenarios/quorum/experiments/measure-visibility.js';
import { againstModel, latenciesAgainstModel } from '../../../scenarios/quorum/experiments/pbs-model.js';
import { PBS_SETTINGS } from '../../../scenarios/quorum/experiments/pbs-published.js';
import { pbs } from '../../../scenarios/quorum/experiments/pbs.js';
import { electionTimes } from '../../../scenarios/raft/experiments/election-times.js';
import { sampleSplits, splitProbability } from '../../../scenarios/raft/experiments/split-votes.js';
import { readSettings } from '../../../harness/experiment/read-settings.js';
import type { Distribution } from '../../../engine/index.js';
import type { Experiment, ExperimentReport, Settings } from '../../../harness/index.js';

function run(experiment: Experiment, settings: Settings): ExperimentReport {
  return experiment.run({ seed: '1', ...readSettings(experiment, settings), progress: () => undefined });
}

const failing = ({ comparisons }: Pick<ExperimentReport, 'comparisons'>): string[] =>
  comparisons.filter(({ holds }) => !holds).map(({ name }) => name);
const compared = ({ comparisons }: ExperimentReport): string => comparisons.map(({ name }) => name).join('\n');

describe('the settings of an experiment', () => {
  it.each<Settings>([
    { latency: '{ exponential: { mean: 5ms } }' },
    { latency: '{"exponential":{"mean":"5000us"}}' },
    { 'latency.exponential.mean': '5ms' },
  ])('accept the distribution %j', (given) => {
    const parameters = { latency: { exponential: { mean: 5_000 } } };
    expect(readSettings(pbs, given)).toEqual({ settings: { writes: 10_000 }, parameters });
  });

  it('print a distribution in a form that can be set again', () => {
    const latency =
      '{ mixture: [{ weight: 9, of: { empirical: [[0, 0.25ms], [1, 8ms]] } }, { weight: 1, of: { pareto: { min: 2ms, alpha: 1.5 } } }], max: 900ms }';
    expect(distributionText(readSettings(pbs, { latency }).parameters['latency'] as Distribution)).toBe(latency);
  });

  it('are listed if a key is unknown', () => {
    const hint = expect.stringMatching(/^did you mean heartbeatMs\? .*runs, splitRuns, nodes, .*limitMs/) as string;
    expect(() => readSettings(electionTimes, { 'options.heartbeatMs': '5' })).toThrow(
      expect.objectContaining({ hint }),
    );
  });

  it.each<[Experiment, Settings, string]>([
    [pbs, { writes: '0' }, 'writes: expected an integer of at least 1, got "0"'],
    [pbs, { r: '4' }, 'r: expected at most n (3), the number of replicas, got 4'],
    [pbs, { latencyA: '2h' }, 'latencyA: expected a typical latency of at most 1h'],
    [pbs, { latencyW: '{ uniform: [5ms, 1ms] }' }, 'latencyW.uniform[1] is 1000'],
    [pbs, { latency: '{ unifrom: 5ms }' }, 'did you mean uniform?'],
    [pbs, { latency: '{ a' }, 'latency: cannot read "{ a"'],
    [pbs, { delays: '[1ms, -1ms]' }, 'delays.1: expected a non-negative duration'],
    [electionTimes, { nodes: '2' }, 'nodes: expected an integer from 3 to 101'],
    [electionTimes, { electionTimeoutMsMax: '100' }, 'expected at least electionTimeoutMsMin (150), got 100'],
    [electionTimes, { heartbeatMs: '150' }, 'expected less than electionTimeoutMsMin (150), got 150'],
    [electionTimes, { nodes: '4', shortLogs: '2' }, 'shortLogs: expected at most 1 for 4 nodes, got 2'],
    [electionTimes, { latency: 'ymmr' }, 'latency: expected a duration'],
  ])('reject impossible values, case %#', (experiment, given, message) => {
    expect(() => run(experiment, given)).toThrow(message);
  });
});

describe('quorum/pbs with parameters', () => {
  it('matches a probability that is known exactly, and cites no published figure', () => {
    // Each replica has the write after 1 ms or 9 s. The one that answers the read has it if it is fast, or if all four
    // are slow, because then the write is acknowledged only when all have it: 1/2 + 1/16.
    const latencyW = '{ mixture: [{ weight: 1, of: 1ms }, { weight: 1, of: 9s }] }';
    const report = run(pbs, { writes: '500', n: '4', latency: '1ms', latencyW, delays: '[9s, 0]' });
    expect(failing(report)).toEqual([]);
    expect(report.comparisons[0]!.expected).toBeCloseTo(9 / 16, 2);
    expect(report.comparisons[1]).toMatchObject({ measured: 1, expected: 1, to: 1 });
    expect(compared(report)).not.toMatch(/paper|published/);
    expect(report.parameters).toMatchObject({ n: '4', r: '1', latencyS: '1ms', delays: '[0ms, 9000ms]' });
  });

  it('is compared with the paper if the parameters are the paper’s', () => {
    const report = run(pbs, { writes: '500', latencyW: 'lnkd-disk', delays: '5ms' });
    expect(failing(report)).toEqual([]);
    expect(report.comparisons[0]).toMatchObject({ expected: 0.439 });
  });

  it('detects a protocol that waits for more acknowledgements than the model', () => {
    const setting = { ...PBS_SETTINGS[2]!, ts: [0], w: 2 };
    const counts = measureVisibility(new Bench({ progress: () => undefined }), setting, 500, '1', () => undefined);
    const model = sampleModel(LNKD_DISK, { ...setting, w: 1 }, 10_000, '1');
    const wrong = failing({ comparisons: [...againstModel(counts, model), ...latenciesAgainstModel(counts, model)] });
    expect(wrong.join('\n')).toMatch(/after 0 ms.*\n.*p50 write latency/);
  });
});

describe('raft/election-times with parameters', () => {
  const FEW = { runs: '40', splitRuns: '150' };

  it('generalizes the split-vote formula to any cluster size', () => {
    expect(splitProbability(5, 0.2)).toBeCloseTo(0.1808, 6);
    expect(splitProbability(3, 0.2)).toBeCloseTo(1 - 0.8 * 0.8, 12);
    expect(splitProbability(4, 0.2)).toBeCloseTo(1 - 0.8 * 0.8 * 0.8, 12);
    const oneWay = { constant: 30_000 };
    const cluster = { nodes: 7, timeoutMsMin: 150, timeoutMsMax: 300, heartbeatMs: 75, request: oneWay, reply: oneWay };
    const { split, open } = sampleSplits(cluster, 10_000, '1');
    expect(Math.abs(split - splitProbability(7, 0.2))).toBeLessThan(0.01);
    expect(open).toBe(0);
  });

  it('keeps the leader until the crash on a network that is slower than the heartbeats', () => {
    const slow = { nodes: '3', electionTimeoutMsMax: '600', requestLatency: '100ms', replyLatency: '20ms' };
    const report = run(electionTimes, { ...FEW, ...slow });
    expect(failing(report)).toEqual([]);
    expect(compared(report)).toBe('split votes, vs. the formula\nfirst timeout, as a fraction of the range');
    // The last heartbeat arrives at least 25 ms after the crash. A timeout and a round trip follow.
    expect(Number(report.tables[0]!.rows[0]![1])).toBeGreaterThan(25 + 150 + 120);
    expect(report.notes.join()).not.toContain('timed out just before');
  });

  it('warns of early timeouts, and uses no model if votes arrive after the next timeout', () => {
    const report = run(electionTimes, { runs: '40', splitRuns: '10', latency: '{ exponential: { mean: 90ms } }' });
    expect(compared(report)).not.toContain('split votes');
    expect(report.notes.join()).toMatch(/timed out just before the crash.*neither the model nor/);
  });

  it('is compared with the thesis only for the cluster of the thesis', () => {
    const thesis = { runs: '20', splitRuns: '1', electionTimeoutMsMax: '200' };
    expect(compared(run(electionTimes, thesis))).toContain('150–200: longest');
    for (const change of [{ nodes: '7' }, { heartbeatMs: '50' }, { replyLatency: '2ms' }, { shortLogs: '0' }])
      expect(compared(run(electionTimes, { ...thesis, ...change }))).not.toContain('150–200');
  });
});

describe('confidence intervals', () => {
  const ranks = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

  it('of a quantile use the ranks of the binomial distribution, and are open if the sample is too small', () => {
    expect(quantileInterval(ranks(100), 0.5)).toEqual({ from: 40, to: 61 });
    expect(quantileInterval(ranks(1_000), 0.99)).toEqual({ from: 983, to: 997 });
    expect(quantileInterval(ranks(1_000), 0.999)).toEqual({ from: 997, to: Infinity });
    expect(quantileInterval(ranks(3), 0.5)).toEqual({ from: 0, to: Infinity });
  });

  it('of a mean use Student’s t, and never extend below zero', () => {
    expect(Mean.of([9, 10, 11]).tell()).toBe('10.00 ± 2.48');
    expect(Mean.of([1, 2, 3]).tell()).toBe('2.00 (0.62 to 6.47)');
    expect(Mean.of([4]).tell()).toBe('4.00');
  });
});
