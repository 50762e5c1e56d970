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
    .summary("judge a class's protocols")
    .description(
      'Runs the protocol of each student with the same seeds, tells which goals of the exercise it reaches, and explains a failure. ' +
        'Each file has a process of its own, and cannot stop the others.',
    )
    .argument('<folder>', 'anna.ts, ben.ts, … or anna/protocol.ts, …; or the file of one student')
    .option(
      '-e, --exercise <name>',
      'a shipped exercise, or a file that exports one (default: the only one that ships)',
    )
    .option('-n, --seeds <n>', 'how many seeds for each goal', seedsOption, GOAL_SEEDS)
    .option('-s, --seed <seed>', 'the first seed', seedOption, '1')
    .option('-w, --workers <n>', 'students at a time', workersOption, availableParallelism())
    .option('-o, --out <dir>', 'where scenarios, failures and a feedback for each student go', '.splitbrain/grade')
    .option('--csv <file>', 'write a table for a spreadsheet')
    .option('--json', 'print one JSON value')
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

/** The options that decide how a file is judged, where they are not the usual ones. */
function typedBy({ exercise, seeds, seed }: GradeFlags): string {
  const options = [
    ...(exercise === undefined ? [] : ['--exercise', shellWord(exercise)]),
    ...(seeds === GOAL_SEEDS ? [] : ['--seeds', String(seeds)]),
    ...(seed === '1' ? [] : [`--seed=${shellWord(seed)}`]),
  ];
  return options.map((word) => ` ${word}`).join('');
}
