import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { seededStream } from '../../../engine/random/single-draw.js';
import type { Estimate } from '../../../analysis/report/html/estimate.js';
import { withDifferences } from '../../../host/tasks/study/differences.js';
import { MarkTimer, timerKey } from '../../../host/tasks/study/mark-timer.js';
import type { Measured } from '../../../host/tasks/study/measured.js';
import { readStudy, type Study } from '../../../host/tasks/study/plan.js';
import { sumUp, type Summed } from '../../../host/tasks/study/results.js';
import { NIGHTLY } from '../../optional.js';
import { exactAnswers, generateTrace, modelStudy } from './model-studies.js';

function studyOf(fields: object = {}): Study {
  const timeUntil = { t: { mark: 'done', after: 'begun' } };
  return readStudy(JSON.stringify({ name: 'x', scenarios: ['a', 'b'], timeUntil, ...fields }), 'x.yaml');
}
const TWO = studyOf();

/** Makes the runs of each configuration. A run has one interval, which is unfinished if it exceeds `untilMs`. */
function rowsOf(timesMs: readonly (readonly number[])[], untilMs = Infinity, study = TWO): Summed[] {
  const { rule } = study.timers[0]!;
  const measured = timesMs.flatMap((times, configuration) =>
    times.map((timeMs, index): Measured => {
      const timer = new MarkTimer(rule);
      timer.see({ id: 1, kind: 'mark', node: 'n1', name: 'begun', time: 0 });
      if (timeMs <= untilMs) timer.see({ id: 2, kind: 'mark', node: 'n1', name: 'done', time: 1_000 * timeMs });
      const timings = { [timerKey(rule)]: timer.timingAt(1_000 * untilMs) };
      return { configuration, seed: index + 1, verdict: 'ok', digest: '', values: {}, timings };
    }),
  );
  return withDifferences(study, measured, sumUp(study, measured));
}

const covers = ({ low, high }: Estimate, truth: number): boolean => low <= truth && truth <= high;
const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

describe('the coverage of a paired difference', () => {
  const STUDIES = 500;
  const SEEDS = [3, 10, 20, 50];
  const exponential = (mean: number) => (u: number) => -mean * Math.log(1 - u);
  const uniform = (u: number): number => 150 + 150 * u;
  const twoPeaks = (slowFraction: number) => (u: number) => (u < 1 - slowFraction ? 195 : 395) + 10 * u;

  /** Each side is a quantile function. `shared` is the fraction of seeds in which both use the same random number. */
  const CASES = [
    { name: 'Equal exponentials', baseline: exponential(200), variant: exponential(200), shared: 0, truth: 0 },
    { name: 'Uniform, then exponential', baseline: uniform, variant: exponential(400), shared: 0, truth: 175 },
    { name: 'Exponential, 10 % longer', baseline: exponential(200), variant: exponential(220), shared: 1, truth: 20 },
    {
      name: 'The same, but half of the seeds diverge',
      baseline: exponential(200),
      variant: exponential(220),
      shared: 0.5,
      truth: 20,
    },
    {
      name: '200 or 400, with 400 in 25 %, then in 60 %',
      baseline: twoPeaks(0.25),
      variant: twoPeaks(0.6),
      shared: 1,
      truth: 70,
    },
  ];

  function coverage({ baseline, variant, shared, truth }: (typeof CASES)[number], seeds: number) {
    const random = seededStream('1', 'coverage', String(seeds));
    const truths = { t: truth, 't median': variant(0.5) - baseline(0.5), 't p95': variant(0.95) - baseline(0.95) };
    const hits = { t: 0, 't median': 0, 't p95': 0, own: 0 };
    for (let study = 0; study < STUDIES; study++) {
      const draws = upTo(seeds).map(random);
      const others = draws.map((u) => (random() < shared ? u : random()));
      const { difference, estimates } = rowsOf([draws.map(baseline), others.map(variant)])[1]!;
      for (const name of ['t', 't median', 't p95'] as const)
        hits[name] += Number(covers(difference!.estimates[name]!, truths[name]));
      hits.own += Number(covers(estimates['t median']!, variant(0.5)));
    }
    const percent = (count: number): number => Math.round((100 * count) / STUDIES);
    return { mean: percent(hits.t), percentiles: [hits['t median'], hits['t p95'], hits.own].map(percent) };
  }

  it('is near 95 % with the default of 20 seeds', () => {
    const { mean, percentiles } = coverage(CASES[3]!, 20);
    expect(mean).toSatisfy((percent: number) => percent >= 92 && percent <= 98);
    expect(Math.min(...percentiles)).toBeGreaterThanOrEqual(92);
  });

  it.each(CASES)('is about 95 %, as the benchmarks say: $name', NIGHTLY, (example) => {
    const measured = SEEDS.map((seeds) => coverage(example, seeds));
    const means = measured.map(({ mean }) => mean);
    expect(Math.min(...means, ...measured.flatMap(({ percentiles }) => percentiles))).toBeGreaterThanOrEqual(90);
    const published = readFileSync(new URL('../../../bench/README.md', import.meta.url), 'utf8');
    expect(published.split('\n').filter((line) => line.startsWith(`| ${example.name} |`))).toEqual([
      `| ${example.name} | ${means.join(' | ')} |`,
    ]);
  });

  it.each([
    { seeds: 3, isShared: true },
    { seeds: 3, isShared: false },
    { seeds: 20, isShared: true },
    { seeds: 20, isShared: false },
  ])('is at least 90 of 100 traces with $seeds seeds (shared randomness: $isShared)', async ({ seeds, isShared }) => {
    const kind = { machines: 12, failureRate: 0.005, rackRate: 0.01 };
    let hits = 0;
    for (let seed = 1; seed <= 100; seed++) {
      const trace = generateTrace(kind, seed);
      const truth = exactAnswers(trace, kind)['added']!;
      const { difference, estimates } = await modelStudy(
        trace,
        kind,
        seed,
        { seeds, count: 50 },
        { slowdown: 3, isShared },
      );
      const downtime = difference!.estimates['downtime']!;
      hits += Number(covers(downtime, 2 * truth));
      // The count's error is minutes, and cancels.
      if (estimates['counted downtime']!.mean > 0) expect(downtime.high - downtime.low).toBeLessThan(60_000);
    }
    expect(hits).toBeGreaterThanOrEqual(90);
  });
});

