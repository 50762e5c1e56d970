import { ms, seconds, type History, type RunResult } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { uniqueIds, type UniqueIds } from '../../../protocols/unique-ids/protocol.js';
import { defineScenario, type SystemDefinition } from '../../../harness/schema/scenario.js';
import { barChart } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentReport } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, exactly } from '../../../harness/experiment/measure.js';

const RATE = 300;
const ROUND_TRIP_MS = 1;
const SYNC_MS = 0.5;
const RANGE_SIZE = 20;
const RESERVE_MS = 100;
const SERVERS = 3;
const CLOCK_OFFSET_MS = 5;
/** The time by which the store has a leader, in seconds. */
const START = 1;

interface Design {
  readonly name: string;
  readonly design: UniqueIds['options']['design'];
  readonly servers: number;
  readonly medianMs: number;
  /** The expected durable writes per 1,000 ids. */
  readonly writes: number;
}

const DESIGNS: readonly Design[] = [
  { name: 'ticket server', design: 'ticket', servers: 1, medianMs: ROUND_TRIP_MS + SYNC_MS, writes: 1_000 },
  { name: 'leased ranges', design: 'ranges', servers: SERVERS, medianMs: ROUND_TRIP_MS, writes: 1_000 / RANGE_SIZE },
  {
    name: 'Snowflake',
    design: 'snowflake',
    servers: SERVERS,
    medianMs: ROUND_TRIP_MS,
    // A reservation covers the id that caused it, and those that the server issues in the next RESERVE_MS.
    writes: 1_000 / (1 + ((RATE / SERVERS) * RESERVE_MS) / 1_000),
  },
];

function simulate(
  bench: Bench,
  seed: string,
  duration: number,
  { design, servers }: Design,
  faults: NonNullable<SystemDefinition['faults']>,
): RunResult {
  const options = { design, rangeSize: RANGE_SIZE, reserveMs: RESERVE_MS };
  const ids = { protocol: uniqueIds, nodes: servers, options };
  const scenario = defineScenario({
    name: 'unique-ids/designs',
    summary: 'One design under load.',
    parts: design === 'ranges' ? { ids: { ...ids, uses: { store: 'store' } }, store: { protocol: raft } } : { ids },
    network: { latency: ms(ROUND_TRIP_MS / 2) },
    disk: { syncLatency: ms(SYNC_MS) },
    clocks: { offsetMax: ms(CLOCK_OFFSET_MS) },
    clients: {
      count: 100,
      rate: RATE,
      target: 'random',
      timeout: '50ms',
      start: seconds(START),
      stop: seconds(START + duration),
      operations: [{ request: 'generate', args: {} }],
    },
    faults,
    until: seconds(START + duration + 0.1),
  });
  return bench.run(bench.configOf(scenario, seed)).result;
}

/** Returns the percentage of ids that are lower than an id which had been returned before they were requested. */
function outOfOrder(history: History): number {
  const highestAtStart = new Map<unknown, bigint>();
  let [highest, ids, late] = [0n, 0, 0];
  for (const { type, process, value } of history) {
    if (type === 'invoke') highestAtStart.set(process, highest);
    if (type !== 'ok') continue;
    const id = BigInt(value as string);
    ids += 1;
    if (id < highestAtStart.get(process)!) late += 1;
    if (id > highest) highest = id;
  }
  return (100 * late) / ids;
}

function measure(bench: Bench, seed: string, duration: number, design: Design) {
  const { history, latencies, statistics } = simulate(bench, seed, duration, design, []);
  const crash = [{ do: 'crash', target: 'ids-1', at: seconds(START / 2) }] as const;
  const { ok, failed, unknown } = simulate(bench, seed, duration, design, [...crash]).latencies.all;
  return {
    design,
    ids: latencies.all.ok,
    medianMs: latencies.all.p50! / ms(1),
    writes: (1_000 * statistics.syncs) / latencies.all.ok,
    outOfOrder: outOfOrder(history),
    served: (100 * ok) / (ok + failed + unknown),
  };
}

type Row = ReturnType<typeof measure>;

function comparisonsOf({ design, ids, medianMs, writes, served }: Row): ExperimentReport['comparisons'] {
  const { name, servers } = design;
  const up = (servers - 1) / servers;
  // Each server may end with two ranges that it has not used up, and the store's election adds two syncs.
  const unusedWrites = (1_000 * (2 * servers + 2)) / ids;
  return [
    compare(`${name}: median latency`, medianMs, design.medianMs, 0.02, 'ms'),
    compare(`${name}: syncs per 1,000 ids`, writes, design.writes, 0.1 * design.writes + unusedWrites, ''),
    compare(`${name}: served with a server down`, served, 100 * up, 350 * Math.sqrt((up * (1 - up)) / ids), '%'),
  ];
}

export const designs = benchExperiment({
  name: 'unique-ids/designs',
  summary: 'A ticket server, leased ranges and Snowflake under the same load: latency, syncs, order and availability.',
  teaches:
    'One ticket server issues ids in order, but syncs for each and is a single point of failure. Leased ranges avoid ' +
    'both costs and give up the order. Snowflake keeps a rough order without a store, but depends on the clocks.',
  protocol: uniqueIds,
  source: 'the number of ids that each durable write covers; the notes of the report give the formulas',
  settings: { seconds: { default: 20, summary: 'the virtual time of each run, in seconds', valid: { min: 2 } } },
  run({ seed, settings }, bench) {
    const rows = bench.map(DESIGNS, (design) => measure(bench, seed, settings['seconds']!, design));
    const chart = (title: string, label: string, metric: 'writes' | 'outOfOrder' | 'served') =>
      barChart(title, { label }, rows, ({ design }) => design.name, { measured: (row) => ({ measured: row[metric] }) });
    return {
      tables: [
        {
          title: `${RATE} requests per second; a round trip takes ${ROUND_TRIP_MS} ms, and a disk sync ${SYNC_MS} ms`,
          columns: ['design', 'servers', 'median, ms', 'syncs per 1,000 ids', 'out of order, %', 'served, one down, %'],
          rows: rows.map((row) => [
            row.design.name,
            row.design.servers,
            ...[row.medianMs, row.writes, row.outOfOrder, row.served].map((value) => value.toFixed(1)),
          ]),
        },
      ],
      charts: [
        chart('Cost', 'disk syncs per 1,000 ids', 'writes'),
        chart('Ids out of order', 'ids, %', 'outOfOrder'),
        chart('Requests served while one server is down', 'requests, %', 'served'),
      ],
      comparisons: [
        ...rows.flatMap(comparisonsOf),
        exactly('ticket server: ids out of order', rows[0]!.outOfOrder, 0, '%'),
      ],
      notes: [
        `A ticket server syncs once per id, and the store once per range of ${RANGE_SIZE} ids. A Snowflake server that ` +
          `receives λ requests per second syncs once per 1 + λR ids, where R is the reserved time of ${RESERVE_MS} ms.`,
        'An id is out of order if a higher id had been returned before it was requested. Snowflake ids are out of order ' +
          `only within the difference between two clocks, each of which is up to ${CLOCK_OFFSET_MS} ms off.`,
        'Clients pick a random server and do not retry. Tickets that wait for the disk together share a sync.',
      ],
    };
  },
});
