import { type RunResult, Simulation, type SimulationConfig } from '../../engine/index.js';
import { Digest } from '../../engine/kernel/digest.js';
import { Z_95 } from '../statistics.js';
import { compare, type Comparison, type ExperimentReport } from './experiment.js';

/** Runs simulations, and accumulates the digest and totals for an experiment's report. */
export class Bench {
  readonly digest = new Digest();
  runs = 0;
  events = 0;

  run(config: SimulationConfig): { readonly result: RunResult; readonly simulation: Simulation } {
    const simulation = new Simulation(config);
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

  totals(): Pick<ExperimentReport, 'digest' | 'runs' | 'events'> {
    return { digest: this.digest.toString(), runs: this.runs, events: this.events };
  }
}

/** A running mean and variance (Welford's algorithm). */
export class Mean {
  count = 0;
  mean = 0;
  private squares = 0;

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

  tell(digits = 2): string {
    return `${this.mean.toFixed(digits)} ± ${this.margin(Z_95).toFixed(digits)}`;
  }
}

/** A comparison with zero tolerance. */
export function exactly(name: string, measured: number, expected: number, unit: string): Comparison {
  return compare(name, measured, expected, 0, unit);
}

const BAR_WIDTH = 40;

/** Draws a bar whose length is proportional to `value / largest`. */
export function bar(value: number, largest: number): string {
  return '█'.repeat(Math.max(value > 0 ? 1 : 0, Math.round((value / largest) * BAR_WIDTH)));
}
