import { Simulation, type ObservedEvent, type TraceLog } from '../../engine/index.js';
import { OBSERVED_KINDS } from '../../engine/trace/record.js';
import { judge, simulationConfig, type RunOptions, type ScenarioRun } from './run.js';
import type { Scenario } from '../schema/scenario.js';

/** A run of a scenario that can be stopped anywhere, looked at, changed by hand, and taken back. */
export interface LiveRun {
  readonly simulation: Simulation;
  /** Takes the run to its end, and judges it as `runScenario` does. What was done by hand is in `added` of the answer, so in its repro. */
  finish(): ScenarioRun;
}

/** @throws UsageError for options that make no sense. */
export function openRun(scenario: Scenario, options: Omit<RunOptions, 'online' | 'live'>): LiveRun {
  // Properties are about events, which the trace has.
  const trace = options.trace ?? 'events';
  const simulation = new Simulation(simulationConfig(scenario, { ...options, trace, live: true }));
  return {
    simulation,
    finish() {
      const result = simulation.run();
      const { interventions } = simulation;
      const seen = { events: observed(result.trace), findings: () => null };
      return judge(scenario, { ...options, interventions }, result, seen);
    },
  };
}

const OBSERVED: ReadonlySet<string> = new Set(OBSERVED_KINDS);

function observed(trace: TraceLog | null): ObservedEvent[] {
  return [...(trace?.events() ?? [])].filter(({ kind }) => OBSERVED.has(kind));
}
