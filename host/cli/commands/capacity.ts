import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import type { Settings } from '../../../harness/index.js';
import { seedsFrom } from '../../tasks/campaign/seeds.js';
import { configurationsOf, measureCapacity, type Variations } from '../../tasks/capacity/measure-capacity.js';
import { extensionOf } from '../../input/files/files.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { secretMask, withMaskedStrings } from '../../workers/secret-settings.js';
import { pngOf } from '../../input/files/png.js';
import { runTask } from '../../tasks/task.js';
import type { CapacityReport } from '../../../analysis/report/json/capacity-report.js';
import { capacityScreen } from '../../../analysis/report/text/capacity-screen.js';
import { chosenScenario, SCENARIO_HELP } from '../chosen-scenario.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import {
  capSeedsOption,
  COMMON_OPTIONS,
  countOption,
  MORE_OPTIONS,
  seedOption,
  settingOption,
  varyOption,
  workersOption,
} from '../options.js';

interface CapacityFlags {
  readonly set?: Settings;
  readonly vary?: Variations;
  readonly seed: string;
  readonly seeds: number;
  readonly maxRate?: number;
  readonly plot?: string;
  readonly workers: number;
  readonly json?: boolean;
}

const SEEDS = 3;

export function addCapacity(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  const { terminal } = context;
  program
    .command('capacity')
    .summary('find the load at which a system no longer recovers')
    .description(
      'Varies clients.rate to find, to within 5 %, the lowest load at which a scenario does not recover from its faults and spikes, and the lowest at which it fails without them. Exits with status 3 if a configuration recovers at every load that was tried, or at none. See docs/reference/load.md.',
    )
    .argument('<scenario...>', SCENARIO_HELP)
    .optionsGroup(COMMON_OPTIONS)
    .option('--set <key=value>', 'override a field of every scenario (repeatable)', settingOption)
    .option('--vary <key=a,b>', 'compare these values of a field (repeatable)', varyOption)
    .option('--plot <file>', 'plot goodput against load, as .svg or .png')
    .option('--max-rate <n>', "highest rate to search (default: 16 times the scenario's)", countOption)
    .optionsGroup(MORE_OPTIONS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-n, --seeds <n>', 'seeds per rate', capSeedsOption, SEEDS)
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--json', 'print the result as JSON')
    .addHelpText('after', '\nExample:\n  splitbrain capacity outages/slack-2022 --max-rate 300 --plot slack.svg')
    .action(async (names: string[], { set = {}, vary = {}, plot, ...flags }: CapacityFlags) => {
      const scenarios = await Promise.all(names.map((name) => chosenScenario(name, 'capacity', undefined, terminal)));
      const configurations = configurationsOf(scenarios, set, vary);
      if (plot !== undefined) await checkPlot(plot, configurations.length);
      const seeds = flags.seeds === 1 ? [flags.seed] : seedsFrom(flags.seed, flags.seeds);
      const report = await runTask(taskOptions(context, flags.workers), {}, (task) =>
        measureCapacity(configurations, { seeds, rateMax: flags.maxRate }, task),
      );
      terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : capacityScreen(report, terminal));
      if (plot !== undefined) {
        await writePlot(plot, withMaskedStrings(report, secretMask(set, vary)));
        terminal.err(`wrote ${plot}`);
      }
      const limits = report.configurations.flatMap(({ withFault }) => [withFault.holdsAt, withFault.failsAt]);
      done(limits.includes(null) ? EXIT.undecided : EXIT.ok);
    });
}

async function checkPlot(file: string, configurations: number): Promise<void> {
  const { SERIES_MAX } = await import('../../../analysis/report/html/plots/plot.js');
  if (!['.svg', '.png'].includes(extensionOf(file)))
    throw new UsageError('option', `--plot: expected a file ending in .svg or .png, got ${JSON.stringify(file)}`);
  if (configurations > SERIES_MAX)
    throw new UsageError('option', `--plot shows at most ${SERIES_MAX} configurations, got ${configurations}`);
  checkOutputs([file]);
}

async function writePlot(file: string, report: CapacityReport): Promise<void> {
  const svg = (await import('../../../analysis/report/html/capacity-picture.js')).capacityPicture(report);
  writeOutput(file, extensionOf(file) === '.png' ? await pngOf(svg) : [svg], { kind: 'capacity plot' });
}
