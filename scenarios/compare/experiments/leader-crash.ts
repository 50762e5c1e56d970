import type { RunResult } from '../../../engine/index.js';
import { Digest } from '../../../engine/content/digest.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { median, quantile } from '../../../harness/statistics.js';
import { servesAppends } from '../../cap/store.js';
import { barChart, type Chart, type ChartValue } from '../../../harness/experiment/chart.js';
import {
  type Comparison,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
  type Table,
} from '../../../harness/experiment/experiment.js';
import { bar, Bench, exactly, Mean, sampleSize } from '../../../harness/experiment/measure.js';
import { type CrashRun, crashRunOf, LATENCY_MS_MEAN, NODES, CLIENT_TIMEOUT, RATE } from './crash-run.js';
import { calmOf, isLinearizable, lossesOf, type Outage, outageOf } from './figures.js';
import { type MeasuredCost, operationCost } from './operation-costs.js';
import { type ComparedStore, comparedStores, COPY_DELAY_MS } from './stores.js';

/** The measurements of one store over all seeds. */
interface Measured {
  readonly store: ComparedStore;
  readonly read: MeasuredCost;
  readonly write: MeasuredCost;
  readonly messages: Mean;
  readonly bytes: Mean;
  readonly syncs: Mean;
  readonly p50Ms: Mean;
  readonly p99Ms: Mean;
  readonly outages: Outage[];
  readonly linearizable: { yes: number; no: number; undecided: number };
  readonly appends: { acknowledged: number; lost: number };
}

/** Like `Bench.run`, but tolerates invariant violations in stores that do not promise linearizability. */
function runStore(bench: Bench, store: ComparedStore, { config }: CrashRun): RunResult {
  const result = bench.simulation(config).run();
  const mayBreak = result.ending === 'violation' && !store.promisesLinearizability;
  if (result.ending !== 'finished' && !mayBreak) {
    const said = result.violations.map(({ message }) => message).join('; ');
    throw new Error(`${store.name}, seed ${config.seed}: ${result.ending} ${result.endingMessage} ${said}`);
  }
  bench.count(result);
  return result;
}

function initialMeasurements(store: ComparedStore, seed: string, bench: Bench): Measured {
  return {
    store,
    read: operationCost(store, NODES, 'read', seed, bench),
    write: operationCost(store, NODES, 'write', seed, bench),
    messages: new Mean(),
    bytes: new Mean(),
    syncs: new Mean(),
    p50Ms: new Mean(),
    p99Ms: new Mean(),
    outages: [],
    linearizable: { yes: 0, no: 0, undecided: 0 },
    appends: { acknowledged: 0, lost: 0 },
  };
}

function addSeed(measured: Measured, seed: string, runs: Bench): void {
  const { store, linearizable, appends } = measured;
  const course = crashRunOf(store, 'write', seed);
  const result = runStore(runs, store, course);
  const calm = calmOf(result, course.crashAt);
  const latencies = calm.latencies.toSorted((a, b) => a - b);
  measured.messages.add(calm.messages / calm.operations);
  measured.bytes.add(calm.bytes / calm.operations);
  measured.syncs.add(calm.syncs / calm.operations);
  measured.p50Ms.add(quantile(latencies, 0.5) / 1_000);
  measured.p99Ms.add(quantile(latencies, 0.99) / 1_000);
  measured.outages.push(outageOf(result, course.crashAt));
  const verdict = isLinearizable(result);
  linearizable[verdict === null ? 'undecided' : verdict ? 'yes' : 'no']++;
  if (!servesAppends(store)) return;
  const { acknowledged, lost } = lossesOf(runStore(runs, store, crashRunOf(store, 'append', seed)));
  appends.acknowledged += acknowledged;
  appends.lost += lost;
}

// -- Tables --

function costs(all: readonly Measured[]): Table {
  return {
    title: `Cost of one operation with ${NODES} nodes, no failures and no other load: measured, and predicted by the papers`,
    columns: [
      'store',
      'read: messages',
      'predicted',
      'delays',
      'predicted',
      'write: messages',
      'predicted',
      'delays',
      'predicted',
    ],
    rows: all.map(({ store, read, write }) => [
      store.name,
      read.messages,
      store.read.messages(NODES),
      read.delays,
      store.read.delays,
      write.messages,
      store.write.messages(NODES),
      write.delays,
      store.write.delays,
    ]),
  };
}

