import { type AnyProtocol, type RunResult, Simulation, type SimulationInput } from '../../engine/index.js';
import { Digest } from '../../engine/content/digest.js';
import { meanInterval, studentT95 } from '../statistics.js';
import type { ChartValue } from './chart.js';
import {
  compare,
  type Comparison,
  defineExperiment,
  type Experiment,
  type ExperimentContext,
  type ExperimentReport,
  type ExperimentSetting,
} from './experiment.js';
import { isComposed } from '../../engine/layout/parts-of.js';
import { simulationConfig } from '../run/run.js';
import { withProtocols } from '../schema/replace-protocol.js';
import type { Scenario } from '../schema/scenario.js';

/** Declares a setting that is a number of runs or other samples. */
export function sampleSize(size: number, summary: string): ExperimentSetting {
  return { default: size, summary, valid: { min: 1, integer: true } };
}

/** True if any parameter was set, so that the experiment measures a custom configuration. */
export function isCustom({ parameters = {} }: ExperimentContext): boolean {
  return Object.keys(parameters).length > 0;
}

type Totals = Pick<ExperimentReport, 'digest' | 'runs' | 'events'>;

/** Runs simulations, and accumulates the digest and totals for an experiment's report. */
export class Bench {
  readonly digest = new Digest();
  runs = 0;
  events = 0;

  constructor(protected readonly context: Pick<ExperimentContext, 'progress' | 'protocolFor'>) {}

  /** Returns the protocol that runs in place of `usual`. They differ only with `--set protocol=`. */
  protocolFor(usual: AnyProtocol): AnyProtocol {
    return this.context.protocolFor?.(usual) ?? usual;
  }

  /** Returns the configuration of a scenario's run, with `protocolFor` applied to each of its parts. */
  configOf(scenario: Scenario, seed: string): SimulationInput {
    const { protocolFor } = this.context;
    return simulationConfig(protocolFor === undefined ? scenario : withProtocols(scenario, protocolFor), { seed });
  }

  /** Creates a simulation for the caller to run and count. A composed system must already have its protocols. */
  simulation(config: SimulationInput): Simulation {
    const { protocol } = config;
    return new Simulation(isComposed(protocol) ? config : { ...config, protocol: this.protocolFor(protocol) });
  }

  /** Measures each case, and reports the fraction of the cases that is done. */
  map<Case, Row>(cases: readonly Case[], measure: (one: Case) => Row): Row[] {
    return cases.map((one, i) => {
      const row = measure(one);
      this.context.progress((i + 1) / cases.length);
      return row;
    });
  }

  run(config: SimulationInput): { readonly result: RunResult; readonly simulation: Simulation } {
    const simulation = this.simulation(config);
    const result = simulation.run();
    this.count(result);
    if (result.ending !== 'finished') {
      const said = result.violations.map(({ message }) => message).join('; ');
      throw new Error(`expected the run to finish normally, but it ended with ${result.ending}: ${said}`);
    }
    return { result, simulation };
  }

  /** Adds a run that was simulated elsewhere. */
  count({ digest, events }: Pick<RunResult, 'digest' | 'events'>): void {
    this.digest.text(digest);
    this.runs++;
    this.events += events;
  }

  totals(): Totals {
    return { digest: this.digest.toString(), runs: this.runs, events: this.events };
  }
}

interface BenchExperiment extends Omit<Experiment, 'kind' | 'run'> {
  run(context: ExperimentContext, bench: Bench): Omit<ExperimentReport, keyof Totals>;
}

/** Declares an experiment that runs all its simulations on one `Bench`, whose totals complete the report. */
export function benchExperiment(experiment: BenchExperiment): Experiment {
  return defineExperiment({
    ...experiment,
    run(context) {
      const bench = new Bench(context);
      return { ...experiment.run(context, bench), ...bench.totals() };
    },
  });
}

/** A running mean and variance (Welford's algorithm) of a quantity that is never negative. */
export class Mean {
  count = 0;
  mean = 0;
  private squares = 0;

  static of(values: readonly number[]): Mean {
    const mean = new Mean();
    for (const value of values) mean.add(value);
    return mean;
  }

  add(value: number): void {
    this.count++;
    const before = value - this.mean;
    this.mean += before / this.count;
    this.squares += before * (value - this.mean);
  }

  /** Returns half the width of the confidence interval for the mean, given a z-score. */
  margin(z: number): number {
    return this.count < 2 ? 0 : z * Math.sqrt(this.squares / (this.count - 1) / this.count);
  }

  /**
   * Returns the 95% confidence interval for the mean. This is Student's interval, unless that would extend below zero.
   */
  interval(): [low: number, high: number] {
    const { count, mean } = this;
    const margin = this.margin(studentT95(count));
    if (count >= 2 && margin <= mean) return [mean - margin, mean + margin];
    const { from, to } = meanInterval({ count, mean, variance: this.squares / (count - 1) });
    return [from, to];
  }

  /** Returns the mean and its interval for a chart. A single sample has no interval. */
  estimate(): ChartValue {
    return this.count < 2 ? { measured: this.mean } : { measured: this.mean, interval: this.interval() };
  }

  /** Formats the mean and its interval: `4.0 ± 0.5`, or `0.3 (0.1 to 1.2)` if the mean is close to zero. */
  tell(digits = 2): string {
    const mean = this.mean.toFixed(digits);
    if (this.count < 2) return mean;
    const margin = this.margin(studentT95(this.count));
    if (margin <= this.mean) return `${mean} ± ${margin.toFixed(digits)}`;
    const [low, high] = this.interval();
    return `${mean} (${low.toFixed(digits)} to ${high.toFixed(digits)})`;
  }
}

/** A note that explains the output of `Mean.tell`. */
export const MEAN_NOTE = 'A value such as 4.0 ± 0.5 or 0.3 (0.1 to 1.2) is a mean with its 95% confidence interval.';

/** A comparison with zero tolerance. */
export function exactly(name: string, measured: number, expected: number, unit: string): Comparison {
  return compare(name, measured, expected, 0, unit);
}

/** A comparison of a duration that should be zero, and may be up to `limit`. */
export function atMost(name: string, measured: number, limit: number, unit: string): Comparison {
  return { name, measured, expected: 0, from: 0, to: limit, unit, holds: measured >= 0 && measured <= limit };
}

const BAR_WIDTH = 40;

/** Draws a bar whose length is proportional to `value / largest`. */
export function bar(value: number, largest: number): string {
  return '█'.repeat(Math.max(value > 0 ? 1 : 0, Math.round((value / largest) * BAR_WIDTH)));
}
