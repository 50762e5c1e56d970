import { exp, seconds } from '../../../engine/index.js';
import { cdn, type Cdn } from '../../../protocols/cdn/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { staleReads } from '../../caching/experiments/stale-reads.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentReport } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, exactly } from '../../../harness/experiment/measure.js';

const EDGES = 2;
const KEYS = 4;
/** λ: the reads per second of one key at one edge. */
const READ_RATE = 20;
/** μ: the writes per second of one key. */
const WRITE_RATE = 1;
/** D: the round trip from an edge to the origin, in seconds. */
const FETCH_TIME = 0.1;
/** The values of T, in seconds. The formula for separate fetches needs T ≥ 2D. */
const TTLS = [0.25, 0.5, 1, 2];
/** The time by which the origin has elected itself. */
const START = 0.5;

interface Design {
  readonly name: string;
  readonly options: Partial<Cdn['options']>;
  /** The expected fetches per second of one key at one edge. */
  readonly fetchRate?: (ttl: number) => number;
  readonly staleFraction?: (ttl: number) => number;
}

const SEPARATE: Design = {
  name: 'TTL only',
  options: { purgeOnWrite: false, coalesce: false },
  // The first miss and the λD reads that follow it all fetch. The last of them, on average (1 − e^(−λD))/λ before the
  // first reply, sets the expiry time. The next miss comes 1/λ after that time.
  fetchRate: (ttl) => (1 + READ_RATE * FETCH_TIME) / (ttl + FETCH_TIME + exp(-READ_RATE * FETCH_TIME) / READ_RATE),
};

const COALESCED: Design = {
  name: 'TTL and coalescing',
  options: { purgeOnWrite: false },
  // One fetch per cycle, which lasts for the TTL and the wait for the next read.
  fetchRate: (ttl) => 1 / (ttl + 1 / READ_RATE),
  // A read that arrives t after the fetch has ended is stale with probability 1 − e^(−μt). Average this over a cycle.
  staleFraction(ttl) {
    const served = ttl - FETCH_TIME;
    return (served - (1 - exp(-WRITE_RATE * served)) / WRITE_RATE) / (ttl + 1 / READ_RATE);
  },
};

const PURGED: Design = { name: 'TTL, coalescing and purges', options: {}, staleFraction: () => 0 };

interface Row {
  readonly design: Design;
  readonly ttl: number;
  /** Origin reads per second, and the percentage of stale reads. */
  readonly load: { readonly measured: number; readonly expected: number | undefined };
  readonly stale: { readonly measured: number; readonly expected: number | undefined };
}

function measure(bench: Bench, seed: string, duration: number, design: Design, ttl: number): Row {
  const scenario = defineScenario({
    name: 'cdn/ttl',
    summary: 'One design with one TTL.',
    parts: {
      edge: {
        protocol: cdn,
        nodes: EDGES,
        uses: { origin: 'origin' },
        options: { ...design.options, ttlMs: ttl * 1_000 },
      },
      origin: { protocol: raft },
    },
    network: {
      latency: '100us',
      links: [
        { from: 'edge', to: 'origin', latency: seconds(FETCH_TIME / 2) },
        { from: 'origin', to: 'edge', latency: seconds(FETCH_TIME / 2) },
      ],
    },
    clients: {
      count: 100,
      keys: KEYS,
      target: 'random',
      start: seconds(START),
      rate: KEYS * (EDGES * READ_RATE + WRITE_RATE),
      operations: [
        { request: 'read', weight: EDGES * READ_RATE },
        { request: 'write', weight: WRITE_RATE },
      ],
    },
    until: seconds(START + duration),
  });
  const { history, parts } = bench.run(bench.configOf(scenario, seed)).result;
  const calls = parts!
    .find(({ name }) => name === 'origin')!
    .histories()
    .get('origin')!;
  const fetches = calls.filter(({ type, f }) => type === 'invoke' && f === 'read').length;
  const { reads, stale } = staleReads(history);
  const { fetchRate, staleFraction } = design;
  return {
    design,
    ttl,
    load: { measured: fetches / duration, expected: fetchRate && EDGES * KEYS * fetchRate(ttl) },
    stale: { measured: (100 * stale) / reads, expected: staleFraction && 100 * staleFraction(ttl) },
  };
}

