import type { Token, Tokens } from 'marked';
import { UsageError } from '../../engine/index.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../harness/schema/repro-schema.js';
import { shuffledAnswers } from './answer-order.js';
import type { TaskCheck, Lesson, Question, LessonStep, Task } from './lesson.js';
import { readBlock, type Block, type Fail, type StepFields } from './read-block.js';
import { headingText, inlineRichText, plainText, richTextOf, type TextNode } from './rich-text.js';
import { MarkdownLexer } from './markdown-lexer.js';
import type { Repro } from '../../analysis/diagnosis/index.js';

/** A second-level heading and the content under it. */
interface Section {
  readonly heading: readonly TextNode[];
  readonly line: number;
  readonly body: Token[];
  block: Block | null;
}

/** The parts of a lesson's file. */
interface Outline {
  readonly heading: readonly TextNode[] | null;
  readonly introduction: readonly Token[];
  readonly sections: readonly Section[];
}

type OwnRuns = Readonly<Record<string, string>>;

/** The keys of a step that select its run. */
type RunInput = Pick<StepFields, 'scenario' | 'seed' | 'bug' | 'set'>;

/**
 * Parses a lesson. The first-level heading is the title. Each second-level heading starts a step, which may contain a
 * ```` ```step ```` block of YAML.
 *
 * @param name identifies the lesson in URLs
 * @param runs the repros of the user's files, by the name that the steps have for them
 * @throws UsageError listing every problem with its file, line and column.
 */
export function readLesson(text: string, file: string, name = file, runs: OwnRuns = {}): Lesson {
  const errors: string[] = [];
  const fail: Fail = (line, column, message) => {
    errors.push(`${file}:${line}:${column}: ${message}`);
  };
  const { heading, introduction, sections } = outlineOf(text.replaceAll(/\r\n?/g, '\n').replace(/^\uFEFF/, ''), fail);
  if (heading === null) fail(1, 1, 'a lesson must start with a title, such as "# Why majorities"');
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
      title: plainText(section.heading),
      heading: section.heading,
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
  const firstRun = steps.find((step) => step.run !== null)?.run;
  if (errors.length === 0 && firstRun === undefined)
    fail(steps[0]!.line, 1, 'a lesson needs a run (give a step a ```step block with "scenario: raft/intro")');
  if (errors.length > 0) throw new UsageError('lesson', errors.join('\n'));
  // The steps that precede the first run show its start.
  if (steps[0]!.run === null) steps[0] = { ...steps[0]!, run: firstRun!, until: '0 s' };
  return { name, title: plainText(heading!), heading: heading!, introduction: richTextOf(introduction), steps };
}

/** Parses Markdown that has no steps. */
export function readText(markdown: string): readonly TextNode[] {
  return richTextOf(new MarkdownLexer().lex(markdown));
}

function outlineOf(text: string, fail: Fail): Outline {
  let heading: Outline['heading'] = null;
  let line = 1;
  const introduction: Token[] = [];
  const sections: Section[] = [];
  for (const token of new MarkdownLexer().lex(text)) {
    const depth = token.type === 'heading' ? (token as Tokens.Heading).depth : 0;
    const isBlock = token.type === 'code' && (token as Tokens.Code).lang === 'step';
    const section = sections.at(-1);
    if (depth === 1 && heading === null) heading = headingText(token as Tokens.Heading);
    else if (depth === 2) sections.push({ heading: headingText(token as Tokens.Heading), line, body: [], block: null });
    else if (!isBlock) (section?.body ?? introduction).push(token);
    else if (section?.block === null) section.block = { yaml: (token as Tokens.Code).text, line: line + 1 };
    else fail(line, 1, 'each step block needs a heading of its own, such as "## Two of three are enough"');
    line += token.raw.split('\n').length - 1;
  }
  return { heading, introduction, sections };
}

function pickRun({ scenario, seed, bug, set }: StepFields): RunInput {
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

function taskOf(input: StepFields, fail: (message: string) => void): Task | null {
  const { try: says, check, solution, done } = input;
  if ([says, check, solution, done].every((given) => given === undefined)) return null;
  if (says === undefined)
    fail('try is missing (a step with check, solution or done needs instructions for the student)');
  if (check === undefined) fail('check is missing (a task needs a condition that determines when it is complete)');
  return {
    says: inlineRichText(says ?? ''),
    done: inlineRichText(done ?? ''),
    check: checkOf(check),
    solution: solution ?? [],
  };
}

function checkOf(input: StepFields['check'] = {}): TaskCheck {
  const { action, sides, after = [], before = [], then = [], later = [], never = [], verdict } = input;
  return { action, sides, after, before, then, later, never, verdict };
}

function questionOf(input: StepFields, shuffle: string, fail: (message: string) => void): Question | null {
  const { question, answers = [], right } = input;
  if (question === undefined) {
    if (answers.length > 0 || right !== undefined) fail('question is missing (a step with answers or right needs one)');
    return null;
  }
  if (answers.length < 2) fail('answers: expected at least two answers, each with its feedback');
  else if (!answers.some(([says]) => says === right))
    fail(`right: expected one of the answers, got ${right === undefined ? 'nothing' : JSON.stringify(right)}`);
  const shown = shuffle === 'false' ? answers : shuffledAnswers(question, answers, shuffle);
  return {
    asks: inlineRichText(question),
    answers: shown.map(([says, reply]) => ({
      says,
      words: inlineRichText(says),
      reply: inlineRichText(reply),
      isRight: says === right,
    })),
  };
}
