import type { Command } from 'commander';
import { listScreen } from '../../report/text/list-screen.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';

export function addList(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('list')
    .summary('list scenarios, protocols, planted bugs, models and formats')
    .description(
      'Lists the scenarios, the protocols with their options and planted bugs, and the models, consistency levels and history formats.',
    )
    .argument('[text...]', 'search names and summaries for this text; "bug" lists all planted bugs')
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
      const text = words.length === 0 ? undefined : words.join(' ');
      const { listCatalogue, matchingChecks } = await import('../../runner/tasks/catalogue/listing.js');
      const checks = matchingChecks(text);
      const listing = listCatalogue(text, checks.length > 0);
      if (flags.json === true) terminal.out(JSON.stringify(listing, null, 2));
      else terminal.out(listScreen(listing, text, checks, terminal));
      done(EXIT.ok);
    });
}
