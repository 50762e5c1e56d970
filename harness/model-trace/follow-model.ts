import type { AnyProtocol, HostServices, NotChecked } from '../../engine/index.js';
import { unknownOptionNodes } from '../check/option-nodes.js';
import { openToDos } from '../check/to-do.js';
import { disabledBug } from '../check/disabled-bug.js';
import type { InferredStep } from './infer-steps.js';
import { mappedReplay } from './mapped-replay.js';
import { readMapping } from './mapping.js';
import { unreproduced } from './model-failure.js';
import { readModelTrace, type ModelTrace } from './model-steps.js';
import type { Replay } from './replay.js';
import type { Specification } from './specifications/specification.js';
import { SpecificationReplay } from './specifications/specification-replay.js';
import { executeLine, type ScriptLine } from './step-lines.js';
import { evidenceOf } from '../verdict/evidence.js';
import { gapFinding, VIOLATION } from '../verdict/finding.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../verdict/outcome.js';
import { totalsOfGaps } from '../verdict/run-evidence.js';
import type { RunVerdict } from '../check/scenario-run.js';

export interface FollowOptions {
  /** The file names to use in error messages. */
  readonly traceFile?: string;
  readonly mappingFile?: string;
  /** A planted bug that overrides the mapping's `bug`. */
  readonly bug?: string;
  readonly protocolNamed?: (name: string) => AnyProtocol;
  readonly host?: HostServices;
}

/** The first step at which the protocol diverges from its model, or violates an invariant. */
interface Departure {
  /** The step number, starting at 1. Step 0 is the initial state. */
  readonly step: number;
  /** The action with its arguments: `vote (node: n2)`. */
  readonly action: string;
  /** The script lines that performed the action. */
  readonly did: readonly string[];
  /** The ways in which the result differs from the model, followed by the violations. */
  readonly differences: readonly string[];
  /** The known deviation of the protocol from a built-in mapping's specification that applies to this step. */
  readonly limit?: string;
  /** The sentences of `limit`. */
  readonly because?: readonly string[];
  /** The script lines after the model's counterexample that led to the violation. */
  readonly aftermath?: readonly string[];
}

export interface Followed {
  /** The outcome: `violation` if the counterexample is reproduced, or the protocol diverges. */
  readonly verdict: RunVerdict;
  /** `reproduced` means that the protocol matched the model up to a step after which it violated an invariant. */
  readonly answer: 'reproduced' | 'conforms' | 'diverges' | 'undecided';
  readonly steps: number;
  /** Present if the trace shows that the model fails, for example by violating a property or by a deadlock. */
  readonly isCounterexample?: true;
  readonly departure: Departure | null;
  /** The reason why the verdict is `undecided`; otherwise null. */
  readonly undecided: string | null;
  /** The variables of the model that were compared at least once. */
  readonly checked: readonly string[];
  readonly notChecked: readonly NotChecked[];
  /** The steps whose action or arguments the trace does not name. Absent if there are none. */
  readonly inferred?: readonly InferredStep[];
}

/** A step that did not pass. */
interface Stop {
  readonly departure: Departure;
  /** True if the step matched the model, so that the only differences are violations. */
  readonly isMatch: boolean;
}

/**
 * Drives a protocol through the steps of a model trace, and compares the two states after each step.
 *
 * @param text an ITF trace from Apalache or Quint, a trace from TLC, or a list of actions
 * @param mapping YAML that maps the model's actions to script lines and its variables to node state, or a built-in mapping
 * @throws UsageError if the trace is invalid
 * @throws ScenarioFileError if the mapping is invalid
 */
