import type { Command } from 'commander';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import type { ExportFlags } from '../../node/jobs/export-run.js';
import { instantOption } from '../options.js';

export function addExport(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('export')
    .summary('write a trace or a repro for other programs')
    .description('Writes a run, or a stretch of it, in the form of another program: all that the menu of the page has.')
    .argument('<file>', 'a trace that `run --trace` wrote, or a repro')
    .requiredOption(
      '--to <form>',
      'svg or png (a picture), html (the page), mermaid, perfetto, shiviz, itf, etcd-trace, repro, or test (for vitest)',
    )
    .option('--from <time>', 'from this time of the run on, e.g. 1.9s', instantOption)
    .option('--until <time>', 'up to this time', instantOption)
    .option('-o, --out <file>', 'default: standard output')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain run raft/leader-crash --trace run.jsonl --trace-level states
  splitbrain export run.jsonl --to svg --from 1.9s --until 2.3s --out crash.svg
  splitbrain export run.jsonl --to perfetto --out run.json     # open it at ui.perfetto.dev
  splitbrain export .splitbrain/raft-stormy-17-small.json --to test --out raft-stormy.test.ts`,
    )
    .action(async (file: string, flags: ExportFlags) => {
      const { exportRun } = await import('../../node/jobs/export-run.js');
      await exportRun(file, flags, context);
      done(EXIT.ok);
    });
}
