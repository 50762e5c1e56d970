import type { ClientsConfig, Distribution, History, Micros } from '../../engine/index.js';
import { askedAcross, availability, uptime, type Availability } from './availability.js';
import { type CapClass, classOf } from './classify.js';
import { counterexampleOf } from './counterexample.js';
import { type CutName, cutOf, CUTS, nodesFor, sidesText } from './cuts.js';
import { convergenceIn, type Losses, lossesIn, totalLosses } from './losses.js';
import { contending, type FaultFreeRuns, type Pacelc, pacelcOf } from './pacelc.js';
import {
  BOUNDS,
  CALM,
  CUT_AT,
  FAULT_FREE_END,
  HEAL_AT,
  MEASURED_WINDOW,
  leaderBefore,
  capConfig,
  READS_AND_WRITES,
  readsAndAdds,
  capRunOf,
  runCut,
  runToEnd,
  storeOutcome,
  type CapRun,
  type CapWorkload,
} from './cap-run.js';
import type { CapStore } from './store.js';
import { STORE_TERMS, type CapSubject, type CapTerms, type Counterexample, type CutRun } from './subject.js';

const SKEW_NOTE =
  'Its counterexamples come from clock skew, not from the partition: an earlier write can get the later timestamp.';

/** The results for one kind of partition, over all seeds. */
export interface CutReport {
  readonly cut: CutName;
  /** A description of the two sides of the partition in the first run. */
  readonly sides: string;
  /** The nodes on each side of the partition in the first run. */
  readonly groups: readonly (readonly string[])[];
  /** The availability of the whole cluster in the worst run, with one entry per time bound. */
  readonly all: readonly Availability[];
  /** The availability of each side of the partition in the worst run, measured with the shortest time bound. */
  readonly bySide: readonly Availability[];
  /** The fraction of the time in which each side served any request, in the worst run; null if it had no clients. */
  readonly uptimeBySide: readonly (number | null)[];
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
  /** The seed, sides and counterexample of the first non-linearizable run. */
  readonly evidence: (Counterexample & { readonly seed: string; readonly sides?: string }) | null;
  /**
   * The longest time that any run took to converge after the partition healed, in microseconds. Null if the nodes still
   * disagreed at the end of a run.
   */
  readonly converged: Micros | null;
}

/**
 * The result of `measureCap` for one store. `cap` describes other protocols in the same way: their service counts as
 * `writes`, and they have no reads, losses or PACELC class.
 */
export interface CapReport extends CapTerms {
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
  /** For a scenario: the nodes that had clients, in the order of `byNode`. */
  readonly nodes?: readonly string[];
  /** The reasons for an `undecided` class, the limits of the measurement, and a cause other than the partition. */
  readonly notes?: readonly string[];
}

/** The part of a `CapReport` that says how its subject behaves during partitions. */
export type CapAnswer = CapTerms & Pick<CapReport, 'store' | 'configuration' | 'class' | 'cuts' | 'nodes' | 'notes'>;

/** The results of the runs with one kind of partition. */
export interface CutMeasurement {
  readonly report: CutReport;
  /** The availability before the partition, in the worst run. */
  readonly noFault: Availability;
}

/** The results that need runs of their own, and do not affect a store's class. */
export type CapCosts = Pick<CapReport, 'pacelc' | 'losses'>;

/**
 * Measures a store's consistency and availability under each kind of partition, and classifies it by its worst result.
 *
 * @param progress called with the completed fraction, from 0 to 1
 */
export function measureCap(store: CapStore, seeds: readonly string[], progress: (done: number) => void): CapReport {
  const cuts = CUTS.map((cut, i) => {
    const measurement = measureCut(store, cut, seeds);
    progress((i + 1) / (CUTS.length + 1));
    return measurement;
  });
  return capReportOf(store, seeds, cuts, measureCosts(store, seeds));
}

export function measureCut(store: CapStore, cut: CutName, seeds: readonly string[]): CutMeasurement {
  const subject: CapSubject = {
    terms: STORE_TERMS,
    runs: (name, seed) => [oneRun(store, name, seed, READS_AND_WRITES)],
  };
  const { report, runs } = measureSubject(subject, cut, seeds);
  const noFault = worst(runs.map(({ probes, nodes }) => availability(probes, CALM, BOUNDS[0], allNodes(nodes))));
  return { report, noFault };
}

/** Measures the safety and the service of any subject under one kind of partition. */
export function measureSubject(
  subject: CapSubject,
  cut: CutName,
  seeds: readonly string[],
): { readonly report: CutReport; readonly runs: readonly CutRun[] } {
  const runs = seeds.flatMap((seed) => subject.runs(cut, seed));
  return { report: cutReport(cut, runs), runs };
}

export function measureCosts(store: CapStore, seeds: readonly string[]): CapCosts {
  const { losses: adding } = store;
  const pacelc = pacelcOf(withoutFaults(store), seeds);
  if (typeof adding === 'string') return { pacelc, losses: null };
  const counted: CapStore = { ...store, options: (nodes) => ({ ...store.options(nodes), ...adding.options }) };
  const lossesOf = (cut: CutName, seed: string): Losses =>
    lossesIn(oneRun(counted, cut, seed, readsAndAdds(adding)).history, adding);
  return { pacelc, losses: totalLosses(CUTS.flatMap((cut) => seeds.map((seed) => lossesOf(cut, seed)))) };
}

