import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { whyItFails } from '../../node/campaign/explaining.js';
import { checkOutputs, readText } from '../../node/files/files.js';
import { countOption, workersOption } from '../options.js';
import { shrunkName, writeAside, writeRepro } from '../../node/campaign/repro-files.js';
import type { ShrinkReport } from '../../report/json/reports.js';
import { runScreen, withoutCauses } from '../../report/text/run-screen.js';
import { shrunkLine } from '../../report/text/fuzz-screen.js';
import { label, widthOf } from '../../report/text/layout.js';
import { SHRINK_RUNS, shrinkOnWorkers, whyNotSmaller } from '../../node/campaign/shrinking.js';
import { checkTestName, writeTest } from '../../node/files/test-file.js';
import { latestFailure, rememberFailure } from '../latest-failure.js';

interface ShrinkFlags {
  readonly out?: string;
  readonly test?: string;
  readonly runs: number;
  readonly workers: number;
  readonly yaml?: boolean;
  readonly json?: boolean;
}

export function addShrink(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('shrink')
    .summary('minimize a failure')
    .description(
      'Searches for the smallest run that fails with the same cause: fewer operations, faults, nodes and clients, simpler times and values, ' +
        'and as few non-default random choices as possible. `fuzz` does this automatically.',
    )
    .argument('[repro]', 'a repro file (default: the latest failure)')
    .option('-o, --out <file>', 'output file (default: next to the input, with -small added to its name)')
    .option('--test <file>', 'also write the failure as a vitest test, e.g. store.test.ts')
    .option('-n, --runs <n>', 'maximum number of runs', countOption, SHRINK_RUNS)
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('--yaml', 'write commented YAML (implied if the output file ends in .yaml)')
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
  const { terminal, pool, interrupted } = context;
  const wanted = flags.out ?? shrunkName(file, flags.yaml === true ? '.yaml' : undefined);
  // A repro that is already minimized only needs to be written as a test.
  const isSmall = flags.test !== undefined && wanted === file;
  checkOutputs([isSmall ? undefined : wanted, flags.test], [file]);
  if (flags.test !== undefined) checkTestName(flags.test);
  const { readRepro } = await import('../../search/index.js');
  const before = readRepro(readText(file), file);
  const small = await shrinkOnWorkers(before, { runsMax: isSmall ? 1 : flags.runs, workers: flags.workers }, context);
  if (small === null) throw await whyNotSmaller(file, before, context);
  const { repro, faults, operations, runs } = small;
  // Overwrite a file only if the user named it.
  const out = isSmall || flags.out !== undefined ? wanted : writeAside(wanted, repro);
  if (flags.out !== undefined && !isSmall) writeRepro(out, repro);
  rememberFailure(out);
  if (flags.test !== undefined) await writeTest(flags.test, repro);
  const test = flags.test === undefined ? {} : { test: flags.test };
  const property = repro.property ?? null;
  const report: ShrinkReport = { repro: out, of: file, ...test, property, faults, operations, runs };
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else {
    const { run } = await pool.run({
      kind: 'replay',
      file: out,
      colour: terminal.colour,
      columns: widthOf(terminal, 4),
    });
    terminal.out(`${runScreen(withoutCauses(run), terminal)}\n`);
    if (!isSmall) terminal.out(`${shrunkLine(small, file, terminal)}\n`);
    if (flags.test !== undefined) terminal.out(`${label('wrote', flags.test, terminal)}\n`);
    if (!interrupted()) terminal.out((await whyItFails(out, flags.workers, context)).trimEnd());
  }
  return interrupted() ? EXIT.interrupted : EXIT.ok;
}
