import type { ClientsConfig, Distribution, Micros } from '../../engine/index.js';
import { mean, median } from '../../harness/statistics.js';
import type { CapRun } from './cap-run.js';

/**
 * The "else" part of PACELC, which describes the trade-off when there is no partition. An `L` store gives up
 * consistency for low latency, and a `C` store accepts higher latency for consistency. `neither` means that the store
 * has the higher latency and is still not consistent. `undecided` means that too few requests succeeded, or that a
 * history could not be checked.
 */
export type ElseClass = 'L' | 'C' | 'neither' | 'undecided';

export interface Pacelc {
  readonly class: ElseClass;
  /**
   * The increase in median read latency per millisecond of added delay between nodes. `writeSlope` is the same for
   * writes.
   */
  readonly readSlope: number;
  readonly writeSlope: number;
  /** The medians from which the slopes were computed, one for each delay. */
  readonly medians?: readonly Medians[];
  /** True if a run without faults, but with variable delays, had a non-linearizable history. */
  readonly refuted: boolean;
}

/** The median read and write latency at a given one-way delay between nodes. */
interface Medians {
  readonly delay: Micros;
  readonly reads: Micros;
  readonly writes: Micros;
}

const MS = 1_000;
/** One-way delays between nodes. The delay between clients and nodes does not change. */
const DELAYS: readonly Micros[] = [1, 5, 10, 20, 40].map((ms) => ms * MS);
/**
 * The smallest latency slope that indicates that an operation waits for another node. Waiting costs at least one round
 * trip, which gives a slope of 2, so this threshold leaves a wide margin.
 */
const SLOPE_MIN = 0.2;
/**
 * The number of fast messages for each slow one. With majority quorums, a partial write lasts only if its messages and
 * those of a read repair are all slow, so a contended run has more slow ones.
 */
const FAST_PER_SLOW = { light: 4, contended: 1 } as const;

/** The think time, the weight of a read relative to a write, and the number of requests in a contended run. */
const CONTENTION = { think: 2 * MS, readWeight: 8, operations: 1_500 } as const;

/** Runs a store without faults, with the given latency between nodes. */
export interface FaultFreeRuns {
  /** Clients send directly to the leader, so that only the store's own messages affect their latency. */
  atLeader(seed: string, latency: Distribution): CapRun;
  /** Every node has clients, which send either their usual light load or are `contending`. */
  atEveryNode(seed: string, latency: Distribution, isContended: boolean): CapRun;
}

/**
 * Makes reads overlap writes. A write that has reached only some nodes shows only if one read returns it and a later read
 * does not, so the clients mostly read, use one key and hardly pause. Their loop is closed, which cannot overload a slow store.
 *
 * @param reads the names of the requests that read
 */
export function contending({ rate: _, ...clients }: ClientsConfig, reads: readonly string[]): ClientsConfig {
  return {
    ...clients,
    operations: clients.operations.map((operation) => ({
      ...operation,
      weight: reads.includes(operation.request) ? CONTENTION.readWeight : 1,
    })),
    keys: 1,
    think: { exponential: { mean: CONTENTION.think } },
    operationsMax: CONTENTION.operations,
  };
}

export function pacelcOf(runs: FaultFreeRuns, seeds: readonly string[]): Pacelc {
  const medians = DELAYS.flatMap((delay) => mediansOf(runs.atLeader(seeds[0]!, { constant: delay }), delay) ?? []);
  const [readSlope, writeSlope] = [slope(medians, 'reads'), slope(medians, 'writes')];
  const verdictsOf = (isContended: boolean): string[] =>
    seeds.map((seed) => runs.atEveryNode(seed, variableDelays(isContended), isContended).check(false).verdict);
  const verdicts = verdictsOf(false);
  // The light load covers several keys and seconds, but too few of its reads overlap a write to support the class C.
  if (elseClassOf(readSlope, writeSlope, verdicts.includes('violation')) === 'C') verdicts.push(...verdictsOf(true));
  const refuted = verdicts.includes('violation');
  const found = elseClassOf(readSlope, writeSlope, refuted);
  const isUndecided = medians.length < 2 || (found === 'C' && verdicts.includes('undecided'));
  return { class: isUndecided ? 'undecided' : found, readSlope, writeSlope, medians, refuted };
}

/** Some messages are slow enough to be overtaken by many others. */
function variableDelays(isContended: boolean): Distribution {
  return {
    mixture: [
      { weight: FAST_PER_SLOW[isContended ? 'contended' : 'light'], of: { uniform: [1_000, 3_000] } },
      { weight: 1, of: { uniform: [20_000, 60_000] } },
    ],
  };
}

export function elseClassOf(readSlope: number, writeSlope: number, refuted: boolean): ElseClass {
  const waits = readSlope >= SLOPE_MIN || writeSlope >= SLOPE_MIN;
  return !waits ? 'L' : refuted ? 'neither' : 'C';
}

/** Returns null if no read or no write succeeded. */
function mediansOf({ probes }: CapRun, delay: Micros): Medians | null {
  // Count only successful operations, because the time that a client waits after a redirect is unrelated to the network
  // delay.
  const done = probes.filter(({ outcome }) => outcome === 'ok');
  const times = (isRead: boolean): number[] =>
    done.filter(({ f }) => (f === 'read') === isRead).map(({ invokedAt, returnedAt }) => returnedAt! - invokedAt);
  const [reads, writes] = [times(true), times(false)];
  if (reads.length === 0 || writes.length === 0) return null;
  return { delay, reads: Math.round(median(reads)), writes: Math.round(median(writes)) };
}

/** Returns the least-squares slope of the medians against the delays. */
function slope(medians: readonly Medians[], kind: 'reads' | 'writes'): number {
  if (medians.length < 2) return 0;
  const meanX = mean(medians.map(({ delay }) => delay));
  const meanY = mean(medians.map((one) => one[kind]));
  let above = 0;
  let below = 0;
  for (const { delay: x, [kind]: y } of medians) {
    above += (x - meanX) * (y - meanY);
    below += (x - meanX) * (x - meanX);
  }
  return above / below;
}
