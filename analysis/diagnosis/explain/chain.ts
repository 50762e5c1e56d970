import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../../harness/index.js';
import { smallerClusterNotes } from '../../../harness/run/smaller-cluster-notes.js';
import { diagnosed } from '../../../harness/wording/warning-text.js';
import { changedOptions } from '../repro/replaced-settings.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro, scenarioOf } from '../repro/run-repro.js';
import { explainRecording, type KeyFindings } from './explainer.js';
import { mistakeOf, type Mistake } from './mistake.js';
import { stepInWords, WITH_STATES, type ChainLink, type PlacedEvent } from './narrator.js';
import { recordHandlers } from './record/handler-record.js';
import { recordPrograms } from './record/program-record.js';
import type { Recording } from './record/run-record.js';
import type { SteadyState } from './stall/steady-fact.js';
import type { Suspect } from './suspect.js';

/** The events that led to a violation, in time order. */
export interface CausalChain {
  /** The number of events up to the failure. */
  readonly events: number;
  readonly links: readonly ChainLink[];
  /** For a stall: what repeats, what blocks, and since when. */
  readonly steadyState?: SteadyState;
  /**
   * Up to 30 steps and missing messages that matter most, in time order. They are found by tracing the values that
   * reveal the violation back to the steps that wrote them.
   */
  readonly keySteps?: readonly ChainLink[];
  /** Up to three lines of code that may contain the mistake. Those with a fact come before the guesses. */
  readonly suspects?: readonly Suspect[];
  /** The violation message. */
  readonly message: string;
  /** The violation's further sentences, such as the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** Differences between the run and its scenario that a reader needs to know, such as a smaller cluster. */
  readonly notes?: readonly string[];
  /** Descriptions of the protocol's options that the repro has changed. */
  readonly changedOptions?: readonly string[];
  /** The step in which a planted bug caused the failure; null if the failure does not depend on a planted bug. */
  readonly mistake: Mistake | null;
}

/**
 * Builds the causal chain of a violation: the relevant messages, the steps that sent them, client operations and
 * faults.
 */
export function chainOf(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'> = {},
): Promise<CausalChain> {
  return traceFailure(scenario, repro, options, false);
}

/**
 * @param isBrief true to leave out the step of a planted bug and, if there are key steps, the links of a protocol's
 *   chain, which take hundreds of runs
 */
export async function traceFailure(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'>,
  isBrief: boolean,
): Promise<CausalChain> {
  const recording = recordFailure(scenario, repro, options);
  const { failing, last } = recording;
  const findings = explainRecording(recording);
  const notes = smallerClusterNotes(failing.scenario);
  const changed = changedOptions(scenario, failing.scenario);
  return {
    events: last,
    links: await recording.chain(isBrief && findings.keySteps.length > 0),
    ...findings,
    ...violationText(failing.failed),
    ...(notes.length > 0 && { notes }),
    ...(changed.length > 0 && { changedOptions: changed }),
    mistake: isBrief ? null : mistakeOf(failing.scenario, failing.repro, options),
  };
}

/** Returns only the key steps and suspects of `chainOf`. */
export function keyFindingsOf(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'>): KeyFindings {
  return explainRecording(recordFailure(scenario, repro, options));
}

/** Runs a repro, and records what its kind of node can see. */
function recordFailure(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'>): Recording {
  const planned = scenarioOf(scenario, repro);
  // The scenario now has the repro's plan, which must not be applied again on every run.
  const { plan: _, ...rest } = repro;
  const record = nodeKindOf(planned.protocol).explainedBy === 'causes' ? recordPrograms : recordHandlers;
  return record({ scenario: planned, repro: rest, options });
}

function violationText({ violations: [first] }: ScenarioRun): Pick<CausalChain, 'message' | 'details'> {
  if (first === undefined) return { message: '' };
  return { message: diagnosed(first), ...(first.details && { details: first.details }) };
}

/** Runs a repro and describes one of its events. */
export function eventInWords(
  scenario: Scenario,
  repro: Repro,
  event: number,
  options: Pick<RunOptions, 'host'> = {},
): PlacedEvent | null {
  return stepInWords(executeRepro(scenario, repro, { ...options, ...WITH_STATES }).result.trace!, event);
}
