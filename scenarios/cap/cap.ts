import { formatVerdict, kv, linearizable } from '../../checkers/index.js';
import type { Micros, RunResult } from '../../engine/index.js';
import { askedAcross, availability, type Availability } from './availability.js';
import { type CapClass, classOf } from './classify.js';
import { type CutName, cutOf, CUTS, nodesFor } from './cuts.js';
import { convergenceIn, type Losses, lossesIn } from './losses.js';
import { type Pacelc, pacelcOf } from './pacelc.js';
import {
  BOUNDS,
  CALM,
  CUT_AT,
  HEAL_AT,
  MEASURED_WINDOW,
  leaderBefore,
  probeConfig,
  READS_AND_WRITES,
  readsAndAdds,
  runCut,
  type ProbeWorkload,
} from './probe.js';
import type { CapStore } from './store.js';

/** The results for one kind of partition, over all seeds. */
export interface CutReport {
  readonly cut: CutName;
  /** A description of the two sides of the partition in the first run. */
  readonly sides: string;
  /** The availability of the whole cluster in the worst run, with one entry per time bound. */
  readonly all: readonly Availability[];
  /** The availability of each side of the partition in the worst run, measured with the shortest time bound. */
  readonly bySide: readonly Availability[];
  /**
   * The availability of each node in the first run, measured with the shortest time bound. See `sides` for the side
   * that each node was on.
   */
  readonly byNode: readonly Availability[];
  readonly verdict: 'refuted' | 'not refuted' | 'undecided';
  /** The number of operations checked, over all seeds. */
  readonly operations: number;
  /**
   * The number of operations sent during the partition whose key was also written on the other side of the partition.
   */
  readonly contended: number;
  /** The seed and counterexample of the first non-linearizable run. */
  readonly evidence: { readonly seed: string; readonly text: string } | null;
  /**
   * The longest time that any run took to converge after the partition healed, in microseconds. Null if the nodes still
   * disagreed at the end of a run.
   */
  readonly converged: Micros | null;
}

/** The result of `measureCap` for one store. */
export interface CapReport {
  readonly store: string;
  readonly configuration: string;
  readonly class: CapClass;
  readonly pacelc: Pacelc;
  /** The availability before the partition, in the worst run. */
  readonly noFault: Availability;
  readonly cuts: readonly CutReport[];
  /**
   * The number of acknowledged writes and of lost writes, summed over all partitions and seeds; null if losses cannot
   * be counted for this store.
   */
  readonly losses: Losses | null;
  /** The method used to count losses, or the reason why they cannot be counted. */
  readonly lossesBy: string;
  readonly seeds: readonly string[];
  readonly runs: number;
}

/**
 * Measures a store's consistency and availability under each kind of partition, and classifies it by its worst result.
 *
 * @param progress called with the completed fraction, from 0 to 1
 */
export function measureCap(store: CapStore, seeds: readonly string[], progress: (done: number) => void): CapReport {
  const steps = CUTS.length + 1;
  const noFault: Availability[] = [];
  const losses: Losses[] = [];
  const adding = store.losses;
  let runs = 0;
  const cuts = CUTS.map((cut, i) => {
    const results = seeds.map((seed) => oneRun(store, cut, seed, READS_AND_WRITES));
    runs += results.length;
    for (const { result, nodes } of results)
      noFault.push(availability(result.history, CALM, BOUNDS[0], nodes, allNodes(nodes)));
    if (typeof adding !== 'string') {
      const counted: CapStore = { ...store, options: (nodes) => ({ ...store.options(nodes), ...adding.options }) };
      const oneCount = (seed: string): Losses =>
        lossesIn(oneRun(counted, cut, seed, readsAndAdds(adding)).result.history, adding);
      losses.push(...seeds.map(oneCount));
      runs += seeds.length;
    }
    progress((i + 1) / steps);
    return cutReport(cut, seeds, results);
  });
  const observed = cuts.map(({ all, verdict }) => ({ all, refuted: verdict === 'refuted' }));
  return {
    store: store.protocol.name,
    configuration: store.configuration,
    class: classOf(observed),
    pacelc: pacelcOf(store, seeds),
    noFault: worst(noFault),
    cuts,
    losses: losses.length === 0 ? null : sum(losses),
    lossesBy: typeof adding === 'string' ? adding : adding.by,
    seeds,
    runs,
  };
}

