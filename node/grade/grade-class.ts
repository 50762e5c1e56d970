import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import type { Exercise } from '../../teaching/exercises/index.js';
import type { CommandContext } from '../context.js';
import { readText, removeIfThere, shown, writeWhole } from '../files/files.js';
import { writeRepro } from '../campaign/repro-files.js';
import { commandLine, fileLines, shellWord } from '../../report/reproduce.js';
import { feedbackText } from '../../report/text/grade-screen.js';
import type { GoalFile, GoalResult } from './assignment.js';
import { judgeApart, type Findings } from './grade-in-process.js';
import type { GradedStudent, GradeReport } from '../../report/json/grade-report.js';
import { writeScenario } from './scenario-file.js';
import type { Student, StudentFiles } from './students.js';
import { tellingGoal } from '../../report/decisive-goal.js';

export interface GradeOptions {
  readonly seeds: readonly string[];
  /** How many students are judged at a time. */
  readonly workers: number;
  /** The folder for scenarios, failures and feedback. */
  readonly out: string;
  /** The flags that a student must pass to be graded the same way. */
  readonly asTyped: string;
}

/** Judges all files by the same goals and seeds. */
export async function gradeClass(
  { students, leftOut }: StudentFiles,
  exercise: Exercise,
  options: GradeOptions,
  { terminal, interrupted }: CommandContext,
): Promise<GradeReport> {
  const begun = performance.now();
  const folders = foldersFor(students, options.out);
  const graded: GradedStudent[] = [];
  let [next, finished] = [0, 0];
  const work = async (): Promise<void> => {
    while (next < students.length && !interrupted()) {
      const at = next++;
      const student = students[at]!;
      terminal.progress(`grade   ${finished} of ${students.length}   ${student.name}`);
      const done = await gradeStudent(student, exercise, folders[at]!, options, interrupted);
      finished++;
      if (done !== null) graded[at] = done;
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.workers, students.length) }, work));
  terminal.settle();
  return {
    exercise: exercise.name,
    title: exercise.title,
    goals: exercise.goals.map(({ says }) => says),
    seeds: options.seeds.length,
    students: graded.filter((one) => one !== undefined),
    leftOut,
    seconds: (performance.now() - begun) / 1_000,
    interrupted: interrupted(),
  };
}

/** Assigns each student a unique folder. Names are compared without case, because some file systems ignore it. */
function foldersFor(students: readonly Student[], out: string): readonly string[] {
  const taken = new Set<string>();
  return students.map(({ name }) => {
    const plain = name.replaceAll(/[^\p{L}\p{N}_-]+/gu, '-').slice(0, 60);
    let folder = plain;
    for (let n = 2; taken.has(folder.toLowerCase()); n++) folder = `${plain}-${n}`;
    taken.add(folder.toLowerCase());
    return join(out, folder);
  });
}

async function gradeStudent(
  { name, file }: Student,
  exercise: Exercise,
  folder: string,
  { seeds, asTyped }: GradeOptions,
  interrupted: () => boolean,
): Promise<GradedStudent | null> {
  const repro = join(folder, 'failure.json');
  const feedback = join(folder, 'feedback.txt');
  // Remove the repro left by an earlier version of the submission.
  removeIfThere(repro);
  const problem = file === null ? 'has no protocol.ts or index.ts' : problemAtSight(file, exercise);
  const found: Findings | null =
    file === null || problem !== null
      ? { refused: problem, goals: [], explained: null }
      : await judgeApart({ file, goals: writeGoals(file, exercise, folder), seeds }, interrupted);
  if (found === null) return null;
  const { goals, explained } = found;
  if (explained !== null) writeRepro(repro, explained.repro);
  const student: GradedStudent = {
    name,
    file: file === null ? null : shown(file),
    passed: found.refused === null && goals.every(({ missed }) => missed === 0),
    problem: found.refused,
    goals: goals.map(({ goal, scenario, runs, missed, first }) => ({
      ...{ goal, reached: missed === 0, runs, missed },
      ...{ seed: first?.seed ?? null, message: first?.message ?? null, scenario },
    })),
    look: explained === null ? lookAt(goals) : fileLines(repro).look,
    explanation: explained && { ...explained.explanation, file: repro },
    feedback,
  };
  const again = file === null ? null : `npx splitbrain grade ${shellWord(basename(file))}${asTyped}`;
  writeWhole(feedback, [feedbackText(student, exercise.title, again)]);
  return student;
}

/** Detects the problems that do not require running the file. */
function problemAtSight(file: string, { start }: Exercise): string | null {
  let text: string;
  try {
    text = plain(readText(file));
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  if (text === '') return 'is empty';
  return text.endsWith(plain(start)) ? 'is the unchanged starter file' : null;
}

function plain(text: string): string {
  return text
    .replace(/^\ufeff/, '')
    .replaceAll('\r\n', '\n')
    .trim();
}

export function writeGoals(file: string, exercise: Exercise, folder: string): readonly GoalFile[] {
  return exercise.goals.map((goal, i) => {
    const words = goal.says.replaceAll(/[^\p{L}\p{N}]+/gu, '-').slice(0, 60);
    const scenario = join(folder, `${i + 1}-${words}.ts`);
    writeScenario(scenario, exercise, goal, file);
    return { goal: goal.says, scenario };
  });
}

function lookAt(goals: readonly GoalResult[]): string | null {
  const missed = tellingGoal(goals);
  if (missed === undefined) return null;
  const { repro, seed } = missed.first!;
  // The visualizer cannot show a run that never finishes.
  return commandLine(repro === null ? 'run' : 'open', missed.scenario, seed, {});
}

/**
 * Validates a custom exercise.
 *
 * @throws UsageError if the starter file does not load, or a goal's scenario rejects it
 */
export async function checkGoals(exercise: Exercise, out: string, { pool }: CommandContext): Promise<void> {
  const folder = join(out, '.start');
  const file = join(folder, 'protocol.ts');
  writeWhole(file, [exercise.start]);
  try {
    const why = await pool.run({ kind: 'submission', file });
    if (why !== null) throw new UsageError('exercise', `the starter file of ${exercise.name} ${why}`);
    for (const { goal, scenario: target } of writeGoals(file, exercise, folder))
      await pool.run({ kind: 'seeds', target, settings: {}, seeds: [], swarm: false }).catch((error: unknown) => {
        throw error instanceof UsageError ? new UsageError('exercise', `goal "${goal}": ${error.message}`) : error;
      });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
