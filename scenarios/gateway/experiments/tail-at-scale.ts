import { ms, pow } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { gateway } from '../../../protocols/gateway/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { compareFrequency, percent, percentEstimate } from '../../../harness/experiment/binomial.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';

const SLOW_FRACTION = 0.01;
const SLOW_MS = 1_000;
const FAN_OUTS = [1, 10, 25, 50, 100];

/** Each design is the number of answers that the gateway does not wait for. */
const DESIGNS = { 'wait for all': 0, 'wait for all but two': 2 };

interface Row {
  readonly design: string;
  readonly servers: number;
  readonly slow: number;
  readonly expected: number;
  readonly medianMs: number;
}

/** Returns the probability that more than `skipped` servers are slow. For `skipped` = 0, it is 1 − (1 − p)ⁿ. */
function slowProbability(servers: number, skipped: number): number {
  let term = pow(1 - SLOW_FRACTION, servers);
  let fast = 0;
  for (let slow = 0; slow <= skipped; slow++) {
    fast += term;
    term *= ((servers - slow) / (slow + 1)) * (SLOW_FRACTION / (1 - SLOW_FRACTION));
  }
  return 1 - fast;
}

function measure(
  bench: Bench,
  seed: string,
  requests: number,
  [design, skipped]: [string, number],
  servers: number,
): Row {
  const scenario = defineScenario({
    name: 'gateway/tail-at-scale',
    summary: 'One fan-out.',
    parts: {
      api: {
        protocol: gateway,
        uses: { services: 'leaf' },
        options: { routes: [{ fanOut: 'leaf', waitFor: servers - skipped }], timeoutMs: 2 * SLOW_MS },
      },
      leaf: {
        protocol: appServer,
        copies: servers,
        options: { serviceMs: 10, serviceTimes: 'constant', slowFraction: SLOW_FRACTION, slowMs: SLOW_MS },
      },
    },
    network: { latency: '1ms' },
    clients: { count: 1, think: 0, timeout: '5s', operationsMax: requests, operations: [{ request: 'work' }] },
    until: ms(2 * SLOW_MS) * requests,
  });
  const { history, latencies } = bench.run(bench.configOf(scenario, seed)).result;
  // There is one client, so each completion directly follows its invocation.
  const slow = history.filter(({ type, time }, i) => type === 'ok' && time - history[i - 1]!.time > ms(SLOW_MS / 2));
  const expected = slowProbability(servers, skipped);
  return { design, servers, slow: slow.length, expected, medianMs: latencies.all.p50! / ms(1) };
}

export const tailAtScale = benchExperiment({
  name: 'gateway/tail-at-scale',
  summary: 'Measures how often a request is slow if it fans out to servers that are each slow once in 100 requests.',
  teaches:
    'Fan-out turns the 99th percentile of one server into the median of the whole. Answering without the last few ' +
    'results removes most of that tail.',
  protocol: gateway,
  source: 'Dean and Barroso, The Tail at Scale, 2013',
  settings: { requests: sampleSize(300, 'Requests for each design and number of servers') },
  run({ seed, settings }, bench) {
    const requests = settings['requests']!;
    const cases = Object.entries(DESIGNS).flatMap((design) =>
      FAN_OUTS.filter((servers) => servers > design[1]).map((servers) => ({ design, servers })),
    );
    const rows = bench.map(cases, ({ design, servers }) => measure(bench, seed, requests, design, servers));
    return {
      tables: [
        {
          title: 'Each server takes 10 ms, but one second for 1% of its requests',
          columns: ['gateway', 'servers', 'slow requests', 'formula', 'p50, ms'],
          rows: rows.map(({ design, servers, slow, expected, medianMs }) => [
            design,
            servers,
            percent(slow / requests, 1),
            percent(expected, 1),
            medianMs.toFixed(0),
          ]),
        },
      ],
      charts: [
        lineChart(
          'Requests that take a second',
          { x: { label: 'servers per request' }, y: { label: 'slow requests, %', max: 100 } },
          rows,
          ({ servers }) => servers,
          seriesBy(
            rows,
            ({ design }) => design,
            ({ slow, expected }) => ({ ...percentEstimate(slow, requests), expected: 100 * expected }),
          ),
        ),
      ],
      comparisons: rows.map(({ design, servers, slow, expected }) =>
        compareFrequency(`${design}, fan-out ${servers}: fraction of slow requests`, slow, requests, expected),
      ),
      notes: [
        'A request that waits for all n servers is slow with probability 1 − 0.99ⁿ, which is 63.4% for 100 servers.',
        'A request that leaves out two answers is slow only if three or more servers are, which is a binomial tail.',
      ],
    };
  },
});
