import {
  consistency,
  CONSISTENCY_LEVELS,
  ISOLATION_LEVELS,
  type IsolationLevel,
  kv,
  transactions as isolation,
} from '../../../checkers/index.js';
import { ms, seconds, type SimulationInput } from '../../../engine/index.js';
import { transactions } from '../../../protocols/transactions/protocol.js';
import { mixed, skewed } from '../../transactions/workload.js';
import { capStores } from '../../cap/store.js';
import { barChart, type Chart } from '../../../harness/experiment/chart.js';
import type { Table } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, sampleSize } from '../../../harness/experiment/measure.js';

type Verdicts = ReadonlyMap<string, 'ok' | 'violation' | 'undecided'>;

interface Column {
  readonly name: string;
  /** Runs the store once and returns the verdict for each level. */
  readonly judge: (
    seed: string,
    bench: Bench,
  ) => { readonly verdicts: Verdicts; readonly digest: string; readonly events: number };
}

const SINGLE: readonly (readonly [name: string, protocol: string, configuration: string])[] = [
  ['raft', 'raft', 'reads by ReadIndex'],
  ['abd', 'abd', 'majorities'],
  ['quorum R=W=1', 'quorum', 'R = 1, W = 1'],
  ['async replicas', 'primary-backup', 'asynchronous, manual failover, reads by any replica'],
];

const ISOLATED: readonly (readonly [name: string, options: Readonly<Record<string, unknown>>])[] = [
  ['two-phase locking', {}],
  ['snapshots', { concurrency: 'snapshot' }],
  ['optimistic', { concurrency: 'optimistic' }],
  ['read committed', { level: 'read-committed', rollbackChance: 0.2 }],
];

const KEYS = ['x', 'y'];
const NODES = ['n1', 'n2', 'n3'];

/** Clients use all nodes, one node is isolated for a while, and at the end every key is read from every node. */
function singleStore([name, protocol, configuration]: (typeof SINGLE)[number]): Column {
  const store = capStores.find((one) => one.protocol.name === protocol && one.configuration === configuration)!;
  const config = (seed: string): SimulationInput => ({
    protocol: store.protocol,
    nodes: NODES.length,
    options: store.options(NODES.length),
    seed,
    network: { latency: { uniform: [ms(1), ms(20)] } },
    clients: {
      count: 6,
      keys: KEYS.length,
      operations: [{ request: 'read', weight: 3 }, { request: 'write' }],
      think: { exponential: { mean: ms(20) } },
      target: 'random',
      timeout: ms(300),
      start: seconds(1),
      stop: seconds(3),
    },
    faults: [{ do: 'partition', shape: { groups: [['n1'], ['n2', 'n3']] }, at: ms(1_800), for: ms(600) }],
    script: NODES.flatMap((target, n) =>
      KEYS.map((key, k) => ({
        at: seconds(6) + ms(500 * k),
        client: `c${7 + n}`,
        target,
        request: 'read',
        args: { key },
      })),
    ),
    until: seconds(8),
    continueAfterViolation: true,
  });
  return {
    name,
    judge(seed, bench) {
      const { history, digest, events } = bench.simulation(config(seed)).run();
      const { levels } = consistency(history, kv, { evidence: false });
      return { verdicts: new Map(levels.map(({ level, verdict }) => [level, verdict])), digest, events };
    },
  };
}

function isolatedStore([name, options]: (typeof ISOLATED)[number]): Column {
  const config = (seed: string): SimulationInput => ({
    protocol: transactions,
    nodes: 1,
    options,
    seed,
    clients: {
      count: 6,
      operations: [...mixed, ...skewed].map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) })),
      think: { exponential: { mean: ms(10) } },
      timeout: seconds(3),
      stop: seconds(3),
    },
    until: seconds(6),
  });
  return {
    name,
    judge(seed, bench) {
      const { history, digest, events } = bench.simulation(config(seed)).run();
      const { levels } = isolation(history, { consistency: 'all' });
      return { verdicts: new Map(levels.map(({ level, verdict }) => [level, verdict])), digest, events };
    },
  };
}

/** A level is violated if any run violated it. Otherwise it holds if at least one run could decide it. */
function cell(level: string, judged: readonly Verdicts[]): string {
  const verdicts = judged.map((one) => one.get(level));
  return verdicts.includes('violation') ? '✗' : verdicts.includes('ok') ? '✓' : '?';
}

/** Charts how often each store violated each level. `judged` has the verdicts of every run, per store. */
function chartOf(
  title: string,
  levels: readonly string[],
  columns: readonly Column[],
  judged: readonly Verdicts[][],
): Chart {
  const runs = judged[0]!.length;
  const series = columns.map(({ name }, i) => {
    const violations = (level: string): number => judged[i]!.filter((run) => run.get(level) === 'violation').length;
    return [name, (level: string) => ({ measured: (100 * violations(level)) / runs })] as const;
  });
  const axis = { label: `runs that violate the level, % of ${runs}`, max: 100 };
  return barChart(title, axis, levels, (level) => level, Object.fromEntries(series));
}

/** Shows which consistency and isolation levels the histories of different stores satisfy. */
export const spectrum = benchExperiment({
  name: 'compare/spectrum',
  summary: 'Checks which consistency and isolation levels eight stores provide, and which they violate.',
  teaches:
    'The point at which a store’s column changes from ✗ to ✓ shows the strongest level that it provides. The levels are only partially ordered: a store with stale reads ' +
    'may still be causal, and snapshot isolation and repeatable read each allow anomalies that the other forbids.',
  protocol: transactions,
  source: 'docs/reference/checkers-consistency.md, docs/reference/checkers-transactions.md',
  settings: { seeds: sampleSize(8, 'Runs per store') },
  run({ seed, settings, progress }, bench) {
    const seeds = Array.from({ length: settings['seeds']! }, (_, n) => `${seed}/${n}`);
    const charts: Chart[] = [];
    const table = (title: string, columns: readonly Column[], levels: readonly string[]): Table => {
      const judged = columns.map((column) =>
        seeds.map((one) => {
          const { verdicts, ...run } = column.judge(one, bench);
          bench.count(run);
          progress(bench.runs / (8 * seeds.length));
          return verdicts;
        }),
      );
      charts.push(chartOf(title, levels, columns, judged));
      return {
        title,
        columns: ['level', ...columns.map(({ name }) => name)],
        rows: levels.map((level) => [level, ...judged.map((verdicts) => cell(level, verdicts))]),
      };
    };
    const single = CONSISTENCY_LEVELS.filter((level) => level !== 'bounded-staleness');
    const isolated: readonly IsolationLevel[] = [...ISOLATION_LEVELS].reverse();
    const tables = [
      table('single operations: 3 nodes, one of them cut off for 600 ms', SINGLE.map(singleStore), single),
      table('transactions: one node, six clients', ISOLATED.map(isolatedStore), isolated),
    ];
    return {
      tables,
      charts,
      comparisons: [],
      notes: [
        `${seeds.length} runs per store. ✗: violated in at least one run; ✓: never violated; ?: undecided in every run`,
      ],
    };
  },
});
