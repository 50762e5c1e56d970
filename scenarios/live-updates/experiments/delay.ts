import { exp, ms, nodeId, seconds, type Micros, type Observer } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { liveUpdates, type LiveUpdates } from '../../../protocols/live-updates/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy, type Chart } from '../../../harness/experiment/chart.js';
import { compare, type Comparison } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean } from '../../../harness/experiment/measure.js';

/** R: the round trip between the device and the server, in seconds. */
const ROUND_TRIP = 0.1;
/** H: the time for which the server holds a long poll, in seconds. */
const HOLD = 30;
/** The values of λ, in updates per second. */
const RATES = [0.5, 2, 8, 32];
/** The values of T, in seconds. */
const INTERVALS = [2, 1, 0.5, 0.2];
/** The rate at which all polling intervals are measured, and the interval that is measured at all rates. */
const MAIN = { rate: 2, interval: 1 };

interface Case {
  readonly transport: LiveUpdates['options']['transport'];
  readonly rate: number;
  readonly interval: number;
}

interface Row extends Case {
  /** The time from publication to delivery, in milliseconds. */
  readonly delay: Mean;
  readonly requestsPerSecond: number;
  /** The length of the run, in seconds. */
  readonly duration: number;
  readonly expected: { readonly delayMs: number; readonly requestsPerSecond: number };
}

function predict({ transport, rate, interval }: Case, duration: number): Row['expected'] {
  const oneWay = ROUND_TRIP / 2;
  if (transport === 'websocket') return { delayMs: 1_000 * oneWay, requestsPerSecond: 1 / duration };
  if (transport === 'polling') return { delayMs: 1_000 * (oneWay + interval / 2), requestsPerSecond: 1 / interval };
  // After a response, the next poll takes R to arrive. It is held only if no update was published in that time. An
  // update falls into that time with probability R / cycle, and then waits R / 2 on average.
  const cycle = ROUND_TRIP + (exp(-rate * ROUND_TRIP) * (1 - exp(-rate * HOLD))) / rate;
  return { delayMs: 1_000 * oneWay * (1 + ROUND_TRIP / cycle), requestsPerSecond: 1 / cycle };
}

function scenarioOf({ transport, rate, interval }: Case, duration: number) {
  const options = { transport, intervalMs: 1_000 * interval, holdMs: 1_000 * HOLD };
  return defineScenario({
    name: 'live-updates/delay',
    summary: 'One transport at one update rate.',
    parts: {
      feed: { protocol: liveUpdates, nodes: ['www', 'phone'], uses: { backend: 'app' }, options },
      app: { protocol: appServer, options: { serviceMs: 0 } },
    },
    clocks: true,
    network: {
      latency: 0,
      links: [
        { from: 'www', to: 'phone', latency: seconds(ROUND_TRIP / 2) },
        { from: 'phone', to: 'www', latency: seconds(ROUND_TRIP / 2) },
      ],
    },
    clients: {
      count: 1,
      rate,
      start: seconds(ROUND_TRIP),
      target: { nodes: 'www' },
      operations: [{ request: 'work', args: {} }],
    },
    history: 'measured',
    until: seconds(duration),
  });
}

function measure(bench: Bench, seed: string, updates: number, one: Case): Row {
  const duration = updates / one.rate;
  const publishedAt: Micros[] = [];
  const delay = new Mean();
  // The device receives every update in order, so the n-th delivery belongs to the n-th publication.
  const observer: Observer = ({ name, time }) => {
    if (name === 'published') publishedAt.push(time);
    if (name === 'delivered') delay.add((time - publishedAt[delay.count]!) / ms(1));
  };
  const { simulation } = bench.run({ ...bench.configOf(scenarioOf(one, duration), seed), observer });
  const { requests } = simulation.world.node(nodeId('phone'))!.volatile as LiveUpdates['volatile'];
  return { ...one, delay, requestsPerSecond: requests / duration, duration, expected: predict(one, duration) };
}

function nameOf({ transport, interval }: Case): string {
  return transport === 'polling' ? `polling every ${interval} s` : transport;
}

