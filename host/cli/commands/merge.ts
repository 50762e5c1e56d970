import type { Command } from 'commander';
import { CAMPAIGN_FOLDER } from '../../tasks/defaults.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { mergeScreen } from '../../../analysis/report/text/merge-screen.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { MATRIX_HELP, writeMatrix } from '../write-matrix.js';
import { jsonOutput } from '../json-output.js';

interface MergeFlags {
  readonly out: string;
  readonly html?: string;
  readonly full?: boolean;
  readonly json?: boolean;
}

export function addMerge(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('merge')
    .summary('combine the shards of a campaign')
    .description(
      'Combines the results of `fuzz --shard i/n` from several machines, as if one machine had run all the seeds, and writes a repro for each failure.',
    )
    .argument('<files...>', "the .campaign file from each shard's --out folder")
    .option('-o, --out <dir>', 'folder for repros', CAMPAIGN_FOLDER)
    .option('--html <file>', MATRIX_HELP)
    .option('--full', 'list every check, gap and coverage point')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', '\nExample:\n  splitbrain merge machine-*/*.campaign')
    .action(async (files: readonly string[], flags: MergeFlags) => done(await merge(files, flags, context)));
}

async function merge(files: readonly string[], flags: MergeFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  checkOutputs([flags.html], files);
  const { mergeCampaigns } = await import('../../tasks/campaign/merge.js');
  const report = await mergeCampaigns(files, { out: flags.out, onLog: (text) => terminal.err(text) });
  terminal.out(flags.json === true ? jsonOutput(report) : mergeScreen(report, terminal, flags.full));
  const isDrawn = await writeMatrix(report, flags, context);
  return isDrawn || report.verdict === 'violation' ? EXIT[report.verdict] : EXIT.usage;
}
