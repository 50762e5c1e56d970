import { UsageError, type Plain } from '../../engine/index.js';
import { ScenarioFileError } from '../schema/yaml.js';
import { ActionLine } from '../script/action-line.js';
import { readCommand, type Command } from '../script/commands.js';
import type { StillRun } from '../script/scripted-run.js';
import { partOf } from '../script/show.js';
import { valueText } from '../script/value-text.js';
import type { Mapping } from './mapping.js';
import type { ModelNames } from './model-names.js';
import type { ModelStep } from './model-steps.js';
import { renamed } from './model-value.js';

/** A script line with its placeholders filled in, and its line number in the mapping. */
export interface ScriptLine {
  readonly text: string;
  readonly line: number;
}

/** Matches `{node}` or `{1}` in the script lines of an action. */
export const PLACEHOLDER = /\{([\w:.]+)\}/g;

/** Returns the argument or variable that a placeholder names; undefined if the step has none. */
export function valueAt({ state, picks }: ModelStep, path: string): Plain {
  return picks[path] ?? partOf({ ...state, ...picks } as Plain, path.split('.')) ?? undefined;
}

/** Formats an action with its arguments: `vote (node: n2)`. */
export function actionText({ action, picks }: ModelStep): string {
  const given = Object.entries(picks).filter(([, value]) => value !== null);
  const chosen = given.map(([name, value]) => `${name}: ${valueText(value)}`).join(', ');
  return chosen === '' ? (action ?? 'no action') : `${action} (${chosen})`;
}

/**
 * Returns the script lines for a step. The first state of a trace is the initial state, so it needs no mapped action
 * even if it is labelled with one.
 */
export function linesOf(
  step: ModelStep,
  index: number,
  { actions, file, names }: Mapping,
  servers: ModelNames,
): readonly ScriptLine[] {
  if (step.action === null) return [];
  const how = actions.get(step.action);
  if (how === undefined) {
    if (index === 0 && step.state !== null) return [];
    const known = [...actions.keys()].join(', ');
    throw new UsageError('mapping', `${file} has no mapping for the action ${step.action} (mapped actions: ${known})`);
  }
  return how.lines.flatMap((template, i) => {
    const line = how.line + i;
    const text = template.replaceAll(PLACEHOLDER, (_, path: string) => {
      const value = valueAt(step, path);
      if (value !== undefined) return valueText(renamed(value, names));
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

/** @throws ScenarioFileError if the line is not a valid action */
export function commandOf(run: StillRun, { text, line }: ScriptLine, { file, scenario }: Mapping): Command {
  return readCommand(new ActionLine(text, line, { file, nodes: run.nodes, protocol: scenario.protocol }));
}

/** Executes a script line. Returns a message for each part of it that could not be performed. */
export function executeLine(run: StillRun, { text, line }: ScriptLine, mapping: Mapping): readonly string[] {
  if (run.simulation.ending !== null) return [];
  const command = commandOf(run, { text, line }, mapping);
  try {
    const { lines } = command(run);
    // The caller reports the verdict of a run that has ended.
    return /^(?:show|judge)\b/.test(text) ? [] : lines;
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof ScenarioFileError) throw error;
    if (error.code === 'no-effect') return [`nothing happens: ${error.message}`];
    throw new ScenarioFileError(mapping.file, [{ line, column: 1, message: error.message }]);
  }
}
