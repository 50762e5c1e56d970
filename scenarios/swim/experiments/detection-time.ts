import { ms, pow, TRUE_CLOCKS, type Micros } from '../../../engine/index.js';
import { swim, type Swim } from '../../../protocols/swim/protocol.js';
import { logScale } from '../../../protocols/swim/shape.js';
import { lineChart } from '../../../harness/experiment/chart.js';
import { compare, type ExperimentReport } from '../../../harness/experiment/experiment.js';
import { NODES_MAX, sizesUpTo, SPREADING_ROUNDS } from '../../gossip/experiments/spreading.js';
import {
  atMost,
  type Bench,
  benchExperiment,
  Mean,
  MEAN_NOTE,
  sampleSize,
} from '../../../harness/experiment/measure.js';

const PERIOD = ms(swim.options.periodMs);

interface Cluster {
  readonly bench: Bench;
  readonly nodes: number;
  readonly probing: Swim['options']['probing'];
}

/**
 * Crashes the first `victims` nodes before the first period. Calls `see` with each mark and its time in periods, until
 * it returns true.
 */
function watch(
  { bench, nodes, probing }: Cluster,
  seed: string,
  victims: number,
  see: (mark: string, member: unknown, periods: number) => boolean,
): void {
  const periodsAt = (time: Micros): number => Math.floor(time / PERIOD) - 1;
  const result = bench
    .simulation({
      protocol: swim,
      nodes,
      seed,
      options: { probing, staggered: false },
      clocks: TRUE_CLOCKS,
      network: { latency: { constant: ms(5) } },
      faults: [{ do: 'crash', target: Array.from({ length: victims }, (_, i) => `n${i + 1}`), at: 1 }],
      until: 200 * PERIOD,
      observer: ({ kind, name, body, time }) =>
        kind === 'mark' && see(name!, body, periodsAt(time)) ? 'stop' : undefined,
    })
    .run();
  if (result.ending !== 'stopped') throw new Error(`a crash among ${nodes} nodes was not detected: ${result.ending}`);
  bench.count(result);
}

/** In a large cluster, one run yields several samples, because 1% of the nodes crash together. */
const victimsAmong = (nodes: number): number => Math.ceil(nodes / 100);

/** Returns the periods until some node suspects a crashed member, for at least `crashes` members. */
function firstDetections(cluster: Cluster, seed: string, crashes: number): number[] {
  const victims = victimsAmong(cluster.nodes);
  const samples: number[] = [];
  while (samples.length < crashes) {
    const detected = new Map<unknown, number>();
    watch(cluster, `${seed}/${samples.length}`, victims, (_, member, periods) => {
      if (!detected.has(member)) detected.set(member, periods);
      return detected.size === victims;
    });
    samples.push(...detected.values());
  }
  return samples;
}

/** Returns the periods from the first suspicion of one crashed member until every node has removed it. */
function removalTime(cluster: Cluster, seed: string): number {
  let first: number | undefined;
  let last = 0;
  let removals = 0;
  watch(cluster, seed, 1, (mark, _, periods) => {
    first ??= periods;
    last = periods;
    return mark === 'member-down' && ++removals === cluster.nodes - 1;
  });
  return last - first!;
}

function measure(bench: Bench, seed: string, nodes: number, crashes: number, removals: number) {
  const roundRobin: Cluster = { bench, nodes, probing: 'round-robin' };
  const inTurn = firstDetections(roundRobin, seed, crashes);
  // The probability that at least one of the running nodes picks a given member in one period.
  const p = 1 - pow(1 - 1 / (nodes - 1), nodes - victimsAmong(nodes));
  return {
    nodes,
    random: Mean.of(firstDetections({ bench, nodes, probing: 'random' }, seed, crashes)),
    expected: 1 / p,
    deviation: Math.sqrt(1 - p) / p,
    roundRobin: Mean.of(inTurn),
    longest: inTurn.reduce((a, b) => Math.max(a, b)),
    removal: Mean.of(Array.from({ length: removals }, (_, i) => removalTime(roundRobin, `${seed}/removal/${i}`))),
    expectedRemoval: swim.options.suspicionMultiplier * logScale(nodes) + SPREADING_ROUNDS['push-pull'](nodes),
  };
}

