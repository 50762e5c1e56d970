import { ms, seconds } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { http } from '../../../protocols/http/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare, type Comparison } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, MEAN_NOTE } from '../../../harness/experiment/measure.js';
import { http1Time, http2Time, http3Time, type Page } from './loss-formulas.js';

const PAGE: Page = { requests: 12, packetsPerResponse: 4, connections: 6, timeout: 2 };
const ROUND_TRIP_MS = 50;
const TIMEOUT_MS = PAGE.timeout * ROUND_TRIP_MS;
const LOSS_PERCENTAGES = [0, 1, 2, 5, 10];
/** The interval between page loads, which is long enough that they do not overlap. */
const PERIOD = seconds(3);

const VERSIONS = [
  { name: 'HTTP/1.1', version: 'http1', formula: http1Time },
  { name: 'HTTP/2', version: 'http2', formula: http2Time },
  { name: 'HTTP/3', version: 'http3', formula: http3Time },
] as const;

type Version = (typeof VERSIONS)[number];

interface Row {
  readonly name: string;
  readonly percentage: number;
  /** The mean response time of each page load, in milliseconds. */
  readonly time: Mean;
  readonly expected: number;
  /** The percentage of responses that had arrived completely, but waited for a packet of another response. */
  readonly blocked: number;
}

/** The first page load only opens the connections. Packets are lost from the second one on. */
function pageLoads(pages: number, { version }: Version, loss: number) {
  const options = {
    version,
    connectionsMax: PAGE.connections,
    responsePackets: PAGE.packetsPerResponse,
    retransmitMs: TIMEOUT_MS,
    retransmitsMax: 20,
    timeoutMs: 2_500,
  };
  return defineScenario({
    name: 'http/loss',
    summary: 'Page loads with one HTTP version at one loss rate.',
    parts: {
      web: { protocol: http, nodes: ['www', 'phone'], uses: { backend: 'app' }, options },
      app: { protocol: appServer, options: { serviceMs: 0, threads: PAGE.requests } },
    },
    clocks: true,
    network: {
      latency: 0,
      links: [
        { from: 'www', to: 'phone', latency: ms(ROUND_TRIP_MS / 2) },
        { from: 'phone', to: 'www', latency: ms(ROUND_TRIP_MS / 2) },
      ],
    },
    faults: [{ do: 'link', from: 'www', to: 'phone', types: ['Packet'], rule: { loss }, at: PERIOD }],
    clients: { count: 0, operations: [], timeout: PERIOD },
    script: Array.from({ length: (pages + 1) * PAGE.requests }, (_, i) => ({
      at: PERIOD * Math.floor(i / PAGE.requests),
      client: `c${(i % PAGE.requests) + 1}`,
      request: 'work',
      args: {},
      target: 'phone',
    })),
    until: PERIOD * (pages + 1),
  });
}

function measure(bench: Bench, seed: string, pages: number, version: Version, percentage: number): Row {
  const loss = percentage / 100;
  const { history, marks } = bench.run(bench.configOf(pageLoads(pages, version, loss), seed)).result;
  const means = new Array<number>(pages + 1).fill(0);
  for (const { type, time } of history)
    if (type !== 'invoke') means[Math.floor(time / PERIOD)]! += (time % PERIOD) / ms(1) / PAGE.requests;
  return {
    name: version.name,
    percentage,
    time: Mean.of(means.slice(1)),
    expected: ROUND_TRIP_MS * version.formula(loss, PAGE),
    blocked: (100 * (marks.get('head-of-line-blocked') ?? 0)) / (pages * PAGE.requests),
  };
}

/** The tolerance is four standard errors. A small sample may contain no loss at all, so two timeouts are added. */
function comparisonOf({ name, percentage, time, expected }: Row): Comparison {
  const tolerance = percentage === 0 ? 0.01 : time.margin(4) + (2 * TIMEOUT_MS) / time.count;
  return compare(`${name}, ${percentage}% loss: response time`, time.mean, expected, tolerance, 'ms');
}

export const lossExperiment = benchExperiment({
  name: 'http/loss',
  summary: 'The response times of HTTP/1.1, HTTP/2 and HTTP/3 during a page load, as packet loss rises to 10%.',
  teaches:
    'Without loss, multiplexing beats a pool of six connections. As loss rises, HTTP/2 loses that advantage, because ' +
    'each lost packet delays every response behind it. HTTP/3 keeps the advantage.',
  protocol: http,
  source: 'the maximum of geometric delays; the formulas are derived in scenarios/http/experiments/loss-formulas.ts',
  settings: {
    pages: { default: 50, summary: 'the page loads per version and loss rate', valid: { min: 2, integer: true } },
  },
  run({ seed, settings }, bench) {
    const cases = VERSIONS.flatMap((version) => LOSS_PERCENTAGES.map((percentage) => ({ version, percentage })));
    const rows = bench.map(cases, ({ version, percentage }) =>
      measure(bench, seed, settings['pages']!, version, percentage),
    );
    const times = seriesBy(
      rows,
      ({ name }) => name,
      ({ time, expected }) => ({ ...time.estimate(), expected }),
    );
    const axes = { x: { label: 'packet loss, %' }, y: { label: 'mean response time, ms' } };
    return {
      tables: [
        {
          title:
            `${PAGE.requests} requests per page, ${PAGE.packetsPerResponse} packets per response; a round trip takes ` +
            `${ROUND_TRIP_MS} ms, and a lost packet is resent after ${TIMEOUT_MS} ms`,
          columns: ['version', 'loss, %', 'response time, ms', 'formula', 'blocked by another response, %'],
          rows: rows.map((row) => [
            row.name,
            row.percentage,
            row.time.tell(1),
            row.expected.toFixed(1),
            row.blocked.toFixed(1),
          ]),
        },
      ],
      charts: [lineChart('Head-of-line blocking', axes, rows, ({ percentage }) => percentage, times)],
      comparisons: rows.map(comparisonOf),
      notes: [
        'With the round trip R, the retransmission timeout T and the loss p, n packets have all arrived after ' +
          'R + T Σ (1 − (1 − p^j)^n) on average, summed over j ≥ 1. If a response has k packets, then n = k in HTTP/3, ' +
          'and n = ik for the i-th response in HTTP/2. HTTP/1.1 has n = k, plus the wait for a connection.',
        'Only response packets are lost, and the connections are already open. Bandwidth and congestion control are ' +
          'not simulated, so the differences come from ordering and queueing alone.',
        MEAN_NOTE,
      ],
    };
  },
});
