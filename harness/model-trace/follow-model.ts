import { UsageError, type AnyProtocol, type HostServices, type NotChecked, type Plain } from '../../engine/index.js';
import { ActionLine, type ScriptContext } from '../script/action-line.js';
import { readCommand } from '../script/commands.js';
import { partOf } from '../script/show.js';
import { StillRun } from '../script/scripted-run.js';
import { valueText } from '../script/value-text.js';
import { ScenarioFileError } from '../schema/yaml.js';
import { readMapping, type Mapping } from './mapping.js';
import { ModelNames } from './model-names.js';
import { isAboutAction, readModelSteps, type ModelStep } from './model-steps.js';
import { renamed } from './model-value.js';
import { StateComparison } from './state-comparison.js';

export interface FollowOptions {
  /** The file names to use in error messages. */
  readonly traceFile?: string;
  readonly mappingFile?: string;
  /** A planted bug that overrides the mapping's `bug`. */
  readonly bug?: string;
  readonly protocolNamed?: (name: string) => AnyProtocol;
  readonly host?: HostServices;
}

/** The first step at which the protocol diverges from its model. */
export interface Departure {
  /** The step number, starting at 1. Step 0 is the initial state. */
  readonly step: number;
  /** The action with its arguments: `vote (node: n2)`. */
  readonly action: string;
  /** The script lines that performed the action. */
  readonly did: readonly string[];
  /** The ways in which the result differs from the model. */
  readonly differences: readonly string[];
}

export interface Followed {
  readonly steps: number;
  readonly departure: Departure | null;
  /**
   * The reason why the result is inconclusive; null if the protocol clearly conforms to the model or clearly diverges
   * from it.
   */
  readonly undecided: string | null;
  /** The variables of the model that were compared at least once. */
  readonly checked: readonly string[];
  readonly notChecked: readonly NotChecked[];
}

/**
 * Drives a protocol through the steps of a model trace, and compares the two states after each step.
 *
 * @param trace an ITF trace from Apalache or Quint, the output of TLC, or a list of actions
 * @param mapping YAML that maps the model's actions to script lines and its variables to node state
 * @throws UsageError if the trace is invalid
 * @throws ScenarioFileError if the mapping is invalid
 */
export function followModel(trace: string, mapping: string, options: FollowOptions = {}): Followed {
  const { traceFile = 'trace', mappingFile = 'mapping', protocolNamed, host } = options;
  const how = readMapping(mapping, mappingFile, protocolNamed);
  const steps = readModelSteps(trace, traceFile, how.action);
  const bug = options.bug ?? how.bug;
  const run = new StillRun(how.scenario, { seed: how.seed, ...(bug !== undefined && { bug }), ...(host && { host }) });
  const names = new ModelNames(run.nodes, how.names);
  const comparison = new StateComparison(run, how, names);
  // A list of actions has no initial state.
  const first = (steps[0]?.state ?? null) === null ? 1 : 0;
  const count = steps.length - 1 + first;
  const outcome = (departure: Departure | null, undecided: string | null): Followed => {
    const notChecked = [
      ...comparison.neverCompared(),
      ...comparison.entriesLeftOut(),
      ...unmapped(steps, how),
      ...(steps.at(-1)?.leftOut ?? []),
    ];
    return { steps: count, departure, undecided, checked: [...comparison.compared], notChecked };
  };
  let executed = 0;
  let state: ModelStep['state'] = null;
  for (const [place, step] of steps.entries()) {
    if (run.simulation.ending !== null) return outcome(null, `the run ended before step ${place + first} of ${count}`);
    // With `-difftrace`, TLC prints only the variables that changed.
    state = step.state && { ...(state as ModelStep['state']), ...step.state };
    const did = linesOf({ ...step, state }, place, how, names);
    executed += did.length;
    const differences = did.flatMap(({ text, line }) => executeLine(run, text, line, how));
    if (state !== null) differences.push(...comparison.differences(state));
    if (run.simulation.ending !== null || (place === steps.length - 1 && run.hasFinalChecks))
      differences.push(...run.judge().filter((line) => line.startsWith('BROKEN')));
    if (differences.length === 0) continue;
    const picks = Object.entries(step.picks).filter(([, value]) => value !== null);
    const chosen = picks.map(([name, value]) => `${name}: ${valueText(value)}`).join(', ');
    const action = chosen === '' ? step.action : `${step.action} (${chosen})`;
    return outcome({ step: place + first, action, did: did.map(({ text }) => text), differences }, null);
  }
  if (run.judged?.verdict === 'undecided') return outcome(null, run.judged.undecided);
  const missing = comparison.neverCompared().map(({ check }) => check);
  if (steps.length === 0) return outcome(null, `${traceFile} has no steps`);
  if (missing.length > 0) return outcome(null, `these variables were never compared: ${missing.join(', ')}`);
  if (how.state.size > 0) return outcome(null, null);
  if (first === 0) return outcome(null, `no variable was compared: ${mappingFile} has no state section`);
  // A list of actions has no states to compare, so it passes if the protocol could perform the actions.
  return outcome(null, executed > 0 ? null : `${mappingFile} does not map any action of the trace to a script line`);
}

