import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { isWrong } from '../../report/json/zoo-verdict.js';
import { zooMarkdown, zooScreen } from '../../report/text/zoo-screen.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { countOption, seedOption, workersOption } from '../options.js';

interface ZooFlags {
  readonly budget: number;
  readonly campaigns: number;
  readonly seed: string;
  readonly workers: number;
  readonly shrink: boolean;
  readonly markdown?: boolean;
  readonly json?: boolean;
}

const BUDGET = 40;
const CAMPAIGNS = 5;

export function addZoo(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('zoo')
    .summary('measure how quickly fuzzing finds each planted bug')
    .description(
      "Fuzzes each planted bug with its protocol's storms, and each protocol without bugs as a control. Reports how many seeds it takes " +
        'to find a failure, which property is violated, and how far the failure shrinks.',
    )
    .argument('[name...]', 'protocols or planted bugs to test (default: all, which is slow)')
    .option('-n, --budget <seeds>', 'seeds per campaign', countOption, BUDGET)
    .option('-c, --campaigns <n>', 'campaigns per bug; the median is reported', countOption, CAMPAIGNS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--no-shrink', 'do not shrink failures')
    .option('--markdown', 'print a Markdown table')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain zoo abd\n  splitbrain zoo counts-votes-not-voters --budget 200 --no-shrink',
    )
    .action(async (names: string[], flags: ZooFlags) => {
      done(await zoo(names, flags, context));
    });
}

async function zoo(names: readonly string[], flags: ZooFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { runZoo, zooSpecimens } = await import('../../node/catalogue/zoo.js');
  const specimens = await zooSpecimens(names);
  const report = await runZoo(specimens, flags, taskOptions(context, flags.workers));
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else terminal.out(flags.markdown === true ? zooMarkdown(report) : zooScreen(report, specimens.length, terminal));
  if (report.interrupted) return EXIT.interrupted;
  if (report.rows.some(isWrong)) return EXIT.violation;
  return report.rows.some(({ bug, undecided }) => bug === null && undecided > 0) ? EXIT.undecided : EXIT.ok;
}
