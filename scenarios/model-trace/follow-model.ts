import { UsageError, type AnyProtocol, type HostServices, type NotChecked, type Plain } from '../../engine/index.js';
import { ActionLine, type Cast } from '../script/action-line.js';
import { readDeed } from '../script/commands.js';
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
  /** How messages name the two texts. */
  readonly traceFile?: string;
  readonly mappingFile?: string;
  /** A planted bug, in place of the mapping's. */
  readonly bug?: string;
  readonly protocolNamed?: (name: string) => AnyProtocol;
  readonly host?: HostServices;
}

/** Where a protocol first does something else than its model. */
export interface Departure {
  /** From 1; 0 is the state at the beginning. */
  readonly step: number;
  /** With what was chosen for it: `vote (node: n2)`. */
  readonly action: string;
  /** The lines of the script that did it. */
  readonly did: readonly string[];
  /** What came of it that is not so in the model. */
  readonly differences: readonly string[];
}

export interface Followed {
  readonly steps: number;
  readonly departure: Departure | null;
  /** Why a run without a departure still does not show that the protocol follows the model; null if it does, or if it departs. */
  readonly undecided: string | null;
  /** The variables of the model that were compared at least once. */
  readonly checked: readonly string[];
  readonly notChecked: readonly NotChecked[];
}

/**
 * Drives a protocol through the steps of a model, and compares them after each.
 *
 * @param trace of Apalache or Quint (ITF), the output of TLC, or a list of actions
 * @param mapping says in YAML how each action is done, and where the variables are kept
 * @throws UsageError for a trace, and ScenarioFileError for a mapping that cannot be read
 */
export function followModel(trace: string, mapping: string, options: FollowOptions = {}): Followed {
  const { traceFile = 'trace', mappingFile = 'mapping', protocolNamed, host } = options;
  const how = readMapping(mapping, mappingFile, protocolNamed);
  const steps = readModelSteps(trace, traceFile, how.action);
  const bug = options.bug ?? how.bug;
  const run = new StillRun(how.scenario, { seed: how.seed, ...(bug !== undefined && { bug }), ...(host && { host }) });
  const names = new ModelNames(run.nodes, how.names);
  const comparison = new StateComparison(run, how, names);
  // A list of actions has no state before the first.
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
    const differences = did.flatMap(({ text, line }) => unlikeAsked(run, text, line, how));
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
  if (missing.length > 0) return outcome(null, `nothing was compared with ${missing.join(', ')}`);
  if (how.state.size > 0) return outcome(null, null);
  if (first === 0) return outcome(null, `no variable was compared: ${mappingFile} has no state section`);
  // A list of actions asks only whether the protocol can take them.
  return outcome(null, executed > 0 ? null : `${mappingFile} maps no action of the trace to a line of a script`);
}

/** The variables of the model that the mapping does not name, not even in part. */
function unmapped([initial]: readonly ModelStep[], { state, action, file }: Mapping): NotChecked[] {
  const mapped = [...state.keys()].map((path) => path.split('.')[0]);
  return Object.keys(initial?.state ?? {})
    .filter((variable) => !mapped.includes(variable) && !isAboutAction(variable, action))
    .map((check) => ({ check, reason: `not under state in ${file}` }));
}

interface ScriptLine {
  readonly text: string;
  readonly line: number;
}

/** What a step is here. The first state of a trace comes from no action, whatever it is called. */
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
    throw new UsageError('mapping', `${file} does not say how ${step.action} is done (it knows ${known})`);
  }
  return how.lines.flatMap((template, i) => {
    const line = how.line + i;
    const text = template.replaceAll(/\{([\w:.]+)\}/g, (_, path: string) => {
      const value = partOf({ ...step.state, ...step.picks } as Plain, path.split('.'));
      if (value !== undefined && value !== null) return valueText(renamed(value, names));
      const chosen = Object.keys(step.picks).join(', ');
      const message = `${step.action} has no ${path} (it was chosen for it: ${chosen === '' ? 'nothing' : chosen})`;
      throw new ScenarioFileError(file, [{ line, column: 1, message }]);
    });
    return text.trim() === '' ? [] : [{ text: withNodeNames(text.trim(), servers), line }];
  });
}

/** Replaces numbered servers where a line needs a node: `deliver 1>2` becomes `deliver n1>n2`. Only `ask` and `fault` take other plain numbers. */
function withNodeNames(text: string, servers: ModelNames): string {
  const numbers = /^(?:ask|fault)\s/.test(text) ? /(?<=^ask\s+)\d+(?=\s)/g : /(?<=[\s>])\d+(?=[\s>]|$)/g;
  return text.replaceAll(numbers, (number) => String(servers.ofNumber(Number(number))));
}

/** Does what a line says. @returns what it asked for and did not get */
function unlikeAsked(run: StillRun, text: string, line: number, { file, scenario }: Mapping): readonly string[] {
  if (run.simulation.ending !== null) return [];
  const cast: Cast = { file, nodes: run.nodes, protocol: scenario.protocol };
  const deed = readDeed(new ActionLine(text, line, cast));
  try {
    const { lines } = deed(run);
    // The caller reports the verdict of a run that has ended.
    return /^(?:show|judge)\b/.test(text) ? [] : lines;
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof ScenarioFileError) throw error;
    if (error.code === 'no-effect') return [`nothing happens: ${error.message}`];
    throw new ScenarioFileError(file, [{ line, column: 1, message: error.message }]);
  }
}