/** The tolerances are about four standard errors. Only long polling has a random number of requests. */
function comparisonsOf(row: Row): Comparison[] {
  const { transport, rate, delay, requestsPerSecond, duration, expected } = row;
  const name = `${nameOf(row)}, ${rate} updates/s`;
  const spread = transport === 'long-polling' ? 4 * Math.sqrt(expected.requestsPerSecond * duration) : 0;
  return [
    compare(`${name}: delay`, delay.mean, expected.delayMs, delay.margin(4) + 0.5, 'ms'),
    compare(`${name}: requests`, requestsPerSecond, expected.requestsPerSecond, (spread + 1) / duration, '/s'),
  ];
}

function chartsOf(rows: readonly Row[]): Chart[] {
  const atMainRate = rows.filter(({ rate }) => rate === MAIN.rate);
  const atMainInterval = rows.filter(({ interval }) => interval === MAIN.interval);
  const requests = { label: 'requests per second' };
  return [
    lineChart(
      `Delay against requests, at ${MAIN.rate} updates per second`,
      { x: requests, y: { label: 'mean delay, ms' } },
      atMainRate,
      ({ requestsPerSecond }) => requestsPerSecond,
      seriesBy(
        atMainRate,
        ({ transport }) => transport,
        ({ delay, expected }) => ({ ...delay.estimate(), expected: expected.delayMs }),
      ),
    ),
    lineChart(
      'Requests against the update rate',
      { x: { label: 'updates per second', log: true }, y: requests },
      atMainInterval,
      ({ rate }) => rate,
      seriesBy(atMainInterval, nameOf, (row) => ({
        measured: row.requestsPerSecond,
        expected: row.expected.requestsPerSecond,
      })),
    ),
  ];
}

export const delayExperiment = benchExperiment({
  name: 'live-updates/delay',
  summary: 'The delay of an update against the number of requests, for polling, long polling and WebSocket.',
  teaches:
    'Polling must double its requests to halve its wait. Long polling is almost as fast as a WebSocket while updates ' +
    'are rare, but costs a request for each one. At high rates it becomes polling once per round trip.',
  protocol: liveUpdates,
  source: 'renewal theory; the formulas are derived in scenarios/live-updates/experiments/delay.ts',
  settings: {
    updates: { default: 1_000, summary: 'the expected number of updates per run', valid: { min: 100, integer: true } },
  },
  run({ seed, settings }, bench) {
    const cases = RATES.flatMap((rate): Case[] => [
      ...(rate === MAIN.rate ? INTERVALS : [MAIN.interval]).map((interval) => ({
        transport: 'polling' as const,
        rate,
        interval,
      })),
      { transport: 'long-polling', rate, interval: MAIN.interval },
      { transport: 'websocket', rate, interval: MAIN.interval },
    ]);
    const rows = bench.map(cases, (one) => measure(bench, seed, settings['updates']!, one));
    return {
      tables: [
        {
          title: `One device, with a round trip of ${1_000 * ROUND_TRIP} ms`,
          columns: ['updates/s', 'transport', 'delay, ms', 'formula', 'requests/s', 'formula'],
          rows: rows.map((row) => [
            row.rate,
            nameOf(row),
            row.delay.mean.toFixed(1),
            row.expected.delayMs.toFixed(1),
            row.requestsPerSecond.toFixed(3),
            row.expected.requestsPerSecond.toFixed(3),
          ]),
        },
      ],
      charts: chartsOf(rows),
      comparisons: rows.flatMap(comparisonsOf),
      notes: [
        'Updates are a Poisson process with the rate λ, and R is the round trip. Polling at the interval T has the ' +
          'delay (R + T)/2, and makes 1/T requests per second. A WebSocket has the delay R/2, and makes one request.',
        'Long polling with the hold time H makes one request per cycle of C = R + e^(−λR)(1 − e^(−λH))/λ. Its delay is ' +
          '(R/2)(1 + R/C).',
      ],
    };
  },
});