type Row = ReturnType<typeof measure>;

function comparisonsOf(row: Row): ExperimentReport['comparisons'] {
  const { nodes, random, expected, deviation } = row;
  const tolerance = (3.5 * deviation) / Math.sqrt(random.count);
  return [
    compare(`${nodes} nodes: first suspicion`, random.mean, expected, tolerance, 'periods'),
    atMost(`${nodes} nodes: latest first suspicion, round-robin`, row.longest, 2 * nodes - 1, 'periods'),
    atMost(`${nodes} nodes: removal everywhere`, row.removal.mean, row.expectedRemoval + 1, 'periods'),
  ];
}

export const detectionTime = benchExperiment({
  name: 'swim/detection-time',
  summary:
    'The time until a crash is first suspected, and until every node knows of it, against the size of the cluster.',
  teaches:
    'Each node sends one probe per period at any size, yet the first suspicion comes after fewer than two periods on ' +
    'average. Only the suspicion timeout and the dissemination grow, and they grow logarithmically.',
  protocol: swim,
  source: 'Das, Gupta and Motivala 2002, sections 3.1, 4.1 and 4.3',
  settings: {
    nodesMax: NODES_MAX,
    crashes: sampleSize(100, 'the number of first suspicions for each size and kind of probing'),
    removals: sampleSize(2, 'the number of removals for each size'),
  },
  run({ seed, settings }, bench) {
    const sizes = [3, ...sizesUpTo(settings['nodesMax']!)];
    const rows = bench.map(sizes, (nodes) => measure(bench, seed, nodes, settings['crashes']!, settings['removals']!));
    const axes = { x: { label: 'nodes', log: true }, y: { label: 'protocol periods' } };
    const first = lineChart('Time until the first suspicion', axes, rows, ({ nodes }) => nodes, {
      'random probes': ({ random, expected }) => ({ ...random.estimate(), expected }),
      'round-robin': ({ roundRobin }) => roundRobin.estimate(),
    });
    return {
      tables: [
        {
          title: 'Protocol periods from a crash to the first suspicion, and from then to the removal at every node',
          columns: ['nodes', 'random probes', 'formula', 'round-robin', 'longest', 'removal', 'upper estimate'],
          rows: rows.map((row) => [
            row.nodes,
            row.random.tell(),
            row.expected.toFixed(2),
            row.roundRobin.tell(),
            row.longest,
            ...[row.removal.mean, row.expectedRemoval].map((value) => value.toFixed(1)),
          ]),
        },
      ],
      charts: [
        // Lines are predictions, and round-robin probing has none.
        { ...first, series: [first.series[0]!, { ...first.series[1]!, style: 'markers' }] },
        lineChart(
          'Time from the first suspicion until every node has removed the member',
          axes,
          rows,
          (row) => row.nodes,
          {
            removal: ({ removal, expectedRemoval }) => ({ measured: removal.mean, expected: expectedRemoval }),
          },
        ),
      ],
      comparisons: rows.flatMap(comparisonsOf),
      notes: [
        'With random probes, the first suspicion is expected after 1/(1 − (1 − 1/(n − 1))^r) periods, where r nodes are ' +
          'running. One node in a hundred crashes, rounded up. For a single crash, the limit is e/(e − 1) ≈ 1.58.',
        'Removal takes the suspicion timeout of 3⌈ln(n + 1)⌉ periods, plus the time for the news to spread. A Ping and ' +
          'its Ack are a round of push–pull gossip, which takes log₃ n + log₂ ln n rounds. Several nodes detect the ' +
          'crash independently, so this is an upper estimate.',
        'All nodes start their periods together, and the crashes happen just before a period.',
        MEAN_NOTE,
      ],
    };
  },
});