export function followModel(text: string, mapping: string | Specification, options: FollowOptions = {}): Followed {
  const { traceFile = 'trace', mappingFile = 'mapping', protocolNamed, bug, host } = options;
  const how = typeof mapping === 'string' ? readMapping(mapping, mappingFile, protocolNamed) : mapping;
  const trace = readModelTrace(text, traceFile);
  const runOptions = { ...(bug !== undefined && { bug }), ...(host && { host }) };
  const replay =
    'translate' in how ? new SpecificationReplay(trace, how, runOptions) : mappedReplay(trace, how, runOptions);
  // A list of actions has no initial state.
  const first = (trace.steps[0]?.state ?? null) === null ? 1 : 0;
  const steps = trace.steps.length - 1 + first;
  for (let index = 0; index < replay.length; index++) {
    if (replay.run.simulation.ending !== null)
      return resultOf(trace, replay, steps, `the run ended before step ${index + first} of ${steps}`);
    const stop = performStep(replay, index, index + first, index === trace.steps.length - 1);
    if (stop !== null) return resultOf(trace, replay, steps, stop);
  }
  return resultOf(trace, replay, steps, replay.run.judged?.undecided ?? null);
}

function performStep(replay: Replay, index: number, number: number, isLast: boolean): Stop | null {
  const { run } = replay;
  const step = replay.step(index);
  const { did, failures } = performLines(replay, step.lines);
  const mismatches = [...failures, ...step.differences()];
  const isMatch = mismatches.length === 0;
  const violations = [...(step.violations?.() ?? [])];
  const hasPassed = isMatch && violations.length === 0 && run.simulation.ending === null;
  const continues = hasPassed && index === replay.length - 1;
  const aftermath = continues ? performLines(replay, replay.aftermath?.() ?? []).did : [];
  const isJudged = run.simulation.ending !== null || (isLast && run.hasFinalChecks);
  if (isJudged) violations.push(...run.judge().filter((line) => line.startsWith('BROKEN')));
  if (isMatch && violations.length === 0) return null;
  const because = isMatch || violations.length > 0 ? undefined : step.limit?.();
  const departure = {
    step: number,
    action: step.action,
    did,
    differences: [...mismatches, ...violations],
    ...(because !== undefined && { limit: because.join(' '), because }),
    ...(aftermath.length > 0 && { aftermath }),
  };
  return { departure, isMatch };
}

function performLines({ run, mapping }: Replay, lines: Iterable<ScriptLine>): { did: string[]; failures: string[] } {
  const did: string[] = [];
  const failures: string[] = [];
  for (const line of lines) {
    did.push(line.text);
    failures.push(...executeLine(run, line, mapping));
  }
  return { did, failures };
}

/** @param end the step that did not pass, the reason why the run decides nothing, or null if every step passed */
function resultOf(trace: ModelTrace, replay: Replay, steps: number, end: Stop | string | null): Followed {
  const account = replay.account();
  const { checked, inferred } = account;
  const { scenario, simulation } = replay.run;
  const aims = [
    ...disabledBug(scenario, simulation.system.config.bug),
    ...unknownOptionNodes(scenario),
    ...openToDos(scenario),
  ];
  const notChecked = [...aims, ...account.notChecked, ...trace.leftOut];
  const stop = typeof end === 'string' ? null : end;
  const unfinished = typeof end === 'string' ? end : account.undecided;
  const ofFailure = trace.failure && 'the protocol conforms to a counterexample, but its failure is not reproduced';
  const open = unfinished ?? ofFailure;
  const evidence = evidenceOf(stop !== null && VIOLATION, open !== undefined && gapFinding('unfinished', open));
  const checks = totalsOfGaps(notChecked);
  const { verdict, whyUndecided = null } = outcomeFields(outcomeOf({ ...evidence, checks }, ONE_RUN));
  if (stop === null && trace.failure !== undefined) notChecked.unshift(unreproduced(trace.failure));
  const ifStopped = stop?.isMatch === true && !account.isPassing ? 'reproduced' : 'diverges';
  const ifEnded = unfinished === null ? 'conforms' : 'undecided';
  return {
    verdict,
    answer: stop === null ? ifEnded : ifStopped,
    steps,
    departure: stop?.departure ?? null,
    undecided: whyUndecided,
    checked,
    notChecked,
    ...(inferred.length > 0 && { inferred }),
    ...(trace.failure !== undefined && { isCounterexample: true }),
  };
}
