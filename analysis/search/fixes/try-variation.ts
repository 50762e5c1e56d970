import { UsageError, type HostServices } from '../../../engine/index.js';
import {
  totalsOfRun,
  type CheckTotal,
  diagnosed,
  optionsForCause,
  withCurrentLabel,
  type Scenario,
} from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { runRepro } from '../../diagnosis/repro/run-repro.js';
import { mayBeDueToShrinking } from '../../diagnosis/repro/waived-liveness.js';
import { hasRandomWorkload } from '../../diagnosis/shrink/plan-entries.js';
import { followsWorkload } from './follows-workload.js';

/** A failing run that the search for a repro's failure has met. */
export interface MetFailure {
  readonly property: string;
  readonly message: string;
  readonly repro: Repro;
}

export interface VariationOutcome {
  readonly events: number;
  /** The coverage of a run that has passed. */
  readonly checks?: readonly CheckTotal[];
  readonly failure?: MetFailure;
}

/** Runs a variation. Returns null if the scenario does not accept its plan. */
export function tryVariation(scenario: Scenario, variation: Repro, host: HostServices): VariationOutcome | null {
  const repro = withCurrentLabel(variation);
  try {
    const run = runRepro(scenario, repro, { host, ...optionsForCause(scenario, repro.property, true) });
    const { events, digest } = run.result;
    const violations = run.violations.filter((violation) => !mayBeDueToShrinking(violation, run, repro));
    const violation = violations.find(({ property }) => property === repro.property) ?? violations[0];
    if (violation === undefined) return { events, checks: totalsOfRun(run.coverage) };
    if (repro.plan !== undefined && !hasRandomWorkload(repro.plan) && !followsWorkload(scenario, run.result))
      return { events };
    const { property } = violation;
    return {
      events,
      failure: { property, message: diagnosed(violation), repro: { ...repro, property, digest } },
    };
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