interface CutRun {
  readonly result: RunResult;
  readonly nodes: number;
  readonly sides: readonly (readonly number[])[];
  readonly oneWay: boolean;
}

function oneRun(store: CapStore, name: CutName, seed: string, workload: ProbeWorkload): CutRun {
  const config = probeConfig(store, nodesFor(name), `${seed} ${name}`, workload);
  const cut = cutOf(name, leaderBefore(store, config));
  return { result: runCut(config, cut), nodes: cut.nodes, sides: cut.sides, oneWay: cut.oneWay };
}

function cutReport(cut: CutName, seeds: readonly string[], results: readonly CutRun[]): CutReport {
  const [first] = results;
  const verdicts = results.map(({ result }) => linearizable(result.history, kv, { evidence: false }).verdict);
  const refuted = verdicts.indexOf('violation');
  const evidence =
    refuted < 0
      ? null
      : {
          seed: seeds[refuted]!,
          text: formatVerdict(linearizable(results[refuted]!.result.history, kv, { evidence: true })),
        };
  const converged = results.map(({ result }) => convergenceIn(result.history, HEAL_AT));
  return {
    cut,
    sides: describeSides(first!),
    all: BOUNDS.map((bound) =>
      worst(
        results.map(({ result, nodes }) =>
          availability(result.history, MEASURED_WINDOW, bound, nodes, allNodes(nodes)),
        ),
      ),
    ),
    bySide: [0, 1].map((side) =>
      worst(
        results.map(({ result, nodes, sides }) =>
          availability(result.history, MEASURED_WINDOW, BOUNDS[0], nodes, sides[side]!),
        ),
      ),
    ),
    byNode: allNodes(first!.nodes).map((node) =>
      availability(first!.result.history, MEASURED_WINDOW, BOUNDS[0], first!.nodes, [node]),
    ),
    verdict: refuted >= 0 ? 'refuted' : verdicts.includes('undecided') ? 'undecided' : 'not refuted',
    operations: results.reduce(
      (total, { result }) => total + result.history.filter(({ type }) => type === 'invoke').length,
      0,
    ),
    contended: results.reduce((total, run) => total + contended(run), 0),
    evidence,
    converged: converged.includes(null) ? null : Math.max(...converged.map((time) => time ?? 0)),
  };
}

function contended({ result, nodes, sides: [first, second] }: CutRun): number {
  const during = { from: CUT_AT, to: HEAL_AT };
  return (
    askedAcross(result.history, during, nodes, first!, second!) +
    askedAcross(result.history, during, nodes, second!, first!)
  );
}

function allNodes(nodes: number): number[] {
  return Array.from({ length: nodes }, (_, i) => i);
}

function describeSides({ sides, oneWay }: CutRun): string {
  const [first, second] = sides.map((side) => `{${side.map((node) => `n${node + 1}`).join(' ')}}`);
  return oneWay ? `${first} → ${second} cut` : `${first} | ${second}`;
}

/** Returns the lowest availability, separately for reads and writes. */
export function worst(all: readonly Availability[]): Availability {
  const least = (kind: 'reads' | 'writes') =>
    all
      .map((one) => one[kind])
      .reduce((low, one) => (one.asked > 0 && (low.asked === 0 || one.ok < low.ok) ? one : low));
  return { reads: least('reads'), writes: least('writes') };
}

function sum(losses: readonly Losses[]): Losses {
  return losses.reduce((a, b) => ({ acknowledged: a.acknowledged + b.acknowledged, lost: a.lost + b.lost }));
}