export function capAnswerOf({ protocol, configuration }: CapStore, measurements: readonly CutMeasurement[]): CapAnswer {
  const cuts = measurements.map(({ report }) => report);
  const observed = cuts.map(({ all, verdict }) => ({ all, refuted: verdict === 'refuted' }));
  const causes = cuts.flatMap(({ evidence }) => (evidence === null ? [] : [evidence.cause]));
  const needsSkew = causes.length > 0 && causes.every((cause) => cause === 'clock skew');
  const answer = { ...STORE_TERMS, store: protocol.name, configuration, class: classOf(observed), cuts };
  return needsSkew ? { ...answer, notes: [SKEW_NOTE] } : answer;
}

export function capReportOf(
  store: CapStore,
  seeds: readonly string[],
  measurements: readonly CutMeasurement[],
  { pacelc, losses }: CapCosts,
): CapReport {
  const workloads = losses === null ? 1 : 2;
  return {
    ...capAnswerOf(store, measurements),
    pacelc,
    noFault: worst(measurements.map(({ noFault }) => noFault)),
    losses,
    lossesBy: typeof store.losses === 'string' ? store.losses : store.losses.by,
    seeds,
    runs: workloads * measurements.length * seeds.length,
  };
}

function oneRun(store: CapStore, name: CutName, seed: string, workload: CapWorkload): CutRun & { history: History } {
  const config = capConfig(store, nodesFor(name), `${seed} ${name}`, workload);
  const cut = cutOf(name, leaderBefore(store, config));
  const result = runCut(config, cut);
  const groups = cut.sides.map((side) => side.map((node) => `n${node + 1}`));
  const { history } = result;
  const counterexample = (): Counterexample => counterexampleOf(store, config, cut, history);
  return { ...cut, ...storeOutcome(capRunOf(result, cut.nodes)), history, seed, groups, counterexample };
}

function withoutFaults(store: CapStore): FaultFreeRuns {
  const nodes = nodesFor(CUTS[0]);
  const run = (seed: string, latency: Distribution, adapt: (clients: ClientsConfig) => ClientsConfig): CapRun => {
    const config = capConfig(store, nodes, seed, READS_AND_WRITES);
    const result = runToEnd({
      ...config,
      network: { ...config.network, latency },
      clients: adapt({ ...config.clients!, stop: FAULT_FREE_END - BOUNDS[2] }),
      script: [],
      until: FAULT_FREE_END,
    });
    return capRunOf(result, nodes);
  };
  return {
    atLeader: (seed, latency) => run(seed, latency, (clients) => ({ ...clients, target: 'leader' })),
    atEveryNode: (seed, latency, isContended) =>
      run(seed, latency, (clients) => (isContended ? contending(clients, [READS_AND_WRITES.read]) : clients)),
  };
}

function cutReport(cut: CutName, runs: readonly CutRun[]): CutReport {
  const first = runs[0]!;
  const nodes = allNodes(first.nodes);
  const verdicts = runs.map((run) => run.check(false).verdict);
  const refuted = verdicts.indexOf('violation');
  const witness = runs[refuted];
  const converged = runs.map(({ probes }) => convergenceIn(probes, HEAL_AT));
  return {
    cut,
    sides: sidesText(first.groups, first.oneWay),
    groups: first.groups,
    all: BOUNDS.map((bound) => worst(runs.map((run) => run.served(nodes, bound)))),
    bySide: [0, 1].map((side) => worst(runs.map((run) => run.served(run.sides[side]!, BOUNDS[0])))),
    uptimeBySide: [0, 1].map((side) => worstUptime(runs, side)),
    byNode: nodes.map((node) => first.served([node], BOUNDS[0])),
    verdict: refuted >= 0 ? 'refuted' : verdicts.includes('undecided') ? 'undecided' : 'not refuted',
    operations: runs.reduce((total, { operations }) => total + operations, 0),
    contended: runs.reduce((total, run) => total + contended(run), 0),
    evidence: witness ? evidenceOf(witness) : null,
    converged: converged.includes(null) ? null : Math.max(...converged.map((time) => time ?? 0)),
  };
}

function evidenceOf(run: CutRun): CutReport['evidence'] {
  const counterexample = run.counterexample?.() ?? { text: run.check(true).text() };
  return { seed: run.seed, sides: sidesText(run.groups, run.oneWay), ...counterexample };
}

function worstUptime(runs: readonly CutRun[], side: number): number | null {
  const uptimes = runs.flatMap(({ probes, sides }) => uptime(probes, MEASURED_WINDOW, BOUNDS[0], sides[side]!) ?? []);
  return uptimes.length === 0 ? null : Math.min(...uptimes);
}

function contended({ probes, sides: [first, second] }: CutRun): number {
  const during = { from: CUT_AT, to: HEAL_AT };
  return askedAcross(probes, during, first!, second!) + askedAcross(probes, during, second!, first!);
}

export function allNodes(nodes: number): number[] {
  return Array.from({ length: nodes }, (_, i) => i);
}

/** Returns the lowest availability, separately for reads and writes. */
export function worst(all: readonly Availability[]): Availability {
  // If each write follows a read, a side that answers no read gets no write. Another run's writes must not fill that gap.
  const silent = all.find(({ reads, writes }) => reads.asked + writes.asked > 0 && reads.ok + writes.ok === 0);
  if (silent !== undefined && (silent.reads.asked === 0 || silent.writes.asked === 0)) return silent;
  const least = (kind: 'reads' | 'writes') =>
    all
      .map((one) => one[kind])
      .reduce((low, one) => (one.asked > 0 && (low.asked === 0 || one.ok < low.ok) ? one : low));
  return { reads: least('reads'), writes: least('writes') };
}
