import { ms } from '../../../engine/index.js';
import { hash32 } from '../../../protocols/parts/hash.js';
import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import { sessionRouter, type SessionRouter } from '../../../protocols/session-router/protocol.js';
import { defineScenario, type Scenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy, type Chart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, sampleSize } from '../../../harness/experiment/measure.js';

/* Times are in milliseconds. The client, the router and the replica share a region, and the primary is in another. */

/** d: the one-way delay within the region. */
const NEAR = 1;
/** D: the one-way delay between the router and the primary. */
const FAR = 20;
/** L: the time that a write needs from the primary to the replica. */
const LAGS = [25, 50, 100, 200, 300];
/** G: the pause between the reply to a post and its reload is uniform from 0 to this time. */
const PAUSE_MAX = 400;
/** W: the time for which `sticky-primary` reads from the primary. */
const PIN = 100;
const POLL = 4;
const ROUND = 1_000;

interface Design {
  readonly name: string;
  readonly options: Partial<SessionRouter['options']>;
  /** The expected mean latency of a reload, and the expected fraction of reloads that miss the post. */
  readonly latency: (lag: number) => number;
  readonly missing: (lag: number) => number;
}

/** The probability that the pause is shorter than `time`. */
const pauseBelow = (time: number): number => Math.min(1, Math.max(0, time / PAUSE_MAX));

/** A reload reaches the replica D + 3d + pause after the primary applied the post, and the post itself after L. */
const missedAtReplica = (lag: number): number => pauseBelow(lag - FAR - 3 * NEAR);
const PINNED = pauseBelow(PIN - 2 * NEAR);

const DESIGNS: readonly Design[] = [
  { name: 'sticky replica', options: { reads: 'sticky' }, latency: () => 4 * NEAR, missing: missedAtReplica },
  {
    name: `primary for ${PIN} ms`,
    options: { reads: 'sticky-primary', pinMs: PIN },
    latency: () => 4 * NEAR + PINNED * 2 * (FAR - NEAR),
    missing: (lag) => Math.max(0, missedAtReplica(lag) - PINNED),
  },
  {
    name: 'version token',
    options: { reads: 'token', waitMs: ROUND, pollMs: POLL },
    // The marker reaches the primary 2D after the post, so the first poll finds it if the pause is at least
    // a = L + D − 3d. Otherwise the read waits for the rest of a, and for half a polling interval. The poll adds 2d.
    latency(lag) {
      const a = lag + FAR - 3 * NEAR;
      return 6 * NEAR + pauseBelow(a) * (a / 2 + POLL / 2);
    },
    missing: () => 0,
  },
  { name: 'always the primary', options: { reads: 'primary' }, latency: () => 2 * (NEAR + FAR), missing: () => 0 },
];

/** The pauses of all rounds: one from each of as many equal intervals, which keeps the sampling error small. */
function pauses(seed: string, rounds: number): number[] {
  return Array.from({ length: rounds }, (_, i) => (PAUSE_MAX * (i + hash32(`${seed} ${i}`) / 0x1_0000_0000)) / rounds);
}

function scenarioOf({ options }: Design, lag: number, pausesMs: readonly number[]): Scenario {
  const store = { primary: 'db-1', mode: 'asynchronous', failover: 'manual', fencing: 'none', readMode: 'replica' };
  return defineScenario({
    name: 'session-router/read-latency',
    summary: 'One policy with one replication lag.',
    parts: {
      router: { protocol: sessionRouter, uses: { store: 'db' }, options: { ...options, replicas: ['db-2'] } },
      db: { protocol: primaryBackup, nodes: 2, options: { ...store, heartbeatMs: ROUND } },
    },
    network: {
      latency: ms(NEAR),
      links: [
        { from: 'router', to: 'db-1', latency: ms(FAR) },
        { from: 'db-1', to: 'router', latency: ms(FAR) },
        { from: 'db-1', to: 'db-2', latency: ms(lag) },
      ],
    },
    clocks: true,
    clients: { count: 1, retry: true, attemptTimeout: ms(ROUND), operations: [] },
    // The first post is not reloaded. It lets the router find the primary.
    script: [0, ...pausesMs].flatMap((pause, i) => {
      const at = ROUND * (i + 2);
      const post = { at: ms(at), client: 'c1', request: 'write', args: { key: 'post', value: i } };
      const reload = { at: ms(at + 2 * (NEAR + FAR) + pause), client: 'c1', request: 'read', args: { key: 'post' } };
      return i === 0 ? [post] : [post, reload];
    }),
    until: ms(ROUND * (pausesMs.length + 3)),
  });
}

