import { ms, type Micros } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { ALGORITHMS, type Algorithm } from '../../../protocols/rate-limiter/algorithms.js';
import { rateLimiter } from '../../../protocols/rate-limiter/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { barChart } from '../../../harness/experiment/chart.js';
import { type Bench, benchExperiment, exactly, sampleSize } from '../../../harness/experiment/measure.js';

const LIMIT = 20;
const WINDOW_MS = 1_000;
const GAP_MS = 2;
const FLOOD_MS = 1_100;
const SPANS_MS = [100, WINDOW_MS] as const;

/**
 * Returns the most requests that an algorithm admits in a half-open interval of at most one window. The request that
 * b + rt allows at exactly t is outside the interval, hence the − 1.
 */
function boundOf(algorithm: Algorithm, spanMs: number): number {
  const earned = (LIMIT * spanMs) / WINDOW_MS - 1;
  return {
    'fixed-window': 2 * LIMIT,
    'sliding-log': LIMIT,
    'sliding-counter': LIMIT + earned,
    'token-bucket': LIMIT + earned,
    'leaky-bucket': 1 + earned,
  }[algorithm];
}

/** Floods an idle limiter, and returns the times at which it called its backend. */
function admissions(bench: Bench, seed: string, algorithm: Algorithm, startMs: number): Micros[] {
  const scenario = defineScenario({
    name: 'rate-limiter/flood',
    summary: 'A flood of requests reaches an idle limiter.',
    parts: {
      limiter: { protocol: rateLimiter, options: { algorithm, limit: LIMIT }, uses: { backend: 'app' } },
      app: { protocol: appServer, options: { serviceMs: 0 } },
    },
    clocks: true,
    network: { latency: 0 },
    script: Array.from({ length: FLOOD_MS / GAP_MS }, (_, i) => ({
      at: ms(startMs + i * GAP_MS),
      client: 'c1',
      target: 'limiter',
      request: 'work',
      args: {},
    })),
    until: '4s',
  });
  const { result } = bench.run(bench.configOf(scenario, seed));
  const calls = result.parts![1]!.histories().get('app')!;
  return calls.flatMap(({ type, time }) => (type === 'invoke' ? [time] : []));
}

function worstBurst(times: readonly Micros[], span: Micros): number {
  return Math.max(...times.map((from) => times.filter((time) => time >= from && time < from + span).length));
}

export const bursts = benchExperiment({
  name: 'rate-limiter/bursts',
  summary: 'The worst burst that each of the five algorithms lets through, compared with its bound.',
  teaches:
    'A fixed window admits twice its limit almost at once. A token bucket and a sliding counter admit nearly as many ' +
    'within a window, but spread them out. A sliding log never exceeds the limit, and a leaky bucket allows no burst.',
  protocol: rateLimiter,
  source: 'The bounds derived in protocols/rate-limiter/README.md',
  settings: { floods: sampleSize(3, 'floods per algorithm') },
  run({ seed, settings }, bench) {
    const floods = settings['floods']!;
    // The first flood uses up the limit just before a window ends. The others start at even steps through a window.
    const starts = Array.from(
      { length: floods },
      (_, i) => WINDOW_MS - LIMIT * GAP_MS + Math.floor((i * WINDOW_MS) / floods),
    );
    const rows = bench.map(ALGORITHMS, (algorithm) => {
      const runs = starts.map((start) => admissions(bench, seed, algorithm, start));
      const bursts = SPANS_MS.map((spanMs) => ({
        spanMs,
        measured: Math.max(...runs.map((times) => worstBurst(times, ms(spanMs)))),
        expected: boundOf(algorithm, spanMs),
      }));
      return { algorithm, bursts };
    });
    const title = `Worst burst at the backend, with a limit of ${LIMIT} requests per second`;
    const series = SPANS_MS.map((spanMs, i) => {
      const valueOf = ({ bursts }: (typeof rows)[number]) => ({
        measured: bursts[i]!.measured,
        expected: bursts[i]!.expected,
      });
      return [`in ${spanMs} ms`, valueOf] as const;
    });
    return {
      tables: [
        {
          title,
          columns: ['algorithm', ...SPANS_MS.flatMap((spanMs) => [`in ${spanMs} ms`, 'bound'])],
          rows: rows.map(({ algorithm, bursts }) => [
            algorithm,
            ...bursts.flatMap((one) => [one.measured, one.expected]),
          ]),
        },
      ],
      charts: [barChart(title, { label: 'requests' }, rows, (row) => row.algorithm, Object.fromEntries(series))],
      comparisons: rows.flatMap(({ algorithm, bursts }) =>
        bursts.map(({ spanMs, measured, expected }) =>
          exactly(`${algorithm} in ${spanMs} ms`, measured, expected, 'requests'),
        ),
      ),
      notes: [
        `Each flood sends a request every ${GAP_MS} ms for ${FLOOD_MS} ms, from a different point in a window.`,
        'The token bucket holds as many tokens as the limit. Intervals include their start but not their end.',
      ],
    };
  },
});
