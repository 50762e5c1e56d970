import { UsageError, type Plain } from '../../engine/index.js';
import { ScenarioFileError } from '../schema/yaml.js';
import type { StillRun } from '../script/scripted-run.js';
import { valueText } from '../script/value-text.js';
import type { Mapping } from './mapping.js';
import { functionEntries, ModelNames } from './model-names.js';
import type { ModelStep } from './model-steps.js';
import { commandOf, linesOf, PLACEHOLDER, valueAt, type ScriptLine } from './step-lines.js';

/** One reading of a step: an action with all its arguments, and the script lines that perform it. */
export interface Candidate {
  readonly step: ModelStep;
  readonly lines: readonly ScriptLine[];
}

/** The labels that TLC and Quint print if they know only the whole next-state relation. */
const UNNAMED = /^(|Action|Next|_next|next_\w*\d+|Unknown location|step)$/;
const COMBINATIONS_MAX = 10_000;

/** True if the trace leaves out the action of a step, or prints its name without the arguments that the mapping uses. */
export function needsInference(step: ModelStep, mapping: Mapping): boolean {
  if (step.state === null) return false;
  if (isUnnamed(step, mapping)) return true;
  return Object.keys(step.picks).length === 0 && openPlaceholders(step, mapping).length > 0;
}

function isUnnamed({ action }: ModelStep, { actions }: Mapping): boolean {
  return action === null || (UNNAMED.test(action) && !actions.has(action));
}

function templateOf({ action }: ModelStep, { actions }: Mapping): string {
  return actions.get(action ?? '')?.lines.join('\n') ?? '';
}

function openPlaceholders(step: ModelStep, mapping: Mapping): string[] {
  const paths = Array.from(templateOf(step, mapping).matchAll(PLACEHOLDER), ([, path]) => path!);
  return [...new Set(paths)].filter((path) => valueAt(step, path) === undefined);
}

/**
 * Returns the possible readings of a step, without repeating the same script. An unnamed step may also do nothing,
 * because it may change only variables that the mapping leaves out. That reading comes last.
 *
 * @throws ScenarioFileError if an action's lines are invalid whatever its arguments are
 */
export function candidatesOf(steps: readonly ModelStep[], index: number, mapping: Mapping, run: StillRun): Candidate[] {
  const step = steps[index]!;
  const servers = new ModelNames(run.nodes, mapping.names);
  const candidateOf = (one: ModelStep): Candidate => ({ step: one, lines: linesOf(one, index, mapping, servers) });
  if (index === 0 || !needsInference(step, mapping)) return [candidateOf(step)];
  const values = changedValues(steps[index - 1]!, step);
  const actions = isUnnamed(step, mapping) ? [...mapping.actions.keys()] : [step.action];
  const candidates = actions.flatMap((action) => {
    const all = withArguments({ ...step, action }, mapping, run.nodes, values).map(candidateOf);
    const errors = all.map((candidate) => syntaxErrorOf(candidate, mapping, run));
    if (!errors.includes(null)) throw errors[0]!;
    return all.filter((_, i) => errors[i] === null);
  });
  if (isUnnamed(step, mapping)) candidates.push(candidateOf({ ...step, action: null }));
  const byScript = new Map<string, Candidate>();
  for (const candidate of candidates) {
    const script = candidate.lines.map(({ text }) => text).join('\n');
    if (!byScript.has(script)) byScript.set(script, candidate);
  }
  return [...byScript.values()];
}

/** Fills each open placeholder with every node and, unless it must be a node, with every value. */
function withArguments(
  step: ModelStep,
  mapping: Mapping,
  nodes: readonly string[],
  values: readonly Plain[],
): ModelStep[] {
  const template = templateOf(step, mapping);
  let filled = [step];
  for (const path of openPlaceholders(step, mapping)) {
    const isEndOfLink = template.includes(`{${path}}>`) || template.includes(`>{${path}}`);
    const choices = isEndOfLink ? nodes : [...nodes, ...values];
    if (filled.length * choices.length > COMBINATIONS_MAX)
      throw new UsageError(
        'mapping',
        `${mapping.file}: ${step.action} has more than ${COMBINATIONS_MAX} combinations of arguments to try`,
        'record the action in a variable of the model, and name that variable under `action`',
      );
    filled = filled.flatMap((one) => choices.map((value) => ({ ...one, picks: { ...one.picks, [path]: value } })));
  }
  return filled;
}

function syntaxErrorOf({ lines }: Candidate, mapping: Mapping, run: StillRun): ScenarioFileError | null {
  try {
    for (const line of lines) commandOf(run, line, mapping);
    return null;
  } catch (error) {
    if (error instanceof ScenarioFileError) return error;
    throw error;
  }
}

/** Returns the strings, numbers and Booleans in the variables that a step changes. An argument is usually among them. */
function changedValues(before: ModelStep, after: ModelStep): Plain[] {
  const changed = Object.entries(after.state!).filter(
    ([name, value]) => valueText(value) !== valueText(before.state![name]),
  );
  return [...new Set(changed.flatMap(([, value]) => scalarsIn(value)))];
}

function scalarsIn(value: Plain): Plain[] {
  if (value instanceof Set) return [...(value as ReadonlySet<Plain>)].flatMap(scalarsIn);
  if (value instanceof Map) return [...(value as ReadonlyMap<Plain, Plain>)].flat().flatMap(scalarsIn);
  return functionEntries(value)?.flatMap(([, item]) => scalarsIn(item)) ?? (value === null ? [] : [value]);
}