function measure(bench: Bench, seed: string, rounds: number, design: Design, lag: number) {
  const { history } = bench.run(bench.configOf(scenarioOf(design, lag, pauses(seed, rounds)), seed)).result;
  const reads = history.filter(({ f }) => f === 'read');
  const [starts, ends] = [reads.filter(({ type }) => type === 'invoke'), reads.filter(({ type }) => type === 'ok')];
  const latency = Mean.of(ends.map(({ time }, i) => (time! - starts[i]!.time!) / ms(1))).mean;
  const missing = ends.filter(({ value }, i) => value !== i + 1).length / rounds;
  return {
    name: design.name,
    lag,
    latency: { measured: latency, expected: design.latency(lag) },
    missing: { measured: 100 * missing, expected: 100 * design.missing(lag) },
  };
}

export const readLatency = benchExperiment({
  name: 'session-router/read-latency',
  summary: 'The latency that each fix for read-your-writes costs, and the posts that it still misses, against the lag.',
  teaches:
    'The primary is always correct, and always far away. A token is nearly as fast as a replica while the lag is ' +
    'short, and slower than the primary when it is long. A fixed time at the primary fails once the lag exceeds it.',
  protocol: sessionRouter,
  source: 'the formulas are derived in scenarios/session-router/experiments/read-latency.ts',
  settings: { posts: sampleSize(100, 'the number of posts for each policy and lag') },
  run({ seed, settings, progress }, bench) {
    const rounds = settings['posts']!;
    const rows = DESIGNS.flatMap((design, i) => {
      progress(i / DESIGNS.length);
      return LAGS.map((lag) => measure(bench, seed, rounds, design, lag));
    });
    const chart = (title: string, label: string, metric: 'latency' | 'missing'): Chart => {
      const series = seriesBy(
        rows,
        ({ name }) => name,
        (row) => row[metric],
      );
      return lineChart(title, { x: { label: 'replication lag, ms' }, y: { label } }, rows, ({ lag }) => lag, series);
    };
    return {
      tables: [
        {
          title: `A reload 0 to ${PAUSE_MAX} ms after a post; the replica is ${NEAR} ms away, and the primary ${FAR} ms`,
          columns: ['reads go to', 'lag, ms', 'latency, ms', 'formula', 'post missing, %', 'formula'],
          rows: rows.map(({ name, lag, latency, missing }) => [
            name,
            lag,
            ...[latency.measured, latency.expected, missing.measured, missing.expected].map((value) =>
              value.toFixed(1),
            ),
          ]),
        },
      ],
      charts: [chart('Latency of a reload', 'mean, ms', 'latency'), chart('Missing posts', 'reloads, %', 'missing')],
      // With one pause per interval, a mean is off by at most the range of its values divided by the number of posts.
      comparisons: rows.flatMap(({ name, lag, latency, missing }) => [
        compare(`${name}, lag ${lag} ms: latency`, latency.measured, latency.expected, 1 + (lag + FAR) / rounds, 'ms'),
        compare(
          `${name}, lag ${lag} ms: missing`,
          missing.measured,
          missing.expected,
          missing.expected && 200 / rounds,
          '%',
        ),
      ]),
      notes: [
        'L is the lag, d and D are the delays to the replica and to the primary, and the pause is uniform up to G. A ' +
          'replica misses the post with probability (L − D − 3d)/G, whether it is sticky or chosen at random.',
        'A read with a token takes 6d + (a/G)(a + p)/2 on average, where a = L + D − 3d and p is the polling interval. ' +
          'Here it always waits for its replica; waitMs would limit that wait, at the cost of load on the primary.',
      ],
    };
  },
});
