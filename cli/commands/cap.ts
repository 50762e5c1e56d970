import type { Command } from 'commander';
import { seedsFrom } from '../../node/campaign/seeds.js';
import { checkOutputs, writeAtomically } from '../../node/files/files.js';
import { capScreen } from '../../report/text/cap-screen.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { capSeedsOption, seedOption } from '../options.js';

interface CapFlags {
  readonly seed: string;
  readonly seeds: number;
  readonly html?: string;
  readonly json?: boolean;
}

const SEEDS = 3;

export function addCap(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('cap')
    .summary('classify stores by their behaviour during a partition')
    .description(
      'Partitions each store in five ways, sends requests to every node on both sides, checks the histories, and classifies the store as AP, CP or neither. See docs/guides/cap.md for the method.',
    )
    .argument('[store...]', 'protocols to measure, such as raft or quorum (default: all)')
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-n, --seeds <n>', 'seeds per partition', capSeedsOption, SEEDS)
    .option('--html <file>', 'write an HTML report with a diagram of each partition')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain cap\n  splitbrain cap abd --seeds 10\n  splitbrain cap --html cap.html',
    )
    .action(async (names: string[], flags: CapFlags) => {
      const { measureStores } = await import('../../node/catalogue/cap.js');
      checkOutputs([flags.html]);
      const seeds = flags.seeds === 1 ? [flags.seed] : seedsFrom(flags.seed, flags.seeds);
      const { reports, listing } = await measureStores(names, seeds, taskOptions(context));
      if (flags.html !== undefined) {
        const { capPage } = await import('../../report/html/cap-page.js');
        writeAtomically(flags.html, [capPage(reports)]);
      }
      context.terminal.out(
        flags.json === true ? JSON.stringify(listing, null, 2) : capScreen(listing, context.terminal),
      );
      if (flags.html !== undefined) context.terminal.err(`wrote ${flags.html}`);
      done(listing.control && !reports.some((one) => one.class === 'inadequate') ? EXIT.ok : EXIT.undecided);
    });
}
