import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import { ReportBudget } from '../../tasks/campaign/report-budget.js';
import type { FuzzFailure, FuzzOptions } from '../../tasks/campaign/fuzz.js';
import { CAMPAIGN_FOLDER, FUZZ_RUNS } from '../../tasks/defaults.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { secretMask } from '../../workers/secret-settings.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { addedLines } from '../../../analysis/report/text/added-lines.js';
import {
  fewSeedsLines,
  foundLines,
  foundText,
  fuzzScreen,
  largeReproLines,
  unfinishedLine,
} from '../../../analysis/report/text/fuzz-screen.js';
import { label } from '../../../analysis/report/text/layout.js';
import { runawayScreen } from '../../../analysis/report/text/runaway-screen.js';
import { chosenScenario, SCENARIO_HELP } from '../chosen-scenario.js';
import { type CommandContext, type TaskFlags, taskOptions, withPool } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { rememberFailure } from '../latest-failure.js';
import {
  BUG_HELP,
  COMMON_OPTIONS,
  countOption,
  FULL_HELP,
  MORE_OPTIONS,
  POOL_HELP,
  seedOption,
  settingOption,
  shardOption,
  timeOption,
  workersOption,
} from '../options.js';
import { campaignLine } from '../../../analysis/report/reproduce.js';
import type { ReportFlags } from '../print-failure.js';
import { printInputError } from '../print-input-error.js';
import { MATRIX_HELP, writeMatrix } from '../write-matrix.js';
import type { Settings } from '../../../harness/index.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';
import { jsonOutput } from '../json-output.js';
import { settingFiles } from '../../../harness/protocol-settings.js';

/** The report of a longer run takes a while, so its violation is printed first. */
const QUICK_REPORT_EVENTS_MAX = 10_000;
const LONGER_CAMPAIGN_FACTOR = 10;

interface FuzzFlags extends TaskFlags<Omit<FuzzOptions, 'timeMs' | 'onFailure'>> {
  readonly set?: Settings;
  readonly time?: number;
  readonly pool?: string;
  readonly junit?: string;
  readonly html?: string;
  readonly watch?: boolean;
  readonly full?: boolean;
}

export function addFuzz(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('fuzz')
    .summary('search for a failure by injecting random faults')
    .description(
      'Runs a scenario with many seeds on all cores. Each seed enables a random subset of the fault types (swarm testing) and injects its own faults: crashes, partitions, lost and late messages, pauses and clock errors. A system that decides when to sync also gets storage faults: lost, torn and reordered writes, and slow syncs. Stops at the first serious failure, then shrinks and explains it.\n\nA passing result lists under "assumes" the faults that no run has had, such as a wiped disk, each with the setting that declares whether the system tolerates it. See docs/reference/disks.md.',
    )
    .argument('<scenario>', SCENARIO_HELP)
    .optionsGroup(COMMON_OPTIONS)
    .option(
      '-n, --runs <n>',
      `number of seeds, counted per shard (default: ${FUZZ_RUNS}, or unlimited with --time)`,
      countOption,
    )
    .option('-t, --time <time>', 'time limit of the search, e.g. 5m', timeOption)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option('-k, --keep-going', 'continue after failures, and group them by cause')
    .option('--full', `${FULL_HELP}; if nothing fails, list every check, gap and coverage point`)
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option(
      '--set-aside <repro>',
      'search past failures that have the same cause as this one (repeatable)',
      (file, before: string[] = []) => [...before, file],
    )
    .option('-w, --workers <n>', 'number of worker threads (default: up to one per core)', workersOption)
    .option('--pool <url>', POOL_HELP)
    .option(
      '--shard <i/n>',
      'run only shard i of n, to split a campaign across machines; each shard runs --runs seeds',
      shardOption,
    )
    .option('-o, --out <dir>', 'folder for repros and the campaign state', CAMPAIGN_FOLDER)
    .option('--resume', 'continue an interrupted campaign that has the same options')
    .option('--no-shrink', 'do not shrink failures')
    .option('--yaml', 'write repros as commented YAML')
    .option('--coverage', 'report which of your functions and branches never ran, and write lcov.info to --out')
    .option('--html <file>', MATRIX_HELP)
    .option('--junit <file>', 'write the result as JUnit XML, for a CI server')
    .addOption(
      new Option('--watch', 'run again when a file that the runs have read changes, failed seeds first').conflicts([
        'resume',
        'json',
        'pool',
      ]),
    )
    .addHelpText(
      'after',
      `
Examples:
  splitbrain fuzz paxos
  splitbrain fuzz raft/leader-crash --bug counts-votes-not-voters
  splitbrain fuzz raft/stormy --time 5m --keep-going
  splitbrain fuzz raft/stormy --time 5m --keep-going --resume
  splitbrain fuzz mine.ts --set swarm.tolerates.tornWrites=true
  splitbrain fuzz mine.ts --runs 10000 --shard 2/4 --junit fuzz.xml
  splitbrain fuzz mine.ts --time 48h --pool redis://queue.internal
  splitbrain fuzz mine.ts --watch`,
    )
    .action(async (name: string, flags: FuzzFlags) => {
      // The other modes need threads with other settings, or none.
      if (flags.pool === undefined && flags.watch !== true && flags.coverage !== true) context.pool.prepare();
      const target = await chosenScenario(name, 'fuzz', flags.bug, context.terminal);
      checkOutputs([flags.junit, flags.html], [target]);
      if (flags.watch === true) done(await watchFuzz(target, flags, context));
      else done(await withPool(flags.pool, context, (pooled) => runFuzz(target, flags, pooled, null)));
    });
}

