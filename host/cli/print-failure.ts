import type { Explanation } from '../../analysis/diagnosis/explain/explanation.js';
import type { RunReport } from '../../analysis/report/json/reports.js';
import { widthOf } from '../../analysis/report/text/layout.js';
import { runScreen, withoutCauses } from '../../analysis/report/text/run-screen.js';
import type { ReportBudget } from '../tasks/campaign/report-budget.js';
import { taskOptions, type CommandContext } from './context.js';
import { ignoreInterrupted } from '../workers/pool/interruption.js';
import { unrepeatedScreen, type SeenFailure } from '../../analysis/report/text/unrepeated-screen.js';

export interface ReportFlags {
  readonly workers: number | undefined;
  readonly full?: boolean | undefined;
  /** The budget that shrinking has begun to use. */
  readonly budget?: ReportBudget;
  /** The failure to print if the repro does not repeat it. */
  readonly seen?: SeenFailure;
}

async function replayed(file: string, { terminal, pool }: CommandContext): Promise<RunReport> {
  return (await pool.submit({ kind: 'replay', file, colour: terminal.colour, columns: widthOf(terminal, 4) })).run;
}

async function adviceOn(file: string, context: CommandContext): Promise<string[]> {
  const { readReproFile } = await import('../tasks/campaign/repro-files.js');
  const { lookPastLines } = await import('./look-past-lines.js');
  return lookPastLines(await readReproFile(file), context);
}

/** Replays a repro that has not been minimized, and prints the run. */
export async function printRepro(file: string, seen: SeenFailure, context: CommandContext): Promise<void> {
  const { terminal } = context;
  const run = await replayed(file, context);
  const unrepeated = unrepeatedScreen(run, seen, terminal);
  terminal.out(`${unrepeated ?? runScreen(run, terminal, false, await adviceOn(file, context))}\n`);
}

/**
 * Prints the report of a minimized repro. If the failure cannot be explained, it prints the run.
 *
 * @param given lines to show before the commands
 */
export async function printFailure(
  file: string,
  given: readonly string[],
  flags: ReportFlags,
  context: CommandContext,
): Promise<void> {
  const { terminal } = context;
  const run = await replayed(file, context);
  const unrepeated = unrepeatedScreen(run, flags.seen ?? {}, terminal);
  if (unrepeated !== null) return terminal.out(unrepeated);
  const explanation = await explanationOf(file, flags, context);
  const details = [...(await adviceOn(file, context)), ...given];
  if (explanation === null) return terminal.out(runScreen(run, terminal, false, details));
  const { failureReport } = await import('../../analysis/report/text/failure-report.js');
  if (flags.full !== true) return terminal.out(failureReport(run, explanation, terminal, details));
  const { explanationLines } = await import('../../analysis/report/text/explain-screen.js');
  const screen = runScreen(withoutCauses(run), terminal, false, details);
  terminal.out([screen, '', ...explanationLines(explanation, terminal, true), ''].join('\n'));
}

/** Returns null if the failure has no explanation, or if the user has interrupted the command. */
export async function explanationOf(
  file: string,
  { workers, full, budget }: ReportFlags,
  context: CommandContext,
): Promise<Explanation | null> {
  if (context.signal.aborted) return null;
  const { explainMinimized } = await import('../tasks/campaign/explain.js');
  const explanation = explainMinimized(file, taskOptions(context, workers), full !== true, budget);
  return (await explanation.catch(ignoreInterrupted)) ?? null;
}
