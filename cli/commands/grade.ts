import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { GOAL_SEEDS } from '../../teaching/exercises/goal-seeds.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { checkFolder, checkOutputs, writeWhole } from '../../node/files/files.js';
import { seedOption, seedsOption, workersOption } from '../options.js';
import { shellWord } from '../../report/reproduce.js';
import { seedsFrom } from '../../node/campaign/seeds.js';

interface GradeFlags {
  readonly exercise?: string;
  readonly seeds: number;
  readonly seed: string;
  readonly workers: number;
  readonly out: string;
  readonly csv?: string;
  readonly json?: boolean;
}

export function addGrade(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('grade')
    .summary("grade students' solutions to an exercise")
    .description(
      "Runs each student's protocol with the same seeds, reports which goals of the exercise it meets, and explains one failure. " +
        'Each submission runs in its own process, so it cannot affect the others.',
    )
    .argument('<folder>', 'a folder with anna.ts, ben.ts, … or anna/protocol.ts, …; or a single submission')
    .option(
      '-e, --exercise <name>',
      'a built-in exercise, or a file that exports one (default: the only built-in exercise)',
    )
    .option('-n, --seeds <n>', 'seeds per goal', seedsOption, GOAL_SEEDS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'number of submissions to grade in parallel', workersOption, availableParallelism())
    .option('-o, --out <dir>', "folder for each student's scenarios, repro and feedback", '.splitbrain/grade')
    .option('--csv <file>', 'write the results as CSV')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain grade class\n  splitbrain grade class --exercise election --csv grades.csv',
    )
    .action(async (folder: string, flags: GradeFlags) => {
      done(await grade(folder, flags, context));
    });
}

async function grade(folder: string, flags: GradeFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { out, csv, workers } = flags;
  checkFolder(out);
  const { studentsIn } = await import('../../node/grade/students.js');
  const files = studentsIn(folder, out);
  checkOutputs(
    [csv],
    files.students.flatMap(({ file }) => file ?? []),
  );
  terminal.progress('grade   loading');
  const { findExercise } = await import('../../node/grade/find-exercise.js');
  const { checkGoals, gradeClass } = await import('../../node/grade/grade-class.js');
  const exercise = await findExercise(flags.exercise);
  if (exercise.name !== flags.exercise && flags.exercise !== undefined) await checkGoals(exercise, out, context);
  const options = { seeds: seedsFrom(flags.seed, flags.seeds), workers, out, asTyped: typedBy(flags) };
  const report = await gradeClass(files, exercise, options, context);
  if (csv !== undefined) writeWhole(csv, [(await import('../../node/grade/csv.js')).gradeCsv(report)]);
  const { gradeScreen } = await import('../../report/text/grade-screen.js');
  terminal.out(
    flags.json === true ? JSON.stringify(report, null, 2) : gradeScreen(report, files.students.length, terminal),
  );
  if (report.interrupted) return EXIT.interrupted;
  return report.students.every(({ passed }) => passed) ? EXIT.ok : EXIT.violation;
}

/** Returns the non-default flags that a student must pass to be graded the same way. */
function typedBy({ exercise, seeds, seed }: GradeFlags): string {
  const options = [
    ...(exercise === undefined ? [] : ['--exercise', shellWord(exercise)]),
    ...(seeds === GOAL_SEEDS ? [] : ['--seeds', String(seeds)]),
    ...(seed === '1' ? [] : [`--seed=${shellWord(seed)}`]),
  ];
  return options.map((word) => ` ${word}`).join('');
}
