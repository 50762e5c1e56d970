import { ReplayMismatch, type TraceFrame } from '../../../engine/index.js';
import { addedBy } from '../../../harness/check/added.js';
import { optionsToShow } from '../../../harness/check/scenario-run.js';
import { runScenario, type Added, type RunOptions, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { upgradedHeader } from '../../../harness/stored/readers.js';
import { choicesByKey } from './repro-of-trace.js';
import type { Repro } from './repro.js';

/** The fields of a repro that a run does not show. With `isTrace`, they describe a trace. */
export type SavedRun = Partial<Repro> & { readonly isTrace?: true };

export interface ReplayedTrace {
  readonly run: ScenarioRun;
  /** Says why the recorded choices do not fit the run any more. The run then follows the trace's seed. */
  readonly mismatch: string | null;
}

/** Returns the run options that a trace specifies, without its recorded choices. */
export function optionsOfTrace({ header, footer }: TraceFrame): RunOptions {
  const { seed, bug, added = {} } = upgradedHeader(header);
  return {
    seed,
    ...optionsToShow(footer.violations[0]?.property),
    ...(bug === undefined ? {} : { bug }),
    ...addedBy(added as Added),
    ...(footer.ending === 'stopped' ? { online: true } : {}),
  };
}

/**
 * Runs a trace again. Its recorded choices must match the run exactly and in order.
 *
 * @param scenario the scenario with the trace's settings and plan
 */
export function runTrace(scenario: Scenario, trace: TraceFrame, options: Partial<RunOptions>): ReplayedTrace {
  const all = { ...optionsOfTrace(trace), ...options };
  const replay = trace.choices === null ? {} : { choices: { ...options.choices, replay: trace.choices } };
  try {
    return { run: runScenario(scenario, { ...all, ...replay }), mismatch: null };
  } catch (error) {
    if (!(error instanceof ReplayMismatch)) throw error;
    return { run: runScenario(scenario, all), mismatch: error.message };
  }
}

/**
 * Returns the result that a trace records, and the choices that repeat its replay. A trace does not say which choices its
 * repro overrode, so if its seed alone gives another run, all of them are overridden.
 */
export function savedRunOfTrace(run: ScenarioRun, trace: TraceFrame, options: Pick<RunOptions, 'host'> = {}): SavedRun {
  const { header, footer, choices } = trace;
  const { runtimeVersion } = upgradedHeader(header);
  const property = footer.violations[0]?.property;
  const saved: SavedRun = {
    isTrace: true,
    digest: footer.digest,
    ...(property !== undefined && { property }),
    ...(runtimeVersion !== undefined && { runtimeVersion }),
  };
  if (choices === null) return saved;
  const drawn = runScenario(run.scenario, { ...optionsOfTrace(trace), ...options, ...PURPOSE.verdict });
  return drawn.result.digest === run.result.digest ? saved : { ...saved, overrides: choicesByKey(choices) };
}
