import { ms, type SimulationInput } from '../../../engine/index.js';
import { layOut } from '../../../engine/layout/lay-out.js';
import { systemProtocol } from '../../../engine/layout/system-protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import {
  DEFAULT_PLACEMENT,
  initialShard,
  ringOf,
  type PlacementOptions,
} from '../../../protocols/shard-router/placement.js';
import { shardRouter } from '../../../protocols/shard-router/protocol.js';
import { barChart } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';

const SHARDS = 4;
const KEYS = 400;
const START = ms(400);
const INTERVAL = ms(1);

const numbers = (count: number, first = 1): number[] => Array.from({ length: count }, (_, i) => first + i);
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** A load on numbered keys. The sequential load writes each of its keys once, in order. */
interface Load {
  readonly name: 'uniform' | 'skewed' | 'sequential';
  readonly keys: readonly number[];
  weight(key: number): number;
}

const loadsOf = (requests: number): Load[] => [
  { name: 'uniform', keys: numbers(KEYS), weight: () => 1 },
  { name: 'skewed', keys: numbers(KEYS), weight: (key) => 1 / key },
  { name: 'sequential', keys: numbers(requests, KEYS + 1), weight: () => 1 },
];

/** A placement on four shards, and the change that gives keys to a fifth. */
interface Design {
  readonly options: Partial<PlacementOptions> & Pick<PlacementOptions, 'placement'>;
  readonly grown?: Partial<PlacementOptions>;
  /** The expected fraction of the keys that move to make use of the fifth shard, and its formula. */
  readonly moves: readonly [fraction: number, formula: string];
  /** The group of keys that shares a shard with this key, if the design determines that without a hash function. */
  groupOf?(key: number): string | number | undefined;
}

/** Of every ten users, four live in the first region, three in the second, two in the third and one in the last. */
const regionOf = (key: number): string => ['us', 'eu', 'asia', 'us', 'eu', 'us', 'asia', 'eu', 'us', 'af'][key % 10]!;
const REGIONS = { us: ['db1'], eu: ['db2'], asia: ['db3'], af: ['db4'] };

/** Assigns each key, the most popular first, to the shard with the least load so far under the skewed load. */
function balancedDirectory(): Record<string, string> {
  const loads = new Array<number>(SHARDS).fill(0);
  return Object.fromEntries(
    numbers(KEYS).map((key) => {
      const idlest = loads.indexOf(Math.min(...loads));
      loads[idlest]! += 1 / key;
      return [`k${key}`, `db${idlest + 1}`];
    }),
  );
}

function designsOf(directory: Readonly<Record<string, string>>): Design[] {
  const everyFifth = Object.fromEntries(numbers(KEYS / 5).map((i) => [`k${5 * i}`, 'db5']));
  return [
    { options: { placement: 'hash' }, moves: [1 / (SHARDS + 1), '1/(n+1)'] },
    { options: { placement: 'modulo' }, moves: [SHARDS / (SHARDS + 1), 'n/(n+1)'] },
    {
      options: { placement: 'range', boundaries: ['k101', 'k201', 'k301'] },
      grown: { boundaries: ['k101', 'k201', 'k301', 'k351'] },
      moves: [1 / (2 * SHARDS), '1/(2n): half of one range'],
      groupOf: (key) => Math.min(SHARDS, Math.ceil(key / (KEYS / SHARDS))),
    },
    {
      options: { placement: 'directory', directory },
      grown: { directory: { ...directory, ...everyFifth } },
      moves: [1 / (SHARDS + 1), '1/(n+1), by choice'],
      groupOf: (key) => directory[`k${key}`],
    },
    {
      options: { placement: 'geographic', regions: REGIONS },
      grown: { regions: { ...REGIONS, us: ['db1', 'db5'] } },
      moves: [0.4 / 2, 'half of the largest region'],
      groupOf: regionOf,
    },
  ];
}

function nameOf({ options }: Design, key: number): string {
  return options.placement === 'geographic' ? `${regionOf(key)}/k${key}` : `k${key}`;
}

function placer(design: Design, count: number): (key: number) => string {
  const options = { ...DEFAULT_PLACEMENT, ...design.options, ...(count > SHARDS && design.grown) };
  const shards = numbers(count).map((i) => ({ name: `db${i}` }));
  const ring = ringOf(options, shards);
  return (key) => initialShard(options, shards, ring, nameOf(design, key));
}

function configOf(bench: Bench, seed: string, design: Design, load: Load, requests: number): SimulationInput {
  const parts = layOut({
    route: { protocol: bench.protocolFor(shardRouter), uses: { shards: 'db' }, options: design.options },
    db: { protocol: bench.protocolFor(raft), copies: SHARDS },
  });
  const writes = load.keys.map((key) => ({ request: 'write', args: { key: nameOf(design, key), value: key } }));
  const operations = writes.map((write, i) => ({ ...write, weight: load.weight(load.keys[i]!) }));
  return {
    protocol: systemProtocol('shard-router', parts),
    nodes: parts.nodes,
    seed,
    network: { latency: { constant: INTERVAL / 10 } },
    until: START + 2 * requests * INTERVAL,
    ...(load.name === 'sequential'
      ? { script: writes.map((write, i) => ({ ...write, client: 'c1', at: START + i * INTERVAL })) }
      : { clients: { count: 1, operations, start: START, think: { constant: 0 }, operationsMax: requests } }),
  };
}

