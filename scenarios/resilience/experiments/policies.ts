import { ms, seconds } from '../../../engine/index.js';
import { resilience, type ResilienceOptions } from '../../../protocols/resilience/protocol.js';
import { pausedServer, RATE } from '../overload.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import type { Chart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, sampleSize } from '../../../harness/experiment/measure.js';
import { amplification } from './amplification.js';

const SECONDS = 14;
/** The end of a run, over which the final state is averaged. */
const LAST_SECONDS = 5;
const CAPACITY = 100;

interface Design {
  readonly name: string;
  readonly options: Partial<ResilienceOptions>;
  /** The prediction: true if the policy keeps the calls to the server below its capacity while they all time out. */
  readonly recovers: boolean;
}

const DESIGNS: readonly Design[] = [
  { name: '3 retries', options: {}, recovers: false },
  { name: 'backoff with jitter', options: { backoffMs: 400 }, recovers: false },
  { name: 'hedging, no retries', options: { retries: 0, hedgeAfterMs: 200 }, recovers: false },
  { name: 'no retries', options: { retries: 0 }, recovers: true },
  { name: 'retry budget', options: { retryBudget: 0.1 }, recovers: true },
  { name: 'circuit breaker', options: { breakerThreshold: 0.5 }, recovers: true },
  { name: 'bulkhead', options: { concurrencyMax: 8, queueMax: 1_000 }, recovers: true },
  { name: 'load shedding', options: { concurrencyMax: 8, queueMax: 1_000, shedAfterMs: 100 }, recovers: true },
];

interface Row extends Design {
  /** The clients' goodput in each second. */
  readonly goodput: readonly Mean[];
  readonly finalGoodput: number;
  /** The final rates of calls to the server, and of its replies. */
  readonly finalOffered: number;
  readonly finalThroughput: number;
  readonly lost: number;
  readonly p99Ms: number;
}

function measure(bench: Bench, seed: string, runs: number, design: Design): Row {
  const scenario = defineScenario({
    ...pausedServer(design.options),
    name: 'resilience/policies',
    summary: design.name,
    history: 'measured',
    latencyWindow: '1s',
    until: seconds(SECONDS),
  });
  const results = Array.from({ length: runs }, (_, i) => {
    const [proxy, app] = bench.run(bench.configOf(scenario, `${seed}/${i}`)).result.parts!;
    return { proxy: proxy!, app: app! };
  });
  const final = (part: 'proxy' | 'app', metric: 'goodput' | 'offered' | 'throughput'): number =>
    Mean.of(results.flatMap((one) => one[part].windows.slice(-LAST_SECONDS).map((window) => window[metric]))).mean;
  return {
    ...design,
    goodput: Array.from({ length: SECONDS }, (_, i) => Mean.of(results.map(({ proxy }) => proxy.windows[i]!.goodput))),
    finalGoodput: final('proxy', 'goodput'),
    finalOffered: final('app', 'offered'),
    finalThroughput: final('app', 'throughput'),
    lost: Mean.of(results.map(({ proxy: { total } }) => total.failed + total.unknown)).mean,
    p99Ms: Mean.of(results.map(({ proxy }) => proxy.total.p99! / ms(1))).mean,
  };
}

function goodputChart(title: string, rows: readonly Row[]): Chart {
  return {
    kind: 'line',
    title,
    x: { label: 'time, s (the server pauses from 2 to 3.5)' },
    y: { label: 'goodput, requests/s' },
    series: rows.map(({ name, goodput }) => ({
      name,
      points: goodput.map(({ mean }, i) => ({ x: i + 0.5, measured: mean })),
    })),
  };
}

export const policies = benchExperiment({
  name: 'resilience/policies',
  summary: 'Compares eight retry policies after the same short outage, and measures how retries multiply load.',
  teaches:
    'A retry storm ends only if the calls to the server fall below its capacity while they all time out. A budget, a ' +
    'breaker and a bulkhead limit the number of calls. Backoff only postpones them.',
  protocol: resilience,
  source:
    'Bronson et al., Metastable Failures in Distributed Systems, 2021; Brooker, Fixing retries with token buckets and circuit breakers, 2022',
  settings: {
    runs: sampleSize(2, 'Runs of the outage for each policy'),
    requests: sampleSize(1_000, 'Requests for each point of the formulas'),
  },
  run({ seed, settings, progress }, bench) {
    const runs = settings['runs']!;
    const rows = DESIGNS.map((design, i) => {
      progress(i / (DESIGNS.length + 1));
      return measure(bench, seed, runs, design);
    });
    const formulas = amplification(bench, seed, settings['requests']!);
    // Four standard deviations of the mean rate of Poisson arrivals.
    const tolerance = 4 * Math.sqrt(RATE / (LAST_SECONDS * runs));
    return {
      tables: [
        {
          title: `${RATE} requests/s, capacity ${CAPACITY}/s; the server pauses from 2 s to 3.5 s; rates in the last ${LAST_SECONDS} s of ${SECONDS}`,
          columns: ['policy', 'calls/s', 'throughput', 'goodput', 'requests not served', 'p99 of the served, ms'],
          rows: rows.map(({ name, finalOffered, finalThroughput, finalGoodput, lost, p99Ms }) => [
            name,
            ...[finalOffered, finalThroughput, finalGoodput, lost, p99Ms].map(Math.round),
          ]),
        },
        ...formulas.tables,
      ],
      charts: [
        goodputChart('Retries and hedges sustain the overload', rows.slice(0, 4)),
        goodputChart('Policies that end the retry storm', rows.slice(4)),
        ...formulas.charts,
      ],
      comparisons: [
        ...rows.map(({ name, finalGoodput, recovers }) =>
          compare(`${name}: final goodput`, finalGoodput, recovers ? RATE : 0, recovers ? tolerance : 1, '/s'),
        ),
        compare(
          '3 retries: final calls are 4 times the requests',
          rows[0]!.finalOffered,
          4 * RATE,
          4 * tolerance,
          '/s',
        ),
        ...formulas.comparisons,
      ],
      notes: [
        'Every policy gets the same seeds. Unless its name says otherwise, it is added to three immediate retries with a 400 ms timeout.',
        'Throughput counts the replies that the server sends, and goodput those that reach a client. Load shedding is the bulkhead with a limit of 100 ms on waiting.',
        'Backoff delays the retries, but open-loop clients keep arriving, so the server still gets four calls per request.',
        'With N retries, x^(N+1) of the requests fail, and each makes (1 − x^(N+1)) / (1 − x) calls. A budget b limits the calls to 1 / (1 − b (1 − x)), apart from its initial tokens.',
      ],
    };
  },
});