function baselineTable(all: readonly Measured[]): Table {
  return {
    title:
      'Under load before the crash: all traffic between nodes, including heartbeats, per completed operation (mean ± 95% CI)',
    columns: ['store', 'messages', 'bytes', 'syncs', 'latency p50, ms', 'p99, ms'],
    rows: all.map(({ store, messages, bytes, syncs, p50Ms, p99Ms }) => [
      store.name,
      messages.tell(1),
      bytes.tell(0),
      syncs.tell(1),
      p50Ms.tell(1),
      p99Ms.tell(1),
    ]),
  };
}

function crashTable(all: readonly Measured[]): Table {
  return {
    title: 'The crash: median over all seeds (minimum to maximum)',
    columns: [
      'store',
      'total outage, ms',
      'clients affected',
      'their outage, ms',
      'recovered after, ms',
      'unanswered',
      'acknowledged appends lost',
      'linearizable',
    ],
    rows: all.map(({ store, outages, appends, linearizable: { yes, no, undecided } }) => [
      store.name,
      spread(outages.map(({ downtime }) => downtime / 1_000)),
      `${spread(outages.map(({ clientsHit }) => 100 * clientsHit))} %`,
      spread(outages.flatMap(({ downtimeOfHit }) => (downtimeOfHit === null ? [] : [downtimeOfHit / 1_000]))),
      spread(outages.map(({ recovery }) => recovery / 1_000)),
      spread(outages.map(({ unanswered }) => unanswered)),
      servesAppends(store) ? `${appends.lost} of ${appends.acknowledged}` : `– (${store.noAppends})`,
      [
        no === 0 ? `yes, in all ${yes}` : `no, in ${no} of ${yes + no + undecided}`,
        ...(undecided > 0 ? [`${undecided} undecided`] : []),
      ].join(', '),
    ]),
  };
}

function downtimeChart(all: readonly Measured[]): Table {
  const downtimes = all.map(({ store, outages }) => ({
    store,
    ms: median(outages.map(({ downtime }) => downtime / 1_000)),
  }));
  const largest = Math.max(...downtimes.map(({ ms }) => ms));
  return {
    title: 'Longest time without any reply after the crash',
    terminalOnly: true,
    columns: ['store', 'ms', ''],
    rows: downtimes.map(({ store, ms }) => [store.name, Math.round(ms), bar(ms, largest)]),
  };
}

function chartsOf(all: readonly Measured[]): Chart[] {
  const nameOf = ({ store }: Measured): string => store.name;
  const outage = ({ outages }: Measured): ChartValue =>
    Mean.of(outages.map(({ downtime }) => downtime / 1_000)).estimate();
  return [
    barChart('Longest time without any reply after the crash', { label: 'mean outage, ms' }, all, nameOf, { outage }),
    barChart('Latency before the crash', { label: 'latency, ms' }, all, nameOf, {
      p50: ({ p50Ms }) => p50Ms.estimate(),
      p99: ({ p99Ms }) => p99Ms.estimate(),
    }),
    barChart('Cost under load', { label: 'count per completed operation' }, all, nameOf, {
      messages: ({ messages }) => messages.estimate(),
      'disk syncs': ({ syncs }) => syncs.estimate(),
    }),
  ];
}

function spread(values: readonly number[]): string {
  if (values.length === 0) return '–';
  const [middle, least, greatest] = [median(values), Math.min(...values), Math.max(...values)].map(Math.round);
  return least === greatest ? `${middle}` : `${middle} (${least} to ${greatest})`;
}

// -- Comparisons --

function comparisonsOf({ store, read, write, linearizable, appends }: Measured): Comparison[] {
  const { name } = store;
  const all: Comparison[] = [
    exactly(`${name}: messages per read`, read.messages, store.read.messages(NODES), 'messages'),
    exactly(`${name}: delays per read`, read.delays, store.read.delays, 'delays'),
    exactly(`${name}: messages per write`, write.messages, store.write.messages(NODES), 'messages'),
    exactly(`${name}: delays per write`, write.delays, store.write.delays, 'delays'),
  ];
  if (store.promisesLinearizability) {
    all.push(exactly(`${name}: runs that are not linearizable`, linearizable.no + linearizable.undecided, 0, 'runs'));
  }
  if (servesAppends(store) && store.promisesDurability) {
    all.push(exactly(`${name}: acknowledged appends lost`, appends.lost, 0, 'appends'));
  }
  return all;
}

