import { UsageError, type NotChecked, type Plain } from '../../engine/index.js';
import { readItfValue } from './model-value.js';
import { TlaSyntaxError, TlaReader } from './tla-value.js';
import { readTlcOutput, readTraceModule } from './tlc-output.js';

type Named = Readonly<Record<string, Plain>>;

/** One step of a model trace: the action, its arguments, and the resulting state. */
export interface ModelStep {
  /** Null if the trace does not name the action. */
  readonly action: string | null;
  readonly picks: Named;
  /** Null if the trace is only a list of actions. */
  readonly state: Named | null;
  /** The parts of the file that are not replayed. This is set only on the last step. */
  readonly leftOut?: readonly NotChecked[];
}

/**
 * The conventional names of the variable that records the action: the name that Quint uses with `--mbt`, followed by
 * names that are common in TLA+ models.
 */
const ACTION_VARIABLES = ['mbt::actionTaken', 'actionTaken', 'action_taken', 'lastAction', 'last_action', 'action'];
const PICKS = 'mbt::nondetPicks';

/** True if the variable only records which action was taken. */
export function isAboutAction(variable: string, actionVariable?: string): boolean {
  return [PICKS, actionVariable, ...ACTION_VARIABLES].includes(variable);
}

/**
 * Parses an ITF trace from Apalache or Quint, the output or trace module of TLC, or a list with one action per line, such as
 * `Stand(n1)`.
 *
 * @param actionVariable the variable that contains the action. Default: a conventional name for ITF, and the state's
 *   heading for TLC
 */
export function readModelSteps(text: string, file: string, actionVariable?: string): readonly ModelStep[] {
  if (/^\s*\{/.test(text)) return itfSteps(text, file, actionVariable);
  const records = readTraceModule(text, file);
  if (records !== null) return records.map((state) => stepOf(state, file, actionVariable));
  const tlc = readTlcOutput(text, file);
  if (tlc === null) return listedSteps(text, file);
  let state: Named = {};
  const steps = tlc.states.map(({ action, line, variables }) => {
    // With `-difftrace`, TLC prints only the variables that changed.
    state = { ...state, ...variables };
    return actionVariable === undefined
      ? { ...(listed(action, `${file}:${line}`) ?? { action, picks: {} }), state }
      : stepOf(state, file, actionVariable);
  });
  const loop = { check: 'the step back to an earlier state', reason: 'a loop is replayed only up to its last state' };
  const later = {
    check: `${tlc.laterTraces} of ${tlc.laterTraces + 1} error traces`,
    reason: 'only the first trace is replayed',
  };
  const leftOut = [...(tlc.loops ? [loop] : []), ...(tlc.laterTraces > 0 ? [later] : [])];
  return leftOut.length === 0 ? steps : [...steps.slice(0, -1), { ...steps.at(-1)!, leftOut }];
}

function itfSteps(text: string, file: string, actionVariable?: string): readonly ModelStep[] {
  let trace: { readonly states?: readonly Readonly<Record<string, never>>[] };
  try {
    trace = JSON.parse(text) as typeof trace;
  } catch (error) {
    throw new UsageError('trace', `${file} is not valid JSON: ${(error as Error).message}`);
  }
  const { states } = trace;
  if (!Array.isArray(states) || states.length === 0)
    throw new UsageError('trace', `${file} has no states; expected a trace in ITF format`);
  return states.map((written: Readonly<Record<string, never>>) => {
    const { '#meta': _, ...variables } = written;
    const state = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, readItfValue(value)]));
    return stepOf(state, file, actionVariable);
  });
}

function stepOf(state: Named, file: string, actionVariable?: string): ModelStep {
  const variable = actionVariable ?? ACTION_VARIABLES.find((name) => name in state);
  if (variable === undefined) return { action: null, picks: {}, state };
  if (state[variable] === undefined)
    throw new UsageError(
      'trace',
      `${file} has no variable ${variable} to record which action was taken; its variables are ${Object.keys(state).join(', ')}`,
      'in the mapping, name the variable that contains the action, as in `action: lastStep`',
    );
  const { name, picks } = actionOf(state[variable]);
  return { action: name, picks: { ...(state[PICKS] as Named | undefined), ...picks }, state };
}

/** An action can be a string, a variant or record with a name, or a tuple that starts with the name. */
function actionOf(value: Plain): { readonly name: string; readonly picks: Named } {
  if (Array.isArray(value)) return { name: String(value[0]), picks: numbered(value.slice(1) as Plain[]) };
  if (typeof value !== 'object' || value === null) return { name: String(value), picks: {} };
  const { tag, name, type, value: inner, ...fields } = value as Named;
  return { name: String(tag ?? name ?? type), picks: { ...fields, ...(inner as Named | undefined) } };
}

function numbered(values: readonly Plain[]): Named {
  return Object.fromEntries(values.map((value, place) => [String(place + 1), value]));
}

/** Matches an action such as `Stand(n1)`. */
const ACTION = /^([\w!]+)(?:\((.*)\))?$/;

function listedSteps(text: string, file: string): readonly ModelStep[] {
  return text.split(/\r?\n/).flatMap((written, at) => {
    const line = written.trim();
    if (line === '' || line.startsWith('#')) return [];
    const step = listed(line, `${file}:${at + 1}`);
    if (step !== undefined) return [{ ...step, state: null }];
    const message = `${file}:${at + 1}: expected an action such as Stand(n1), got ${JSON.stringify(written)}`;
    throw new UsageError('trace', message);
  });
}

function listed(text: string, location: string): Omit<ModelStep, 'state'> | undefined {
  const match = ACTION.exec(text);
  if (match === null) return undefined;
  try {
    return { action: match[1]!, picks: numbered(new TlaReader(`<<${match[2] ?? ''}>>`).value() as Plain[]) };
  } catch (error) {
    if (!(error instanceof TlaSyntaxError)) throw error;
    throw new UsageError('trace', `${location}: expected ${error.expected} in the arguments of ${text}`);
  }
}