/** The tolerances are about three standard errors, plus one incomplete cycle at the end of the run. */
function comparisonsOf({ design, ttl, load, stale }: Row, duration: number): ExperimentReport['comparisons'] {
  const name = `${design.name}, ${ttl} s`;
  if (design === PURGED) return [exactly(`${name}: stale reads`, stale.measured, 0, '%')];
  const cycles = (EDGES * KEYS * duration) / ttl;
  const loadTolerance = load.expected! * (1.5 / Math.sqrt(cycles) + ttl / duration);
  const loads = [compare(`${name}: origin reads`, load.measured, load.expected!, loadTolerance, '/s')];
  if (stale.expected === undefined) return loads;
  const staleTolerance = (3.5 * stale.expected) / Math.sqrt(KEYS * WRITE_RATE * duration);
  return [...loads, compare(`${name}: stale reads`, stale.measured, stale.expected, staleTolerance, '%')];
}

export const ttlTradeOff = benchExperiment({
  name: 'cdn/ttl',
  summary: 'Origin load and stale reads against the TTL, with and without request coalescing and purges.',
  teaches:
    'A longer TTL lowers the load on the origin and raises the fraction of stale reads. Coalescing removes the ' +
    'duplicate fetches after each expiry. Purges remove the stale reads, at the cost of one fetch per edge and write.',
  protocol: cdn,
  source: 'renewal theory; the formulas are derived in scenarios/cdn/experiments/ttl.ts',
  settings: { seconds: { default: 20, summary: 'the virtual time of each run, in seconds', valid: { min: 2 } } },
  run({ seed, settings }, bench) {
    const duration = settings['seconds']!;
    const cases = [SEPARATE, COALESCED, PURGED].flatMap((design) => TTLS.map((ttl) => ({ design, ttl })));
    const rows = bench.map(cases, ({ design, ttl }) => measure(bench, seed, duration, design, ttl));
    const chart = (title: string, label: string, metric: 'load' | 'stale') =>
      lineChart(
        title,
        { x: { label: 'TTL, s' }, y: { label } },
        rows,
        ({ ttl }) => ttl,
        seriesBy(
          rows,
          ({ design }) => design.name,
          (row) => row[metric],
        ),
      );
    return {
      tables: [
        {
          title:
            `${EDGES} edges, ${KEYS} keys, ${EDGES * KEYS * READ_RATE} reads and ` +
            `${KEYS * WRITE_RATE} writes per second; a fetch takes ${FETCH_TIME * 1_000} ms`,
          columns: ['design', 'TTL, s', 'origin reads/s', 'formula', 'stale reads, %', 'formula'],
          rows: rows.map(({ design, ttl, load, stale }) => [
            design.name,
            ttl,
            ...[load.measured, load.expected, stale.measured, stale.expected].map((value) => value?.toFixed(1) ?? ''),
          ]),
        },
      ],
      charts: [chart('Load on the origin', 'reads per second', 'load'), chart('Stale reads', 'reads, %', 'stale')],
      comparisons: rows.flatMap((row) => comparisonsOf(row, duration)),
      notes: [
        'Reads of a key reach an edge at the rate λ, and the key is written at the rate μ. T is the TTL and D is the ' +
          'time of a fetch. With coalescing, an edge fetches a key λ/(1 + λT) times per second. Without it, each expiry ' +
          'causes 1 + λD fetches.',
        'A read is stale if a newer write was acknowledged before the read began. With coalescing and no purges, the ' +
          'stale fraction is (S − (1 − e^(−μS))/μ)/(T + 1/λ), where S = T − D.',
      ],
    };
  },
});
