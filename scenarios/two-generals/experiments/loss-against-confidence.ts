import { ms, seconds } from '../../../engine/index.js';
import { twoGenerals } from '../../../protocols/two-generals/protocol.js';
import { compareFrequency, percent, percentEstimate } from '../../../harness/experiment/binomial.js';
import { wilson, Z_95 } from '../../../harness/statistics.js';
import { type Chart, lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import type { Comparison, Table } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';

const LOSSES = [0.1, 0.3, 0.5];
const MESSENGERS = [1, 2, 3];
const ACKNOWLEDGEMENTS = [0, 1, 3];

interface Cell {
  readonly loss: number;
  readonly messengers: number;
  readonly acknowledgements: number;
}

interface Counts {
  readonly both: number;
  readonly alone: number;
}

/** Runs the protocol many times for each combination of loss rate, messengers and acknowledgements. */
export const lossAgainstConfidence = benchExperiment({
  name: 'two-generals/loss-against-confidence',
  summary:
    'Measures how the loss rate and the number of messengers and acknowledgements affect the chance that one general attacks alone.',
  teaches:
    'With k messengers, a message is lost only with probability p^k. Extra acknowledgements do not help in the same way. They make it less likely that one general attacks alone, but ' +
    'only because they make any attack less likely.',
  protocol: twoGenerals,
  source: 'Akkoyunlu, Ekanadham, Huber 1975; Gray 1978; independent losses: p^k',
  settings: { runs: sampleSize(2000, 'Runs per combination') },
  run({ seed, settings, progress }, bench) {
    const runs = settings['runs']!;
    const cells = ACKNOWLEDGEMENTS.flatMap((acknowledgements) =>
      LOSSES.flatMap((loss) => MESSENGERS.map((messengers): Cell => ({ loss, messengers, acknowledgements }))),
    );
    const arrivals: (string | number)[][] = [];
    const attacks: (string | number)[][] = [];
    const comparisons: Comparison[] = [];
    const measured: (Cell & Counts)[] = [];
    for (const [i, cell] of cells.entries()) {
      const counts = simulate(cell, runs, seed, bench);
      measured.push({ ...cell, ...counts });
      (cell.acknowledgements === 0 ? arrivals : attacks).push(rowOf(cell, counts, runs));
      comparisons.push(...comparisonsOf(cell, counts, runs));
      progress((i + 1) / cells.length);
    }
    return {
      tables: tablesOf(arrivals, attacks),
      charts: ACKNOWLEDGEMENTS.map((acknowledgements) => chartOf(acknowledgements, measured, runs)),
      comparisons,
      notes: [
        `Each measured frequency must be within the 99.99% interval for ${runs} runs at the formula’s probability. The tables show 95% Wilson intervals.`,
        'Losses are independent here. If losses are correlated, sending more messengers along the same road helps less.',
        'A general attacks if the last message addressed to him arrives. With q = 1 − p^k and r acknowledgements, both attack with probability ' +
          'q^(r+1), and one attacks alone with probability q^r · (1 − q).',
      ],
    };
  },
});

function simulate(cell: Cell, runs: number, seed: string, bench: Bench): Counts {
  const { loss, messengers, acknowledgements } = cell;
  let both = 0;
  let alone = 0;
  for (let i = 0; i < runs; i++) {
    const result = bench
      .simulation({
        protocol: twoGenerals,
        nodes: ['a', 'b'],
        seed: `${seed} ${loss} ${messengers} ${acknowledgements} ${i}`,
        options: { messengers, acknowledgements },
        network: { loss, latency: { uniform: [ms(1), ms(10)] } },
        until: seconds(2),
        // One general attacking alone is a violation, but this experiment counts how often that happens, so let the run
        // finish.
        continueAfterViolation: true,
      })
      .run();
    const attackers = result.marks.get('attack') ?? 0;
    if (attackers === 2) both++;
    if (attackers === 1) alone++;
    bench.count(result);
  }
  return { both, alone };
}

function rowOf(
  { loss, messengers, acknowledgements }: Cell,
  { both, alone }: Counts,
  runs: number,
): (string | number)[] {
  const { from, to } = wilson(alone, runs, Z_95);
  const measured = `${percent(alone / runs)} (${percent(from)} to ${percent(to)})`;
  const expected = percent(formulas({ loss, messengers, acknowledgements }).alone);
  const start = [percent(loss, 0), messengers];
  return acknowledgements === 0
    ? [...start, measured, expected]
    : [...start, acknowledgements, percent(both / runs), measured, expected];
}

function comparisonsOf(cell: Cell, { both, alone }: Counts, runs: number): Comparison[] {
  const { loss, messengers, acknowledgements } = cell;
  const expected = formulas(cell);
  const where = `p = ${loss}, k = ${messengers}`;
  return acknowledgements === 0
    ? [compareFrequency(`the order never arrives, ${where}`, alone, runs, expected.alone)]
    : [
        compareFrequency(`one attacks alone, ${where}, r = ${acknowledgements}`, alone, runs, expected.alone),
        compareFrequency(`both attack, ${where}, r = ${acknowledgements}`, both, runs, expected.both),
      ];
}

function formulas({ loss, messengers, acknowledgements }: Cell): { readonly both: number; readonly alone: number } {
  const arrives = 1 - power(loss, messengers);
  const before = power(arrives, acknowledgements);
  return { both: before * arrives, alone: before * (1 - arrives) };
}

function power(base: number, exponent: number): number {
  let result = 1;
  for (let i = 0; i < exponent; i++) result *= base;
  return result;
}

function chartOf(acknowledgements: number, measured: readonly (Cell & Counts)[], runs: number): Chart {
  const cells = measured.filter((cell) => cell.acknowledgements === acknowledgements);
  return lineChart(
    `One general attacks alone, acknowledgements r = ${acknowledgements}`,
    { x: { label: 'loss p, %' }, y: { label: 'runs in which one attacks alone, %', log: true, max: 100 } },
    cells,
    ({ loss }) => 100 * loss,
    seriesBy(
      cells,
      ({ messengers }) => `messengers k = ${messengers}`,
      (cell) => ({ ...percentEstimate(cell.alone, runs), expected: 100 * formulas(cell).alone }),
    ),
  );
}

function tablesOf(arrivals: (string | number)[][], attacks: (string | number)[][]): Table[] {
  return [
    {
      title: 'Without acknowledgements: how often the order never arrives',
      columns: ['loss p', 'messengers k', 'measured', 'p^k'],
      rows: arrivals,
    },
    {
      title: 'With acknowledgements',
      columns: ['loss p', 'messengers k', 'acknowledgements r', 'both attack', 'one alone', 'expected alone'],
      rows: attacks,
    },
  ];
}
