import {
  type AnyProtocol,
  type HistoryEvent,
  type Micros,
  ms,
  seconds,
  type SimulationConfig,
} from '../../../engine/index.js';
import { quorum } from '../../../protocols/quorum/protocol.js';
import { quantile } from '../../statistics.js';
import { frequencyInterval, percent } from '../binomial.js';
import {
  compare,
  type Comparison,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../experiment.js';
import { Bench } from '../measure.js';
import { type LatencyLegs, LNKD_DISK, LNKD_SSD, modelVisibility } from './latency-legs.js';

/**
 * A configuration to measure, with the results from the paper. Times are in milliseconds. The published latencies and
 * the published visibility time `t` are 99.9th percentiles.
 */
export interface PbsSetting {
  readonly name: string;
  readonly legs: LatencyLegs;
  readonly r: number;
  readonly w: number;
  /** The delays between a write's acknowledgement and the reads, in ascending order. */
  readonly ts: readonly number[];
  readonly published: {
    readonly read: number;
    readonly write: number;
    readonly t: number;
    readonly atOnce: number | null;
  };
}

const SSD_TS = [0, 0.25, 0.5, 1, 1.85, 2.5];
const DISK_TS = [0, 2, 5, 10, 20, 45.5, 80];

export const PBS_SETTINGS: readonly PbsSetting[] = [
  {
    ...{ name: 'LNKD-SSD R=1 W=1', legs: LNKD_SSD, r: 1, w: 1, ts: SSD_TS },
    published: { read: 0.66, write: 0.66, t: 1.85, atOnce: 0.974 },
  },
  {
    ...{ name: 'LNKD-SSD R=2 W=2', legs: LNKD_SSD, r: 2, w: 2, ts: [0, 0.25, 0.5] },
    published: { read: 1.62, write: 1.64, t: 0, atOnce: 1 },
  },
  {
    ...{ name: 'LNKD-DISK R=1 W=1', legs: LNKD_DISK, r: 1, w: 1, ts: DISK_TS },
    published: { read: 0.66, write: 10.99, t: 45.5, atOnce: 0.439 },
  },
  {
    ...{ name: 'LNKD-DISK R=1 W=2', legs: LNKD_DISK, r: 1, w: 2, ts: [0, 2, 5, 10, 20, 43.3, 80] },
    published: { read: 0.65, write: 20.97, t: 43.3, atOnce: null },
  },
];

const N = 3;
/** The number of samples that the paper used for each data point. */
const PUBLISHED_SAMPLES = 50_000;
const MODEL_SAMPLES = 100_000;
const BATCH = 500;
const WRITE_EVERY: Micros = ms(1);
const CLIENTS = 2_000;
/** A timeout that never fires, so no replica is suspected and no request is abandoned. */
const NEVER_MS = 600_000;

/** The unmodified protocol without its invariants, which are tested elsewhere and would slow down millions of steps. */
const measured: AnyProtocol = { ...quorum, invariants: [] };

interface Counts {
  readonly setting: PbsSetting;
  /** For each delay in `setting.ts`, the number of reads that saw the write. */
  readonly found: number[];
  writes: number;
  /** The latencies of the reads, in microseconds. */
  readonly readLatencies: Micros[];
  /** The latencies of the writes, in microseconds. */
  readonly writeLatencies: Micros[];
}

type Script = NonNullable<SimulationConfig['script']>[number];

/**
 * As in the paper's model, n1 acts as the coordinator but stores no data, so all messages to and from replicas have the
 * latencies of the WARS model.
 */
function configOf({ legs, r, w }: PbsSetting, seed: string, script: readonly Script[]): SimulationConfig {
  return {
    protocol: measured,
    nodes: N + 1,
    seed,
    options: {
      ...{
        n: N,
        r,
        w,
        ring: ['n2', 'n3', 'n4'],
        readRepair: false,
        hintedHandoff: false,
        antiEntropyMs: 0,
        handoffMs: 0,
      },
      ...{ replicaTimeoutMs: NEVER_MS, requestTimeoutMs: NEVER_MS },
    },
    clocks: { offsetMax: 0, driftPpmMax: 0 },
    network: {
      latency: { constant: 0 },
      links: [
        { types: ['Replicate'], latency: legs.w },
        { types: ['Replicated'], latency: legs.a },
        { types: ['Fetch'], latency: legs.r },
        { types: ['Fetched'], latency: legs.s },
      ],
    },
    clients: { count: CLIENTS, operations: [], timeout: ms(NEVER_MS) },
    script,
    until: seconds(60),
  };
}

/**
 * Runs a batch twice with the same seed. The first run contains only writes and records when each one is acknowledged.
 * The second run adds reads at fixed delays after those acknowledgements. The reads do not affect the timing of the
 * writes, because each message's latency is drawn independently.
 */
function measureBatch(bench: Bench, counts: Counts, seed: string): void {
  const { setting } = counts;
  const writes = Array.from({ length: BATCH }, (_, i): Script => ({
    ...{ at: (i + 1) * WRITE_EVERY, client: `c${i + 1}`, request: 'write', target: 'n1' },
    args: { key: `k${i}`, value: i },
  }));
  const done = acknowledgements(bench.run(configOf(setting, seed, writes)).result.history);
  const reads = writes.flatMap((_, i) =>
    setting.ts.map((t, j): Script => ({
      ...{ at: done[i]! + ms(t), client: `c${readerOf(i, j)}`, request: 'read', target: 'n1' },
      args: { key: `k${i}` },
    })),
  );
  const { history } = bench.run(configOf(setting, seed, [...writes, ...reads])).result;
  if (acknowledgements(history).some((time, i) => time !== done[i]))
    throw new Error('adding the reads changed the timing of the writes');
  tally(counts, history, done);
}

/** Reads that can overlap need separate clients. */
function readerOf(i: number, j: number): number {
  return BATCH + 1 + ((i * 8 + j) % (CLIENTS - BATCH));
}

/** Returns the time at which each key's write was acknowledged. */
function acknowledgements(history: readonly HistoryEvent[]): Micros[] {
  const times: Micros[] = [];
  for (const { f, type, key, time } of history) {
    if (f === 'write' && type === 'ok') times[Number(String(key).slice(1))] = time;
  }
  return times;
}

function tally(counts: Counts, history: readonly HistoryEvent[], done: readonly Micros[]): void {
  const begun = new Map<HistoryEvent['process'], Micros>();
  for (const { f, type, key, time, process, value } of history) {
    if (type === 'invoke') {
      begun.set(process, time);
      continue;
    }
    const start = begun.get(process)!;
    if (f === 'write') {
      counts.writes++;
      counts.writeLatencies.push(time - start);
    } else {
      counts.readLatencies.push(time - start);
      const at = counts.setting.ts.findIndex((t) => done[Number(String(key).slice(1))]! + ms(t) === start);
      if (at < 0) throw new Error(`a read of ${String(key)} started at the unexpected time ${start}`);
      if (value !== null) counts.found[at]!++;
    }
  }
}

/**
 * Compares the fraction of immediate reads that see the write with the published value. That value was itself sampled
 * and then rounded, so the accepted interval is widened to allow for both errors.
 */
function compareImmediateReads({ setting, found, writes }: Counts): Comparison[] {
  const { atOnce: published } = setting.published;
  if (published === null) return [];
  const share = found[0]! / writes;
  const ours = frequencyInterval(published, writes);
  const theirs = frequencyInterval(published, PUBLISHED_SAMPLES);
  const from = ours.from + theirs.from - published - 0.0005;
  const to = Math.min(1, ours.to + theirs.to - published + 0.0005);
  const name = `${setting.name}: immediate reads that see the write, vs. the paper`;
  return [{ name, measured: share, expected: published, from, to, unit: '', holds: share >= from && share <= to }];
}

/** Compares the protocol with the sampled model at every read delay. */
function againstModel({ setting, found, writes }: Counts, model: readonly number[]): Comparison[] {
  return setting.ts.map((t, i) => {
    const expected = model[i]!;
    const ours = frequencyInterval(expected, writes);
    const theirs = frequencyInterval(expected, MODEL_SAMPLES);
    const from = Math.max(0, ours.from + theirs.from - expected);
    const to = Math.min(1, ours.to + theirs.to - expected);
    const share = found[i]! / writes;
    const name = `${setting.name}: reads after ${t} ms that see the write, vs. the model`;
    return { name, measured: share, expected, from, to, unit: '', holds: share >= from && share <= to };
  });
}

/**
 * Compares the measured 99.9th-percentile latency with the published one. Given our sample size and the paper's, we
 * first compute the smallest and largest number of our samples that could plausibly exceed the published value.
 * Counting that many samples down from the slowest gives an upper and a lower latency, and the comparison holds if the
 * published value lies between the two. The interval in the report has the same width, but is shifted so that it
 * surrounds the published value.
 *
 * @param latencies in ascending order
 */
function atQuantile(name: string, latencies: readonly Micros[], published: number): Comparison {
  const count = latencies.length;
  const ours = frequencyInterval(0.001, count);
  const theirs = frequencyInterval(0.001, PUBLISHED_SAMPLES);
  const fewest = Math.ceil(Math.max(0, ours.from + theirs.from - 0.001) * count);
  const most = Math.floor((ours.to + theirs.to - 0.001) * count);
  const measured = quantile(latencies, 0.999) / 1_000;
  const low = latencies[count - 1 - most]! / 1_000;
  // If it is plausible that none of our samples exceeds the published latency, the interval has no upper limit.
  const high = fewest === 0 ? Infinity : latencies[count - fewest]! / 1_000;
  const from = Math.max(0, published - (high - measured));
  const to = published + (measured - low);
  return { name, measured, expected: published, from, to, unit: 'ms', holds: low <= published && published <= high };
}

/**
 * Checks that 99.9% of reads see the write after the published delay t. The true fraction is slightly lower, because
 * the authors report the first point at which a noisy curve reaches 99.9%.
 */
function atPublishedT({ setting, found, writes }: Counts): Comparison[] {
  const { t } = setting.published;
  const at = setting.ts.indexOf(t);
  const name = `${setting.name}: reads after ${t} ms that see the write, vs. the published 99.9%`;
  const share = found[at]! / writes;
  // If read and write quorums intersect, every read sees the write.
  if (setting.r + setting.w > N) return [compare(name, share, 1, 0, '')];
  const noise = 0.999 - frequencyInterval(0.999, writes).from;
  const [from, to] = [0.999 - noise - 0.0005, Math.min(1, 0.999 + noise + 0.0005)];
  return [{ name, measured: share, expected: 0.999, from, to, unit: '', holds: share >= from && share <= to }];
}

function comparisonsOf(counts: Counts, model: readonly number[]): Comparison[] {
  const { name, published } = counts.setting;
  return [
    ...compareImmediateReads(counts),
    ...atPublishedT(counts),
    atQuantile(`${name}: p99.9 read latency`, counts.readLatencies, published.read),
    atQuantile(`${name}: p99.9 write latency`, counts.writeLatencies, published.write),
    ...againstModel(counts, model),
  ];
}

/** @param settings the configurations to measure; normally `PBS_SETTINGS`. */
export function pbsReport(
  settings: readonly PbsSetting[],
  { seed, settings: { writes }, progress }: ExperimentContext,
): ExperimentReport {
  const batches = Math.ceil(writes! / BATCH);
  const bench = new Bench();
  const all = settings.map((setting, s): Counts => {
    const counts = { setting, found: setting.ts.map(() => 0), writes: 0, readLatencies: [], writeLatencies: [] };
    for (let batch = 0; batch < batches; batch++) {
      measureBatch(bench, counts, `${seed} ${setting.name} ${batch}`);
      progress((s + (batch + 1) / batches) / settings.length);
    }
    for (const list of [counts.readLatencies, counts.writeLatencies] as number[][]) list.sort((a, b) => a - b);
    return counts;
  });
  const models = settings.map(({ legs, r, w, ts, name }) =>
    modelVisibility(
      legs,
      { n: N, r, w },
      ts.map((t) => ms(t)),
      MODEL_SAMPLES,
      `${seed} ${name}`,
    ),
  );
  return {
    tables: [
      {
        title: '99.9th percentiles in ms, N = 3: measured / published',
        columns: ['', 'read latency', 'write latency', 'visible at published t'],
        rows: all.map(({ setting: { name, ts, published }, ...counts }) => [
          name,
          `${(quantile(counts.readLatencies, 0.999) / 1_000).toFixed(2)} / ${published.read.toFixed(2)}`,
          `${(quantile(counts.writeLatencies, 0.999) / 1_000).toFixed(2)} / ${published.write.toFixed(2)}`,
          `${percent(counts.found[ts.indexOf(published.t)]! / counts.writes)} at ${published.t} ms`,
        ]),
      },
      {
        title: 't-visibility: reads that start t after the acknowledgement and see the write',
        columns: ['', 't', 'measured', 'model', 'published'],
        rows: all.flatMap(({ setting, found, writes }, s) =>
          setting.ts.map((t, i) => [
            ...[i === 0 ? setting.name : '', `${t} ms`, percent(found[i]! / writes), percent(models[s]![i]!)],
            publishedAt(setting, t),
          ]),
        ),
      },
    ],
    comparisons: all.flatMap((counts, s) => comparisonsOf(counts, models[s]!)),
    notes: [
      `${batches * BATCH} writes per configuration, each read once at every t. The 99.99% intervals combine our sampling error with that of the paper’s 50,000 samples or the model’s ${MODEL_SAMPLES}, and allow for rounding in the paper.`,
      'Each published t is the first point at which a noisy curve reaches 99.9%, so it slightly underestimates the true delay. The tolerance is widened by 0.05% to allow for this.',
      'As in the model, the coordinator stores no keys, and read repair, hinted handoff and anti-entropy are off.',
    ],
    ...bench.totals(),
  };
}

function publishedAt({ published }: PbsSetting, t: number): string {
  if (t === published.t) return t === 0 ? '100 %' : '99.9 %';
  return t === 0 && published.atOnce !== null ? percent(published.atOnce, 1) : '';
}

export const pbs = defineExperiment({
  name: 'quorum/pbs',
  summary: 'The staleness of partial-quorum reads, measured on the protocol with LinkedIn’s production latencies.',
  teaches:
    'With R = W = 1, a read can miss the latest write, but rarely for long: about 2 ms with SSDs and 50 ms with spinning ' +
    'disks. Waiting for one more reply makes reads fresher but slower.',
  protocol: quorum,
  source: 'Bailis, Venkataraman, Franklin, Hellerstein, Stoica, Probabilistically Bounded Staleness, VLDB 2012',
  settings: { writes: { default: 10_000, summary: 'Writes per configuration' } },
  run: (context) => pbsReport(PBS_SETTINGS, context),
});
