import type { Command } from 'commander';
import { US_PER_SECOND } from '../../engine/time.js';
import { checkOutputs } from '../../node/files/files.js';
import type { ImportOptions } from '../../node/import/imported.js';
import type { Terminal } from '../../report/text/terminal.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { countOption, instantOption } from '../options.js';

interface ImportFlags extends ImportOptions {
  readonly out?: string;
  readonly json?: boolean;
}

export function addImport(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('import')
    .summary('turn a real failure log into a scenario')
    .description(
      'Reads a log of real failures and summarises it. With --out, also writes a scenario that replays part of the log.',
    )
    .argument(
      '<record...>',
      'failure data from Los Alamos or the Failure Trace Archive, availability samples, an outage list, a latency matrix or a Jepsen history',
    )
    .option('--as <format>', 'lanl, fta, avt, changes, outages, disks, profile, matrix or history (default: detected)')
    .option('--every <time>', 'sampling interval of an availability matrix (default: 10min)', instantOption)
    .option('--unit <unit>', 'unit of numeric times: ms, s, min, h, or days for spreadsheet dates (default: s)')
    .option('--day-first', 'read dates with slashes as day/month (default: month/day)')
    .option('--time-zone <name>', 'time zone of the dates, e.g. Europe/Berlin')
    .option('--lasts <time>', 'duration of failures that have no end time (default: 1h)', instantOption)
    .option('--zone <columns>', "columns that give a node's location, e.g. rack or rack,enclosure")
    .option('-o, --out <file>', 'write a scenario (.yaml)')
    .option('--scenario <name>', 'catalogue scenario whose faults are replaced', 'raft/happy-path')
    .option(
      '--nodes <nodes>',
      'how many nodes to use (picks those that failed most often), or a list of names to map to n1, n2, …, e.g. web1,web7',
      '5',
    )
    .option('--from <time>', 'skip this much of the log, e.g. 30d', instantOption)
    .option('--for <time>', 'use only this much of the log, e.g. 7d', instantOption)
    .option(
      '--speed <times>',
      'speed-up factor, in log seconds per simulated second (default: fit the log into one minute)',
      countOption,
    )
    .option(
      '--means <fault>',
      'fault to inject for an outage: crash, wipe (also erases the disk), pause, slow, partition, or zone (isolates the zone)',
      'crash',
    )
    .option(
      '--partial <fault>',
      'fault to inject for a partial outage: loss (drops messages in proportion to the outage) or slow',
      'loss',
    )
    .option('--slowness <time>', 'delay per message at a slow node', instantOption, US_PER_SECOND / 10)
    .option('--round-trip', 'the latency matrix holds round-trip times')
    .option(
      '--generate <nodes>',
      'with --out: write a synthetic log for this many nodes, using the fitted distributions',
      countOption,
    )
    .option('--json', 'print the summary as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain import failures.csv
  splitbrain import failures.csv --from 30d --for 7d --speed 10000 --out week.yaml && splitbrain run week.yaml
  splitbrain import latencies.csv --nodes dublin,tokyo,oregon --out far.yaml`,
    )
    .action(async (files: string[], flags: ImportFlags) => {
      await runImport(files, flags, terminal);
      done(EXIT.ok);
    });
}

async function runImport(files: readonly string[], flags: ImportFlags, terminal: Terminal): Promise<void> {
  const { importFiles, writeImported } = await import('../../node/import/import-files.js');
  const { out, json = false } = flags;
  checkOutputs([out], files);
  const imported = await importFiles(files, flags);
  terminal.out(json ? JSON.stringify(imported.summary, null, 2) : imported.screen(terminal));
  if (out === undefined) return;
  const scenario = await writeImported(imported, out, flags);
  if (json) return;
  if (scenario === null) return terminal.out(`  wrote        ${out}`);
  terminal.out(`  wrote        ${out}: ${scenario.description}`);
  for (const note of scenario.notes) terminal.out(`  note         ${note}`);
  terminal.out(`  run it       npx splitbrain run ${out}`);
}
