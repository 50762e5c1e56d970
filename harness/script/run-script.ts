import type { AnyProtocol, HostServices, NotChecked } from '../../engine/index.js';
import { protocolNamed as shippedProtocol } from '../built-in-protocols.js';
import { notCheckedIn } from '../check/coverage.js';
import { unknownOptionNodes } from '../check/option-nodes.js';
import { disabledBug } from '../check/disabled-bug.js';
import type { Result } from './actions.js';
import { Answers } from './answer.js';
import { executeStep } from './execute-step.js';
import { readScript, type ScriptStep } from './read-script.js';
import { StillRun } from './scripted-run.js';
import { evidenceOf } from '../verdict/evidence.js';
import { gapFinding, VIOLATION } from '../verdict/finding.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../verdict/outcome.js';
import { totalsOfGaps } from '../verdict/run-evidence.js';
import type { RunVerdict } from '../check/scenario-run.js';

/** Options for `runScript`. */
export interface ScriptOptions {
  /** The file name to use in error messages. Default: `script`. */
  readonly file?: string;
  /** Resolves protocols that are not built in. */
  readonly protocolNamed?: (name: string) => AnyProtocol;
  readonly host?: HostServices;
}

/** An action whose actual output (`came`) differs from its expected output (`written`). */
export interface ScriptDifference {
  /** The action's line number, starting at 1. */
  readonly line: number;
  readonly action: string;
  readonly written: readonly string[];
  readonly came: readonly string[];
}

/** The result of `runScript`. */
export interface ScriptOutcome {
  /** The script with each action's expected output replaced by its actual output. */
  readonly text: string;
  /** The outcome: `violation` for a mismatch. */
  readonly verdict: RunVerdict;
  /** The first mismatch; null if all output was as expected. */
  readonly difference: ScriptDifference | null;
  /**
   * The reason why the script is inconclusive. Null if the script has a definite result, whether a match or a mismatch.
   */
  readonly undecided: string | null;
  /**
   * A disabled bug, the actions that matched nothing or had a part without effect, and the checks that the `judge`
   * action skipped because they had no input.
   */
  readonly notChecked: readonly NotChecked[];
  /** The number of actions. */
  readonly steps: number;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly run: StillRun;
}

const INDENT = '    ';

/**
 * Runs a script and compares the output of each action with the expected output written below it.
 *
 * @throws ScenarioFileError if a line is invalid or cannot be executed
 * @example
 * ```ts
 * import { runScript } from 'splitbrain/scenarios';
 *
 * const recorded = runScript('protocol: raft\n\ntick n1 until candidate\n').text;
 * runScript(recorded).difference; // => null
 * ```
 */
export function runScript(text: string, options: ScriptOptions = {}): ScriptOutcome {
  const { file = 'script', protocolNamed = shippedProtocol, host } = options;
  const { scenario, seed, bug, leftOut, steps, lines, twins } = readScript(text, file, protocolNamed);
  const run = new StillRun(scenario, { seed, twins, ...(bug === undefined ? {} : { bug }), ...(host && { host }) });
  const answers = new Answers(scenario.protocol, new Set(leftOut));
  answers.tell(run.news(), false);
  const written: string[] = [];
  let difference: ScriptDifference | null = null;
  let next = 0;
  const notChecked = [...disabledBug(scenario, bug), ...unknownOptionNodes(scenario)];
  let compared = 0;
  for (const step of steps) {
    const result = outputOf(step, run, answers, file);
    const came = result.lines.map((line) => `${INDENT}${line}`);
    if (result.unmatched === undefined) compared += came.length;
    const reason = result.unmatched ?? result.ineffective;
    if (reason !== undefined) notChecked.push({ check: `line ${step.line}, ${step.text}`, reason });
    written.push(...lines.slice(next, step.line), ...came);
    next = step.line + step.recorded.length;
    if (difference === null && comparable(came) !== comparable(step.recorded))
      difference = { line: step.line, action: step.text, written: step.recorded, came };
  }
  notChecked.push(...notCheckedIn(run.judged?.coverage ?? []));
  const ofOutput = compared === 0 ? whyNothingCompared(steps) : whyChecksUndecided(run);
  const evidence = evidenceOf(
    difference !== null && VIOLATION,
    ofOutput !== null && gapFinding('unfinished', ofOutput),
  );
  const checks = totalsOfGaps(notChecked);
  const { verdict, whyUndecided = null } = outcomeFields(outcomeOf({ ...evidence, checks }, ONE_RUN));
  return {
    text: [...written, ...lines.slice(next)].join('\n'),
    verdict,
    difference,
    notChecked,
    undecided: whyUndecided,
    steps: steps.length,
    seed,
    bug,
    run,
  };
}

/**
 * Matches output lines that end in a human-readable explanation: violations, undecided verdicts, actions without
 * effect, and marks. The first capture group is the part before the explanation.
 */
const EXPLAINED = /^( {4}(?:BROKEN [^:]+|undecided|nothing happens)| {6}\S+ \S+(?: \(.*?\))?): .*/;

/** Scripts that earlier releases recorded say `loses 1 writes`. */
const FORMER_PLURAL = /(its disk loses 1 write)s$/;

/** Removes the explanations, so that rewording a message does not fail stored scripts. */
function comparable(lines: readonly string[]): string {
  return lines.map((line) => line.trimEnd().replace(EXPLAINED, '$1').replace(FORMER_PLURAL, '$1')).join('\n');
}

function whyChecksUndecided({ judged, hasFinalChecks, simulation }: StillRun): string | null {
  if (judged !== null) return judged.undecided;
  // An invariant violation ends the run before `judge` is reached.
  return hasFinalChecks && simulation.ending === null
    ? 'check and properties were not checked: add judge as the last action'
    : null;
}

function whyNothingCompared(steps: readonly ScriptStep[]): string {
  if (steps.length === 0) return 'the script has no actions';
  if (steps.some(({ recorded }) => recorded.length > 0))
    return 'none of the actions with expected output matched anything';
  return 'the script has no expected output; add an action such as show or judge, and record its output with --update';
}

function outputOf(step: ScriptStep, run: StillRun, answers: Answers, file: string): Result {
  if (run.simulation.ending !== null) return { lines: ['the run is over'], unmatched: 'the run had already ended' };
  const result = executeStep(step, run, file);
  // If `tick … until` never reaches its goal, the full output would be pages long, so treat the action as `quietly`.
  const happened = answers.tell(run.news(), step.quietly || result.inVain === true);
  return { ...result, lines: [...happened, ...result.lines] };
}
