import { InvalidArgumentError, Option, type Command } from 'commander';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import type { Settings } from '../../../harness/index.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { TextPieces } from '../../input/files/text-pieces.js';
import { standardInput } from '../../input/files/text-stream.js';
import { RunawayHandler } from '../../workers/pool/executor.js';
import type { ReplayReport } from '../../../analysis/report/json/reports.js';
import { fileLines, testCommand } from '../../../analysis/report/reproduce.js';
import { fixSearchLines } from '../../../analysis/report/text/fix-search-lines.js';
import { grouped, widthOf } from '../../../analysis/report/text/layout.js';
import { oneRunLines, savedRunLines } from '../../../analysis/report/text/replay-screen.js';
import { runawayScreen } from '../../../analysis/report/text/runaway-screen.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { latestFailure } from '../latest-failure.js';
import { COMMON_OPTIONS, countOption, LOGS_HELP, MORE_OPTIONS, settingOption, workersOption } from '../options.js';
import { runawayReport, warnOfUnwritten } from '../runaway-report.js';
import { publicReport } from './run.js';
import { ONE_RUN, outcomeOf } from '../../../harness/verdict/outcome.js';
import { evidenceOfFix } from '../../../analysis/search/fixes/fix-evidence.js';
import { evidenceOfReplay } from '../../../analysis/report/replay-evidence.js';

/** The number of runs for `--real`. */
const REAL_RUNS = 10;

interface ReplayFlags {
  readonly set?: Settings;
  readonly real?: boolean;
  readonly runs?: number;
  readonly workers?: number;
  readonly full?: boolean;
  readonly logs?: boolean;
  readonly trace?: string;
  readonly history?: string;
  readonly html?: string;
  readonly breakAt?: number | 'violation';
  readonly json?: boolean;
}

