import { ln, type Micros, ms, seconds } from '../../../engine/index.js';
import { caching } from '../../../protocols/caching/protocol.js';
import { quantile } from '../../statistics.js';
import {
  compare,
  type Comparison,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../experiment.js';
import { Bench, Mean } from '../measure.js';
import { StoreMeter } from './store-meter.js';

/** A call takes the store this long on average. */
const SERVICE_MS = 1;
const RUNS = 5;

interface Case {
  readonly queue: 'M/M/1' | 'M/M/4' | 'M/D/1';
  readonly threads: number;
  /** The share of the time that a thread works. */
  readonly load: number;
  /** Relative, for runs of a minute: queues that are nearly full vary most. */
  readonly tolerance: number;
}

const CASES: readonly Case[] = [
  { queue: 'M/M/1', threads: 1, load: 0.5, tolerance: 0.03 },
  { queue: 'M/M/1', threads: 1, load: 0.8, tolerance: 0.08 },
  { queue: 'M/M/4', threads: 4, load: 0.8, tolerance: 0.05 },
  { queue: 'M/D/1', threads: 1, load: 0.8, tolerance: 0.05 },
];

interface Measured {
  /** From a request to its answer. */
  readonly timeMs: Mean;
  readonly p99Ms: Mean;
  /** Calls in the store, averaged over time. */
  readonly inside: Mean;
  /** Arrivals a second, times how long each took: λW. */
  readonly expectedInside: Mean;
}

function measure(bench: Bench, { queue, threads, load }: Case, virtualSeconds: number, seed: string): Measured {
  const measured: Measured = { timeMs: new Mean(), p99Ms: new Mean(), inside: new Mean(), expectedInside: new Mean() };
  for (let run = 0; run < RUNS; run++) {
    const meter = new StoreMeter();
    const { result } = bench.run({
      protocol: { ...caching, invariants: [meter.invariant] },
      nodes: ['cache', 'store', 'a'],
      seed: `${seed} ${queue} ${load} ${run}`,
      options: {
        reads: 'uncached',
        threads,
        storeMs: SERVICE_MS,
        storeTimes: queue === 'M/D/1' ? 'constant' : 'exponential',
        connections: 1_000_000,
        waitingMax: 1_000_000,
      },
      // All time is spent in the store.
      network: { latency: { constant: 0 } },
      clocks: { offsetMax: 0, driftPpmMax: 0 },
      clients: {
        count: 100,
        operations: [{ request: 'read' }],
        rate: (load * threads * 1_000) / SERVICE_MS,
        target: { nodes: 'a' },
        timeout: seconds(60),
        stop: seconds(virtualSeconds),
      },
      until: seconds(virtualSeconds + 1),
    });
    const begun = new Map<unknown, Micros>();
    const times: Micros[] = [];
    for (const { type, process, time } of result.history) {
      if (type === 'invoke') begun.set(process, time);
      else times.push(time - begun.get(process)!);
    }
    const sum = times.reduce((total, time) => total + time, 0);
    measured.timeMs.add(sum / times.length / ms(1));
    measured.p99Ms.add(
      quantile(
        times.sort((a, b) => a - b),
        0.99,
      ) / ms(1),
    );
    measured.inside.add(meter.sum / seconds(virtualSeconds));
    measured.expectedInside.add(((times.length / virtualSeconds) * (sum / times.length)) / seconds(1));
  }
  return measured;
}

/** The mean time from arrival to answer. */
function expectedMs({ queue, threads, load }: Case): number {
  // Pollaczek and Khinchine: with constant times, half the wait.
  if (queue === 'M/D/1') return SERVICE_MS * (1 + load / (2 * (1 - load)));
  return SERVICE_MS * (1 + mustWait(threads, load) / (threads * (1 - load)));
}

/** Erlang's C formula: the probability that all threads work when a call arrives. */
function mustWait(threads: number, load: number): number {
  const offered = threads * load;
  let term = 1;
  let sum = 0;
  for (let busy = 0; busy < threads; busy++) {
    sum += term;
    term *= offered / (busy + 1);
  }
  const all = term / (1 - load);
  return all / (sum + all);
}

function comparisonsOf(
  one: Case,
  { timeMs, p99Ms, inside, expectedInside }: Measured,
  virtualSeconds: number,
): Comparison[] {
  const what = `${one.queue}, ${one.load * 100} % busy`;
  const expected = expectedMs(one);
  const tolerance = one.tolerance * Math.sqrt(60 / virtualSeconds);
  const within = (name: string, measured: number, right: number, share: number, unit: string) =>
    compare(`${what}: ${name}`, measured, right, right * share, unit);
  return [
    within('mean time', timeMs.mean, expected, tolerance, 'ms'),
    // The time in an M/M/1 queue is exponential.
    ...(one.queue === 'M/M/1'
      ? [within('99th percentile', p99Ms.mean, expected * ln(100), 1.5 * tolerance, 'ms')]
      : []),
    within('Little’s law, L = λW', inside.mean, expectedInside.mean, 0.001, 'calls'),
  ];
}

function run({ seed, settings, progress }: ExperimentContext): ExperimentReport {
  const bench = new Bench();
  const all = CASES.map((one, i) => {
    const measured = measure(bench, one, settings['seconds']!, seed);
    progress((i + 1) / CASES.length);
    return { one, measured };
  });
  return {
    tables: [
      {
        title: `A store that takes ${SERVICE_MS} ms for a call, on average`,
        columns: ['queue', 'busy', 'mean time, ms', 'predicted', '99 %, ms', 'calls inside'],
        rows: all.map(({ one, measured: { timeMs, p99Ms, inside } }) => [
          ...[one.queue, `${one.load * 100} %`, timeMs.tell(), expectedMs(one).toFixed(2)],
          ...[p99Ms.tell(1), inside.tell()],
        ]),
      },
    ],
    comparisons: all.flatMap(({ one, measured }) => comparisonsOf(one, measured, settings['seconds']!)),
    notes: [
      'M/M/c: calls come at random, take random times, and find c threads; with D every call takes the same time.',
      'Calls inside are counted in the store, step by step; times are those that clients saw.',
    ],
    digest: bench.digest.toString(),
    runs: bench.runs,
    events: bench.events,
  };
}

export const queueing = defineExperiment({
  name: 'caching/queueing',
  summary: 'How long requests take at a busy store, beside what queueing theory says.',
  teaches:
    'At 80 % a request takes five times as long as at an idle store. Four threads that share one queue are much better than four queues, and ' +
    'even times halve the wait.',
  protocol: caching,
  source: 'Erlang 1917; Pollaczek 1930; Khinchine 1932; Little 1961',
  settings: { seconds: { default: 60, summary: 'Virtual seconds for each of five runs' } },
  run,
});
