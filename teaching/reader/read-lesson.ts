import { upgradedStep } from '../../harness/stored/readers.js';
import type { Token, Tokens } from 'marked';
import { UsageError } from '../../engine/index.js';
import { LocatedDocument } from '../../harness/schema/located-document.js';
import { parseWith, type Problem } from '../../harness/fields/problems.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../harness/schema/repro-schema.js';
import { shuffledAnswers } from './answer-order.js';
import type { TaskCheck, Lesson, Question, Solution, LessonStep, Task } from './lesson.js';
import { stepSchema, type StepInput } from './schema.js';
import { inlineRichText, richTextOf, type TextNode } from './rich-text.js';
import { MarkdownLexer } from './markdown-lexer.js';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { bareSetting } from '../../harness/schema/duration-units.js';

/** A second-level heading and the content under it. */
interface Section {
  readonly title: string;
  readonly line: number;
  readonly body: Token[];
  block: { readonly yaml: string; readonly line: number } | null;
}

type OwnRuns = Readonly<Record<string, string>>;

/** The keys of a step that select its run. */
type RunInput = Pick<StepInput, 'scenario' | 'seed' | 'bug' | 'set'>;

/**
 * Parses a lesson. The first-level heading is the title. Each second-level heading starts a step, which may contain a
 * ```` ```step ```` block of YAML.
 *
 * @param name identifies the lesson in URLs
 * @param runs the repros of the user's files, by the name that the steps have for them
 * @throws UsageError listing every problem with its file, line and column.
 */
export function readLesson(text: string, file: string, name = file, runs: OwnRuns = {}): Lesson {
  const { title, sections } = sectionsOf(text.replaceAll(/\r\n?/g, '\n').replace(/^\uFEFF/, ''));
  const errors: string[] = [];
  const fail = (line: number, column: number, message: string): void => {
    errors.push(`${file}:${line}:${column}: ${message}`);
  };
  if (title === null) fail(1, 1, 'a lesson must start with a title, such as "# Why majorities"');
  if (sections.length === 0) fail(1, 1, 'a lesson needs at least one step, such as "## Two of three are enough"');
  let run: RunInput = {};
  let shuffle = '1';
  let hasInvalidBlock = false;
  const steps = sections.map((section): LessonStep => {
    const errorsBefore = errors.length;
    const input = readBlock(section.block, fail);
    hasInvalidBlock ||= errors.length > errorsBefore;
    const names = input.scenario !== undefined || input.seed !== undefined || input.bug !== undefined || !!input.set;
    // Settings and bugs are specific to a scenario, so a step that names a new scenario inherits nothing from the
    // previous step.
    run = { ...(input.scenario === undefined ? run : {}), ...pickRun(input) };
    shuffle = input.shuffle ?? shuffle;
    const shows = names || input.until !== undefined;
    const line = section.block?.line ?? section.line;
    // Do not report a missing scenario after an invalid block, because that block may have named the scenario.
    if (shows && run.scenario === undefined && !hasInvalidBlock)
      fail(line, 1, 'scenario is missing (name a scenario in this step or an earlier one)');
    return {
      title: section.title,
      line,
      text: richTextOf(section.body),
      run: shows ? reproText(run, runs) : null,
      until: input.until ?? null,
      focus: input.focus ?? ['cluster'],
      clocks: input.clocks ?? null,
      task: taskOf(input, (message) => fail(line, 1, message)),
      question: questionOf(input, shuffle, (message) => fail(line, 1, message)),
    };
  });
  if (errors.length > 0) throw new UsageError('lesson', errors.join('\n'));
  return { name, title: title!, steps };
}

/** Parses Markdown that has no steps. */
export function readText(markdown: string): readonly TextNode[] {
  return richTextOf(new MarkdownLexer().lex(markdown));
}

