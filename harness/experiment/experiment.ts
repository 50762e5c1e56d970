import type { AnyProtocol, Distribution, Micros } from '../../engine/index.js';
import type { NumberRange } from '../../engine/protocol/valid-options.js';
import type { Chart } from './chart.js';

/** A table in an experiment's report. */
export interface Table {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
  /** True for a bar chart drawn with text. The HTML report shows the experiment's `charts` instead. */
  readonly terminalOnly?: boolean;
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
  /** Replaces the experiment's summary, if that does not describe a run with these parameters. */
  readonly summary?: string;
  readonly tables: readonly Table[];
  /** The charts for the HTML report. */
  readonly charts?: readonly Chart[];
  readonly comparisons: readonly Comparison[];
  /** If any parameter was set: the value of every parameter in this run, including the defaults, as text. */
  readonly parameters?: Readonly<Record<string, string>>;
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
  /** The parameters that were set. Each value is valid for its parameter. */
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
  /**
   * Returns the protocol to run in place of one that the experiment uses. It is present only with `--set protocol=`, so
   * write `context.protocolFor?.(raft) ?? raft`.
   */
  readonly protocolFor?: (usual: AnyProtocol) => AnyProtocol;
  /** Call this periodically with the completed fraction, from 0 to 1. */
  progress(done: number): void;
}

/** A number that `--set` can change, usually a sample size. */
export interface ExperimentSetting {
  readonly default: number;
  readonly summary: string;
  /** The valid values. By default, every finite number is valid. */
  readonly valid?: NumberRange;
}

/** An optional property of the measured system, such as its size or its network latency, that `--set` can provide. */
export interface ExperimentParameter {
  /** A description of the default, which may depend on other parameters. */
  readonly default: string;
  readonly summary: string;
  /** A range of numbers, a distribution of durations as in a scenario's network, or a list of durations. */
  readonly valid: NumberRange | 'distribution' | 'durations';
  /** Names that are accepted in place of a distribution. */
  readonly presets?: readonly string[];
}

/** The value of a parameter: a number, a distribution, a list of durations, or the name of a preset. */
export type ParameterValue = number | Distribution | readonly Micros[] | string;

/** A set of runs that together produce a measurement, such as a curve, a probability or a table from a paper. */
export interface Experiment {
  readonly kind: 'experiment';
  readonly name: string;
  readonly summary: string;
  readonly teaches?: string;
  readonly protocol: AnyProtocol;
  /** The paper or theory that the expected values come from. */
  readonly source: string;
  readonly settings: Readonly<Record<string, ExperimentSetting>>;
  /** Parameters that replace the published configuration with a custom one. */
  readonly parameters?: Readonly<Record<string, ExperimentParameter>>;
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
