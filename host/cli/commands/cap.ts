import { availableParallelism } from 'node:os';
import { Option, type Command } from 'commander';
import { seedsFrom } from '../../tasks/campaign/seeds.js';
import type { CapSettings } from '../../tasks/catalogue/cap.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { secretMask } from '../../workers/secret-settings.js';
import { capOpening, capScreen } from '../../../analysis/report/text/cap-screen.js';
import type { CapAnswer } from '../../../scenarios/cap/cap.js';
import { chosenProtocolOrScenario } from '../chosen-scenario.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import {
  capSeedsOption,
  COMMON_OPTIONS,
  MORE_OPTIONS,
  seedOption,
  settingOption,
  varyOption,
  workersOption,
} from '../options.js';

interface CapFlags extends CapSettings {
  readonly workers: number;
  readonly seed: string;
  readonly seeds: number;
  readonly html?: string;
  readonly brief?: boolean;
  readonly full?: boolean;
  readonly json?: boolean;
}

const SEEDS = 3;

export function addCap(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('cap')
    .summary('classify protocols by their behaviour during a partition')
    .description(
      'Partitions each protocol in several ways, checks its safety property, measures which nodes are served, and classifies it as AP, CP or neither. The default configurations come first, and the others follow. See docs/guides/cap.md for the method.',
    )
    .argument('[protocol...]', 'built-in protocols, such as raft or bully (default: all), or scenarios')
    .optionsGroup(COMMON_OPTIONS)
    .option('--set <key=value>', 'override a field of every scenario (repeatable)', settingOption)
    .option('--vary <key=a,b>', 'compare these values of a field (repeatable)', varyOption)
    .option('-b, --bug <name>', 'enable a planted bug')
    .option('-n, --seeds <n>', 'seeds per partition', capSeedsOption, SEEDS)
    .option('--html <file>', 'write an HTML report with a diagram of each partition')
    .addOption(
      new Option('--brief', 'stop after the default configurations, or after the seven core protocols').conflicts([
        'full',
        'json',
      ]),
    )
    .option('--full', "print percentages and PACELC labels, and each row's partitions and counterexample")
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain cap --brief --html cap.html\n  splitbrain cap paxos --bug keeps-own-value\n  splitbrain cap abd --seeds 10\n  splitbrain cap my-store.yaml raft --html cap.html',
    )
    .action(async (given: string[], flags: CapFlags) => {
      const names = await Promise.all(given.map((name) => chosenProtocolOrScenario(name, context.terminal)));
      const { measureStores } = await import('../../tasks/catalogue/cap.js');
      checkOutputs([flags.html]);
      const seeds = flags.seeds === 1 ? [flags.seed] : seedsFrom(flags.seed, flags.seeds);
      const { terminal } = context;
      const printOpening = (answers: readonly CapAnswer[]): void => {
        if (flags.json !== true)
          terminal.out(`${capOpening(answers, terminal, flags.brief)}${flags.brief === true ? '' : '\n'}`);
      };
      const options = taskOptions(context, flags.workers);
      const { answers, reports, listing } = await measureStores(names, seeds, flags, options, printOpening);
      if (flags.html !== undefined) {
        const { capPage } = await import('../../../analysis/report/html/pages/cap-page.js');
        writeOutput(flags.html, [secretMask(flags.set, flags.vary)(capPage(reports, answers))], { kind: 'cap page' });
      }
      if (flags.json === true) terminal.out(JSON.stringify(listing, null, 2));
      else if (flags.brief !== true || !listing.control)
        terminal.out(capScreen(listing, terminal, flags.full, answers));
      if (flags.html !== undefined) terminal.err(`wrote ${flags.html}`);
      const isClassified = [...answers, ...reports].every(
        (one) => one.class !== 'inadequate' && one.class !== 'undecided',
      );
      done(listing.control && isClassified ? EXIT.ok : EXIT.undecided);
    });
}