/** Returns the model's variables that the mapping does not mention, either directly or through one of their fields. */
function unmapped([initial]: readonly ModelStep[], { state, action, file }: Mapping): NotChecked[] {
  const mapped = [...state.keys()].map((path) => path.split('.')[0]);
  return Object.keys(initial?.state ?? {})
    .filter((variable) => !mapped.includes(variable) && !isAboutAction(variable, action))
    .map((check) => ({ check, reason: `not listed under "state" in ${file}` }));
}

interface ScriptLine {
  readonly text: string;
  readonly line: number;
}

/**
 * Returns the script lines for a step. The first state of a trace is the initial state, so it needs no mapped action
 * even if it is labelled with one.
 */
function linesOf(
  step: ModelStep,
  place: number,
  { actions, file, names }: Mapping,
  servers: ModelNames,
): readonly ScriptLine[] {
  const how = actions.get(step.action);
  if (how === undefined) {
    if (place === 0 && step.state !== null) return [];
    const known = [...actions.keys()].join(', ');
    throw new UsageError('mapping', `${file} has no mapping for the action ${step.action} (mapped actions: ${known})`);
  }
  return how.lines.flatMap((template, i) => {
    const line = how.line + i;
    const text = template.replaceAll(/\{([\w:.]+)\}/g, (_, path: string) => {
      const value = partOf({ ...step.state, ...step.picks } as Plain, path.split('.'));
      if (value !== undefined && value !== null) return valueText(renamed(value, names));
      const chosen = Object.keys(step.picks).join(', ');
      const message = `${step.action} has no argument or variable ${path} (its arguments: ${chosen === '' ? 'none' : chosen})`;
      throw new ScenarioFileError(file, [{ line, column: 1, message }]);
    });
    return text.trim() === '' ? [] : [{ text: withNodeNames(text.trim(), servers), line }];
  });
}

/**
 * Replaces the model's server numbers with node names: `deliver 1>2` becomes `deliver n1>n2`. In `ask` and `fault`
 * lines, numbers can also be ordinary values, so only the node argument of `ask` is replaced.
 */
function withNodeNames(text: string, servers: ModelNames): string {
  const numbers = /^(?:ask|fault)\s/.test(text) ? /(?<=^ask\s+)\d+(?=\s)/g : /(?<=[\s>])\d+(?=[\s>]|$)/g;
  return text.replaceAll(numbers, (number) => String(servers.ofNumber(Number(number))));
}

/** Executes a script line. Returns a message for each part of it that could not be performed. */
function executeLine(run: StillRun, text: string, line: number, { file, scenario }: Mapping): readonly string[] {
  if (run.simulation.ending !== null) return [];
  const cast: ScriptContext = { file, nodes: run.nodes, protocol: scenario.protocol };
  const command = readCommand(new ActionLine(text, line, cast));
  try {
    const { lines } = command(run);
    // The caller reports the verdict of a run that has ended.
    return /^(?:show|judge)\b/.test(text) ? [] : lines;
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof ScenarioFileError) throw error;
    if (error.code === 'no-effect') return [`nothing happens: ${error.message}`];
    throw new ScenarioFileError(file, [{ line, column: 1, message: error.message }]);
  }
}
