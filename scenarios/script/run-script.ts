import { UsageError, type AnyProtocol, type HostServices, type NotChecked } from '../../engine/index.js';
import { notCheckedIn } from '../check/coverage.js';
import { ScenarioFileError } from '../schema/yaml.js';
import type { Result } from './actions.js';
import { Answers } from './answer.js';
import { readScript, type Step } from './read-script.js';
import { StillRun } from './scripted-run.js';

export interface ScriptOptions {
  /** How messages name the text. Default `script`. */
  readonly file?: string;
  /** Finds protocols that do not ship. */
  readonly protocolNamed?: (name: string) => AnyProtocol;
  readonly host?: HostServices;
}

/** An action that was answered otherwise than it is written. */
export interface ScriptDifference {
  /** From 1. */
  readonly line: number;
  readonly action: string;
  readonly written: readonly string[];
  readonly came: readonly string[];
}

export interface ScriptOutcome {
  /** The script with the answers that came. It is the same text if all are written there already. */
  readonly text: string;
  /** The first one; null if every answer is as it is written. */
  readonly difference: ScriptDifference | null;
  /** Why a script without a difference still shows nothing; null if it has a difference, or checked something. */
  readonly undecided: string | null;
  /** The actions that matched nothing, and the checks of `judge` that compared nothing. */
  readonly notChecked: readonly NotChecked[];
  /** How many actions there are. */
  readonly steps: number;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly run: StillRun;
}

const INDENT = '    ';

/**
 * Does what a script says, step by step, and compares the answers with those that are written below each action.
 *
 * @throws ScenarioFileError for a line that cannot be done
 * @example
 * const { difference } = runScript('protocol: raft\n\ntick n1 until candidate\n');
 */
export function runScript(text: string, { file = 'script', protocolNamed, host }: ScriptOptions = {}): ScriptOutcome {
  const { scenario, seed, bug, leftOut, steps, lines } = readScript(text, file, protocolNamed);
  const run = new StillRun(scenario, { seed, ...(bug === undefined ? {} : { bug }), ...(host && { host }) });
  const answers = new Answers(scenario.protocol.termName ?? 'term', new Set(leftOut));
  answers.tell(run.news(), false);
  const written: string[] = [];
  let difference: ScriptDifference | null = null;
  let next = 0;
  const notChecked: NotChecked[] = [];
  let compared = 0;
  for (const step of steps) {
    const result = answered(step, run, answers, file);
    const came = result.lines.map((line) => `${INDENT}${line}`);
    const reason = result.unmatched;
    if (reason === undefined) compared += came.length;
    else notChecked.push({ check: `line ${step.line}, ${step.text}`, reason });
    written.push(...lines.slice(next, step.line), ...came);
    next = step.line + step.recorded.length;
    if (difference === null && came.join('\n') !== step.recorded.map((line) => line.trimEnd()).join('\n'))
      difference = { line: step.line, action: step.text, written: step.recorded, came };
  }
  notChecked.push(...notCheckedIn(run.judged?.coverage ?? []));
  const undecided = compared === 0 ? whyNothingCompared(steps) : whyChecksUndecided(run);
  return {
    ...{ text: [...written, ...lines.slice(next)].join('\n'), difference, notChecked },
    ...{ undecided: difference === null ? undecided : null, steps: steps.length, seed, bug, run },
  };
}

function whyChecksUndecided({ judged, hasFinalChecks, simulation }: StillRun): string | null {
  if (judged !== null) return judged.undecided;
  // A broken invariant ends the run before `judge`.
  return hasFinalChecks && simulation.ending === null
    ? 'check and properties were not checked: add judge as the last action'
    : null;
}

function whyNothingCompared(steps: readonly Step[]): string {
  if (steps.length === 0) return 'the script has no actions';
  if (steps.some(({ recorded }) => recorded.length > 0)) return 'no action with an expected answer matched anything';
  return 'the script expects no answer; add an action such as show or judge, and record it with --update';
}

function answered(step: Step, run: StillRun, answers: Answers, file: string): Result {
  if (run.simulation.ending !== null) return { lines: ['the run is over'], unmatched: 'the run had ended before it' };
  const result = done(step, run, file);
  // What a node did on the way to something that never came would fill pages.
  const happened = answers.tell(run.news(), step.quietly || result.inVain === true);
  return { ...result, lines: [...happened, ...result.lines] };
}

function done({ deed, line }: Step, run: StillRun, file: string): Result {
  try {
    return deed(run);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    if (error.code === 'no-effect')
      return { lines: [`nothing happens: ${error.message}`], unmatched: 'it had no effect' };
    const message = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
    throw new ScenarioFileError(file, [{ line, column: 1, message }]);
  }
}
