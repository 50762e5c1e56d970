import type { Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import { seedsFrom } from '../../tasks/campaign/seeds.js';
import { standardInput } from '../../input/files/text-stream.js';
import { withPlantedBug } from '../../input/loading/planted-bug.js';
import type { Job, JobResults } from '../../workers/pool/jobs.js';
import type {
  ExperimentRunReport,
  RunawayReport,
  RunReport,
  SeedsReport,
} from '../../../analysis/report/json/reports.js';
import { commandLine } from '../../../analysis/report/reproduce.js';
import { experimentScreen } from '../../../analysis/report/text/experiment-screen.js';
import { copyLines, counted, widthOf, wrapped } from '../../../analysis/report/text/layout.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import { briefRunScreen, runScreen } from '../../../analysis/report/text/run-screen.js';
import { runawayScreen } from '../../../analysis/report/text/runaway-screen.js';
import type { Settings } from '../../../harness/index.js';
import { nearest } from '../../../harness/nearest.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { chosenScenario, SCENARIO_HELP } from '../chosen-scenario.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { rememberRun } from '../latest-failure.js';
import {
  BUG_HELP,
  COMMON_OPTIONS,
  HISTORY_FORMATS_HELP,
  LOGS_HELP,
  MORE_OPTIONS,
  seedOption,
  seedsOption,
  settingOption,
} from '../options.js';
import { RunProgress } from '../run-progress.js';
import { runawayReport, warnOfUnwritten } from '../runaway-report.js';
import { addedReach } from '../../../harness/reach/reach.js';
import { mainUncheckedLines, uncheckedLines } from '../../../analysis/report/text/coverage-lines.js';
import { codeCoverageLines } from '../../../analysis/report/text/code-coverage-lines.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import type { MeasuredJob } from '../../workers/code-coverage/measured-job.js';
import { CAMPAIGN_FOLDER } from '../../tasks/defaults.js';
import { addedCoverage, type CodeCoverage } from '../../../analysis/search/fuzz/code-coverage.js';
import { evidenceWithDoubts, withDoubts } from '../../../analysis/search/invariants/doubted-invariant.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { paintedSign } from '../../../analysis/report/text/painted-sign.js';
import { concludedTotals } from '../../../harness/verdict/check-totals.js';
import { evidenceOf, merge } from '../../../harness/verdict/evidence.js';
import { gapFinding } from '../../../harness/verdict/finding.js';
import { outcomeFields, outcomeOf, PLAIN_SEEDS } from '../../../harness/verdict/outcome.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { claimGaps } from '../../../harness/reach/claim-gaps.js';
import { evidenceOfSeed } from '../../../harness/verdict/run-evidence.js';

interface RunFlags {
  readonly seed: string;
  readonly seeds?: number;
  readonly set?: Settings;
  readonly bug?: string;
  readonly bugNote?: string;
  readonly online?: boolean;
  readonly skipSteady?: boolean;
  readonly slowest?: boolean;
  readonly logs?: boolean;
  readonly coverage?: boolean;
  readonly trace?: string;
  /** False for the default seed. */
  readonly isSeedGiven?: boolean;
  readonly traceLevel: string;
  readonly history?: string;
  readonly evidence?: string;
  readonly html?: string;
  readonly full?: boolean;
  readonly json?: boolean;
}

/** The advice on a shallow bug repeats the run, which is too slow for a longer one. */
const REPEATED_EVENTS_MAX = 10_000;
/** An introduction makes the best story, but a poor test. Scripts that use these flags rely on the scenario with faults. */
const TESTING_FLAGS = ['seeds', 'bug', 'set', 'json', 'trace', 'history'] as const;
const LEVELS = ['events', 'states'];

export function addRun(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('run')
    .summary('run a scenario and check the result')
    .description(
      'Runs a scenario from the catalogue, or from a .yaml, .ts or .js file, and checks its invariants and its history.',
    )
    .argument('<scenario>', `${SCENARIO_HELP}; - reads YAML from standard input`)
    .optionsGroup(COMMON_OPTIONS)
    .option('-s, --seed <seed>', 'seed for all random choices: a number or any string', seedOption, '1')
    .option('-n, --seeds <n>', 'run this many seeds, starting from --seed', seedsOption)
    .option('--set <key=value>', 'override a scenario field or an experiment setting (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option(
      '--html <file>',
      'write a single HTML file that works offline: the visualizer, or the plots of an experiment',
    )
    .option('--full', 'without a violation, also print the timeline, the statistics and every gap in the checks')
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option('--online', 'check during the run and stop at the first violation, as fuzz does')
    .option('--skip-steady', 'after each fault begins or ends, simulate only until the service is steady')
    .option('--slowest', 'show where the slowest 1% of requests spent their time')
    .option('--logs', LOGS_HELP)
    .option(
      '--coverage',
      `report which of your functions and branches never ran, and write ${CAMPAIGN_FOLDER}/lcov.info`,
    )
    .option('--trace <file>', 'write a trace for `replay` and `open`')
    .option(
      '--trace-level <level>',
      "detail of the trace: events, or states (also records each step's state changes)",
      'events',
    )
    .option('--history <file>', `write the history of the clients' operations: ${HISTORY_FORMATS_HELP}`)
    .option('--evidence <file>', 'write an HTML report with the history, violations, faults and leaders')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain run raft
  splitbrain run raft/leader-crash --seed 42
  splitbrain run raft/leader-crash --seeds 100 --set nodes=7 --set network.loss=0.1
  splitbrain run raft/bug-stale-read --html stale-read.html
  splitbrain run quorum/pbs --set n=5 --set latency=lnkd-disk --html pbs.html
  splitbrain run mine.yaml --trace run.jsonl && splitbrain replay run.jsonl`,
    )
    .action(async (name: string, asked: RunFlags, command: Command) => {
      const use = TESTING_FLAGS.some((flag) => asked[flag] !== undefined) ? 'run' : 'story';
      const target = await chosenScenario(name, use, asked.bug, context.terminal);
      const flags = await withPlantedBug(target, asked);
      if (!LEVELS.includes(flags.traceLevel)) {
        const message = `--trace-level: expected ${LEVELS.join(' or ')}, got ${JSON.stringify(flags.traceLevel)}`;
        throw new UsageError('option', message, nearest(flags.traceLevel, LEVELS));
      }
      const source = target === '-' ? { source: (await standardInput()).join('') } : {};
      const isSeedGiven = command.getOptionValueSource('seed') === 'cli';
      if (flags.seeds === undefined) done(await runOne(target, source, { ...flags, isSeedGiven }, context));
      else done(await runMany(target, flags, flags.seeds, context));
    });
}

async function runOne(
  target: string,
  source: { source?: string },
  flags: RunFlags,
  context: CommandContext,
): Promise<ExitCode> {
  const { terminal, pool } = context;
  const { seed, bug, trace, traceLevel, history, evidence, html, json } = flags;
  const settings = flags.set ?? {};
  const online = flags.online === true ? { online: true } : {};
  const given = { target, settings, seed, ...source, ...(bug === undefined ? {} : { bug }) };
  const job: Extract<Job, { kind: 'run' }> = {
    kind: 'run',
    withRepro: target !== '-',
    ...given,
    ...online,
    ...measurement(flags),
    ...(flags.skipSteady === true ? { skipsSteady: true } : {}),
    ...(flags.slowest === true ? { slowest: true } : {}),
    ...(flags.logs === true ? { logs: true } : {}),
    colour: terminal.colour && json !== true,
    columns: widthOf(terminal, 4),
    traceLevel: traceLevel as 'events' | 'states',
    traceFile: trace,
    historyFile: history,
    evidenceFile: evidence,
    htmlFile: html,
  };
  const command = commandLine('run', target, seed, settings, bug, flags.online);
  const reproduce = flags.skipSteady === true ? `${command} --skip-steady` : command;
  const progress = new RunProgress(target, terminal, json === true);
  const ended = await pool
    .submit(job, { onProgress: (...soFar) => progress.update(...soFar), onTest: (test) => progress.noteTest(test) })
    .catch((error: unknown) => runawayReport(error, { scenario: target, ...given }, reproduce));
  if (ended.kind === 'scenario' && ended.repro !== undefined) await rememberRun(ended.repro);
  if (ended.kind === 'experiment' && flags.coverage === true)
    terminal.err('splitbrain: warning: --coverage does not apply to an experiment');
  const report = ended.kind === 'scenario' ? await completed(ended, flags, terminal) : ended;
  terminal.settle();
  terminal.out(json === true ? JSON.stringify(publicReport(report), null, 2) : screenOf(report, flags, terminal));
  if (json !== true && target !== '-') printFuzzHint(report, target, flags, terminal);
  if (json !== true && ended.kind === 'scenario') await printWayPast(ended, context);
  if (report.kind === 'stray') warnOfUnwritten([trace, history, evidence, html], terminal);
  return exitOf(report);
}

async function printWayPast(
  { repro, events }: { repro?: Repro | undefined; events: number },
  context: CommandContext,
): Promise<void> {
  if (repro?.property === undefined || events > REPEATED_EVENTS_MAX) return;
  const { lookPastLines } = await import('../look-past-lines.js');
  for (const line of await lookPastLines(repro, context)) context.terminal.out(line);
}

/** The user may have taken the seed from a failure of `fuzz`, which has the same headline. */
function printFuzzHint(
  report: JobResults['run'] | RunawayReport,
  target: string,
  flags: RunFlags,
  terminal: Terminal,
): void {
  const hasPassed = report.kind === 'scenario' && report.verdict === 'ok' && report.expected;
  if (!hasPassed || flags.isSeedGiven !== true) return;
  const command = commandLine('fuzz', target, flags.seed, flags.set ?? {}, flags.bug);
  terminal.out(`  ${terminal.paint('dim', 'run omits the faults that fuzz adds:')} ${command}`);
}

function screenOf(
  report: RunReport | ExperimentRunReport | RunawayReport,
  flags: RunFlags,
  terminal: Terminal,
): string {
  if (report.kind === 'stray') return runawayScreen(report, terminal);
  if (report.kind === 'experiment') return experimentScreen(report, terminal);
  // These flags ask for something that only the full report has.
  const isFull = [flags.full, flags.logs, flags.slowest, flags.skipSteady].includes(true);
  return isFull ? runScreen(report, terminal, flags.logs) : briefRunScreen(report, terminal);
}

async function completed(
  { code, ...report }: RunReport & { readonly code?: CodeCoverage },
  flags: RunFlags,
  terminal: Terminal,
): Promise<RunReport> {
  return { ...report, notes: [...noteOf(flags), ...report.notes], ...(await writeCoverage(code, terminal)) };
}

/** A command makes only one measurement, so any id will do. */
function measurement({ coverage }: RunFlags): MeasuredJob {
  return coverage === true ? { coverageId: 'run' } : {};
}

async function writeCoverage(code: CodeCoverage | undefined, terminal: Terminal): Promise<Pick<RunReport, 'coverage'>> {
  if (code === undefined) return {};
  const { CampaignFolder } = await import('../../tasks/campaign/campaign-folder.js');
  const { coverageOfCampaign } = await import('../../tasks/campaign/campaign-coverage.js');
  return coverageOfCampaign({ code }, new CampaignFolder(CAMPAIGN_FOLDER, (text) => terminal.err(text)));
}

function noteOf({ bugNote }: RunFlags): string[] {
  return bugNote === undefined ? [] : [bugNote];
}

export function exitOf(report: RunReport | ExperimentRunReport | RunawayReport): ExitCode {
  const outcome = report.kind === 'scenario' ? report.outcome : report.verdict;
  const lacksFile = 'notWritten' in report && report.notWritten !== undefined;
  return outcome === 'ok' && lacksFile ? EXIT.usage : EXIT[outcome];
}

/** Returns the report for `--json`, without the text diagram and the repro. */
export function publicReport(report: JobResults['run'] | RunawayReport): object {
  if (report.kind !== 'scenario') return report;
  const { drawing: _, repro: __, ...rest } = report;
  return rest;
}

const SHOWN_MAX = 10;

/** @throws UsageError if the target or a flag is meant for a single run */
function checkManySeeds(target: string, flags: RunFlags, count: number): void {
  if (target === '-')
    throw new UsageError('option', '--seeds cannot read its scenario from standard input: pass a name or a file');
  for (const option of ['slowest', 'logs', 'trace', 'history', 'evidence', 'html'] as const) {
    if (flags[option] !== undefined)
      throw new UsageError('option', `--${option} applies to a single run, but --seeds asks for ${count}`);
  }
  if (flags.skipSteady === true)
    throw new UsageError('option', '--skip-steady applies to a single run', 'for many seeds, use a study');
}

async function runMany(target: string, flags: RunFlags, count: number, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  checkManySeeds(target, flags, count);
  const { bug, online } = flags;
  const { runSeeds } = await import('../../tasks/campaign/run-seeds.js');
  const job = { target, settings: flags.set ?? {}, ...(bug !== undefined && { bug }), ...(online && { online }) };
  const seeds = seedsFrom(flags.seed, count);
  const outcomes = await runSeeds({ ...job, ...measurement(flags), seeds }, taskOptions(context));
  if (outcomes.length === 0) return EXIT.interrupted;
  const measured = outcomes.flatMap(({ code }) => code ?? []);
  const failures = outcomes.filter(({ verdict }) => verdict === 'violation');
  const undecided = outcomes.filter(({ verdict }) => verdict === 'undecided').length;
  await rememberFirst(failures, outcomes);
  const evidence = outcomes.map(evidenceOfSeed).reduce(merge);
  const totals = concludedTotals(evidence.checks);
  const idle = notCheckedIn(totals.filter(({ runs }) => runs === 0));
  const { runGaps } = await import('../../../harness/reach/gaps.js');
  const reaches = outcomes.flatMap(({ reach }) => reach ?? []);
  const reach = failures.length === 0 && reaches.length > 0 ? reaches.reduce(addedReach) : undefined;
  const listed = {
    checked: totals.filter(({ runs }) => runs > 0),
    notChecked: reach ? [...idle, ...runGaps(reach, idle), ...claimGaps(reach, PLAIN_SEEDS)] : idle,
  };
  const { tryInvariants } = await import('../../tasks/campaign/try-invariants.js');
  const task = { executor: context.pool, log: (text: string) => terminal.err(text) };
  const isInterrupted = context.signal.aborted;
  const doubts = reach && !isInterrupted ? await tryInvariants({ ...job, runs: 1, plainSeed: seeds[0] }, task) : [];
  const { checked: _, notChecked, ...doubted } = withDoubts(listed, doubts);
  const ofInterrupt = evidenceOf(isInterrupted && gapFinding('undecided-runs'));

  const report: SeedsReport = {
    kind: 'seeds',
    scenario: target,
    ...(bug === undefined ? {} : { bug }),
    ...outcomeFields(outcomeOf(merge(evidenceWithDoubts(evidence, doubts), ofInterrupt), PLAIN_SEEDS)),
    runs: outcomes.length,
    failures: failures.map(publicOutcome),
    undecided,
    ...(isInterrupted && { interrupted: true }),
    ...(notChecked.length > 0 && { notChecked }),
    ...(reach && { reach }),
    ...doubted,
    ...(await writeCoverage(measured.reduce<CodeCoverage | undefined>(addedCoverage, undefined), terminal)),
    outcomes: outcomes.map(publicOutcome),
  };
  terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : seedsScreen(report, flags, context));
  return isInterrupted ? EXIT.interrupted : EXIT[report.verdict];
}

/** Makes the first failure, or else the first warning, the latest failure. */
async function rememberFirst(failures: readonly SeedOutcome[], outcomes: readonly SeedOutcome[]): Promise<void> {
  const repro = failures[0]?.repro ?? outcomes.find(({ warnings }) => warnings)?.warnings![0]!.repro;
  if (repro) await rememberRun(repro);
}

function publicOutcome(outcome: SeedOutcome): SeedsReport['outcomes'][number] {
  const { seed, verdict, property, message, digest, events, stall, warnings } = outcome;
  return {
    seed,
    verdict,
    property,
    message,
    digest,
    events,
    ...(stall !== undefined && { stall }),
    ...(warnings && { warning: warnings[0]!.message }),
  };
}

function seedsScreen(report: SeedsReport, flags: RunFlags, { terminal }: CommandContext): string {
  const shown = legibleReport(report);
  const { scenario, failures, undecided, runs, outcomes, coverage } = shown;
  const warned = outcomes.filter(({ warning }) => warning !== undefined);
  const { paint } = terminal;
  const good = runs - failures.length - undecided - warned.length;
  const mark = paintedSign(report.verdict, terminal);
  const isExplained = undecided > 0 || report.interrupted === true;
  const parts = [
    `${good} as expected`,
    `${failures.length} failed`,
    ...(undecided === 0 ? [] : [`${undecided} undecided`]),
    ...(warned.length === 0 ? [] : [`${warned.length} with warnings`]),
    ...(shown.whyUndecided === undefined || isExplained ? [] : [`undecided: ${shown.whyUndecided}`]),
    ...(report.interrupted ? ['interrupted'] : []),
  ];
  const bug = report.bug === undefined ? '' : `   bug ${report.bug}`;
  const lines = [`${mark} ${paint('bold', scenario)}${bug}   ${counted(runs, 'seed')}: ${parts.join(', ')}`];
  for (const { seed, property, message } of failures.slice(0, SHOWN_MAX)) {
    lines.push(`    seed ${seed}   ${property === null ? '' : `${property}: `}${message ?? ''}`);
  }
  if (failures.length > SHOWN_MAX) lines.push(`    and ${failures.length - SHOWN_MAX} more`);
  for (const { seed, warning } of warned.slice(0, SHOWN_MAX)) lines.push(`    seed ${seed}   ${warning}`);
  if (failures.length === 0) lines.push(...gapLines(shown, flags, terminal));
  lines.push(...codeCoverageLines(coverage, runs, terminal));
  for (const note of noteOf(flags)) lines.push(...wrapped('note', note.split(' '), terminal, ' '));
  const [first] = failures;
  if (first !== undefined) {
    const run = [report.scenario, report.failures[0]!.seed, flags.set ?? {}, report.bug] as const;
    lines.push(...copyLines(commandLine('run', ...run, flags.online), commandLine('open', ...run, false), terminal));
  }
  return lines.join('\n');
}

function gapLines(report: SeedsReport, { full }: RunFlags, terminal: Terminal): string[] {
  const isFull = full === true || report.undecided > 0;
  return isFull ? uncheckedLines(report.notChecked ?? [], terminal) : mainUncheckedLines(report, 'run', terminal);
}
