import { loadBalancer } from '../../../protocols/load-balancer/protocol.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentContext } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';
import { runPool, SERVICE_MS, WINDOWS } from './pool.js';

const LOADS = [0.5, 0.7, 0.8, 0.9];

/** The formula for two choices is a limit for many servers. That for random choice is exact for any number. */
const CASES = [
  { policy: 'random', choices: 1, servers: 4 },
  { policy: 'two-choices', choices: 2, servers: 50 },
] as const;

/** The queues start empty, so the first windows are not measured. */
const WARM_UP_WINDOWS = WINDOWS / 5;

/**
 * Returns the mean time in the system, in service times: Σ λ^((dⁱ − d)/(d − 1)) over i ≥ 1. Term i is the probability
 * that a request is at least i-th in its queue, and each term is (λ × the previous term)^d.
 */
export function supermarketTime(load: number, choices: 1 | 2): number {
  let sum = 0;
  for (let term = 1; term > 1e-12; term *= choices === 1 ? load : load * load * term) sum += term;
  return sum;
}

function measure(bench: Bench, one: (typeof CASES)[number], load: number, { seed, settings }: ExperimentContext) {
  const { policy, choices, servers } = one;
  // A busy queue forgets its past slowly, so it needs more requests for the same precision.
  const requests = settings['requests']! / (2 * (1 - load));
  const rate = (load * servers * 1_000) / SERVICE_MS;
  const { windows } = runPool(bench, { options: { policy }, servers, rate, requests }, `${seed} ${load}`);
  const settled = windows.slice(WARM_UP_WINDOWS, WINDOWS);
  const total = (field: 'inFlightMean' | 'offered') => settled.reduce((sum, window) => sum + window[field], 0);
  // Little's law gives the mean time from the number of requests in flight.
  const measured = (1_000 * total('inFlightMean')) / total('offered') / SERVICE_MS;
  const expected = supermarketTime(load, choices);
  // The relative standard error of an M/M/1 queue's mean is about 2 / ((1 − λ)√n). Two choices vary about half as much.
  const tolerance = (expected * 8) / (choices * (1 - load) * Math.sqrt(requests));
  return { policy, servers, load, measured, expected, tolerance };
}

export const twoChoices = benchExperiment({
  name: 'load-balancer/two-choices',
  summary: 'Response times with one and with two random choices, compared with the supermarket model.',
  teaches:
    'At 90% load, a request sent to a random server takes ten service times. Comparing just two random servers ' +
    'reduces that to 2.6.',
  protocol: loadBalancer,
  source: 'Mitzenmacher, The Power of Two Choices in Randomized Load Balancing, 2001',
  settings: {
    requests: sampleSize(4_000, 'Requests per policy at load 0.5; higher loads use up to five times as many'),
  },
  run(context, bench) {
    const rows = CASES.flatMap((one) =>
      LOADS.map((load) => {
        const row = measure(bench, one, load, context);
        context.progress(bench.runs / (CASES.length * LOADS.length));
        return row;
      }),
    );
    return {
      tables: [
        {
          title: 'Mean time in the system, in service times',
          columns: ['policy', 'servers', 'load', 'measured', 'formula'],
          rows: rows.map(({ policy, servers, load, measured, expected }) => [
            policy,
            servers,
            load,
            measured.toFixed(2),
            expected.toFixed(2),
          ]),
        },
      ],
      charts: [
        lineChart(
          'One random choice against two',
          { x: { label: 'load', zoom: true }, y: { label: 'mean time, service times' } },
          rows,
          ({ load }) => load,
          seriesBy(
            rows,
            ({ policy }) => policy,
            ({ measured, expected }) => ({ measured, expected }),
          ),
        ),
      ],
      comparisons: rows.map(({ policy, load, measured, expected, tolerance }) =>
        compare(`${policy} at load ${load}`, measured, expected, tolerance, 'service times'),
      ),
      notes: [
        'Each server is an M/M/1 queue, and the network has no latency. At load λ, random choice gives 1/(1 − λ).',
        'Two choices give 1 + λ² + λ⁶ + λ¹⁴ + … in the limit of many servers. A finite pool is slightly slower.',
        'The first fifth of each run is not measured. The tolerance is about four standard errors.',
      ],
    };
  },
});
