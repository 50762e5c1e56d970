import { isRecord } from '../../base/objects.js';
import type { Json } from '../../checkers/formats/json-value.js';
import { UsageError, type NotChecked, type Plain } from '../../engine/index.js';
import type { ModelFailure } from './model-failure.js';
import { readItfValue } from './model-value.js';
import { TlaSyntaxError, TlaReader } from './tla-value.js';
import { readTlcOutput, readTraceModule, type TlcOutput } from './tlc-output.js';

const STEP_BACK: NotChecked = {
  check: 'the step back to an earlier state',
  reason: 'a loop is replayed only up to its last state',
};

/** Apalache writes counterexamples and examples in the same form, and only their names tell them apart. */
const APALACHE_EXAMPLE = /(^|[\\/])example\d*\.itf\.json$/;
const APALACHE_COUNTEREXAMPLE = /(^|[\\/])(violation|counterexample)\d*\.itf\.json$/;

export type Named = Readonly<Record<string, Plain>>;

/** One step of a model trace: the action, its arguments, and the resulting state. */
export interface ModelStep {
  /** Null if the trace does not name the action. */
  readonly action: string | null;
  readonly picks: Named;
  /** Null if the trace is only a list of actions. */
  readonly state: Named | null;
}

export interface ModelTrace {
  readonly file: string;
  /** The steps with the actions that their headings name. `withRecordedActions` adds those that a variable names. */
  readonly steps: readonly ModelStep[];
  /** The parts of the file that are not replayed. */
  readonly leftOut: readonly NotChecked[];
  /** Set if the file shows that the trace is a counterexample. */
  readonly failure?: ModelFailure | undefined;
  /** True if the file states that the model checker found no violation in the trace. */
  readonly isPassing?: boolean;
}

/**
 * Parses an ITF trace from Apalache or Quint, the output, a simulation file or a trace module of TLC, or a list with one
 * action per line, such as `Stand(n1)`.
 */
export function readModelTrace(text: string, file: string): ModelTrace {
  if (/^\s*\{/.test(text)) return itfTrace(text, file);
  const tlc = readTraceModule(text, file) ?? readTlcOutput(text, file);
  return tlc === null ? { file, steps: listedSteps(text, file), leftOut: [] } : tlcTrace(tlc, file);
}

function unnamedStep(state: Named): ModelStep {
  return { action: null, picks: {}, state };
}

function tlcTrace({ states, loops, laterTraces, failure }: TlcOutput, file: string): ModelTrace {
  let state: Named = {};
  const steps = states.map(({ action, line, variables }) => {
    // With `-difftrace`, TLC prints only the variables that changed.
    state = { ...state, ...variables };
    if (action === null) return unnamedStep(state);
    return { ...(listed(action, `${file}:${line}`) ?? { action, picks: {} }), state };
  });
  const later = {
    check: `${laterTraces} of ${laterTraces + 1} error traces`,
    reason: 'only the first trace is replayed',
  };
  const leftOut = [...(loops ? [STEP_BACK] : []), ...(laterTraces > 0 ? [later] : [])];
  return { file, steps, leftOut, failure };
}

/** The fields of a trace in the Informal Trace Format, which Apalache's ADR-015 defines. */
interface ItfFile {
  /** Only Quint gives a status: `ok` or `violation` for a simulation, and `passed` or `failed` for a test. */
  readonly '#meta'?: { readonly status?: unknown; readonly description?: unknown } | null;
  readonly states?: unknown;
  /** The index of the state that follows the last one. */
  readonly loop?: Json;
}

function itfTrace(text: string, file: string): ModelTrace {
  let trace: ItfFile;
  try {
    trace = JSON.parse(text) as ItfFile;
  } catch (error) {
    throw new UsageError('trace', `${file} is not valid JSON: ${(error as Error).message}`);
  }
  const { states } = trace;
  if (!Array.isArray(states) || states.length === 0 || !states.every(isRecord))
    throw new UsageError('trace', `${file} has no states; expected a trace in ITF format`);
  const steps = states.map((written) => {
    const variables = Object.entries(written).filter(([name]) => name !== '#meta');
    return unnamedStep(Object.fromEntries(variables.map(([name, value]) => [name, readItfValue(value as Json)])));
  });
  const loop = readItfValue(trace.loop ?? null);
  const loops = loop !== null;
  if (loops && !steps.some((_, index) => index === loop)) {
    const expected = `expected the index of a state, from 0 to ${steps.length - 1}`;
    throw new UsageError('trace', `${file}: loop is ${JSON.stringify(trace.loop)}; ${expected}`);
  }
  const status = trace['#meta']?.status;
  const isPassing = status === 'ok' || status === 'passed';
  const failure = isPassing ? undefined : itfFailure(trace['#meta'], loops, file);
  return { file, steps, leftOut: loops ? [STEP_BACK] : [], isPassing, failure };
}

/** Apalache gives its counterexamples no status, and `quint verify` saves them under any name. */
function itfFailure(meta: ItfFile['#meta'], loops: boolean, file: string): ModelFailure | undefined {
  const { status, description } = meta ?? {};
  if (loops) return { kind: 'temporal property' };
  if (status === 'violation') return { kind: 'invariant' };
  if (status === 'failed') return { kind: 'assertion' };
  const isOfApalache = /Apalache/.test(String(description)) && !APALACHE_EXAMPLE.test(file);
  return isOfApalache || APALACHE_COUNTEREXAMPLE.test(file) ? { kind: 'error' } : undefined;
}

/**
 * Renames a variable such as Quint's `main::lock::phase`, if no other variable has the same ending.
 *
 * @param names pairs of an ending, such as `phase` or `lock::phase`, and the new name. The last match wins.
 */
export function withShortNames(state: Named, names: readonly (readonly [ending: string, name: string])[]): Named {
  const variables = Object.keys(state);
  const endings = names.map(([ending]) => ending);
  const shortNames = new Map<string, string>();
  for (const [ending, name] of names) {
    const [match, ...others] = variables.filter((variable) => variable.endsWith(`::${ending}`));
    if (variables.includes(ending)) shortNames.set(ending, name);
    else if (match !== undefined && others.length === 0 && !endings.includes(match)) shortNames.set(match, name);
  }
  return Object.fromEntries(Object.entries(state).map(([name, value]) => [shortNames.get(name) ?? name, value]));
}

/** Names the arguments of an action 1, 2, … */
export function numbered(values: readonly Plain[]): Named {
  return Object.fromEntries(values.map((value, place) => [String(place + 1), value]));
}

/** Matches an action such as `Stand(n1)`. */
const ACTION = /^([\w!]+)(?:\((.*)\))?$/s;
const QUOTED_MAX = 80;

function listedSteps(text: string, file: string): readonly ModelStep[] {
  return text.split(/\r?\n/).flatMap((written, at) => {
    const line = written.trim();
    if (line === '' || line.startsWith('#')) return [];
    const step = listed(line, `${file}:${at + 1}`);
    if (step !== undefined) return [{ ...step, state: null }];
    const got = JSON.stringify(written.slice(0, QUOTED_MAX));
    throw new UsageError(
      'trace',
      `${file}:${at + 1}: expected an action such as Stand(n1), got ${got}`,
      'a trace is a file that TLC wrote, an ITF file from Quint or Apalache, or a list of actions',
    );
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
