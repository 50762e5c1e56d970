import { parseWith, type Problem } from '../../harness/fields/problems.js';
import { bareSetting } from '../../harness/schema/duration-units.js';
import { intervention } from '../../harness/schema/fault-schema.js';
import { LocatedDocument } from '../../harness/schema/located-document.js';
import { upgradedStep } from '../../harness/stored/readers.js';
import type { WrittenAnswer } from './answer-order.js';
import type { Solution } from './lesson.js';
import { MESSAGE_ACTIONS, messageSolution, stepSchema, type StepInput } from './schema.js';

/** The YAML of a step, and its first line in the lesson. */
export interface Block {
  readonly yaml: string;
  readonly line: number;
}

/** Reports a mistake in the lesson. */
export type Fail = (line: number, column: number, message: string) => void;

/** The valid fields of a step. */
export interface StepFields extends Omit<StepInput, 'answers' | 'solution'> {
  /** The answers, in the order in which they are written. */
  readonly answers?: readonly WrittenAnswer[] | undefined;
  readonly solution?: readonly Solution[] | undefined;
}

type ReadAction = { readonly data: Solution } | { readonly problems: readonly Problem[] };

/** Reads the block of a step. A block with a mistake has no fields. */
export function readBlock(block: Block | null, fail: Fail): StepFields {
  if (block === null) return {};
  // Pad with blank lines so that YAML errors report line numbers in the lesson file.
  const document = new LocatedDocument('\n'.repeat(block.line - 1) + block.yaml);
  for (const { line, column, message } of [...document.errors, ...document.warnings]) fail(line, column, message);
  if (document.errors.length > 0) return {};
  const refuse = (problems: readonly Problem[]): StepFields => {
    for (const { line, column, message } of problems.map((problem) => document.located(problem)))
      fail(Math.max(line, block.line), column, message);
    return {};
  };
  const parsed = parseWith(stepSchema, upgradedStep(document.content ?? {}));
  if ('problems' in parsed) return refuse(parsed.problems);
  const { data } = parsed;
  const actions = data.solution?.map(readAction);
  const problems = [...bareSettings(data), ...(actions ?? []).flatMap(problemsOfAction)];
  if (problems.length > 0) return refuse(problems);
  return {
    ...data,
    answers: data.answers && inWrittenOrder(data.answers, document),
    solution: actions?.flatMap((action) => ('data' in action ? action.data : [])),
  };
}

function bareSettings({ set = {} }: StepInput): Problem[] {
  return Object.entries(set).flatMap(([path, text]) =>
    bareSetting(path, text).map(({ message }) => ({ path: ['set', path], message })),
  );
}

function readAction(action: { readonly do: string }): ReadAction {
  if (MESSAGE_ACTIONS.includes(action.do)) return parseWith(messageSolution, action) as ReadAction;
  // An intervention of a repro has a position, which a solution gets from its step.
  const parsed = parseWith(intervention, { ...action, afterEvent: 0 });
  if ('problems' in parsed) return parsed;
  const { afterEvent: _, ...data } = parsed.data;
  return { data: data as Solution };
}

function problemsOfAction(action: ReadAction, index: number): Problem[] {
  if ('data' in action) return [];
  return action.problems.map(({ path, message }) => ({ path: ['solution', index, ...path], message }));
}

/** An object lists keys such as 4 and 3 in ascending order, however they were written. */
function inWrittenOrder(answers: Readonly<Record<string, string>>, document: LocatedDocument): WrittenAnswer[] {
  return Object.entries(answers)
    .map((answer) => ({ answer, ...document.placeOfKey(['answers', answer[0]]) }))
    .toSorted((a, b) => a.line - b.line || a.column - b.column)
    .map(({ answer }) => answer);
}
