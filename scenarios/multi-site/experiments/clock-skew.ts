import { exp, ms, seconds } from '../../../engine/index.js';
import { multiSite, type MultiSite } from '../../../protocols/multi-site/protocol.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment } from '../../../harness/experiment/measure.js';

/** λ: the increments per second at each of the two sites. */
const RATE = 5;
/** d: the time that a message takes from one site to the other. */
const DELAY_MS = 10;
/** The values of δ, by which the clock of the site `fast` is ahead. The formulas need δ ≥ d. */
const SKEWS_MS = [10, 50, 100, 200, 400];

interface Design {
  readonly name: string;
  readonly options: Partial<MultiSite['options']>;
  /** An increment at `slow` is lost if `fast` makes one in a period of this length. No increment at `fast` is lost. */
  windowMs(skewMs: number): number;
}

/*
 * Suppose that `slow` increments at time t. With wall clocks, it loses to every increment that `fast` makes after
 * t − δ, and none of those includes it unless it is made after t + d. A hybrid timestamp exceeds every timestamp that
 * has arrived, so only the increments after t − d still win. Increments are a Poisson process, so a period of length w
 * contains one with probability 1 − e^(−λw). Half of all increments are made at `slow`.
 */
const DESIGNS: readonly Design[] = [
  { name: 'last writer wins', options: {}, windowMs: (skewMs) => skewMs + DELAY_MS },
  { name: 'with hybrid timestamps', options: { timestamps: 'hybrid' }, windowMs: () => 2 * DELAY_MS },
  { name: 'CRDT counter', options: { conflicts: 'crdt' }, windowMs: () => 0 },
];

/** Returns the percentage of the acknowledged increments that are missing from the final value. */
function measure(bench: Bench, seed: string, increments: number, design: Design, skewMs: number): number {
  const stop = seconds(increments / (2 * RATE));
  const scenario = defineScenario({
    protocol: multiSite,
    name: 'multi-site/clock-skew',
    summary: 'One design with one skew.',
    nodes: ['fast', 'slow'],
    // No message is lost, so digests have nothing to repair.
    options: { ...design.options, type: 'g-counter', digestMs: 60_000 },
    network: { latency: ms(DELAY_MS) },
    clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { fast: { offset: ms(skewMs) } } },
    clients: {
      count: 10,
      target: 'random',
      rate: 2 * RATE,
      stop,
      operations: [{ request: 'add', args: { key: 'x', value: 1 } }],
    },
    script: [{ at: stop + seconds(1), client: 'c1', request: 'read', args: { key: 'x' } }],
    until: stop + seconds(2),
  });
  const { history } = bench.run(bench.configOf(scenario, seed)).result;
  const acknowledged = history.filter(({ type, f }) => type === 'ok' && f === 'add').length;
  return 100 * (1 - (history.at(-1)!.value as number) / acknowledged);
}

export const clockSkew = benchExperiment({
  name: 'multi-site/clock-skew',
  summary: 'Lost increments against the clock skew between two active sites, with last writer wins and with a CRDT.',
  teaches:
    'Under last writer wins, the site with the slower clock loses more of its updates as the skew grows. Hybrid ' +
    'timestamps remove the effect of the skew, but still lose concurrent updates. The CRDT loses none.',
  protocol: multiSite,
  source: 'the formulas are derived in scenarios/multi-site/experiments/clock-skew.ts',
  settings: {
    increments: { default: 3_000, summary: 'the increments in each run', valid: { min: 100, integer: true } },
  },
  run({ seed, settings }, bench) {
    const increments = settings['increments']!;
    const cases = DESIGNS.flatMap((design) => SKEWS_MS.map((skewMs) => ({ design, skewMs })));
    const rows = bench.map(cases, ({ design, skewMs }) => {
      const expected = 50 * (1 - exp((-RATE * design.windowMs(skewMs)) / 1_000));
      return { name: design.name, skewMs, measured: measure(bench, seed, increments, design, skewMs), expected };
    });
    // Four binomial standard errors, because one increment at `fast` can erase several at `slow`.
    const tolerance = (percent: number): number => 4 * Math.sqrt((percent * (100 - percent)) / increments);
    return {
      tables: [
        {
          title: `Two sites, ${DELAY_MS} ms apart, each increment one counter ${RATE} times per second`,
          columns: ['design', 'clock skew, ms', 'increments lost, %', 'formula'],
          rows: rows.map(({ name, skewMs, measured, expected }) => [
            name,
            skewMs,
            measured.toFixed(1),
            expected.toFixed(1),
          ]),
        },
      ],
      charts: [
        lineChart(
          'Acknowledged increments that are lost',
          { x: { label: 'clock skew, ms' }, y: { label: 'increments lost, %' } },
          rows,
          ({ skewMs }) => skewMs,
          seriesBy(
            rows,
            ({ name }) => name,
            ({ measured, expected }) => ({ measured, expected }),
          ),
        ),
      ],
      comparisons: rows.map(({ name, skewMs, measured, expected }) =>
        compare(`${name}, ${skewMs} ms`, measured, expected, tolerance(expected), '%'),
      ),
      notes: [
        'Each site makes λ increments per second, a message takes the time d, and one clock is δ ahead. Last writer ' +
          'wins loses the fraction (1 − e^(−λ(δ + d)))/2, or (1 − e^(−2λd))/2 with hybrid timestamps, provided that δ ≥ d.',
      ],
    };
  },
});
