import type { HistoryEvent } from '../../../engine/index.js';
import { splitBrain, type SplitBrain } from '../../../protocols/split-brain/protocol.js';
import { HEALED_AT, PARTITION_AT, partitioned } from '../workload.js';
import { defineScenario } from '../../../harness/schema/scenario.js';
import { barChart, type Chart } from '../../../harness/experiment/chart.js';
import {
  compare,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { Bench, Mean, sampleSize } from '../../../harness/experiment/measure.js';

/** The outcomes of the writes sent during the partition. */
interface PartitionWrites {
  readonly smallerSide: number;
  readonly largerSide: number;
  readonly lost: number;
  readonly refused: number;
  readonly leaders: number;
}

const CONFIGURATIONS = [
  { way: 'neither', quorum: false, fencing: false },
  { way: 'a quorum', quorum: true, fencing: false },
  { way: 'fencing', quorum: false, fencing: true },
  { way: 'a quorum and fencing', quorum: true, fencing: true },
] as const;

const SMALLER_SIDE: ReadonlySet<string> = new Set(['n1', 'n2']);

/** Runs the same partition with no protection, with a quorum, with fencing, and with both. */
export const sideBySide = defineExperiment({
  name: 'split-brain/side-by-side',
  summary:
    'Counts the writes lost or rejected during a partition in four setups: no protection, a quorum, fencing, and both together.',
  teaches:
    'With no protection, both sides accept writes and half of them are lost. A quorum stops the minority side, but only after a delay. ' +
    'Fencing alone helps little. Since no votes are needed, both leaders reach the same epoch, and the storage cannot tell them ' +
    'apart. With both a quorum and fencing, there is one new leader and no write is lost.',
  protocol: splitBrain,
  source: 'runs of split-brain/no-quorum, quorum, and quorum-and-fencing',
  settings: { runs: sampleSize(100, 'Runs per configuration') },
  run: sideBySideReport,
});

function sideBySideReport(context: ExperimentContext): ExperimentReport {
  const { seed, settings, progress } = context;
  const runs = settings['runs']!;
  const bench = new Bench(context);
  const measured = CONFIGURATIONS.map(({ way, quorum, fencing }, i) => {
    const outcomes: PartitionWrites[] = [];
    for (let run = 0; run < runs; run++) {
      outcomes.push(runOnce(bench, `${seed} ${run}`, quorum, fencing));
      progress((i + (run + 1) / runs) / CONFIGURATIONS.length);
    }
    return { way, outcomes };
  });
  const of = (way: string): readonly PartitionWrites[] => measured.find((one) => one.way === way)!.outcomes;
  const share = (way: string, holds: (outcome: PartitionWrites) => boolean): number =>
    of(way).filter(holds).length / runs;
  const always = (name: string, way: string, holds: (outcome: PartitionWrites) => boolean) =>
    compare(name, share(way, holds), 1, 0, 'of runs');
  return {
    tables: [
      {
        title: 'During the partition (two seconds, 10 clients): means over all runs',
        columns: ['protection', 'accepted by minority', 'accepted by majority', 'lost', 'refused', 'new leaders'],
        rows: measured.map(({ way, outcomes }) => [
          way,
          ...(['smallerSide', 'largerSide', 'lost', 'refused', 'leaders'] as const).map((key) =>
            (outcomes.reduce((sum, outcome) => sum + outcome[key], 0) / runs).toFixed(1),
          ),
        ]),
      },
    ],
    charts: chartsOf(measured),
    comparisons: [
      always(
        'neither: both sides accept, and writes are lost',
        'neither',
        (o) => o.smallerSide > 0 && o.largerSide > 0 && o.lost > 0,
      ),
      always('a quorum: writes are still lost', 'a quorum', ({ lost }) => lost > 0),
      always('a quorum and fencing: nothing is lost', 'a quorum and fencing', ({ lost }) => lost === 0),
      always('a quorum and fencing: one new leader', 'a quorum and fencing', ({ leaders }) => leaders === 1),
    ],
    notes: [
      'A write counts as lost if one leader acknowledged it and the other leader then overwrote it without having read it.',
      'With fencing alone, the two leaders depose each other until both reach the same epoch.',
    ],
    ...bench.totals(),
  };
}

function chartsOf(
  measured: readonly { readonly way: string; readonly outcomes: readonly PartitionWrites[] }[],
): Chart[] {
  type Row = (typeof measured)[number];
  const meanOf = (key: keyof PartitionWrites) => (row: Row) =>
    Mean.of(row.outcomes.map((outcome) => outcome[key])).estimate();
  const axis = { label: 'writes, mean per run' };
  return [
    barChart('Writes lost', axis, measured, ({ way }) => way, { lost: meanOf('lost') }),
    barChart('Writes during the partition', axis, measured, ({ way }) => way, {
      'accepted by minority': meanOf('smallerSide'),
      'accepted by majority': meanOf('largerSide'),
      refused: meanOf('refused'),
    }),
  ];
}

function runOnce(bench: Bench, seed: string, quorum: boolean, fencing: boolean): PartitionWrites {
  const about = { name: 'split-brain/side-by-side', summary: 'one run', teaches: '' };
  const scenario = defineScenario(partitioned(about, { quorum, fencing }));
  const simulation = bench.simulation({
    ...bench.configOf(scenario, seed),
    until: HEALED_AT,
    continueAfterViolation: true,
  });
  const result = simulation.run();
  bench.count(result);
  const { history, marks } = result;
  const during = history.filter(({ time }) => time >= PARTITION_AT && time <= HEALED_AT);
  const { storage } = simulation.world.nodes.at(-1)!.durable as SplitBrain['durable'];
  return {
    smallerSide: during.filter((event) => event.type === 'ok' && isOnSmallerSide(event)).length,
    largerSide: during.filter((event) => event.type === 'ok' && !isOnSmallerSide(event)).length,
    lost: storage.writes - storage.value,
    refused: during.filter(({ type }) => type === 'fail').length,
    // Exclude the leader from before the partition.
    leaders: (marks.get('became-leader') ?? 0) - 1,
  };
}

function isOnSmallerSide({ node }: HistoryEvent): boolean {
  return node !== undefined && SMALLER_SIDE.has(node);
}
