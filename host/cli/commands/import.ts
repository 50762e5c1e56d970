import { Option, type Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import { checkOutputPaths } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import type { ImportOptions } from '../../tasks/import/import-options.js';
import type { ImportLine } from '../../tasks/import/imported.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { COMMON_OPTIONS, countOption, instantOption, seedOption } from '../options.js';
import { asBlockingWork } from '../../input/blocking-work.js';

interface ImportFlags extends ImportOptions {
  readonly out?: string;
  readonly json?: boolean;
}

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

export function addImport(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  const command = program
    .command('import')
    .summary('turn a real failure log into a scenario')
    .description(
      'Reads a log of real failures and summarises it. With --out, also writes a scenario that replays part of the log.',
    )
    .argument(
      '<record...>',
      'a table of outages, samples or probes of links (CSV, JSON or JSON Lines), a latency table or a Jepsen history',
    )
    .optionsGroup(COMMON_OPTIONS)
    .option('-o, --out <file>', 'write a scenario (.yaml)')
    .option('--scenario <name>', 'catalogue scenario or file whose faults are replaced (default: raft/happy-path)')
    .option(
      '--nodes <nodes>',
      'how many nodes to use (picks those that failed most often), or a list of names to map to n1, n2, …, e.g. web1,web7 (default: 5, or as many as a history had)',
    )
    .option(
      '--columns <roles>',
      'columns by heading, JSON path or number, e.g. start=Opened,node=2+3; the roles are node, start, end, duration, time, state, severity and cause; for links, also from, to, latency, loss, delivery, sent and received',
      collect,
    )
    .option('--json', 'print the summary as JSON');
  addReadingOptions(command);
  addLinkOptions(command);
  addScenarioOptions(command);
  addComparisonOptions(command);
  command
    .addHelpText(
      'after',
      `
Examples:
  splitbrain import failures.csv
  splitbrain import tickets.csv --columns start=Opened,end=Closed,node=Asset --where region=eu
  splitbrain import failures.csv --from 30d --for 7d --speed 10000 --out week.yaml && splitbrain run week.yaml
  splitbrain import probes.csv --figure links.svg
  splitbrain import latencies.csv --nodes dublin,tokyo,oregon --out far.yaml
  splitbrain import history.edn --figure incident.svg --out incident.yaml`,
    )
    .action(async (files: string[], flags: ImportFlags) => {
      await runImport(files, flags, context);
      done(EXIT.ok);
    });
}

function addReadingOptions(command: Command): void {
  command
    .optionsGroup('Reading the input:')
    .option(
      '--as <format>',
      'outages, changes, links, uplink, matrix, prometheus, statuspage, kubernetes, google, alibaba, backblaze, faults, skypilot, bamboo, lanl, fta, avt, disks, profile, latencies or history (default: detected)',
    )
    .option('--records <path>', 'path to the records in a JSON file, e.g. data.items')
    .option(
      '--where <condition>',
      'use only matching rows, e.g. region=eu; also !=, ~ (contains), <, > (repeatable)',
      collect,
    )
    .option('--skip-bad-rows', 'skip malformed rows, and report how many and why')
    .option('--down <values>', 'values of the state column that mean down, e.g. degraded,down')
    .option('--severity <weights>', 'fraction that is down for each severity label, e.g. minor=0.1,major=0.5')
    .option(
      '--unit <unit>',
      'unit of numeric times: ns, us, ms, s, min, h, d, or days for spreadsheet dates (default: detected)',
    )
    .option('--duration-unit <unit>', 'unit of a numeric duration column')
    .option('--day-first', 'read 01/02/2024 as 1 February (default: detected)')
    .addOption(new Option('--month-first', 'read 01/02/2024 as 2 January').conflicts('dayFirst'))
    .option('--time-zone <name>', 'time zone of the dates, e.g. Europe/Berlin')
    .option(
      '--every <time>',
      'sampling interval of a matrix (default: 10min), of instance counts, of samples or of probes',
      instantOption,
    )
    .option('--missing <meaning>', 'whether a probe or sample without a row is unknown, lost or up (default: unknown)')
    .option('--lasts <time>', 'duration of failures that have no end time', instantOption)
    .option('--zone <columns>', "columns that give a node's location, e.g. rack or rack,enclosure")
    .option(
      '--fleet-size <n>',
      'number of machines, including those that never failed and are not in the log',
      countOption,
    )
    .option(
      '--round-trip',
      'the latencies are round trips, to be halved (default: for ping, mtr and headings such as rtt)',
    )
    .option('--no-round-trip', 'the latencies are one-way times')
    .option('--unsorted', 'sort all rows in memory; needed only for some long inputs from a pipe');
}

function addLinkOptions(command: Command): void {
  command
    .optionsGroup('Reading a log of links:')
    .option('--direction <which>', 'whether a row applies to both directions or is one-way (default: detected)')
    .option('--cut-after <probes>', 'number of lost probes in a row that make a cut (default: detected)', countOption)
    .option('--loss-unit <unit>', 'percent or fraction (default: detected)')
    .option('--latency-unit <unit>', 'unit of the latencies (default: from the heading, or ms)');
}

function addScenarioOptions(command: Command): void {
  command
    .optionsGroup('Writing a scenario:')
    .option(
      '--fill <how>',
      'add nodes if the log has too few: healthy (never fail) or shifted (same outages at other times)',
    )
    .option('--from <time>', 'skip this much of the log, e.g. 30d', instantOption)
    .option('--for <time>', 'use only this much of the log, e.g. 7d', instantOption)
    .option(
      '--speed <times>',
      'speed-up factor, in log seconds per simulated second (default: fit a failure log into one minute; 1 for a history)',
      countOption,
    )
    .option(
      '--means <fault>',
      'fault to inject for an outage: crash (the default), wipe (also erases the disk), pause, slow, partition, or zone (isolates the zone)',
    )
    .option(
      '--partial <fault>',
      'fault to inject for a partial outage: loss (the default; drops messages in proportion to the outage) or slow',
    )
    .option('--slowness <time>', 'delay per message at a slow node (default: 100ms)', instantOption)
    .option(
      '--generate <nodes>',
      'with --out: write a synthetic log for this many nodes, using the fitted distributions',
      countOption,
    );
}

function addComparisonOptions(command: Command): void {
  command
    .optionsGroup('Comparing a history with its replay:')
    .option('--figure <file>', 'draw the faults and the recorded and replayed outages, or the links of a log (.svg)')
    .option('--seed <seed>', 'seed of the replay (default: 1)', seedOption)
    .option(
      '--outage-after <time>',
      'length above which a silence is an outage (default: from the load)',
      instantOption,
    )
    .option('--compare', 'run the replay even if the history is long')
    .option('--no-compare', 'do not run the replay');
}

async function runImport(
  files: readonly string[],
  flags: ImportFlags,
  { terminal, pool }: CommandContext,
): Promise<void> {
  const { importFiles, writeImported } = await import('../../tasks/import/import-files.js');
  const { InputFiles } = await import('../../tasks/import/input-files.js');
  const { baseScenario } = await import('../../tasks/import/base-scenario.js');
  const { unusedFlags } = await import('../../tasks/import/unused-flags.js');
  const { out, json = false, ...options } = flags;
  if (options.figure !== undefined && !/\.svg$/i.test(options.figure))
    throw new UsageError(
      'option',
      `--figure: expected a file name that ends in .svg, got ${JSON.stringify(options.figure)}`,
    );
  checkOutputPaths([out, options.figure], options.scenario === undefined ? files : [...files, options.scenario]);
  const base = await asBlockingWork(() => baseScenario(options.scenario));
  const input = new InputFiles(files, out !== undefined);
  const imported = await asBlockingWork(() => importFiles(input, options, base));
  if (!json) terminal.out(imported.screen(terminal));
  const compared = options.compare === false ? undefined : await imported.compare?.(pool);
  if (json) terminal.out(JSON.stringify({ ...imported.summary, ...compared?.summary }, null, 2));
  else if (compared !== undefined) terminal.out(compared.lines(terminal).join('\n'));
  const unused = unusedFlags(imported, options, out !== undefined).map((note): ImportLine => ['note', note]);
  const drawn: ImportLine[] = [];
  if (options.figure !== undefined && imported.figure !== undefined) {
    writeOutput(options.figure, [await imported.figure()], { kind: 'import' });
    drawn.push(['wrote', options.figure]);
  }
  const written = out === undefined ? [] : await writeImported(imported, input, out, options, base);
  for (const [label, text] of [...unused, ...(compared?.written ?? []), ...drawn, ...written]) {
    if (!json) terminal.out(`  ${label.padEnd(12)} ${text}`);
    else if (label !== 'wrote' && label !== 'run it') terminal.err(`${label}: ${text}`);
  }
}
