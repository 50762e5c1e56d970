import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { GRADE_FOLDER } from '../../tasks/defaults.js';
import type { GradeOptions } from '../../tasks/grade/grade.js';
import { GOAL_SEEDS, LAB_SEEDS, PROGRAM_SEEDS } from '../../../teaching/exercises/goal-seeds.js';
import { type CommandContext, type TaskFlags, taskOptions } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { COMMON_OPTIONS, MORE_OPTIONS, seedOption, seedsOption, workersOption } from '../options.js';
import { jsonOutput } from '../json-output.js';

export function addGrade(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('grade')
    .summary("grade students' solutions to an exercise")
    .description(
      "Runs each student's protocol with the same seeds, reports which goals of the exercise it meets, shrinks a failure of each other goal, and explains one. " +
        'Each submission runs in its own process, so it cannot affect the others.',
    )
    .argument(
      '<folder>',
      'a folder with anna.ts, ben.ts, … or anna/protocol.ts, ben/main.go, …; or a single submission',
    )
    .optionsGroup(COMMON_OPTIONS)
    .option(
      '-e, --exercise <name>',
      'election, register, two-phase-commit, exactly-once, replicated-log, snapshots, linearizable-store, or a file that exports an exercise (default: the one that a single file is named after, or else election)',
    )
    .option('-o, --out <dir>', "folder for each student's scenarios, repro and feedback", GRADE_FOLDER)
    .option('--csv <file>', 'write the results as CSV')
    .option('--gradescope <file>', "write a single submission's result in the format of Gradescope's results.json")
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option(
      '-n, --seeds <n>',
      `seeds per goal (default: ${GOAL_SEEDS}, ${LAB_SEEDS} for a lab, or ${PROGRAM_SEEDS} for a program)`,
      seedsOption,
    )
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'number of submissions to grade in parallel', workersOption, availableParallelism())
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain grade class\n  splitbrain grade class --exercise election --csv grades.csv',
    )
    .action(async (folder: string, flags: TaskFlags<GradeOptions>) => {
      done(await runGrade(folder, flags, context));
    });
}

async function runGrade(folder: string, flags: TaskFlags<GradeOptions>, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { json, workers, ...options } = flags;
  const { grade } = await import('../../tasks/grade/grade.js');
  const { submissions, ...report } = await grade(folder, { ...options, ...taskOptions(context, workers) });
  const { gradeScreen } = await import('../../../analysis/report/text/grade-screen.js');
  terminal.out(json === true ? jsonOutput(report) : gradeScreen(report, submissions, terminal));
  if (report.interrupted) return EXIT.interrupted;
  return report.students.every(({ passed }) => passed) ? EXIT.ok : EXIT.violation;
}