export function addReplay(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('replay')
    .summary('replay a trace or a repro, and confirm a fix')
    .description(
      'Replays a trace with its recorded choices, and either confirms the digest or reports the first event that differs. ' +
        'Replays a repro from its seed and overrides, and reports whether it still fails. ' +
        'If it passes, searches for the same failure in mutated repros, which have other timings, faults and requests, and in the campaign that found it. ' +
        'A long search prints an early answer to standard error, in a line that begins with "provisional:", and continues.',
    )
    .argument('[file]', 'a trace, a repro, or - for standard input (default: the latest failure)')
    .optionsGroup(COMMON_OPTIONS)
    .option('--full', "also print the saved run's timeline and tables, and its unused overrides")
    .option('--logs', LOGS_HELP)
    .option('--set <key=value>', "override a field of a repro's scenario (repeatable)", settingOption)
    .addOption(
      new Option(
        '--real',
        "run a repro's programs as real processes on loopback, and count how often its check fails",
      ).conflicts(['full', 'logs', 'history', 'html', 'breakAt']),
    )
    .option(
      '-n, --runs <n>',
      `number of runs in the search; 1 replays only the saved run (default: depends on the repro, or ${REAL_RUNS} for --real)`,
      countOption,
    )
    .option('--trace <file>', 'write a trace for `replay` and `open`')
    .optionsGroup(MORE_OPTIONS)
    .option('-w, --workers <n>', 'number of worker threads in a search of handlers (default: all cores)', workersOption)
    .option('--history <file>', "write the history of the clients' operations")
    .option('--html <file>', 'write the visualizer for this run as a single HTML file')
    .option(
      '--break-at <event>',
      'pause in a debugger before the step with this event number, or "violation"',
      breakAtOption,
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain replay
  splitbrain replay --runs 5000
  splitbrain replay --break-at violation
  splitbrain replay --real --runs 20
  splitbrain run raft/leader-crash --trace run.jsonl && splitbrain replay run.jsonl
  splitbrain replay .splitbrain/raft-leader-crash-counts-votes-not-voters-7.json`,
    )
    .action(async (file: string | undefined, flags: ReplayFlags) => {
      const input = file ?? latestFailure('replay', context.terminal);
      checkOutputs([flags.trace, flags.history, flags.html], [input]);
      if (flags.real !== true) return done(await replay(input, flags, context));
      const { replayReal } = await import('../replay-real.js');
      done(await replayReal(input, { ...flags, runs: flags.runs ?? REAL_RUNS }, context));
    });
}

function breakAtOption(text: string): number | 'violation' {
  if (text === 'violation') return text;
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(`expected an event number or "violation", got ${JSON.stringify(text)}`);
}

function isFullReport({ full, logs }: ReplayFlags): boolean {
  return full === true || logs === true;
}

async function replay(file: string, flags: ReplayFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool } = context;
  const logs = flags.logs === true;
  const isFull = isFullReport(flags);
  const job = {
    kind: 'replay',
    file,
    ...(file === '-' && { source: await standardInput() }),
    settings: flags.set,
    maySearch: flags.runs !== 1 && flags.breakAt === undefined,
    isBrief: !isFull && flags.json !== true,
    colour: terminal.colour && flags.json !== true,
    columns: widthOf(terminal, 4),
    ...(flags.breakAt === undefined ? {} : { breakAt: flags.breakAt }),
    htmlFile: flags.html,
    traceFile: flags.trace,
    historyFile: flags.history,
  } as const;
  let replayed;
  try {
    replayed = await pool.submit(job, {
      onProgress: (_, steps) => terminal.progress(`replaying ${file}   ${grouped(steps)} steps`),
    });
  } catch (error) {
    if (!(error instanceof RunawayHandler)) throw error;
    return await replayRunaway(file, flags, error, context);
  }
  terminal.settle();
  const { searchFrom, ...saved } = replayed;
  const exact = withRunsInCommand({ verdict: outcomeOf(evidenceOfReplay(saved), ONE_RUN).verdict, ...saved }, flags);
  const { report, verdict } =
    searchFrom === undefined
      ? withoutSearch(exact, flags, context)
      : await withSearch(exact, searchFrom, flags, context);
  // An exported test would not have the settings, and so would fail.
  const keepAsTest = flags.set === undefined ? testCommand(report.file) : undefined;
  const lines = [...verdict, ...savedRunLines(report, { isFull, logs, keepAsTest }, terminal)];
  terminal.out(
    flags.json === true ? JSON.stringify({ ...report, run: publicReport(report.run) }, null, 2) : lines.join('\n'),
  );
  const status = report.search?.interrupted ? EXIT.interrupted : EXIT[report.verdict];
  return status === EXIT.ok && report.run.notWritten !== undefined ? EXIT.usage : status;
}

/** Without the same `--runs`, the command would make another search, which may have another result. */
function withRunsInCommand(report: ReplayReport, { runs, breakAt }: ReplayFlags): ReplayReport {
  const count = breakAt === undefined ? runs : 1;
  if (count === undefined || report.same || report.of === 'trace') return report;
  return { ...report, run: { ...report.run, reproduce: `${report.run.reproduce} --runs ${count}` } };
}

/** The final report, and the lines with which its text begins. */
interface ReplayEnding {
  readonly report: ReplayReport;
  readonly verdict: readonly string[];
}

function withoutSearch(report: ReplayReport, { runs = 1 }: ReplayFlags, { terminal }: CommandContext): ReplayEnding {
  if (runs > 1 && (report.of === 'trace' || report.failure === 'gone'))
    terminal.err(
      'splitbrain: warning: --runs has no effect on a trace, on the repro of a passing run, or with --break-at',
    );
  return { report, verdict: oneRunLines(report, terminal) };
}

const FAILURE_AFTER_SEARCH = {
  found: 'there',
  unchecked: null,
  'earlier-rules': null,
  'too-short': null,
  gone: 'gone',
} as const;

async function withSearch(
  exact: ReplayReport,
  repro: Repro,
  flags: ReplayFlags,
  context: CommandContext,
): Promise<ReplayEnding> {
  const { terminal } = context;
  const { searchAgain } = await import('../../tasks/campaign/search-again.js');
  const search = await searchAgain(repro, flags.runs, {
    ...taskOptions(context, flags.workers),
    onProgress: ({ text }) => terminal.progress(text, true),
  });
  terminal.settle();
  const command = fileLines(exact.file, flags.set).reproduce;
  const failure = search.interrupted && search.result !== 'found' ? null : FAILURE_AFTER_SEARCH[search.result];
  return {
    report: { ...exact, verdict: outcomeOf(evidenceOfFix(search), ONE_RUN).verdict, failure, search },
    verdict: fixSearchLines(search, repro.property ?? '', command, terminal, isFullReport(flags)),
  };
}

async function replayRunaway(
  file: string,
  flags: ReplayFlags,
  error: RunawayHandler,
  { terminal }: CommandContext,
): Promise<ExitCode> {
  const repro = await reproIn(file);
  const origin = repro && originOf(repro);
  const shown = repro?.property;
  const about = { scenario: file, seed: origin?.seed ?? '?', settings: {} };
  const run = { ...runawayReport(error, about, fileLines(file, flags.set).reproduce), ...(origin && { origin }) };
  const failure = shown === undefined || shown === error.property ? 'there' : 'another';
  const report = {
    verdict: 'violation',
    file,
    of: 'repro',
    same: true,
    difference: null,
    failure,
    digest: null,
    recorded: null,
    run,
  };
  terminal.settle();
  terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : runawayScreen(run, terminal));
  warnOfUnwritten([flags.trace, flags.history, flags.html], terminal);
  return EXIT.violation;
}

/** Reads a repro again, because the worker that first read it has been terminated. */
async function reproIn(file: string): Promise<Repro | undefined> {
  if (file === '-') return undefined;
  const { looksLikeRepro } = await import('../../../analysis/diagnosis/repro/file-kind.js');
  const { readRepro } = await import('../../../analysis/diagnosis/repro/repro.js');
  const text = new TextPieces(file);
  const [beginning = ''] = text;
  return looksLikeRepro(beginning) ? readRepro([...text].join(''), file) : undefined;
}
