import { describe, expect, it } from 'vitest';
import { LNKD_SSD, sampleModel, visibleAfter } from '../../../scenarios/quorum/experiments/latency-legs.js';
import { PBS_SETTINGS, type PbsSetting } from '../../../scenarios/quorum/experiments/pbs-published.js';
import { pbs, pbsReport } from '../../../scenarios/quorum/experiments/pbs.js';
import { ring } from '../../../scenarios/quorum/experiments/ring.js';
import type { ExperimentReport } from '../../../harness/index.js';

function context(settings: Record<string, number>, seed = '1') {
  return { seed, settings, progress: () => undefined };
}

const failing = ({ comparisons }: ExperimentReport): string[] =>
  comparisons.filter(({ holds }) => !holds).map(({ name, measured }) => `${name}: ${measured}`);

describe('quorum/ring', () => {
  it('matches the formulas, using fewer rings and wider intervals', () => {
    const report = ring.run(context({ rings: 8 }));
    expect(failing(report)).toEqual([]);
    expect(report.comparisons).toHaveLength(5 * 3 + 6 + 6 * 3);
  });
});

describe('quorum/pbs', () => {
  it('matches the published results, using fewer writes and wider intervals', () => {
    const report = pbs.run(context({ writes: 500 }));
    expect(failing(report)).toEqual([]);
    expect(report.comparisons).toHaveLength(3 + 4 * 3 + 6 + 3 + 7 + 7);
  });

  it('gives the same result for the same seed, and a different one for another seed', () => {
    const digest = (seed: string): string => pbsReport(PBS_SETTINGS.slice(1, 2), context({ writes: 50 }, seed)).digest;
    const first = digest('1');
    expect(digest('1')).toBe(first);
    expect(digest('2')).not.toBe(first);
  });

  it('detects a mismatch from an extra acknowledgement or different disks', () => {
    const [ssd, , disk] = PBS_SETTINGS as readonly [PbsSetting, PbsSetting, PbsSetting, PbsSetting];
    const others: readonly PbsSetting[] = [
      { ...ssd, w: 2 },
      { ...disk, legs: LNKD_SSD },
    ];
    const wrong = failing(pbsReport(others, context({ writes: 1_000 })));
    expect(wrong.some((name) => name.startsWith('LNKD-SSD R=1 W=1: p99.9 write latency'))).toBe(true);
    expect(wrong.some((name) => name.startsWith('LNKD-DISK R=1 W=1: immediate reads'))).toBe(true);
  });

  it('the model predicts fresh reads for constant latencies and for intersecting quorums', () => {
    const constant = { constant: 1_000 };
    const legs = { w: constant, a: constant, r: constant, s: constant };
    expect(visibleAfter(sampleModel(legs, { n: 3, r: 1, w: 1 }, 100, '1'), 0)).toBe(1);
    expect(visibleAfter(sampleModel(LNKD_SSD, { n: 3, r: 2, w: 2 }, 2_000, '1'), 0)).toBe(1);
    // If the other replicas are infinitely slow, only one of the three has the write immediately.
    const slow = {
      w: {
        mixture: [
          { weight: 1, of: constant },
          { weight: 2, of: { constant: 9_000_000 } },
        ],
      },
      a: constant,
      r: constant,
      s: constant,
    };
    const found = visibleAfter(sampleModel(slow, { n: 3, r: 1, w: 1 }, 20_000, '1'), 0);
    // The number k of fast replicas is binomially distributed. The first replica to reply is a fast one with
    // probability k/3.
    const p = 1 / 3;
    const expected = p + (1 - p) * (1 - p) * (1 - p);
    expect(Math.abs(found - expected)).toBeLessThan(0.02);
  });
});
