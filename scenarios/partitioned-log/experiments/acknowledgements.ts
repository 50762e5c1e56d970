import { ms, seconds, type Simulation, type HistoryEvent, type SimulationInput } from '../../../engine/index.js';
import {
  partitionedLog,
  type Acks,
  type PartitionedLog,
  type PartitionedLogOptions,
} from '../../../protocols/partitioned-log/protocol.js';
import { quantile } from '../../../harness/statistics.js';
import { barChart, type Chart } from '../../../harness/experiment/chart.js';
import {
  compare,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { bar, Bench, exactly, Mean, sampleSize } from '../../../harness/experiment/measure.js';
import { requestsOf } from '../../../harness/run/requests.js';
import { Timeline } from '../../../harness/timeline/timeline.js';

const RECORDS_PER_SECOND = 200;
const CRASH_AT = seconds(1);
/** Before this time, producers are still locating the leader. */
const SETTLED_AT = ms(300);

/**
 * The setup shared by all runs. First the leader n1 crashes while all replicas are in sync, and n2 takes over. Later n1
 * and n3 crash and n2 continues alone. Finally n2 crashes just as n1 and n3 restart.
 */
const course = {
  protocol: partitionedLog,
  nodes: ['ctrl', 'n1', 'n2', 'n3'],
  until: seconds(7),
  network: { latency: { uniform: [ms(1), ms(5)] } },
  disk: { syncLatency: { uniform: [ms(1), ms(3)] } },
  clients: {
    count: 20,
    keys: 3,
    operations: [{ request: 'send' }],
    rate: RECORDS_PER_SECOND,
    retry: true,
    stop: seconds(6),
  },
  faults: [
    { do: 'crash', target: 'n1', at: CRASH_AT, for: ms(500) },
    { do: 'crash', target: ['n1', 'n3'], at: seconds(3), for: ms(700) },
    { do: 'crash', target: 'n2', at: ms(3_650), for: ms(1_500) },
  ],
  continueAfterViolation: true,
} as const satisfies Omit<SimulationInput, 'seed'>;

interface Configuration {
  readonly acks: Acks;
  readonly uncleanElection: boolean;
}

const CONFIGURATIONS: readonly Configuration[] = (['none', 'leader', 'all'] as const).flatMap((acks) => [
  { acks, uncleanElection: false },
  { acks, uncleanElection: true },
]);

class AcksMeasurements {
  readonly p50Ms = new Mean();
  readonly p99Ms = new Mean();
  readonly gapMs = new Mean();
  readonly lost = new Mean();
  readonly doubled = new Mean();
  /** The number of duplicate records when the leader ignores producer sequence numbers. */
  readonly doubledWithout = new Mean();
  losing = 0;
}

/** Returns the contents of the last leader's log at the end of the run. */
function finalLog(simulation: Simulation): (number | string)[] {
  const brokers = simulation.world.nodes.slice(1, 4) as unknown as readonly Pick<
    PartitionedLog,
    'durable' | 'volatile'
  >[];
  const epochOf = ({ volatile }: (typeof brokers)[number]): number => {
    const [replica] = volatile.replicas;
    return replica?.role === 'leader' ? replica.leaderEpoch : 0;
  };
  const leader = brokers.reduce((best, one) => (epochOf(one) > epochOf(best) ? one : best));
  return leader.durable.logs[0]!.records.map(({ value }) => value);
}

function latencies(history: readonly HistoryEvent[]): number[] {
  const begun = new Map<number, number>();
  const found: number[] = [];
  for (const { type, process, time } of history) {
    if (type === 'invoke') begun.set(process as number, time);
    const began = begun.get(process as number)!;
    if (type === 'ok' && began > SETTLED_AT && time < CRASH_AT) found.push(time - began);
  }
  return found.toSorted((a, b) => a - b);
}

class Measurement {
  constructor(readonly bench: Bench) {}

  add(outcome: AcksMeasurements, way: Configuration, seed: string): void {
    const { history, log } = this.run(way, seed);
    const held = new Set(log);
    const lost = history.filter(({ type, value }) => type === 'ok' && !held.has(value as number)).length;
    const sorted = latencies(history);
    outcome.p50Ms.add(quantile(sorted, 0.5) / 1_000);
    outcome.p99Ms.add(quantile(sorted, 0.99) / 1_000);
    outcome.gapMs.add(new Timeline(requestsOf(history, course.until)).longestGap / 1_000);
    outcome.lost.add(lost);
    if (lost > 0) outcome.losing += 1;
    outcome.doubled.add(log.length - held.size);
    const without = this.run(way, seed, 'forgets-producers').log;
    outcome.doubledWithout.add(without.length - new Set(without).size);
  }

  private run(way: Configuration, seed: string, bug?: string) {
    const options: Partial<PartitionedLogOptions> = {
      ...way,
      partitions: 1,
      minInSync: 1,
      retainedMax: 10_000,
      keepsAcknowledged: false,
    };
    const simulation = this.bench.simulation({ ...course, seed, options, ...(bug !== undefined && { bug }) });
    const result = simulation.run();
    this.bench.count(result);
    return { history: result.history, log: finalLog(simulation) };
  }
}

function nameOf({ acks, uncleanElection }: Configuration): string {
  return `acks ${acks}, ${uncleanElection ? 'unclean' : 'clean'}`;
}

function chartsOf(measured: readonly { readonly name: string; readonly outcome: AcksMeasurements }[]): Chart[] {
  const categoryOf = ({ name }: (typeof measured)[number]): string => name;
  return [
    barChart('Acknowledged records lost', { label: 'records per run' }, measured, categoryOf, {
      lost: ({ outcome }) => outcome.lost.estimate(),
    }),
    barChart('Latency before the first crash', { label: 'latency, ms' }, measured, categoryOf, {
      p50: ({ outcome }) => outcome.p50Ms.estimate(),
      p99: ({ outcome }) => outcome.p99Ms.estimate(),
    }),
    barChart('Longest time without a reply', { label: 'outage, ms' }, measured, categoryOf, {
      outage: ({ outcome }) => outcome.gapMs.estimate(),
    }),
  ];
}

function run(context: ExperimentContext): ExperimentReport {
  const { seed, settings, progress } = context;
  const runs = settings['runs']!;
  const measurement = new Measurement(new Bench(context));
  const measured = CONFIGURATIONS.map((way, i) => {
    const outcome = new AcksMeasurements();
    for (let run = 0; run < runs; run++) {
      measurement.add(outcome, way, `${seed} ${run}`);
      progress((i + (run + 1) / runs) / CONFIGURATIONS.length);
    }
    return { way, name: nameOf(way), outcome };
  });
  const most = Math.max(...measured.map(({ outcome }) => outcome.lost.mean));
  const losing = (name: string): number => measured.find((one) => one.name === name)!.outcome.losing / runs;
  return {
    tables: [
      {
        title: `The same producers (${RECORDS_PER_SECOND} records per second) and crashes: mean of ${runs} runs ± 95% CI`,
        columns: [
          'acks, elections',
          'latency p50, ms',
          'p99, ms',
          'outage, ms',
          'lost',
          'duplicated',
          'duplicated without idempotence',
        ],
        rows: measured.map(({ name, outcome: { p50Ms, p99Ms, gapMs, lost, doubled, doubledWithout } }) => [
          name,
          p50Ms.tell(1),
          p99Ms.tell(1),
          gapMs.tell(0),
          lost.tell(1),
          doubled.tell(1),
          doubledWithout.tell(1),
        ]),
      },
      {
        title: 'Acknowledged records lost',
        terminalOnly: true,
        columns: ['acks, elections', 'lost', ''],
        rows: measured.map(({ name, outcome: { lost } }) => [name, lost.mean.toFixed(1), bar(lost.mean, most)]),
      },
    ],
    charts: chartsOf(measured),
    comparisons: [
      exactly('acks all, clean: runs that lose records', losing('acks all, clean'), 0, 'of runs'),
      compare('acks all, unclean: runs that lose records', losing('acks all, unclean'), 1, 0, 'of runs'),
      ...measured.map(({ name, outcome }) => exactly(`${name}: duplicated`, outcome.doubled.mean, 0, 'records')),
    ],
    notes: [
      'A record is lost if it was acknowledged but is missing from the final log. Latencies are measured before the first crash.',
      'The outage is the longest time in which no producer got a reply. With clean elections, the partition waits for the only in-sync replica.',
      'Without idempotence, the leader appends a record again when the producer retries it (--bug forgets-producers).',
      'With acks none, the simulated producer still waits for a round trip to the leader, although it does not wait for an idle disk to sync. The real Kafka producer does not wait at all.',
    ],
    ...measurement.bench.totals(),
  };
}

export const acknowledgements = defineExperiment({
  name: 'partitioned-log/acknowledgements',
  summary: 'Compares acks=0, 1 and all, with clean and unclean elections, under the same load and crashes.',
  teaches:
    'For a record to be durable, the producer must wait for the leader’s disk and for the other replicas. After a crash, the partition must also wait for a new leader that has all ' +
    'records (a clean election). If any of these waits is skipped, acknowledged records are lost.',
  protocol: partitionedLog,
  source: 'Kafka’s documentation: acks, unclean.leader.election.enable, enable.idempotence',
  settings: { runs: sampleSize(10, 'Runs per measurement') },
  run,
});
