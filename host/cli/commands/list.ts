import type { Command } from 'commander';
import { listScreen, overviewScreen } from '../../../analysis/report/text/list-screen.js';
import { folderNamed } from '../../../scenarios/folder-named.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';

export function addList(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('list')
    .summary('list scenarios, protocols, planted (deliberate) bugs, models and formats')
    .description(
      'Lists the protocols. With a name or other text, it lists the matching scenarios, options, planted bugs, models and consistency levels. The JSON output has all of them, and the history formats.',
    )
    .argument(
      '[text...]',
      'search names and summaries for this text; "bug" lists all planted bugs, and "models" all models',
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain list raft
  splitbrain list consistent hashing
  splitbrain list bug`,
    )
    .action(async (words: readonly string[], flags: { readonly json?: boolean }) => {
      const phrase = words.join(' ');
      const text = words.length === 0 ? undefined : (folderNamed(phrase) ?? phrase);
      const { catalogueOverview, listCatalogue, matchingChecks } = await import('../../tasks/catalogue/listing.js');
      const checks = matchingChecks(text);
      if (flags.json === true) terminal.out(JSON.stringify(listCatalogue(text, checks.length > 0), null, 2));
      else if (text === undefined) terminal.out(overviewScreen(catalogueOverview(), terminal));
      else terminal.out(listScreen(listCatalogue(text, checks.length > 0), text, checks, terminal));
      done(EXIT.ok);
    });
}