/**
 * Checks that the control store loses about as many writes as expected. The expected loss per crash is the append rate
 * multiplied by the replication lag, which includes the mean message latency.
 */
function controlLoses({ store, appends, outages }: Measured): Comparison {
  const each = (RATE / 2) * ((COPY_DELAY_MS + LATENCY_MS_MEAN) / 1_000);
  const expected = outages.length * each;
  // Allow four standard deviations of a Poisson distribution, but require at least one loss.
  const tolerance = 4 * Math.sqrt(expected);
  const from = Math.max(1, expected - tolerance);
  const to = expected + tolerance;
  const measured = appends.lost;
  const name = `${store.name}: the control loses unreplicated writes`;
  return { name, measured, expected, from, to, unit: 'appends', holds: measured >= from && measured <= to };
}

const NOTES = [
  'All stores get the same requests (100 operations per second, half of them reads; each client ' +
    'sticks to the node that last answered it), latencies, disks, crash time and two-second downtime. ' +
    'A node is suspected after 150 to 300 ms of silence. Clients do not retry, because a store without sessions would apply a ' +
    'retried write twice.',
  `A client times out after ${CLIENT_TIMEOUT / 1_000} ms and then picks a random node, possibly the crashed one again. All crash measurements include this effect. "Recovered" is the time of the last unanswered request. The quorum and abd stores have no leader, so n1 is crashed instead, and only its clients are affected.`,
  'The stores differ in some ways. Zab detects a crash immediately through connection resets, while the others wait for a timeout. Viewstamped Replication does not write to disk, which saves 0.5 to 2 ms, but it loses data if too many nodes fail together (viewstamped-replication/too-many-crashes). Primary-backup waits for the slowest backup rather than the faster half, and can keep serving with a single replica.',
  'For reads, Raft and primary-backup confirm leadership with the other nodes without writing to disk. Multi-Paxos, ' +
    'Viewstamped Replication and Zab order reads like writes. quorum and abd read from a majority, and abd also writes ' +
    'back.',
  'quorum uses last-writer-wins with clocks that are up to 50 ms off, so it does not promise linearizability; abd does. Neither supports append, which needs a total order of updates, so their lost writes are not counted. For abd, the linearizable history shows that none were lost.',
  'Byte counts are the JSON size of the message bodies, and are only meaningful relative to each other.',
  'The last store is a control: it replicates with a 50 ms lag and does not wait for its replicas. It must lose ' +
    'acknowledged writes, which shows that the measurement can detect losses.',
];

function run(context: ExperimentContext): ExperimentReport {
  const { seed, settings, progress } = context;
  const seeds = settings['seeds']!;
  const runs = new Bench(context);
  const bench = new Bench(context);
  const all = comparedStores.map((store, done) => {
    const measured = initialMeasurements(store, seed, bench);
    for (let i = 0; i < seeds; i++) {
      addSeed(measured, `${seed} ${i}`, runs);
      progress((done + (i + 1) / seeds) / comparedStores.length);
    }
    return measured;
  });
  const digest = new Digest();
  digest.text(runs.digest.toString());
  digest.text(bench.digest.toString());
  return {
    tables: [costs(all), baselineTable(all), crashTable(all), downtimeChart(all)],
    charts: chartsOf(all),
    comparisons: [...all.flatMap(comparisonsOf), controlLoses(all.at(-1)!)],
    notes: NOTES,
    digest: digest.toString(),
    runs: runs.runs + bench.runs,
    events: runs.events + bench.events,
  };
}

export const leaderCrash = defineExperiment({
  name: 'compare/leader-crash',
  summary: 'Runs the same workload and crash on every replicated store, and compares cost, downtime and lost writes.',
  teaches:
    'These stores offer the same guarantee but pay for it in different ways: with messages, disk syncs, waiting for the slowest node, ' +
    'or downtime after a crash. A leaderless store has no downtime, but it either does more work per operation or makes weaker ' +
    'promises.',
  protocol: raft,
  source: 'the cost tables in the protocols’ READMEs',
  settings: { seeds: sampleSize(10, 'Crashes per store') },
  run,
});
