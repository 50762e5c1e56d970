import { availableParallelism } from 'node:os';
import { Option, type Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import type { GenericZooPlan } from '../../tasks/catalogue/generic-zoo.js';
import type { ZooPlan } from '../../tasks/catalogue/zoo.js';
import { isWrong } from '../../../analysis/report/json/zoo-verdict.js';
import { zooMarkdown, zooScreen } from '../../../analysis/report/text/zoo-screen.js';
import { FRONT_PARTS } from '../../../scenarios/shared/front-parts.js';
import { folderNamed } from '../../../scenarios/folder-named.js';
import { taskOptions, withPool, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import {
  COMMON_OPTIONS,
  countOption,
  countOrZeroOption,
  MORE_OPTIONS,
  POOL_HELP,
  seedOption,
  workersOption,
} from '../options.js';

interface ZooFlags extends ZooPlan, Omit<GenericZooPlan, 'baseline'> {
  readonly workers: number;
  readonly pool?: string;
  readonly generic?: boolean;
  readonly markdown?: boolean;
  readonly json?: boolean;
}

const BUDGET = 40;
const CAMPAIGNS = 5;
const SECONDS = 60;
const CONTROLS = 2_000;
const GENERIC_ONLY = ['behind', 'seconds', 'controls'];

export function addZoo(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('zoo')
    .summary('benchmark how quickly fuzzing finds each planted bug')
    .description(
      "Fuzzes each planted bug with its protocol's stress scenarios, and each protocol without bugs as a control. Reports how many seeds it takes " +
        'to find a failure, which property is violated, and how far the failure shrinks. With --generic, it instead reports the CPU time ' +
        'to find each bug from a plain scenario with the default swarm, in which nothing is tuned to the bug.',
    )
    .argument('[name...]', 'protocols or planted bugs to test (default: all, which is slow)')
    .optionsGroup(COMMON_OPTIONS)
    .option('-n, --budget <seeds>', 'seeds per campaign', countOption, BUDGET)
    .option(
      '-c, --campaigns <n>',
      'campaigns per bug; the median is reported (with --generic: failures per bug)',
      countOption,
      CAMPAIGNS,
    )
    .addOption(
      new Option('--generic', "fuzz each protocol's generic scenario, and measure CPU time").conflicts([
        'budget',
        'shrink',
      ]),
    )
    .option('--markdown', 'print a Markdown table')
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--pool <url>', POOL_HELP)
    .option('--no-shrink', 'do not shrink failures')
    .addOption(
      new Option(
        '--behind <part>',
        'with --generic: put this part in front, and compare with the bare protocol',
      ).choices(FRONT_PARTS),
    )
    .option('--seconds <n>', 'with --generic: CPU seconds after which a bug counts as missed', countOption, SECONDS)
    .option(
      '--controls <seeds>',
      'with --generic: seeds for each protocol without bugs; 0 skips them',
      countOrZeroOption,
      CONTROLS,
    )
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain zoo abd\n  splitbrain zoo counts-votes-not-voters --budget 200 --no-shrink\n  splitbrain zoo --generic raft',
    )
    .action(async (given: string[], flags: ZooFlags, command: Command) => {
      const names = given.map((name) => folderNamed(name) ?? name);
      const misplaced = GENERIC_ONLY.find((name) => command.getOptionValueSource(name) === 'cli');
      if (flags.generic !== true && misplaced !== undefined)
        throw new UsageError('option', `--${misplaced} applies only to the generic benchmark`, 'add --generic');
      const run = flags.generic === true ? genericZoo : zoo;
      done(await withPool(flags.pool, context, (pooled) => run(names, flags, pooled)));
    });
}

async function zoo(names: readonly string[], flags: ZooFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { runZoo, zooSpecimens } = await import('../../tasks/catalogue/zoo.js');
  const specimens = await zooSpecimens(names);
  const report = await runZoo(specimens, flags, taskOptions(context, flags.workers));
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else terminal.out(flags.markdown === true ? zooMarkdown(report) : zooScreen(report, specimens.length, terminal));
  if (report.interrupted) return EXIT.interrupted;
  if (report.rows.some(isWrong)) return EXIT.violation;
  return report.rows.some(({ bug, undecided }) => bug === null && undecided > 0) ? EXIT.undecided : EXIT.ok;
}

async function genericZoo(names: readonly string[], flags: ZooFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { zooSpecimens } = await import('../../tasks/catalogue/zoo.js');
  const { runGenericZoo } = await import('../../tasks/catalogue/generic-zoo.js');
  const { genericZooMarkdown, genericZooScreen } = await import('../../../analysis/report/text/generic-zoo-screen.js');
  const report = await runGenericZoo(await zooSpecimens(names), flags, taskOptions(context, flags.workers));
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else terminal.out(flags.markdown === true ? genericZooMarkdown(report) : genericZooScreen(report, terminal));
  if (report.interrupted) return EXIT.interrupted;
  if (report.controls.some(({ falseAlarms }) => falseAlarms.length > 0)) return EXIT.violation;
  return report.controls.some(({ undecided }) => undecided > 0) ? EXIT.undecided : EXIT.ok;
}