function sectionsOf(text: string): { readonly title: string | null; readonly sections: readonly Section[] } {
  let title: string | null = null;
  let line = 1;
  const sections: Section[] = [];
  for (const token of new MarkdownLexer().lex(text)) {
    const heading = token.type === 'heading' ? (token as Tokens.Heading) : null;
    const section = sections.at(-1);
    if (heading?.depth === 1 && title === null) title = heading.text;
    else if (heading?.depth === 2) sections.push({ title: heading.text, line, body: [], block: null });
    else if (section !== undefined && token.type === 'code' && (token as Tokens.Code).lang === 'step')
      section.block = { yaml: (token as Tokens.Code).text, line: line + 1 };
    else section?.body.push(token);
    line += token.raw.split('\n').length - 1;
  }
  return { title, sections };
}

function readBlock(block: Section['block'], fail: (line: number, column: number, message: string) => void): StepInput {
  if (block === null) return {};
  // Pad with blank lines so that YAML errors report line numbers in the lesson file.
  const document = new LocatedDocument('\n'.repeat(block.line - 1) + block.yaml);
  for (const { line, column, message } of [...document.errors, ...document.warnings]) fail(line, column, message);
  if (document.errors.length > 0) return {};
  const parsed = parseWith(stepSchema, upgradedStep(document.content ?? {}));
  const problems = 'data' in parsed ? bareSettings(parsed.data) : parsed.problems;
  if ('data' in parsed && problems.length === 0) return parsed.data;
  for (const problem of problems) {
    const { line, column, message } = document.located(problem);
    fail(Math.max(line, block.line), column, message);
  }
  return {};
}

function bareSettings({ set = {} }: StepInput): Problem[] {
  return Object.entries(set).flatMap(([path, text]) =>
    bareSetting(path, text).map(({ message }) => ({ path: ['set', path], message })),
  );
}

function pickRun({ scenario, seed, bug, set }: StepInput): RunInput {
  return Object.fromEntries(Object.entries({ scenario, seed, bug, set }).filter(([, value]) => value !== undefined));
}

function reproText({ scenario = '', seed: given, bug, set }: RunInput, runs: OwnRuns): string {
  const planted = bug === 'none' ? {} : { bug };
  if (Object.hasOwn(runs, scenario)) {
    // The step may change the run, so a stored digest no longer applies.
    const { digest: _, ...own } = JSON.parse(runs[scenario]!) as Repro;
    const settings = { ...own.settings, ...set, ...(bug === 'none' && { bug }) };
    return JSON.stringify({
      ...own,
      seed: given ?? own.seed,
      bug: bug === undefined ? own.bug : planted.bug,
      settings,
    });
  }
  const seed = given ?? '1';
  return JSON.stringify({ format: REPRO_FORMAT, version: REPRO_VERSION, scenario, seed, ...planted, settings: set });
}

function taskOf(input: StepInput, fail: (message: string) => void): Task | null {
  const { try: says, check, solution, done } = input;
  if ([says, check, solution, done].every((given) => given === undefined)) return null;
  if (says === undefined)
    fail('try is missing (a step with check, solution or done needs instructions for the student)');
  if (check === undefined) fail('check is missing (a task needs a condition that determines when it is complete)');
  const actions = solution ?? [];
  return {
    says: inlineRichText(says ?? ''),
    done: inlineRichText(done ?? ''),
    check: checkOf(check),
    solution: actions as readonly unknown[] as readonly Solution[],
  };
}

function checkOf(input: StepInput['check'] = {}): TaskCheck {
  const { action, after = [], before = [], then = [], later = [], never = [], verdict } = input;
  return { action, after, before, then, later, never, verdict };
}

function questionOf(input: StepInput, shuffle: string, fail: (message: string) => void): Question | null {
  const { question, answers = {}, right } = input;
  if (question === undefined) return null;
  if (Object.keys(answers).length < 2) fail('answers: expected at least two answers, each with its feedback');
  else if (right === undefined || !Object.hasOwn(answers, right))
    fail(`right: expected one of the answers, got ${right === undefined ? 'nothing' : JSON.stringify(right)}`);
  const written = Object.entries(answers);
  const shown = shuffle === 'false' ? written : shuffledAnswers(question, written, shuffle);
  return {
    asks: inlineRichText(question),
    answers: shown.map(([says, reply]) => ({
      says,
      reply: inlineRichText(reply),
      isRight: says === right,
    })),
  };
}