describe('a paired difference', () => {
  it('is Student’s interval of the differences, however much the seeds vary', () => {
    const baseline = upTo(20).map((seed) => 100 * seed);
    const [first, second] = rowsOf([baseline, baseline.map((time, i) => time + (i % 2 === 0 ? 4 : 6))]);
    // The differences have a standard error of 1/√19, and t is 2.093.
    const expected = { mean: expect.closeTo(5), low: expect.closeTo(4.52), high: expect.closeTo(5.48), pairs: 20 };
    expect(second!.difference!.estimates['t']).toEqual(expected);
    expect(first!.estimates['t']!.high).toBeGreaterThan(second!.estimates['t']!.low);
    expect(first!.difference).toBeUndefined();
  });

  it('leaves out a seed that has failed on one side', () => {
    const { difference } = rowsOf([
      [10, 20],
      [11, 21, 900],
    ])[1]!;
    expect(difference!.estimates['t']).toMatchObject({ mean: 1, pairs: 2 });
  });

  it('is a bound if one side is, and unknown if both are', () => {
    const [fast, slow] = [
      [10, 20, 30],
      [50, 60, 5_000],
    ];
    const differenceOf = (times: number[][]) => rowsOf(times, 100)[1]!.difference!.estimates['t'];
    expect(differenceOf([fast, slow])).toMatchObject({ mean: expect.closeTo(50), high: Infinity, bound: 'lower' });
    expect(differenceOf([slow, fast])).toMatchObject({ mean: expect.closeTo(-50), low: -Infinity, bound: 'upper' });
    expect(differenceOf([slow, slow])).toBeUndefined();
  });

  it.each([
    { fields: { set: { nodes: [3, 5] } }, baselines: [undefined, undefined, 'a 3', 'a 5'] },
    {
      fields: { scenarios: ['a'], set: { nodes: [3, 5], bug: ['x', 'y'] } },
      baselines: [undefined, undefined, 'a 3 x', 'a 3 y'],
    },
    { fields: { set: { protocol: ['p', 'q'] } }, baselines: [undefined, 'a p', undefined, 'b p'] },
  ])('changes one factor in $fields', ({ fields, baselines }) => {
    const rows = rowsOf(
      [
        [1, 2],
        [1, 2],
        [1, 2],
        [1, 2],
      ],
      Infinity,
      studyOf(fields),
    );
    const names = rows.map(
      ({ difference }) =>
        difference && [difference.from.scenario, ...Object.values(difference.from.settings)].join(' '),
    );
    expect(names).toEqual(baselines);
  });
});

describe('a time until a mark', () => {
  it('has the nearest-rank percentiles, with the intervals of order statistics', () => {
    const { estimates } = rowsOf([upTo(100), upTo(100)])[0]!;
    // The binomial tables give the 40th and the 61st of 100 values for a median.
    expect(estimates['t median']).toEqual({ mean: 50, low: 40, high: 61 });
    expect(estimates['t p95']).toEqual({ mean: 95, low: 90, high: 100 });
    expect(estimates['t p99']).toMatchObject({ mean: 99, high: Infinity });
  });

  it('is a lower bound only where the unfinished runs decide', () => {
    const { estimates } = rowsOf([upTo(100), upTo(100)], 80)[0]!;
    const waited = (3_240 + 20 * 80) / 100;
    expect(estimates['t']).toMatchObject({ mean: expect.closeTo(waited), high: Infinity, bound: 'lower' });
    expect(estimates['t median']).toEqual({ mean: 50, low: 40, high: 61 });
    expect(estimates['t p95']).toMatchObject({ mean: 80, high: Infinity, bound: 'lower' });
  });

  it('saves quantiles in place of very many intervals', () => {
    const timer = new MarkTimer({ marks: [{ mark: 'm' }], after: [{ mark: 'm' }], from: 'last', sameNode: false });
    for (const n of upTo(10_001)) timer.see({ id: n, kind: 'mark', node: 'n1', name: 'm', time: (n * (n - 1)) / 2 });
    const { intervals, lengthsUs } = timer.timingAt(1e9);
    expect([intervals, lengthsUs.length]).toEqual([10_000, 200]);
    expect(Math.abs(lengthsUs[100]! - 5_000)).toBeLessThan(50);
  });
});
