import { type Distribution, type Micros, ms, UsageError } from '../../../engine/index.js';
import { compileDistribution } from '../../../engine/random/distribution.js';
import { US_PER_HOUR } from '../../../engine/time.js';
import { quantile } from '../../../harness/statistics.js';
import { percent, quantileInterval, wilsonText } from '../../../harness/experiment/binomial.js';
import type {
  ExperimentContext,
  ExperimentParameter,
  ExperimentReport,
  Table,
} from '../../../harness/experiment/experiment.js';
import { Bench } from '../../../harness/experiment/measure.js';
import { distributionText } from '../../../harness/experiment/parameter-text.js';
import {
  LATENCY_PRESETS,
  type LatencyLegs,
  type ModelSamples,
  type Quorums,
  sampleModel,
  visibleAfter,
} from './latency-legs.js';
import { BATCH, type Counts, measureVisibility, type PbsConfiguration, readersPerWrite } from './measure-visibility.js';
import { againstModel, latenciesAgainstModel, MODEL_SAMPLES, visibilityCharts } from './pbs-model.js';
import { againstPaper, PBS_SETTINGS, type PbsSetting } from './pbs-published.js';

const REPLICAS = { min: 1, max: 100, integer: true };
const DELAYS_MAX = 50;
/** The limit for a latency or a delay. Without it, a heavy tail could keep an operation open for years. */
const LONGEST: Micros = US_PER_HOUR;

function latency(summary: string, otherwise = 'latency'): ExperimentParameter {
  return { summary, default: otherwise, valid: 'distribution', presets: Object.keys(LATENCY_PRESETS) };
}

export const PBS_PARAMETERS: Readonly<Record<string, ExperimentParameter>> = {
  n: { summary: 'Replicas per key, N', default: '3', valid: REPLICAS },
  r: { summary: 'Responses that a read waits for, R', default: '1', valid: REPLICAS },
  w: { summary: 'Acknowledgements that a write waits for, W', default: '1', valid: REPLICAS },
  latency: latency('One-way latency of all four legs', 'lnkd-ssd'),
  latencyW: latency('Latency of a write to a replica'),
  latencyA: latency('Latency of a write’s acknowledgement'),
  latencyR: latency('Latency of a read request to a replica'),
  latencyS: latency('Latency of a read’s response'),
  delays: {
    summary: 'Times from a write’s acknowledgement to the reads',
    default: 'spread over the period in which the model has stale reads',
    valid: 'durations',
  },
};

type Latency = 'latency' | `latency${Uppercase<keyof LatencyLegs>}`;
type Given = Partial<Quorums & Record<Latency, Distribution | string> & { readonly delays: readonly Micros[] }>;

const LEG_KEYS = { w: 'latencyW', a: 'latencyA', r: 'latencyR', s: 'latencyS' } as const;

/** Measures the one configuration that the parameters describe, and compares it with the model. */
export function customPbsReport(context: ExperimentContext): ExperimentReport {
  const { seed, settings, parameters, progress } = context;
  const given = parameters as Given;
  const { setting, paper } = configurationOf(given);
  const bench = new Bench(context);
  const counts = measureVisibility(bench, setting, settings['writes']!, seed, progress);
  const model = sampleModel(setting.legs, setting, MODEL_SAMPLES, `${seed} ${setting.name}`);
  const legTexts = Object.values(LEG_KEYS).map((key) => {
    const value = latencyOf(given, key);
    return [key, typeof value === 'string' ? value : distributionText(value)] as const;
  });
  return {
    summary: 'The staleness of quorum reads, measured on the protocol with the parameters below.',
    parameters: {
      n: String(setting.n),
      r: String(setting.r),
      w: String(setting.w),
      ...Object.fromEntries(legTexts),
      delays: `[${setting.ts.map((t) => `${t}ms`).join(', ')}]`,
    },
    tables: [visibilityTable(counts, model), delayTable(model), latencyTable(counts, model)],
    charts: visibilityCharts(counts, model, paper?.published),
    comparisons: [
      ...(paper ? againstPaper({ ...counts, setting: { ...setting, published: paper.published } }) : []),
      ...againstModel(counts, model),
      ...latenciesAgainstModel(counts, model),
    ],
    notes: [
      paper
        ? `This is the paper’s configuration ${paper.name}, so the measurements are compared with the paper and with the model.`
        : 'No published figures are built in for this configuration, so the measurements are compared only with the model.',
      `${counts.writes} writes, each read once at every t. The model is the paper’s WARS model, sampled ${MODEL_SAMPLES} times without running a protocol. The tolerances are 99.99% intervals that allow for the sampling error of both.`,
      'The 95% intervals are Wilson intervals for fractions, and distribution-free intervals from order statistics for times.',
      'As in the model, the coordinator stores no keys, and read repair, hinted handoff and anti-entropy are off. Latencies are independent, and capped at one hour.',
    ],
    ...bench.totals(),
  };
}

// -- The configuration --