/** Returns the percentage of the requests that the busiest shard received, and the value that the load predicts. */
function hottestShare(bench: Bench, seed: string, design: Design, load: Load, requests: number) {
  const { result } = bench.run(configOf(bench, seed, design, load, requests));
  const histories = result.parts!.find(({ name }) => name === 'db')!.histories();
  const received = [...histories.values()].map((history) => history.filter(({ type }) => type === 'invoke').length);
  const place = placer(design, SHARDS);
  const weights = new Map<string | number, number>();
  for (const key of load.keys) {
    const group = design.groupOf?.(key) ?? place(key);
    weights.set(group, (weights.get(group) ?? 0) + load.weight(key));
  }
  const largest = (values: readonly number[]): number => (100 * Math.max(...values)) / sum(values);
  return { load: load.name, measured: largest(received), expected: largest([...weights.values()]) };
}

function movedShare(design: Design): { measured: number; expected: number } {
  const [before, after] = [placer(design, SHARDS), placer(design, SHARDS + 1)];
  const moved = numbers(KEYS).filter((key) => before(key) !== after(key));
  return { measured: (100 * moved.length) / KEYS, expected: 100 * design.moves[0] };
}

/** Returns four standard errors of a percentage that is estimated from this many samples. */
const margin = (percent: number, samples: number): number => 4 * Math.sqrt((percent * (100 - percent)) / samples);

export const placements = benchExperiment({
  name: 'shard-router/placements',
  summary: 'The load on the hottest shard under five placements, and the keys that move when a shard is added.',
  teaches:
    'Ranges keep neighbouring keys together, so one shard receives all inserts of sequential keys. Hashing spreads ' +
    'them, but cannot divide one popular key. Hashing modulo n moves most keys when n grows; a ring moves few.',
  protocol: shardRouter,
  source: 'Karger et al., STOC 1997',
  settings: { requests: sampleSize(2_000, 'the number of requests for each placement and load') },
  run({ seed, settings }, bench) {
    const requests = settings['requests']!;
    const loads = loadsOf(requests);
    const rows = bench.map(designsOf(balancedDirectory()), (design) => {
      const shares = loads.map((load) => hottestShare(bench, seed, design, load, requests));
      return { name: design.options.placement, formula: design.moves[1], shares, moved: movedShare(design) };
    });
    type Row = (typeof rows)[number];
    const both = ({ measured, expected }: Row['moved']): string => `${measured.toFixed(1)} (${expected.toFixed(1)})`;
    const byLoad = Object.fromEntries(loads.map(({ name }, i) => [name, ({ shares }: Row) => shares[i]!]));
    const [hottest, moving] = ['Load on the hottest of four shards', 'Keys that move when a fifth shard is added'];
    return {
      tables: [
        {
          title: `${hottest}, in %: measured (derived)`,
          columns: ['placement', ...loads.map(({ name }) => name)],
          rows: rows.map(({ name, shares }) => [name, ...shares.map(both)]),
        },
        {
          title: `${moving}, in %: counted (derived)`,
          columns: ['placement', 'keys moved', 'formula for n shards'],
          rows: rows.map(({ name, moved, formula }) => [name, both(moved), formula]),
        },
      ],
      charts: [
        barChart(hottest, { label: 'requests, %', max: 100 }, rows, ({ name }) => name, byLoad),
        barChart(moving, { label: 'keys, %', max: 100 }, rows, ({ name }) => name, { moved: ({ moved }) => moved }),
      ],
      comparisons: rows.flatMap(({ name, shares, moved }) => [
        ...shares.map(({ load, measured, expected }) =>
          compare(`${name}, ${load} keys: hottest shard`, measured, expected, margin(expected, requests), '%'),
        ),
        compare(`${name}: keys moved`, moved.measured, moved.expected, margin(moved.expected, KEYS), '%'),
      ]),
      notes: [
        `A perfect spread is 25%. The skewed load is a Zipf distribution over ${KEYS} keys, in which key k has the ` +
          'weight 1/k. The sequential load inserts new keys in ascending order.',
        'The derived load of a shard is the total weight of its keys. For ranges under skew, that is H(100)/H(400), ' +
          'where H is the harmonic number. For hashed keys, it depends on where the popular keys happen to land.',
        'The directory was balanced for the skewed load, and hashes new keys. The regions hold 40, 30, 20 and 10% of ' +
          'the keys.',
      ],
    };
  },
});
