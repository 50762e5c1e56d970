import { rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { decisiveGoal } from '../../../analysis/report/decisive-goal.js';
import type { GradedStudent, GradeReport } from '../../../analysis/report/json/grade-report.js';
import { commandLine, fileLines } from '../../../analysis/report/reproduce.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { feedbackText } from '../../../analysis/report/text/grade-screen.js';
import { withoutCrashes } from '../../../teaching/grading/crash-blame.js';
import { GOAL_SEEDS } from '../../../teaching/exercises/goal-seeds.js';
import type { Exercise, Goal } from '../../../teaching/exercises/index.js';
import { writeRepro } from '../campaign/write-repro.js';
import { seedsFrom } from '../campaign/seeds.js';
import { checkArgument, rules } from '../check-options.js';
import { GRADE_FOLDER } from '../defaults.js';
import { readText, shown } from '../../input/files/files.js';
import { checkFolder, checkOutputs } from '../../output/check-outputs.js';
import { removeOutput, writeOutput } from '../../output/write-output.js';
import { mapInParallel, runTask, type Task, type TaskOptions } from '../task.js';
import type { Findings, GoalFile, GoalResult } from './assignment.js';
import { gradeCsv } from './csv.js';
import { exerciseOfFile, findExercise } from './find-exercise.js';
import { gradescopeResults } from './gradescope.js';
import { SHRINK_RUNS_MAX } from './limits.js';
import { goalFileStem, writeProgramScenario, writeScenario } from './scenario-file.js';
import { programIn, runnableOf, studentsIn, type Student } from './students.js';
import { joinPath } from '../../../base/node/native-paths.js';

/** Options for {@link grade}. They match the flags of `splitbrain grade`. */
export interface GradeOptions extends TaskOptions {
  /**
   * The name of a built-in exercise, or a file that exports one. The default is the built-in exercise that a
   * single submission is named after, such as `register.ts`, or else `election`.
   */
  readonly exercise?: string;
  /** The number of seeds for each goal. The default is the same as for `splitbrain grade`. */
  readonly seeds?: number;
  /** The first seed. Default: `1`. */
  readonly seed?: string;
  /** The folder for each student's scenarios, repro and feedback. Default: `.splitbrain/grade`. */
  readonly out?: string;
  /** A CSV file to write the results to. */
  readonly csv?: string;
  /** A further location for the `results.json` of a single submission, which is in Gradescope's format. */
  readonly gradescope?: string;
}

/** The output of `splitbrain grade --json`, plus the number of submissions. */
export interface GradeResult extends GradeReport {
  /** The number of submissions found. If grading was interrupted, `students` may have fewer entries. */
  readonly submissions: number;
}

const RULES = {
  exercise: rules.string,
  seeds: rules.seeds,
  seed: rules.seed,
  out: rules.string,
  csv: rules.string,
  gradescope: rules.string,
};

/**
 * Grades every submission against the goals of an exercise, with the same seeds, and writes feedback for each student.
 * A submission that fails, crashes or hangs is reported in the result and does not affect the others.
 *
 * @param folder a folder with `anna.ts`, `anna/protocol.ts` or a program such as `anna/main.go` for each student, or a single submission
 * @throws UsageError if an option or the exercise is invalid, or there are no submissions
 */
export function grade(folder: string, options: GradeOptions = {}): Promise<GradeResult> {
  return runTask(options, RULES, async (task) => {
    checkArgument('folder', folder, rules.string);
    const { out = GRADE_FOLDER, csv, gradescope } = options;
    checkFolder(out);
    const { students, leftOut } = studentsIn(folder, out);
    checkOutputs(
      [csv, gradescope],
      students.flatMap(({ file }) => file ?? []),
    );
    const total = students.length;
    if (gradescope !== undefined && total > 1)
      throw new UsageError(
        'option',
        `--gradescope needs a single submission, but ${folder} has ${total}`,
        `each student's folder in ${out} gets a results.json`,
      );
    task.progress({ stage: 'grade', done: 0, total, text: 'grade   loading' });
    const exercise = await findExercise(options.exercise ?? exerciseOfFile(folder));
    if (options.exercise !== undefined && options.exercise !== exercise.name) await checkGoals(exercise, out, task);

    const begun = performance.now();
    const folders = foldersFor(students, out);
    const plans = students.map((student) => planFor(student, exercise, options));
    let done = 0;
    const graded = await mapInParallel(students, task, async (student, index) => {
      task.progress({ stage: 'grade', done, total, text: `grade   ${done} of ${total}   ${student.name}` });
      const result = await gradeStudent(student, folders[index]!, plans[index]!, task);
      done++;
      return result;
    });
    const forms = [false, true].flatMap((isProgram) => plans.find((plan) => plan.isProgram === isProgram) ?? []);
    const goals = forms.flatMap((plan) => plan.goals);
    const report: GradeReport = {
      exercise: exercise.name,
      title: exercise.title,
      goals: goals.map(({ says }) => says),
      weights: goals.map(({ weight = 1 }) => weight),
      seeds: forms[0]!.seeds.length,
      students: graded,
      leftOut,
      seconds: (performance.now() - begun) / 1_000,
      interrupted: task.signal.aborted,
    };
    if (csv !== undefined) writeOutput(csv, [gradeCsv(report)], { kind: 'grade' });
    return { ...report, submissions: total };
  });
}

interface GradingPlan {
  readonly exercise: Exercise;
  readonly isProgram: boolean;
  readonly goals: readonly Goal[];
  readonly gradescope: string | undefined;
  readonly seeds: readonly string[];
  /** The command-line flags that reproduce this grading, as returned by `flagsFor`. */
  readonly flags: string;
}

function planFor({ file }: Student, exercise: Exercise, options: GradeOptions): GradingPlan {
  const isProgram = exercise.program !== undefined && file !== null && programIn(file) !== undefined;
  const form = isProgram ? exercise.program : exercise;
  const { seed = '1', seeds = form.seeds ?? GOAL_SEEDS, gradescope } = options;
  const flags = flagsFor(options);
  return { exercise, isProgram, goals: form.goals, gradescope, seeds: seedsFrom(seed.normalize('NFC'), seeds), flags };
}

/** Returns the non-default flags that a student must pass to be graded the same way. */
function flagsFor({ exercise, seeds, seed = '1' }: GradeOptions): string {
  const options = [
    ...(exercise === undefined ? [] : ['--exercise', shellWord(exercise)]),
    ...(seeds === undefined ? [] : ['--seeds', String(seeds)]),
    ...(seed === '1' ? [] : [`--seed=${shellWord(seed)}`]),
  ];
  return options.map((word) => ` ${word}`).join('');
}

/**
 * Assigns each student a unique folder. Names are compared case-insensitively, because some file systems ignore case.
 */
function foldersFor(students: readonly Student[], out: string): readonly string[] {
  const taken = new Set<string>();
  return students.map(({ name }) => {
    const plain = name.replaceAll(/[^\p{L}\p{N}_-]+/gu, '-').slice(0, 60);
    let folder = plain;
    for (let n = 2; taken.has(folder.toLowerCase()); n++) folder = `${plain}-${n}`;
    taken.add(folder.toLowerCase());
    return joinPath(out, folder);
  });
}

async function gradeStudent(
  { name, file }: Student,
  folder: string,
  plan: GradingPlan,
  { executor, signal }: Task,
): Promise<GradedStudent | undefined> {
  const { exercise, isProgram, seeds } = plan;
  const repro = joinPath(folder, 'failure.json');
  const goalRepros = plan.goals.map((_, i) => joinPath(folder, `failure-${i + 1}.json`));
  const unshrunkRepros = plan.goals.map((_, i) => joinPath(folder, `unshrunk-${i + 1}.json`));
  // Remove the repros left by an earlier version of the submission.
  for (const old of [repro, ...goalRepros, ...unshrunkRepros]) removeOutput(old, 'grade');
  const problem = file === null ? 'has no protocol.ts or index.ts' : staticProblem(file, exercise);
  const found: Findings | null =
    file === null || problem !== null
      ? { refused: problem, goals: [], shrunk: new Map(), explained: null }
      : await executor.submit(
          { kind: 'grade', file, isProgram, goals: writeGoals(file, plan, folder), seeds },
          { signal },
        );
  if (found === null) return undefined;
  const { goals, shrunk, explained, isCutShort = false } = found;
  if (explained !== null) writeRepro(repro, explained.repro, { kind: 'grade' });
  const looks = goals.map((result, i) => {
    const [small, path, unshrunk] = [shrunk.get(result.goal), goalRepros[i]!, unshrunkRepros[i]!];
    if (small !== undefined) {
      writeRepro(path, small, { kind: 'grade' });
      return fileLines(path).look;
    }
    if (!isCutShort || !result.first?.repro || result.first.property === null) return viewCommand(result);
    // Grading has had no time for this failure, so the student's command shrinks it first.
    writeRepro(unshrunk, result.first.repro, { kind: 'grade' });
    const options = `--runs ${SHRINK_RUNS_MAX} --out ${shellWord(path)}`;
    return `npx splitbrain shrink ${shellWord(unshrunk)} ${options} && ${fileLines(path).look}`;
  });
  const student: GradedStudent = {
    name,
    file: file === null ? null : shown(file),
    passed: found.refused === null && goals.every(({ missed }) => missed === 0),
    points: totalWeight(plan.goals.filter((_, i) => goals[i]?.missed === 0)),
    pointsMax: totalWeight(plan.goals),
    problem: found.refused,
    goals: goals.map(({ goal, scenario, runs, missed, first }, i) => ({
      goal,
      reached: missed === 0,
      runs,
      missed,
      seed: first?.seed ?? null,
      message: first?.message ?? null,
      scenario,
      look: looks[i]!,
    })),
    look: explained === null ? (looks[goals.indexOf(decisiveGoal(goals)!)] ?? null) : fileLines(repro).look,
    explanation: explained && { ...explained.explanation, file: repro },
    feedback: joinPath(folder, 'feedback.txt'),
  };
  writeFeedback(student, plan);
  return student;
}

/** Rounds the sum, so that weights of 0.1 and 0.2 give 0.3. */
function totalWeight(goals: readonly Goal[]): number {
  return Number(goals.reduce((sum, { weight = 1 }) => sum + weight, 0).toPrecision(12));
}

function writeFeedback(student: GradedStudent, { exercise, goals, flags, gradescope }: GradingPlan): void {
  const { file, feedback } = student;
  const again = file === null ? null : `npx splitbrain grade ${shellWord(basename(file))}${flags}`;
  const text = feedbackText(student, exercise.title, again);
  writeOutput(feedback, [text], { kind: 'grade' });
  const results = gradescopeResults(student, goals, text);
  writeOutput(joinPath(dirname(feedback), 'results.json'), [results], { kind: 'grade' });
  if (gradescope !== undefined) writeOutput(gradescope, [results], { kind: 'grade' });
}

/** Checks a submission for problems that can be detected without running it. */
function staticProblem(file: string, { name, start, program }: Exercise): string | null {
  if (program === undefined && programIn(file) !== undefined) return `is a program, but ${name} needs handlers`;
  let text: string;
  try {
    text = plain(readText(file));
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  if (text === '') return 'is empty';
  const starters = [start, ...Object.values(program?.starters ?? {})];
  return starters.some((starter) => text.endsWith(plain(starter))) ? 'is the unchanged starter file' : null;
}

function plain(text: string): string {
  return text
    .replace(/^\ufeff/, '')
    .replaceAll('\r\n', '\n')
    .trim();
}

function writeGoals(
  file: string,
  { exercise, isProgram, goals }: Pick<GradingPlan, 'exercise' | 'isProgram' | 'goals'>,
  folder: string,
): readonly GoalFile[] {
  return goals.map((goal, i) => {
    const scenario = joinPath(folder, `${goalFileStem(goal, i)}.${isProgram ? 'yaml' : 'ts'}`);
    if (isProgram) writeProgramScenario(scenario, exercise, goal, runnableOf(file));
    else writeScenario(scenario, exercise, goal, file);
    const others = withoutCrashes(goal.scenario.faults);
    return { goal: goal.says, scenario, ...(others && { otherFaults: JSON.stringify(others) }) };
  });
}

function viewCommand(result: GoalResult): string | null {
  if (!result.first) return null;
  const { repro, seed } = result.first;
  // The visualizer cannot show a run that never finishes.
  return commandLine(repro === null ? 'run' : 'open', result.scenario, seed, repro?.settings ?? {});
}

/**
 * Validates a custom exercise.
 *
 * @throws UsageError if the starter file does not load, or a goal's scenario rejects it
 */
async function checkGoals(exercise: Exercise, out: string, { executor }: Task): Promise<void> {
  const folder = joinPath(out, '.start');
  const file = joinPath(folder, 'protocol.ts');
  writeOutput(file, [exercise.start], {});
  try {
    const why = await executor.submit({ kind: 'submission', file });
    if (why !== null) throw new UsageError('exercise', `the starter file of ${exercise.name} ${why}`);
    for (const { goal, scenario: target } of writeGoals(
      file,
      { exercise, isProgram: false, goals: exercise.goals },
      folder,
    ))
      await executor
        .submit({ kind: 'seeds', target, settings: {}, seeds: [], swarm: false })
        .catch((error: unknown) => {
          throw error instanceof UsageError ? new UsageError('exercise', `goal "${goal}": ${error.message}`) : error;
        });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
