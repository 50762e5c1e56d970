import type { AnyProtocol } from '../../engine/index.js';

/** A table in an experiment's report. */
export interface Table {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
}

/** A measured value compared with its theoretical or published value. */
export interface Comparison {
  readonly name: string;
  readonly measured: number;
  readonly expected: number;
  /** The lower end of the accepted interval; `to` is the upper end. Both are inclusive. */
  readonly from: number;
  readonly to: number;
  readonly unit: string;
  readonly holds: boolean;
}

/** The results of an experiment. */
export interface ExperimentReport {
  readonly tables: readonly Table[];
  readonly comparisons: readonly Comparison[];
  /** Notes on the method, on deviations, and on the sources of the expected values. */
  readonly notes: readonly string[];
  /** A digest of all runs. The same seed gives the same digest. */
  readonly digest: string;
  readonly runs: number;
  readonly events: number;
}

/** The argument of an experiment's `run`. */
export interface ExperimentContext {
  readonly seed: string;
  /** The experiment's settings, with defaults applied. `--set` changes them. */
  readonly settings: Readonly<Record<string, number>>;
  /** Call this periodically with the completed fraction, from 0 to 1. */
  progress(done: number): void;
}

/** A set of runs that together produce a measurement, such as a curve, a probability or a table from a paper. */
export interface Experiment {
  readonly kind: 'experiment';
  readonly name: string;
  readonly summary: string;
  readonly teaches?: string;
  readonly protocol: AnyProtocol;
  /** The paper or theory that the expected values come from. */
  readonly source: string;
  readonly settings: Readonly<Record<string, { readonly default: number; readonly summary: string }>>;
  /** Runs all simulations of the experiment and returns its report. */
  run(context: ExperimentContext): ExperimentReport;
}

/** Declares an experiment, which `splitbrain run` can run like a scenario. */
export function defineExperiment(experiment: Omit<Experiment, 'kind'>): Experiment {
  return { kind: 'experiment', ...experiment };
}

/** Compares a measured value with an expected one. The comparison holds if they differ by at most `tolerance`. */
export function compare(name: string, measured: number, expected: number, tolerance: number, unit: string): Comparison {
  const from = expected - tolerance;
  const to = expected + tolerance;
  return { name, measured, expected, from, to, unit, holds: measured >= from && measured <= to };
}
