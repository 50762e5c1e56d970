import { seedsFrom } from '../tasks/campaign/seeds.js';
import { checkOutputs } from '../output/check-outputs.js';
import { nodeProgram, settingsOf, testInRealTime, type LogFlags, type MaelstromOptions } from '../programs/index.js';
import type { JobResults, MaelstromTest } from '../workers/pool/jobs.js';
import type { RunawayReport } from '../../analysis/report/json/reports.js';
import { shellWord } from '../../analysis/report/shell-words.js';
import { widthOf } from '../../analysis/report/text/layout.js';
import { maelstromScreen } from '../../analysis/report/text/maelstrom-screen.js';
import { runawayScreen } from '../../analysis/report/text/runaway-screen.js';
import { exitOf, publicReport } from './commands/run.js';
import type { CommandContext } from './context.js';
import type { ExitCode } from './exit.js';
import { rememberRun } from './latest-failure.js';
import { RunProgress } from './run-progress.js';
import { runawayReport } from './runaway-report.js';

export interface MaelstromFlags extends MaelstromOptions, LogFlags {
  readonly testCount: number;
  readonly seed: string;
  readonly realTime?: boolean;
  readonly trace?: string;
  readonly history?: string;
  readonly html?: string;
  readonly json?: boolean;
}

type Report = JobResults['maelstrom'] | RunawayReport;

/** Runs tests until one does not pass, and prints the report of the last one. */
export async function runMaelstromTests(
  args: readonly string[],
  flags: MaelstromFlags,
  context: CommandContext,
): Promise<ExitCode> {
  const { terminal } = context;
  const { testCount, seed: first, realTime = false, trace, history, html, json = false, ...rest } = flags;
  const { logStderr = false, logNetSend = false, logNetRecv = false, ...given } = rest;
  const options = { ...given, ...(args.length > 0 && { args }) };
  const name = `maelstrom/${settingsOf(options, flagOf).workload}`;
  const isSimulated = nodeProgram(options).canBeSimulated && !realTime;
  checkOutputs([trace, history, html], [options.bin]);
  const style = { colour: terminal.colour && !json, columns: widthOf(terminal, 4) };
  const outputs = { ...style, traceFile: trace, historyFile: history, htmlFile: html };
  const seeds = seedsFrom(first, testCount);
  for (let passed = 0; ; passed++) {
    const seed = seeds[passed]!;
    const reproduce = commandLine(options, seed, realTime);
    const test = { options, seed, reproduce, outputs, log: { logStderr, logNetSend, logNetRecv } };
    const progress = new RunProgress(`${name}   seed ${seed}`, terminal, json);
    const report = await (isSimulated
      ? simulate(test, name, progress, context)
      : runInRealTime(test, progress, context));
    if (report.expected && passed + 1 < testCount) continue;
    terminal.settle();
    const shown =
      report.kind === 'stray' || passed === 0
        ? report
        : { ...report, notes: [`${passed} of ${testCount} tests passed before this one`, ...report.notes] };
    if (json) terminal.out(JSON.stringify(publicReport(shown), null, 2));
    else terminal.out(shown.kind === 'stray' ? runawayScreen(shown, terminal) : maelstromScreen(shown, terminal));
    return exitOf(report);
  }
}

async function simulate(
  test: MaelstromTest,
  scenario: string,
  progress: RunProgress,
  { pool }: CommandContext,
): Promise<Report> {
  const report = await pool
    .submit({ kind: 'maelstrom', ...test }, { onProgress: (...soFar) => progress.update(...soFar) })
    .catch((error: unknown) => runawayReport(error, { scenario, seed: test.seed, settings: {} }, test.reproduce));
  if (report.kind === 'scenario' && report.repro !== undefined) await rememberRun(report.repro);
  return report;
}

/** Child processes are started from this thread, because a worker that is terminated could not end them. */
function runInRealTime(
  test: MaelstromTest,
  progress: RunProgress,
  { terminal, signal }: CommandContext,
): Promise<Report> {
  return testInRealTime(test, {
    signal,
    print: (line) => terminal.err(line),
    progress: (...soFar) => progress.update(...soFar),
  });
}

/** Converts `timeLimit` to `--time-limit`. */
function flagOf(option: string): string {
  return `--${option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function commandLine({ args = [], ...options }: MaelstromOptions, seed: string, realTime: boolean): string {
  const words = Object.entries({ ...options, seed }).flatMap(([option, value]) => [
    flagOf(option),
    shellWord(String(value)),
  ]);
  // The command would take a first argument `test` for the subcommand.
  const head = args[0] === 'test' ? 'npx splitbrain maelstrom test' : 'npx splitbrain maelstrom';
  return [
    head,
    ...words,
    ...(realTime ? ['--real-time'] : []),
    ...(args.length > 0 ? ['--', ...args.map(shellWord)] : []),
  ].join(' ');
}
