import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { estimateOf } from '../../../host/tasks/study/estimator/intervals.js';
import type { Measured } from '../../../host/tasks/study/measured.js';
import { readStudy } from '../../../host/tasks/study/plan.js';
import { sumUp } from '../../../host/tasks/study/results.js';
import { allowingForUnseen, twoPeaksOf } from '../../../host/tasks/study/seeds/few-values.js';
import { seedWarnings } from '../../../host/tasks/study/seeds/seed-warnings.js';

const SAMPLES = 4_000;
const SEEDS = [2, 3, 5, 10, 20, 30];
const RESOLUTION = 2 ** 30;
const uniforms = (
  await fc.sample(fc.noBias(fc.integer({ min: 1, max: RESOLUTION - 1 })), { seed: 1, numRuns: 30 * SAMPLES })
).map((integer) => integer / RESOLUTION);

/** Each distribution is given by its quantile function. A peak is 10 ms wide. */
function peaks(first: number, second: number, fractionOfSecond: number) {
  const valueAt = (u: number): number =>
    u < fractionOfSecond
      ? second - 5 + (10 * u) / fractionOfSecond
      : first - 5 + (10 * (1 - u)) / (1 - fractionOfSecond);
  return { valueAt, mean: first + fractionOfSecond * (second - first) };
}
const DISTRIBUTIONS = {
  uniform: { valueAt: (u: number) => 150 + 150 * u, mean: 225 },
  exponential: { valueAt: (u: number) => -200 * Math.log(u), mean: 200 },
  evenPeaks: peaks(200, 400, 0.5),
  rareLowPeak: peaks(400, 200, 0.25),
  rareHighPeak: peaks(200, 400, 0.1),
  rareHugePeak: peaks(200, 4_000, 0.1),
};
type Name = keyof typeof DISTRIBUTIONS;

function samplesOf(name: Name, seeds: number): number[][] {
  return Array.from({ length: SAMPLES }, (_, i) =>
    uniforms.slice(i * seeds, (i + 1) * seeds).map(DISTRIBUTIONS[name].valueAt),
  );
}

function percentOf(samples: readonly number[][], holds: (values: number[]) => boolean): number {
  return Math.round((100 * samples.filter(holds).length) / samples.length);
}

function coverage(name: Name, seeds: number, isWidened: boolean): number {
  return percentOf(samplesOf(name, seeds), (values) => {
    const plain = estimateOf(values)!;
    const { low, high } = isWidened ? allowingForUnseen(plain, seeds, { amount: plain.mean, max: Infinity }) : plain;
    return low <= DISTRIBUTIONS[name].mean && DISTRIBUTIONS[name].mean <= high;
  });
}

it('the coverage is as the guide states', () => {
  const rows = (Object.keys(DISTRIBUTIONS) as Name[]).map((name) => {
    const cells = SEEDS.map((seeds) => {
      const plain = coverage(name, seeds, false);
      return seeds < 20 ? `${coverage(name, seeds, true)} (${plain})` : plain;
    });
    return `| ${cells.join(' | ')} |`;
  });
  const guide = readFileSync(new URL('../../../docs/reference/studies.md', import.meta.url), 'utf8');
  const stated = /\| Values \|.*\n.*\n((?:\|.*\n)+)/.exec(guide)![1]!;
  expect(
    stated
      .replaceAll(/^\|[^|]*/gm, '')
      .trim()
      .split('\n'),
  ).toEqual(rows);
});

it.each(['uniform', 'exponential', 'evenPeaks', 'rareLowPeak', 'rareHighPeak'] as const)(
  'with few seeds, the widened interval covers the mean of %s values',
  (name) => {
    for (const seeds of [2, 3, 5, 10, 19]) expect(coverage(name, seeds, true)).toBeGreaterThanOrEqual(92);
  },
);

it('two peaks are found, and a single one is rarely taken for two', () => {
  const found = (name: Name, seeds: number): number =>
    percentOf(samplesOf(name, seeds), (values) => twoPeaksOf(values) !== null);
  for (const seeds of [10, 20, 30]) {
    expect(found('evenPeaks', seeds)).toBeGreaterThanOrEqual(95);
    expect(Math.max(found('uniform', seeds), found('exponential', seeds))).toBeLessThanOrEqual(5);
  }
});

/** Returns runs of 10 s, each with one outage, of which a part may be without a quorum. */
function runsWith(outagesMs: readonly number[], withoutQuorumMs = 0): Measured[] {
  return outagesMs.map((lengthMs, i) => {
    const length = 1_000 * lengthMs;
    const outage = { from: 0, to: length, length, count: 1, recovery: length - 1_000 * withoutQuorumMs };
    const service = {
      from: 0,
      to: 10_000_000,
      outageAfter: 1,
      servedTime: 1 - lengthMs / 10_000,
      servedRequests: 1,
      quorumTime: 1 - withoutQuorumMs / 10_000,
      longestSilence: length,
      outages: lengthMs === 0 ? [] : [outage],
      quorumLosses: [],
      stopped: null,
    };
    return { configuration: 0, seed: i + 1, verdict: 'ok', digest: '', values: { throughput: 100 }, service };
  });
}

const study = readStudy('name: x\nscenarios: [a]', 'x.yaml');
const times = (count: number, value: number): number[] => Array.from({ length: count }, () => value);

it('only the part of an outage that the protocol decides is widened', () => {
  const endsOf = (runs: Measured[], metric: string): number[] => {
    const { low, high } = sumUp(study, runs)[0]!.estimates[metric]!;
    return [low, high].map(Math.round);
  };
  expect(endsOf(runsWith(times(3, 400)), 'downtime')).toEqual([288, 625]);
  expect(endsOf(runsWith(times(3, 5_400), 5_000), 'downtime')).toEqual([5_288, 5_625]);
  expect(endsOf(runsWith(times(20, 400)), 'downtime')).toEqual([400, 400]);
  expect(endsOf(runsWith(times(3, 0)), 'throughput')).toEqual([100, 100]);
});

it.each([
  { outagesMs: times(3, 0), kinds: [] },
  { outagesMs: times(3, 400), kinds: ['few-seeds'] },
  { outagesMs: [...times(19, 0), 400], kinds: ['few-seeds'] },
  { outagesMs: times(20, 400), kinds: [] },
  { outagesMs: [...times(7, 200), ...times(13, 400)], kinds: ['two-peaks'] },
])('the outages $outagesMs get the warnings $kinds', ({ outagesMs, kinds }) => {
  expect(seedWarnings(study, runsWith(outagesMs)).map(({ kind }) => kind)).toEqual(kinds);
});
