import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { ShrinkOptions } from '../../tasks/campaign/shrink.js';
import { SHRINK_RUNS } from '../../tasks/defaults.js';
import { shrunkText, unfinishedLine } from '../../../analysis/report/text/fuzz-screen.js';
import { label } from '../../../analysis/report/text/layout.js';
import { type CommandContext, type TaskFlags, taskOptions } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { latestFailure, rememberFailure } from '../latest-failure.js';
import { countOption, FULL_HELP, workersOption } from '../options.js';
import { printFailure } from '../print-failure.js';
import { Interrupted } from '../../workers/pool/interruption.js';

type ShrinkFlags = TaskFlags<ShrinkOptions> & { readonly full?: boolean };

export function addShrink(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('shrink')
    .summary('minimize a failure')
    .description(
      'Searches for the smallest run that fails with the same cause: fewer operations, faults, nodes and clients, simpler times and values, ' +
        'and as few non-default random choices as possible. `fuzz` does this briefly, and this command can continue from its result.',
    )
    .argument('[repro]', 'a repro file (default: the latest failure)')
    .option('-o, --out <file>', 'output file (default: next to the input, with -small added to its name)')
    .option('--test <file>', 'also write the failure as a vitest test, e.g. store.test.ts')
    .option('-n, --runs <n>', 'maximum number of runs', countOption, SHRINK_RUNS)
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--yaml', 'write commented YAML (implied if the output file ends in .yaml)')
    .option('--full', FULL_HELP)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain shrink .splitbrain/raft-stormy-17.json
  splitbrain shrink .splitbrain/raft-stormy-17-small.json --test raft-stormy.test.ts`,
    )
    .action(async (file: string | undefined, flags: ShrinkFlags) => {
      done(await shrinkFile(file ?? latestFailure('shrink', context.terminal), flags, context));
    });
}

async function shrinkFile(file: string, flags: ShrinkFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, signal } = context;
  const { json, workers, full, ...options } = flags;
  const { shrink } = await import('../../tasks/campaign/shrink.js');
  const { interrupted, ...report } = await shrink(file, { ...options, ...taskOptions(context, workers) });
  rememberFailure(report.repro);
  if (json === true) terminal.out(JSON.stringify(report, null, 2));
  else {
    const details = [
      ...(report.repro === file ? [] : [`  ${shrunkText(report)}`]),
      ...(report.test === undefined ? [] : [label('wrote', report.test, terminal)]),
    ];
    await printFailure(report.repro, details, { workers, full, seen: report }, context).catch((error: unknown) => {
      if (!(error instanceof Interrupted)) throw error;
      terminal.out([...details, label('repro', report.repro, terminal)].join('\n'));
    });
    if (interrupted) terminal.out(unfinishedLine(report.repro, terminal));
  }
  return signal.aborted ? EXIT.interrupted : EXIT.ok;
}