async function watchFuzz(target: string, flags: FuzzFlags, context: CommandContext): Promise<ExitCode> {
  const [file] = existsSync(target) ? [target] : settingFiles(flags.set);
  if (file === undefined)
    throw new UsageError('option', `--watch needs a scenario file, but there is no file named ${target}`);
  const { watch } = await import('../watch.js');
  const failedSeeds: string[] = [];
  await watch(file, context, (round) => runFuzz(target, flags, round, failedSeeds));
  return EXIT.interrupted;
}

/**
 * @param failedSeeds with `--watch`, the seeds that have failed so far, latest first. They run first, and this
 *   campaign's failures are added to them.
 */
async function runFuzz(
  target: string,
  flags: FuzzFlags,
  context: CommandContext,
  failedSeeds: string[] | null,
): Promise<ExitCode> {
  const { json, junit, watch, time, workers, full, pool: _, html: __, ...given } = flags;
  const { fuzzKnownFirst } = await import('../../tasks/campaign/fuzz.js');
  const options = { ...given, ...(time !== undefined && { timeMs: time }), ...taskOptions(context, workers) };
  const { terminal } = context;
  const onFailure = (failure: FuzzFailure): void => {
    // Otherwise the full report follows at once.
    if (flags.shrink === false && flags.keepGoing !== true) return;
    if (json === true) terminal.err(foundLines(failure, terminal));
    else if (flags.keepGoing === true || failure.events > QUICK_REPORT_EVENTS_MAX)
      terminal.out(`${foundLines(failure, terminal)}\n`);
    else terminal.out(foundText(failure));
  };
  const budget = new ReportBudget();
  const { writeErrors, ...report } = await fuzzKnownFirst(target, { ...options, onFailure }, failedSeeds, budget);
  failedSeeds?.unshift(...report.failures.map(({ seed }) => seed));
  // The result of a cancelled round describes code that has since changed.
  if (watch === true && context.signal.aborted) return EXIT.interrupted;

  const latest = mainRepro(report);
  if (latest !== undefined) rememberFailure(latest);
  if (json === true) terminal.out(jsonOutput(report));
  else {
    await print(report, { workers, full, budget }, context);
    printFewSeeds(report, flags, context);
    printLongerCampaign(report, flags, context);
  }
  const isWritten = junit === undefined || (await writeJunit(junit, report, flags, context));
  const isDrawn = await writeMatrix(report, flags, context);

  if (context.signal.aborted) return EXIT.interrupted;
  return report.verdict === 'ok' && (writeErrors.length > 0 || !isWritten || !isDrawn)
    ? EXIT.usage
    : EXIT[report.verdict];
}