/** Returns the configuration to measure, and the entry of the paper that has the same quorums and latencies, if any. */
function configurationOf(given: Given): { setting: PbsConfiguration; paper: PbsSetting | undefined } {
  const { n = 3, r = 1, w = 1 } = given;
  for (const [key, size] of Object.entries({ r, w })) {
    if (size > n)
      throw new UsageError('bad-setting', `${key}: expected at most n (${n}), the number of replicas, got ${size}`);
  }
  const asGiven = legsOf((leg) => {
    const value = latencyOf(given, LEG_KEYS[leg]);
    return typeof value === 'string' ? LATENCY_PRESETS[value]![leg] : value;
  });
  const paper = PBS_SETTINGS.find(
    (one) =>
      JSON.stringify([one.n, one.r, one.w, legsOf((leg) => one.legs[leg])]) === JSON.stringify([n, r, w, asGiven]),
  );
  const legs = legsOf((leg) => capped(LEG_KEYS[leg] in given ? LEG_KEYS[leg] : 'latency', asGiven[leg]));
  const asked = given.delays === undefined ? (paper?.ts ?? delaysFor(legs, { n, r, w })) : checkedDelays(given.delays);
  const ts = [...new Set([...asked, ...(paper ? [0, paper.published.t] : [])])].sort((a, b) => a - b);
  // A write takes two legs, and so does a read, which starts up to one delay later.
  const capacity = { readers: BATCH * readersPerWrite(ts), until: 6 * LONGEST };
  return { setting: { name: `N=${n} R=${r} W=${w}`, n, r, w, legs, ts, capacity }, paper };
}

function latencyOf(given: Given, key: Latency): Distribution | string {
  return given[key] ?? given.latency ?? 'lnkd-ssd';
}

function legsOf(of: (leg: keyof LatencyLegs) => Distribution): LatencyLegs {
  return { w: of('w'), a: of('a'), r: of('r'), s: of('s') };
}

function capped(key: string, distribution: Distribution): Distribution {
  const sampler = compileDistribution(distribution);
  if (sampler.sample(sampler.defaultDraw) > LONGEST) {
    throw new UsageError(
      'bad-setting',
      `${key}: expected a typical latency of at most 1h, got ${distributionText(distribution)}`,
    );
  }
  return { ...distribution, max: Math.min(distribution.max ?? LONGEST, LONGEST) };
}

/** Returns the delays in milliseconds. */
function checkedDelays(delays: readonly Micros[]): number[] {
  if (delays.length > DELAYS_MAX)
    throw new UsageError('bad-setting', `delays: expected at most ${DELAYS_MAX} durations, got ${delays.length}`);
  const tooLong = delays.find((delay) => delay > LONGEST);
  if (tooLong !== undefined)
    throw new UsageError('bad-setting', `delays: expected durations of at most 1h, got ${tooLong / 1_000}ms`);
  return delays.map((delay) => delay / 1_000);
}

/** The fractions of the stale reads at t = 0 that are still stale at each default delay. */
const STILL_STALE = [0.75, 0.5, 0.25, 0.1, 0.03, 0.01, 0.003, 0.001];
const PILOT_SAMPLES = 20_000;

/**
 * Chooses delays in milliseconds that follow the model's curve. The choice does not depend on the seed, so a study can
 * average the results of several seeds.
 */
function delaysFor(legs: LatencyLegs, quorums: Quorums): number[] {
  const stale = sampleModel(legs, quorums, PILOT_SAMPLES, 'delays').visibleAfter.filter((delay) => delay > 0);
  if (stale.length === 0) return [0, 1];
  return [0, ...STILL_STALE.map((share) => Number((quantile(stale, 1 - share) / 1_000).toPrecision(2)))];
}

// -- Tables --

function visibilityTable({ setting, found, writes }: Counts, model: ModelSamples): Table {
  return {
    title: 't-visibility: reads that start t after the acknowledgement and see the write',
    columns: ['t', 'measured', '95 % interval', 'model'],
    rows: setting.ts.map((t, i) => [
      `${t} ms`,
      percent(found[i]! / writes),
      wilsonText(found[i]!, writes),
      percent(visibleAfter(model, ms(t))),
    ]),
  };
}

const QUANTILES = [0.5, 0.9, 0.99, 0.999];

function delayTable({ visibleAfter: delays }: ModelSamples): Table {
  return {
    title: 'The delay t after which reads see the write with a given probability, according to the model',
    columns: ['probability', 't, ms', '95 % interval'],
    rows: QUANTILES.map((q) => [percent(q, 1), ...quantileCells(delays, q)]),
  };
}

function latencyTable(counts: Counts, model: ModelSamples): Table {
  return {
    title: 'Latency in ms',
    columns: ['operation', 'percentile', 'measured', '95 % interval', 'model'],
    rows: (['read', 'write'] as const).flatMap((operation) =>
      QUANTILES.map((q) => [
        operation,
        percent(q, 1),
        ...quantileCells(counts[`${operation}Latencies`], q),
        msText(quantile(model[`${operation}Latencies`], q)),
      ]),
    ),
  };
}

function quantileCells(sorted: ArrayLike<Micros>, q: number): [estimate: string, interval: string] {
  const { from, to } = quantileInterval(sorted, q);
  return [
    msText(quantile(sorted, q)),
    to === Infinity ? `${msText(from)} or more` : `${msText(from)} to ${msText(to)}`,
  ];
}

function msText(us: Micros): string {
  return (us / 1_000).toFixed(us < 10_000 ? 3 : 1);
}
