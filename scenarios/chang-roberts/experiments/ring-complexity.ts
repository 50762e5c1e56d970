import { type AnyProtocol, ms } from '../../../engine/index.js';
import { changRoberts } from '../../../protocols/chang-roberts/protocol.js';
import { lcr } from '../../../protocols/lcr/protocol.js';
import type { Lcr } from '../../../protocols/lcr/shape.js';
import { Z_9999 } from '../../../harness/experiment/binomial.js';
import { type Chart, lineChart } from '../../../harness/experiment/chart.js';
import {
  compare,
  type Comparison,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { bar, Bench, exactly, Mean, sampleSize } from '../../../harness/experiment/measure.js';
import { harmonic, placement, ringMessages } from './rings.js';

const SIZES = [2, 4, 8, 16, 32];
const ROUND_MS = 10;

/** The cost of one ring election, excluding the announcement. */
interface Election {
  readonly messages: number;
  /** The round after which the leader knew that it was elected; 0 for an asynchronous algorithm. */
  readonly rounds: number;
}

export interface Ring {
  readonly protocol: AnyProtocol;
  readonly hasRounds: boolean;
  elect(bench: Bench, identities: readonly number[], seed: string): Election;
}

export const changRobertsRing: Ring = {
  protocol: changRoberts,
  hasRounds: false,
  elect(bench, identities, seed) {
    const n = identities.length;
    const { result } = bench.run({
      protocol: changRoberts,
      nodes: n,
      seed,
      options: { identities },
      network: { latency: { uniform: [ms(1), ms(10)] } },
      until: ms(20 * 2 * n),
    });
    return { messages: result.statistics.sent - n, rounds: 0 };
  },
};

const lcrRing: Ring = {
  protocol: lcr,
  hasRounds: true,
  elect(bench, identities, seed) {
    const n = identities.length;
    const { result, simulation } = bench.run({
      protocol: lcr,
      nodes: n,
      seed,
      options: { identities, roundMs: ROUND_MS },
      network: { latency: { uniform: [ms(1), ms(9)] } },
      clocks: { offsetMax: ms(50), driftPpmMax: 50 },
      until: ms(ROUND_MS * (2 * n + 2)),
    });
    const states = simulation.world.nodes.map(({ volatile }) => volatile as Lcr['volatile']);
    const leader = states.find(({ status }) => status === 'leader');
    return { messages: result.statistics.sent - n, rounds: leader?.learnedInRound ?? NaN };
  },
};

interface Measured {
  readonly n: number;
  readonly messages: Mean;
  readonly best: number;
  readonly worst: number;
  readonly bestPlaced: number;
  readonly worstPlaced: number;
  /** The number of identifier orderings for which the message count matched the prediction. */
  readonly asPlaced: number;
  readonly roundsAlways: number | null;
}

function measure(ring: Ring, bench: Bench, n: number, placements: number, seed: string): Measured {
  const messages = new Mean();
  const rounds = new Set<number>();
  let [best, worst, asPlaced] = [Infinity, 0, 0];
  const elect = (identities: readonly number[], label: string): number => {
    const election = ring.elect(bench, identities, `${seed} ${label}`);
    rounds.add(election.rounds);
    return election.messages;
  };
  for (let i = 0; i < placements; i++) {
    const identities = placement(seed, `${n} ${i}`, n);
    const took = elect(identities, `${n} ${i}`);
    messages.add(took);
    if (took === ringMessages(identities)) asPlaced++;
    best = Math.min(best, took);
    worst = Math.max(worst, took);
  }
  const rising = Array.from({ length: n }, (_, i) => i + 1);
  const bestPlaced = elect(rising, `${n} rising`);
  const worstPlaced = elect(rising.reverse(), `${n} falling`);
  const roundsAlways = rounds.size === 1 ? [...rounds][0]! : null;
  return { n, messages, best, worst, bestPlaced, worstPlaced, asPlaced, roundsAlways };
}

/**
 * The cited papers do not give the variance of the message count over random identifier orderings, so the confidence
 * interval is estimated from the sample. With thousands of samples, the mean is close to normally distributed.
 */
function comparisons({ hasRounds }: Ring, row: Measured, placements: number): Comparison[] {
  const { n, messages } = row;
  const margin = messages.margin(Z_9999);
  return [
    compare(`mean messages, n = ${n}: n·Hₙ`, messages.mean, n * harmonic(n), margin, 'messages'),
    exactly(`placements with the predicted count, n = ${n}`, row.asPlaced, placements, 'placements'),
    exactly(`worst placement, n = ${n}: n(n + 1)/2`, row.worstPlaced, (n * (n + 1)) / 2, 'messages'),
    exactly(`best placement, n = ${n}: 2n − 1`, row.bestPlaced, 2 * n - 1, 'messages'),
    ...(hasRounds ? [exactly(`rounds until elected, n = ${n}: n`, row.roundsAlways ?? NaN, n, 'rounds')] : []),
  ];
}

function chartOf(rows: readonly Measured[]): Chart {
  const axes = { x: { label: 'processes n', log: true }, y: { label: 'messages', log: true } };
  return lineChart('Messages until a leader is elected', axes, rows, ({ n }) => n, {
    'worst placement, n(n + 1)/2': ({ n, worstPlaced }) => ({ measured: worstPlaced, expected: (n * (n + 1)) / 2 }),
    'mean of random placements, n·Hₙ': ({ n, messages }) => ({ ...messages.estimate(), expected: n * harmonic(n) }),
    'best placement, 2n − 1': ({ n, bestPlaced }) => ({ measured: bestPlaced, expected: 2 * n - 1 }),
  });
}

/** Runs the measurements for a ring election algorithm. */
export function ringReport(ring: Ring, context: ExperimentContext): ExperimentReport {
  const { seed, settings, progress } = context;
  const placements = settings['placements']!;
  const bench = new Bench(context);
  const rows = SIZES.map((n, i) => {
    const row = measure(ring, bench, n, placements, seed);
    progress((i + 1) / SIZES.length);
    return row;
  });
  const largest = rows.at(-1)!.worstPlaced;
  return {
    tables: [
      {
        title: 'Messages until a leader is elected (the announcement takes n more)',
        columns: [
          'n',
          'mean (95 %)',
          'n·Hₙ',
          'seen',
          'worst',
          'n(n+1)/2',
          'best',
          '2n−1',
          ...(ring.hasRounds ? ['rounds'] : []),
        ],
        rows: rows.map(({ n, messages, best, worst, worstPlaced, bestPlaced, roundsAlways }) => [
          n,
          messages.tell(),
          (n * harmonic(n)).toFixed(2),
          `${best} to ${worst}`,
          worstPlaced,
          (n * (n + 1)) / 2,
          bestPlaced,
          2 * n - 1,
          ...(ring.hasRounds ? [roundsAlways ?? 'differ'] : []),
        ]),
      },
      {
        title: 'Bar chart of the same counts',
        terminalOnly: true,
        columns: ['n', 'placement', 'messages', ''],
        rows: rows.flatMap(({ n, messages, worstPlaced, bestPlaced }) =>
          (
            [
              ['best', bestPlaced],
              ['mean', messages.mean],
              ['n·Hₙ', n * harmonic(n)],
              ['worst', worstPlaced],
            ] as const
          ).map(([name, value]) => [n, name, value.toFixed(1), bar(value, largest)]),
        ),
      },
    ],
    charts: [chartOf(rows)],
    comparisons: rows.flatMap((row) => comparisons(ring, row, placements)),
    notes: [
      `For each ring size n, the identifiers 1 to n are placed around the ring in ${placements} random orders, and all nodes start together. The message count of each run must also match the count predicted for that order.`,
      'Means must be within 3.89 standard errors (99.99%) of n·Hₙ. All other values must match exactly.',
    ],
    ...bench.totals(),
  };
}

export const changRobertsComplexity = defineExperiment({
  name: 'chang-roberts/complexity',
  summary:
    'Measures the messages in ring elections with random identifier orders, and compares them with n·Hₙ, n(n + 1)/2 and 2n − 1.',
  teaches:
    'The order of the identifiers around the ring determines the cost of an election. A random order is much closer to the best case than to the worst.',
  protocol: changRobertsRing.protocol,
  source: 'Chang, Roberts 1979: average n·Hₙ, worst n(n + 1)/2, n more to announce',
  settings: { placements: sampleSize(1500, 'Random identifier orders per ring size') },
  run: (context) => ringReport(changRobertsRing, context),
});

export const lcrComplexity = defineExperiment({
  name: 'lcr/complexity',
  summary:
    'Measures elections on a synchronous ring with thousands of random identifier orders. They take n rounds and O(n²) messages.',
  teaches:
    'The order of the identifiers around the ring affects the number of messages, but not the number of rounds. The message count is the same as for Chang and Roberts, because it is the same algorithm.',
  protocol: lcrRing.protocol,
  source: 'Lynch 1996, section 3.3: n rounds, O(n²) messages; Chang, Roberts 1979 for the average',
  settings: { placements: sampleSize(500, 'Random identifier orders per ring size') },
  run: (context) => ringReport(lcrRing, context),
});
