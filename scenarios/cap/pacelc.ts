import { kv, linearizable, operationsOf } from '../../checkers/index.js';
import type { Micros, RunResult, SimulationInput } from '../../engine/index.js';
import { mean, median } from '../../harness/statistics.js';
import { probeConfig, READS_AND_WRITES, runToEnd } from './probe.js';
import type { CapStore } from './store.js';

/**
 * The "else" part of PACELC, which describes the trade-off when there is no partition. An `L` store gives up
 * consistency for low latency, and a `C` store accepts higher latency for consistency. `neither` means that the store
 * has the higher latency and is still not consistent.
 */
export type ElseClass = 'L' | 'C' | 'neither';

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
  /** True if variable delays alone produced a non-linearizable history. */
  readonly refuted: boolean;
}

/** The median read and write latency at a given one-way delay between nodes. */
export interface Medians {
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
const UNTIL: Micros = 12_000 * MS;
const NODES = 5;

export function pacelcOf(store: CapStore, seeds: readonly string[]): Pacelc {
  const medians = DELAYS.map((delay) => mediansAt(store, delay, seeds[0]!));
  const readSlope = slope(medians.map(({ reads }) => reads));
  const writeSlope = slope(medians.map(({ writes }) => writes));
  const refuted = seeds.some((seed) => isRefuted(runToEnd(withVariableDelays(store, seed))));
  return { class: elseClassOf(readSlope, writeSlope, refuted), readSlope, writeSlope, medians, refuted };
}

export function elseClassOf(readSlope: number, writeSlope: number, refuted: boolean): ElseClass {
  const waits = readSlope >= SLOPE_MIN || writeSlope >= SLOPE_MIN;
  return !waits ? 'L' : refuted ? 'neither' : 'C';
}

function faultFreeConfig(store: CapStore, seed: string): SimulationInput {
  const config = probeConfig(store, NODES, seed, READS_AND_WRITES);
  return { ...config, script: [], until: UNTIL, clients: { ...config.clients!, stop: UNTIL - 4_000 * MS } };
}

/** Clients send directly to the leader, so that only the store's own messages affect the latency. */
function mediansAt(store: CapStore, delay: Micros, seed: string): Medians {
  const config = faultFreeConfig(store, seed);
  const { history } = runToEnd({
    ...config,
    clients: { ...config.clients!, target: 'leader' },
    network: { ...config.network, latency: { constant: delay } },
  });
  // Count only successful operations, because the time that a client waits after a redirect is unrelated to the network
  // delay.
  const done = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const times = (reads: boolean): number[] =>
    done.filter(({ f }) => (f === 'read') === reads).map(({ invokedAt, returnedAt }) => returnedAt! - invokedAt);
  const medianUs = (values: readonly number[]): Micros => Math.round(median(values)) || 0;
  return { delay, reads: medianUs(times(true)), writes: medianUs(times(false)) };
}

/**
 * Builds a run without faults but with highly variable delays: most messages are fast, and some are slow enough to be
 * overtaken by many others.
 */
function withVariableDelays(store: CapStore, seed: string): SimulationInput {
  const config = faultFreeConfig(store, seed);
  const latency = {
    mixture: [
      { weight: 4, of: { uniform: [1_000, 3_000] as const } },
      { weight: 1, of: { uniform: [20_000, 60_000] as const } },
    ],
  };
  return { ...config, network: { ...config.network, latency } };
}

function isRefuted({ history }: RunResult): boolean {
  return linearizable(history, kv).verdict === 'violation';
}

/** Returns the least-squares slope of the medians against the delays. */
function slope(medians: readonly number[]): number {
  const meanX = mean(DELAYS);
  const meanY = mean(medians);
  let above = 0;
  let below = 0;
  DELAYS.forEach((x, i) => {
    above += (x - meanX) * (medians[i]! - meanY);
    below += (x - meanX) * (x - meanX);
  });
  return above / below;
}