/** @returns false if the file could not be written. The error is printed, so that it cannot hide a violation. */
async function writeJunit(
  file: string,
  report: FuzzReport,
  { set = {}, shard }: FuzzFlags,
  { terminal }: CommandContext,
): Promise<boolean> {
  const { junitReport } = await import('../../../analysis/report/exports/junit.js');
  const name = [
    report.scenario,
    ...(report.bug === undefined ? [] : [`--bug ${report.bug}`]),
    ...Object.entries(set).map(([key, value]) => `--set ${key}=${value}`),
    ...(shard === undefined ? [] : [`--shard ${shard.index}/${shard.count}`]),
  ].join(' ');
  try {
    writeOutput(file, [secretMask(set)(junitReport(report, name))], { kind: 'junit' });
    return true;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    printInputError(error, terminal);
    return false;
  }
}

function printFewSeeds(report: FuzzReport, { time, runs = Infinity }: FuzzFlags, { terminal }: CommandContext): void {
  const isOutOfTime = time !== undefined && !report.interrupted && report.runs < runs;
  if (isOutOfTime) for (const line of fewSeedsLines(report, terminal)) terminal.out(line);
}

function printLongerCampaign(report: FuzzReport, { set = {}, shard }: FuzzFlags, { terminal }: CommandContext): void {
  if (report.verdict !== 'ok' || report.interrupted || report.setAside !== undefined) return;
  const runs = LONGER_CAMPAIGN_FACTOR * report.runs * (shard?.count ?? 1);
  terminal.out(label('search more', campaignLine(report.scenario, runs, set, report.bug), terminal));
}

function worstFailure({ failures, causes }: FuzzReport): FuzzReport['failures'][number] | undefined {
  return failures.find(({ seed }) => seed === causes[0]?.seeds[0]);
}

/** Returns the file of the worst failure, or else of the first warning, if it could be written. */
function mainRepro(report: FuzzReport): string | undefined {
  const first = worstFailure(report);
  const saved = first?.small?.repro ?? (first?.unwritten === undefined ? first?.repro : undefined);
  return saved ?? report.warnings?.[0]?.file;
}

/** Returns the number of failures that it has printed. */
async function printWorstFailure(report: FuzzReport, flags: ReportFlags, context: CommandContext): Promise<number> {
  const { terminal } = context;
  const first = worstFailure(report);
  if (first === undefined) return 0;
  const { printFailure, printRepro } = await import('../print-failure.js');
  // Two kinds of failure cannot be replayed: one whose run never finished (so it has no digest), and one whose repro
  // file could not be written.
  if (first.digest === null || (first.unwritten !== undefined && first.small === undefined)) {
    const { seed, property, message, reproduce, added } = first;
    const violations = [{ kind: 'safety', property: property!, message: message ?? '' }] as const;
    const what = { kind: 'stray', scenario: report.scenario, seed, verdict: 'violation' } as const;
    const screen = runawayScreen({ ...what, expected: false, digest: null, violations, reproduce }, terminal);
    terminal.out(`${[screen, ...addedLines(added, terminal)].join('\n')}\n`);
  } else if (first.small !== undefined) await printFailure(first.small.repro, [], { ...flags, seen: first }, context);
  else await printRepro(first.repro, first, context);
  return 1;
}

async function print(report: FuzzReport, flags: ReportFlags, context: CommandContext): Promise<void> {
  const { terminal } = context;
  const shown = (await printWorstFailure(report, flags, context).catch(ignoreInterrupted)) ?? 0;
  terminal.out(fuzzScreen(report, terminal, shown, flags.full));
  if (!report.interrupted) {
    const worst = worstFailure(report)?.small;
    if (worst !== undefined) for (const line of largeReproLines(worst, terminal)) terminal.out(line);
    return;
  }
  const small = report.failures.findLast((failure) => failure.small !== undefined)?.small;
  if (small !== undefined) terminal.out(unfinishedLine(small.repro, terminal));
  else terminal.out(label('resume', 'repeat the command with --resume', terminal));
}
